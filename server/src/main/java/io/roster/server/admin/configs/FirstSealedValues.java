// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import io.roster.proto.v1.MissingGrant;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayRule;
import io.roster.server.config.GrayVersion;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a configuration's first sealed value while listeners that would get it lack the secrets grant, because they
 * would get no more changes. Only commands and the console ask for this check. Its futures fail with
 * FAILED_PRECONDITION. Thread: any; no method blocks.
 */
public final class FirstSealedValues {

    private static final Purpose CHECKS = Purpose.operatorCalls("secret-first-values");

    /** The listeners that an error names. */
    private static final int MAX_NAMES = 5;

    private final ConfigStore store;
    private final ConfigPermissions permissions;
    private final ContentReads contentReads;
    private final ConfigDelivery delivery;
    private final MissingGrants missingGrants;
    private final Lane lane;

    public FirstSealedValues(
            ConfigStore store,
            ConfigPermissions permissions,
            ContentReads contentReads,
            ConfigDelivery delivery,
            MissingGrants missingGrants,
            Workers workers) {
        this.store = store;
        this.permissions = permissions;
        this.contentReads = contentReads;
        this.delivery = delivery;
        this.missingGrants = missingGrants;
        this.lane = workers.open(CHECKS);
    }

    /** Checks a publish, or the content of a rollout, if its request asks for that. */
    public CompletableFuture<?> check(Caller caller, PublishConfigRequest request, ConfigCommand.Publish publish) {
        boolean isChecked = (request.getStrict() || request.hasPromotedGray()) && !request.getForce();
        return rejectAny(problems(caller, isChecked ? List.of(publish) : List.of(), publish.rule()));
    }

    CompletableFuture<?> check(Caller caller, ConfigCommand.Rollback rollback) {
        ConfigKey key = rollback.key();
        ConfigEntry entry = store.configs().find(key);
        ConfigVersion former = entry == null ? null : entry.version(rollback.toRevision());
        if (!delivery.checksGrants() || former == null || former.isRemoval()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        Supplier<List<ConfigKey>> first =
                () -> isSealed(key, former) && !replacesSealed(key, "") ? List.of(key) : List.of();
        return rejectAny(problems(caller, first, null));
    }

    /** Checks the stable versions of an import or an apply. */
    CompletableFuture<?> check(Caller caller, List<ConfigCommand> commands) {
        return rejectAny(problems(caller, commands));
    }

    /** What that check would reject, by configuration. */
    CompletableFuture<Map<io.roster.proto.v1.ConfigKey, Sentence>> problems(
            Caller caller, List<ConfigCommand> commands) {
        return problems(caller, Iterables.filter(commands, ConfigCommand.Publish.class), null);
    }

    private CompletableFuture<Map<io.roster.proto.v1.ConfigKey, Sentence>> problems(
            Caller caller, Iterable<ConfigCommand.Publish> publishes, @Nullable GrayRule rule) {
        if (!delivery.checksGrants()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        List<ConfigCommand.Publish> candidates = Streams.stream(publishes)
                .filter(each -> SecretChecks.hasSealedValue(each.content()))
                .toList();
        if (candidates.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        Supplier<List<ConfigKey>> first = () -> candidates.stream()
                .filter(this::addsFirstValue)
                .map(ConfigCommand.Publish::key)
                .toList();
        return problems(caller, first, rule);
    }

    /** @param first finds the configurations that get their first sealed value; it may block */
    private CompletableFuture<Map<io.roster.proto.v1.ConfigKey, Sentence>> problems(
            Caller caller, Supplier<List<ConfigKey>> first, @Nullable GrayRule rule) {
        return lane.submit(first::get)
                .thenCompose(keys -> keys.isEmpty()
                        ? CompletableFuture.completedFuture(List.<MissingGrant>of())
                        : missingGrants.ifSealed(keys, rule))
                .thenApply(found -> {
                    Map<io.roster.proto.v1.ConfigKey, Sentence> problems = new LinkedHashMap<>();
                    found.forEach(each -> problems.put(each.getKey(), problem(caller, each)));
                    return problems;
                });
    }

    private static CompletableFuture<?> rejectAny(
            CompletableFuture<Map<io.roster.proto.v1.ConfigKey, Sentence>> problems) {
        return problems.thenAccept(found -> {
            if (!found.isEmpty()) {
                throw RegistryException.precondition(found.values().iterator().next());
            }
        });
    }

    private boolean addsFirstValue(ConfigCommand.Publish publish) {
        ConfigKey key = publish.key();
        String type =
                store.configs().stableAttributes(key).with(publish.attributes()).type();
        return !replacesSealed(key, publish.gray()) && SealedVersions.isSealed(key, type, publish.content());
    }

    /** Only the namespace's own versions count: the grant for an inherited value does not cover a new one. */
    private boolean replacesSealed(ConfigKey key, String grayName) {
        ConfigEntry entry = store.configs().find(key);
        if (entry == null) {
            return false;
        }
        ConfigVersion stable = entry.current();
        GrayVersion gray = entry.gray(grayName);
        try {
            return (stable != null && isSealed(key, stable)) || (gray != null && isSealed(key, gray.version()));
        } catch (RegistryException damaged) {
            // A publish must be able to replace a damaged content.
            return true;
        }
    }

    private boolean isSealed(ConfigKey key, ConfigVersion version) {
        return SealedVersions.isSealed(key, version.attributes().type(), contentReads.read(version));
    }

    /** Names only the listeners that the caller could also list. */
    private Sentence problem(Caller caller, MissingGrant missing) {
        io.roster.proto.v1.ConfigKey named = missing.getKey();
        ConfigKey key = new ConfigKey(named.getNamespace(), named.getGroup(), named.getDataId());
        List<Sentence> names = missing.getListenersList().stream()
                .filter(each -> permissions.may(caller, Role.WRITE, key.in(each.getNamespace())))
                .limit(MAX_NAMES)
                .map(FirstSealedValues::name)
                .toList();
        return ConfigText.FIRST_SEALED_VALUE.of(key, list(names, missing.getTotal()), ConfigText.GRANT_OR_FORCE.of());
    }

    private static Sentence name(MissingGrant.Listener listener) {
        String client = (listener.getApp() + ' ' + listener.getAddress()).strip();
        return listener.getUser().isEmpty()
                ? Sentence.of(client)
                : ConfigText.LISTENER_OF_USER.of(client, listener.getUser());
    }

    private static Sentence list(List<Sentence> names, int total) {
        if (names.isEmpty()) {
            return ConfigText.HIDDEN_LISTENERS.of(total);
        }
        Sentence named = Sentence.join(", ", names);
        return total > names.size() ? ConfigText.AND_MORE_LISTENERS.of(named, total - names.size()) : named;
    }
}
