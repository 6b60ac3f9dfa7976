// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.local;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import com.google.common.math.IntMath;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.EurekaMetadata;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.OverrideFields;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.health.probe.ActiveChecks;
import io.roster.server.health.probe.ProbeResult;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.AuditDetails;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.storage.raft.DurableDrains;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads, checks and changes the services of this server. Thread: any but an event loop. */
public final class LocalServices {

    private final Registry registry;
    private final CommandExecutor executor;
    private final ChangeJournal journal;
    private final AuditLog audit;
    private final DurableDrains drains;
    private final ActiveChecks checks;

    public LocalServices(
            Registry registry,
            CommandExecutor executor,
            ChangeJournal journal,
            AuditLog audit,
            DurableDrains drains,
            ActiveChecks checks) {
        this.registry = registry;
        this.executor = executor;
        this.journal = journal;
        this.audit = audit;
        this.drains = drains;
        this.checks = checks;
    }

    public <T extends @Nullable Object> void execute(RegistryCommand<T> command) {
        Blocking.await(Futures.<T>applied(ack -> executor.execute(command, ack)));
        if (command instanceof DurableCommand) {
            audit(command);
        }
    }

    /** Writes a value of the source, which does not count as a change made here. */
    public <T extends @Nullable Object> void copy(DurableCommand<T> command) {
        Blocking.await(Futures.<T>applied(ack -> executor.execute(command, journal.newCopyKey(), ack)));
        audit(command);
    }

    private void audit(RegistryCommand<?> command) {
        String action = "Migration." + command.getClass().getSimpleName();
        audit.changedByServer(action, command.service().toString(), AuditDetails.of(command));
    }

    public List<ClaimView> claims(ServiceName service) {
        return Blocking.await(registry.claims(service));
    }

    /** Connects to the port of an instance of the source. Does not block. */
    public CompletableFuture<ProbeResult> probe(InstanceKey key) {
        return checks.probeForeign(key);
    }

    /** The values of overrides that a migration has copied, as {@link OverrideFields}. The instances are sorted. */
    public Map<DurableDrains.Entry, Map<String, String>> copiedValues() {
        Map<DurableDrains.Entry, Map<String, String>> all = new LinkedHashMap<>();
        for (DurableDrains.Entry each : drains.entries(service -> true)) {
            AttributedOverride stored = override(each.service(), each.key());
            all.put(each, Maps.filterKeys(stored.fields(), stored.origins().copied()::contains));
        }
        all.values().removeIf(Map::isEmpty);
        return all;
    }

    /** The override that is stored under a key. */
    public AttributedOverride override(ServiceName service, InstanceKey key) {
        return drains.override(service, key);
    }

    /** Throws UNAVAILABLE if a registration may lack a drain, because this server is still catching up. */
    public void checkDrainsKnown(ClaimView claim) {
        journal.checkCurrent();
        Registration registration = claim.registration();
        if (claim.drains().isEmpty()
                && !drains.entry(registration.service(), storedKey(registration))
                        .drains()
                        .isEmpty()) {
            throw RegistryException.unavailable("its drain has not taken effect yet");
        }
    }

    /** The name of an instance that has its override or drains; else its listed key. */
    public InstanceKey storedKey(Registration claim) {
        return Stream.concat(Stream.of(claim.instance().key()), claim.otherKeys().stream())
                .flatMap(key -> registry.instanceNames().controlled(claim.service(), key).stream())
                .findFirst()
                .orElse(claim.instance().key());
    }

    /** The instances that clients and operators have registered, with the effect of overrides and health checks. */
    public static Map<InstanceKey, Instance> originals(List<ClaimView> claims) {
        return byKey(claims.stream()
                .filter(claim -> claim.isNewest() && !claim.isHiddenByVip())
                .filter(claim -> !MigrationMarks.isCopy(claim.registration().instance()))
                .map(ClaimView::effective));
    }

    /** The first instance with each key. */
    public static Map<InstanceKey, Instance> byKey(Stream<Instance> instances) {
        return instances.collect(Collectors.toMap(Instance::key, each -> each, (first, later) -> first, HashMap::new));
    }

    public Stream<ServiceName> names(String namespace) {
        return Streams.stream(registry.names(namespace, null, null));
    }

    /** Throws INVALID_ARGUMENT if this server does not accept a name. */
    public void check(ServiceName service) {
        registry.limits().service(service.namespace(), service.group(), service.name());
    }

    /** The same for an instance. */
    public void check(Instance instance) {
        Limits limits = registry.limits();
        limits.key(instance.key().ip(), instance.key().port(), instance.key().cluster());
        // The metadata that repeats Eureka's fields has its own limit.
        int more = EurekaMetadata.isIn(instance) ? Math.max(EurekaFields.MAX_LENGTH, limits.metadataLength()) : 0;
        limits.withLengths(IntMath.saturatedAdd(limits.metadataLength(), more)).metadata(instance.metadata());
        limits.checkRules(instance);
    }
}
