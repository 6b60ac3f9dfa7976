// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.ConfigName;
import io.roster.client.internal.cache.CacheKey;
import io.roster.client.internal.cache.LocalCache;
import io.roster.client.internal.cache.Saved;
import io.roster.client.internal.session.Call;
import io.roster.proto.v1.Configuration;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configurations in the local cache. Loop only, except for {@link #age}. */
public final class ConfigCache {
    private static final Logger log = LoggerFactory.getLogger(ConfigCache.class);

    /** Limits the memory of {@link #undecrypted}. Further configurations get no warning. */
    private static final int MAX_WARNINGS = 1_000;

    private final LocalCache cache;
    private final boolean savesSecrets;
    private boolean hasLoggedSecrets;
    /** Those whose last version had ciphertext, and has caused a warning. */
    private final Set<ConfigName> undecrypted = new HashSet<>();

    /** When those were saved that the application has from the cache. */
    private final Map<ConfigName, Instant> stale = new ConcurrentHashMap<>();

    public ConfigCache(LocalCache cache, boolean savesSecrets) {
        this.cache = cache;
        this.savesSecrets = savesSecrets;
    }

    public Optional<Duration> age(ConfigName name) {
        return Optional.ofNullable(stale.get(name)).map(Saved::age);
    }

    /** See {@link LocalCache#load}. */
    public void load(ConfigName name, Call<?> call, Consumer<Configuration> onFound, Runnable then) {
        cache.load(
                CacheKey.config(name),
                this::mayKeep,
                call,
                saved -> {
                    stale.put(name, saved.at());
                    onFound.accept(saved.value());
                },
                then);
    }

    /** A server has sent the configuration, or has confirmed it. */
    public void onReceived(ConfigName name, Configuration version) {
        stale.remove(name);
        // With a missing grant, a version gets here only if the application has asked for ciphertext.
        if (!ConfigMessages.isSealed(version) || version.getLacksSecretsGrant()) {
            undecrypted.remove(name);
        } else if (undecrypted.size() < MAX_WARNINGS && undecrypted.add(name)) {
            log.warn(
                    "{} has a sealed value that was not decrypted. That is harmless in a comment. Otherwise the server"
                            + " needs --users and --secret-keys, and this client needs the secrets grant",
                    name);
        }
    }

    /** Saves a version, unless it is a canary: that may have been rolled back when the application next starts. */
    public void save(ConfigName name, Configuration version) {
        if (!cache.isEnabled() || (!version.getRemoved() && !version.getGray().isEmpty())) {
            return;
        }
        if (mayKeep(version)) {
            cache.saveRevertibly(CacheKey.config(name), essentials(version));
            return;
        }
        // An earlier version is outdated, and may have the same secret from before it was sealed.
        cache.remove(CacheKey.config(name));
        if (!hasLoggedSecrets) {
            hasLoggedSecrets = true;
            log.info(
                    "the local cache omits configurations with secrets, such as {}, so the application"
                            + " needs a server to read them when it starts",
                    name);
        }
    }

    /** The version may have been saved already, by a read or for an earlier listener. */
    void onRejected(ConfigName name, Configuration version) {
        if (ConfigMessages.isSealed(version)) {
            // This deletes the earlier version, whose plain text the client may no longer have.
            save(name, version);
        } else {
            cache.revert(CacheKey.config(name), essentials(version));
        }
    }

    public void onDenied(ConfigName name) {
        cache.onDenied(CacheKey.config(name));
    }

    /** An application would take ciphertext for its password. Older clients have saved it. Any thread. */
    private boolean mayKeep(Configuration version) {
        return version.getHoldsSecrets() ? savesSecrets : !ConfigMessages.isSealed(version);
    }

    private static Configuration essentials(Configuration version) {
        return version.getRemoved()
                ? ConfigMessages.ABSENT
                : Configuration.newBuilder()
                        .setKey(version.getKey())
                        .setRevision(version.getRevision())
                        .setContent(version.getContent())
                        .setMd5(version.getMd5())
                        .setType(version.getType())
                        .setHoldsSecrets(version.getHoldsSecrets())
                        .build();
    }
}
