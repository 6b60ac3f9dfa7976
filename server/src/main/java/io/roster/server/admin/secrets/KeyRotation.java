// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.roster.proto.v1.ResealResponse;
import io.roster.proto.v1.SealedConfig;
import io.roster.proto.v1.SecretsStatus;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.admin.configs.ConfigPublisher;
import io.roster.server.admin.configs.ContentReads;
import io.roster.server.admin.configs.SecretChecks;
import io.roster.server.budget.Work;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayVersion;
import io.roster.server.config.secret.SealedValue;
import io.roster.server.config.secret.SealedValues;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the versions that use each key, and reseals them, for an operator of the whole server. Waits for the disk. */
public record KeyRotation(
        ConfigStore store, ConfigPermissions permissions, ContentReads contentReads, ConfigPublisher publisher) {

    static final String RESEAL = "Secrets.Reseal";

    /** Bounds each list of a response, and the writes of one call. */
    private static final int MAX_LISTED = 200;

    private static final Logger log = LoggerFactory.getLogger(KeyRotation.class);

    SecretsStatus.Builder usage(SecretKeys keys) {
        // A member that has no data yet must not report that no key is in use.
        store.checkPresent();

        SecretsStatus.Builder status = SecretsStatus.newBuilder();
        Multiset<String> current = HashMultiset.create();
        Multiset<String> history = HashMultiset.create();
        Set<String> listed = new LinkedHashSet<>(keys.ids());
        int maxKeys = listed.size() + MAX_LISTED;
        for (ConfigEntry entry : store.configs().all()) {
            for (ConfigVersion version : entry.history()) {
                String content = sealedContent(version);
                boolean isInForce = entry.isInForce(version.revision());
                for (String id : keyIds(entry, version, content)) {
                    if (listed.contains(id) || (listed.size() < maxKeys && listed.add(id))) {
                        (isInForce ? current : history).add(id);
                    }
                }
                String problem = isInForce && !content.isEmpty() ? whyUnreadable(keys, entry, version) : "";
                if (!problem.isEmpty() && status.getUnreadableCount() < MAX_LISTED) {
                    status.addUnreadable(message(entry, version).setProblem(problem));
                }
            }
        }
        listed.forEach(id -> status.addKeysBuilder()
                .setKeyId(id)
                .setCurrentVersions(current.count(id))
                .setHistoryVersions(history.count(id)));
        return status;
    }

    ResealResponse reseal(SecretKeys keys, Caller caller, Collection<ConfigEntry> entries, boolean isDryRun) {
        store.checkPresent();
        ResealResponse.Builder response = ResealResponse.newBuilder().setKeyId(keys.firstId());
        for (ConfigEntry entry : entries) {
            for (ConfigVersion version : entry.inForce()) {
                String content = sealedContent(version);
                if (keyIds(entry, version, content).stream().allMatch(keys.firstId()::equals)) {
                    continue;
                }
                if (response.getResealedCount() == MAX_LISTED) {
                    return response.setMore(true).build();
                }
                String problem = whySkipped(keys, entry, version);
                if (problem.isEmpty() && !isDryRun) {
                    problem = publish(keys, caller, entry, version, content);
                }
                if (problem.isEmpty()) {
                    response.addResealed(message(entry, version));
                } else if (response.getSkippedCount() < MAX_LISTED) {
                    response.addSkipped(message(entry, version).setProblem(problem));
                }
            }
        }
        return response.build();
    }

    /** Empty if the version has no sealed value. */
    private String sealedContent(ConfigVersion version) {
        byte[] content = version.isRemoval() ? new byte[0] : contentReads.read(version);
        return SecretChecks.hasSealedValue(content) ? Work.runOnStored(() -> Work.decode(content)) : "";
    }

    private static List<String> values(ConfigEntry entry, ConfigVersion version, String content) {
        return SealedValues.find(
                content, version.attributes().type(), entry.key().dataId());
    }

    private static Set<String> keyIds(ConfigEntry entry, ConfigVersion version, String content) {
        Set<String> ids = new TreeSet<>();
        for (String sealed : values(entry, version, content)) {
            try {
                ids.add(SealedValue.parse(sealed).keyId());
            } catch (RegistryException damaged) {
                log.debug("{} revision {}: {}", entry.key(), version.revision(), damaged.text());
            }
        }
        return ids;
    }

    private String whyUnreadable(SecretKeys keys, ConfigEntry entry, ConfigVersion version) {
        try {
            var unused = Work.runOnStored(
                    () -> keys.measure(entry.key(), version.attributes().type(), contentReads.read(version)));
            return "";
        } catch (RegistryException failure) {
            return failure.text();
        }
    }

    private String whySkipped(SecretKeys keys, ConfigEntry entry, ConfigVersion version) {
        if (entry.isRollingOut()) {
            return "a rollout is running; reseal again when it has ended";
        } else if (entry.ownership() != null && version.gray().isEmpty()) {
            return "it is managed from files; reseal the values there and apply them";
        }
        return whyUnreadable(keys, entry, version);
    }

    /** Returns why it was rejected, or an empty string. Throws if no write can succeed now. */
    private String publish(SecretKeys keys, Caller caller, ConfigEntry entry, ConfigVersion version, String content) {
        Map<String, String> next = Maps.toMap(
                values(entry, version, content),
                value -> keys.reseal(SealedValue.parse(value)).text());
        String resealed = SealedValues.replace(content, value -> next.getOrDefault(value, value));
        GrayVersion gray = entry.gray(version.gray());
        ConfigCommand command = new ConfigCommand.Publish(
                entry.key(),
                version.gray(),
                gray == null ? null : gray.rule(),
                resealed.getBytes(UTF_8),
                version.attributes().asPatch(),
                new ConfigCommand.Condition(version.revision(), null),
                publisher.change(caller, "resealed with the key " + keys.firstId()));
        try {
            publisher
                    .execute(permissions.authorizeWrite(caller, entry.key(), RESEAL), command)
                    .join();
            return "";
        } catch (CompletionException failure) {
            if (Futures.cause(failure) instanceof RegistryException rejection
                    && rejection.code() != RegistryException.Code.UNAVAILABLE) {
                return rejection.text();
            }
            throw failure;
        }
    }

    private static SealedConfig.Builder message(ConfigEntry entry, ConfigVersion version) {
        SealedConfig.Builder message = SealedConfig.newBuilder().setGray(version.gray());
        message.getKeyBuilder()
                .setNamespace(entry.key().namespace())
                .setGroup(entry.key().group())
                .setDataId(entry.key().dataId());
        return message;
    }
}
