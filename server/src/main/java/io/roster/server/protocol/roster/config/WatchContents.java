// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.roster.proto.v1.Configuration;
import io.roster.server.admin.configs.ConfigDelivery;
import io.roster.server.admin.configs.ConfigEncoder;
import io.roster.server.admin.configs.ContentReads;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentStore;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.security.authentication.Authenticator;
import io.roster.server.security.authentication.Standing;
import io.roster.server.security.principal.Caller;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Puts the version that one watch is due into the form for an event. Thread: any. */
record WatchContents(
        ContentReads contentReads,
        ConfigDelivery delivery,
        WatchedSecrets secrets,
        Authenticator authenticator,
        Caller caller) {

    /** Longer contents must be requested, because most callers do not need them at once. */
    private static final int MAX_CONTENT_BYTES = 64 << 10;

    /** A removal, or a version whose content is too long for an event; null if {@link #read} is needed. */
    @Nullable
    Configuration withoutRead(ConfigKey key, ResolvedConfig wanted) {
        ConfigVersion version = wanted.version();
        if (version == null) {
            return removal(key, wanted.entry());
        }
        return fitsInEvent(version.digest().length()) || secrets.dependsOnGrant()
                ? null
                : ConfigEncoder.version(key, version).build();
    }

    /** Fails as {@link ConfigDelivery#read}. */
    CompletableFuture<Configuration> read(ConfigKey key, ResolvedConfig wanted) {
        ConfigVersion version = Objects.requireNonNull(wanted.version());
        if (!secrets.decrypts(wanted)) {
            return secrets.isDenied(wanted)
                    .thenCompose(isDenied -> readStored(key, version)
                            .thenApply(stored ->
                                    stored.setLacksSecretsGrant(isDenied).build()));
        }
        return delivery.readInTurn(caller, wanted, ConfigWatchStream.WATCH).thenApply(content -> {
            Configuration config = ConfigEncoder.delivered(key, version, content);
            return !fitsInEvent(config.getLength())
                    ? config.toBuilder().clearContent().build()
                    : config;
        });
    }

    private CompletableFuture<Configuration.Builder> readStored(ConfigKey key, ConfigVersion version) {
        if (!fitsInEvent(version.digest().length())) {
            return CompletableFuture.completedFuture(ConfigEncoder.version(key, version));
        }
        return contentReads
                .content(caller, version)
                .thenApply(content -> ConfigEncoder.version(key, version, content).toBuilder());
    }

    /** The history has no removal if the key is no longer inherited, or has versions for other clients only. */
    private static Configuration removal(ConfigKey key, @Nullable ConfigEntry entry) {
        return entry != null && entry.history().get(0).isRemoval()
                ? ConfigEncoder.version(key, entry.history().get(0)).build()
                : Configuration.newBuilder()
                        .setKey(ConfigEncoder.key(key))
                        .setRemoved(true)
                        .build();
    }

    /** A caller whose password was changed cannot read content separately, so its events carry larger content. */
    private boolean fitsInEvent(long bytes) {
        return bytes <= MAX_CONTENT_BYTES
                || (!ContentStore.isLarge(bytes) && authenticator.standing(caller) == Standing.SUPERSEDED);
    }
}
