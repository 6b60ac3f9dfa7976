// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.DurableCommand.ReplaceOverrides;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ReleasedForm;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads and changes the drains. Thread: any; does not block. */
public final class DurableDrains {

    /** Each is compared with every instance that registers. */
    private static final int MAX_HELD = 500;

    /** The overrides of one command in the released form: each may have a kilobyte of metadata. */
    private static final int MAX_OVERRIDES = 200;

    /** Such commands that are written at the same time. */
    private static final int AT_ONCE = 50;

    private final DurableStore store;
    private final DurableCommands commands;
    private final Registry registry;

    /** What operators have set for one instance, which need not be registered. */
    public record Entry(
            ServiceName service, InstanceKey key, @Nullable InstanceOverride override, List<Drain> drains) {

        public boolean isEmpty() {
            return override == null && drains.isEmpty();
        }

        /** The override as the APIs show it: with the effect of the drains. */
        public InstanceOverride shown() {
            return ReleasedForm.override(override, drains);
        }
    }

    DurableDrains(DurableStore store, DurableCommands commands, Registry registry) {
        this.store = store;
        this.commands = commands;
        this.registry = registry;
    }

    /** The revision that a start can expect. When it is returned, the registry shows all drains up to it. */
    public CompletableFuture<Long> revision() {
        return store.drainRevision();
    }

    /** The held drains of hosts, zones and applications. */
    public List<Drain> held() {
        return store.services().held();
    }

    /** The instances of some services that have an override or drains of their own, sorted. */
    public List<Entry> entries(Predicate<ServiceName> services) {
        return store.services().overridden().stream()
                .filter(services)
                .sorted()
                .flatMap(service -> {
                    ServiceData data = store.services().overrides(service);
                    return data.overriddenKeys().stream()
                            .sorted()
                            .map(key -> new Entry(service, key, data.ownOverride(key), data.drainsOf(key)));
                })
                .toList();
    }

    public Entry entry(ServiceName service, InstanceKey key) {
        ServiceData data = store.services().about(service, List.of(key));
        return new Entry(service, key, data.ownOverride(key), data.drainsOf(key));
    }

    /**
     * Starts or ends a drain; completes when every reader of this server sees it. Beside an older member it is written
     * in the released form, service by service and without a check of the revision. That form has no hold or reason.
     */
    public CompletableFuture<?> execute(DrainCommand command) {
        if (command.action() == DrainCommand.Action.START) {
            checkRoom(command);
        }
        return store.submit(command)
                .thenRun(() -> {})
                .exceptionallyCompose(failure -> Futures.cause(failure) instanceof RegistryException refusal
                                && refusal.code() == RegistryException.Code.FAILED_PRECONDITION
                                && hasReleasedForm(command)
                        ? writeReleased(command)
                        : CompletableFuture.failedFuture(failure));
    }

    private void checkRoom(DrainCommand command) {
        if (command.applyToHeld(held()).size() > Math.max(MAX_HELD, held().size())) {
            throw RegistryException.exhausted("held drains", MAX_HELD, "undrain some");
        }
        long more = command.instances().entrySet().stream()
                .mapToLong(each -> each.getValue().size()
                        - store.services()
                                .about(each.getKey(), each.getValue())
                                .drains
                                .size())
                .sum();
        int most = registry.limits().overrides().count();
        if (more > 0
                && store.services().drainedCount() + more
                        > (long) most * registry.shards().size()) {
            throw RegistryException.exhausted("max-overrides", most, "undrain some instances");
        }
    }

    private boolean hasReleasedForm(DrainCommand command) {
        return !command.drain().isHeld()
                && command.drain().reason().isEmpty()
                && command.applyToHeld(held()).equals(held())
                && store.services().instancesOf(command).entrySet().stream()
                        .allMatch(each -> store.services()
                                .about(each.getKey(), each.getValue())
                                .drains
                                .isEmpty());
    }

    private CompletableFuture<Void> writeReleased(DrainCommand command) {
        List<Supplier<CompletableFuture<?>>> writes = new ArrayList<>();
        store.services()
                .instancesOf(command)
                .forEach((service, keys) -> Iterables.partition(keys, MAX_OVERRIDES)
                        .forEach(part -> writes.add(() -> write(released(command, service, part)))));
        if (writes.isEmpty()) {
            throw DurableServices.noDrain(command);
        }
        CompletableFuture<Void> done = CompletableFuture.allOf();
        for (var part : Lists.partition(writes, AT_ONCE)) {
            done = done.thenCompose(before ->
                    CompletableFuture.allOf(part.stream().map(Supplier::get).toArray(CompletableFuture<?>[]::new)));
        }
        return done;
    }

    private <T extends @Nullable Object> CompletableFuture<?> write(DurableCommand<T> command) {
        return Futures.<T>applied(ack -> commands.write(command, ack));
    }

    private DurableCommand<?> released(DrainCommand command, ServiceName service, List<InstanceKey> keys) {
        if (command.drain().isSingle()) {
            return new SetOverride(
                    service,
                    keys.get(0),
                    ReleasedForm.override(null, List.of(command.drain())),
                    SetOverride.Condition.ALWAYS);
        }
        Map<InstanceKey, InstanceOverride> overrides = new HashMap<>();
        Set<InstanceKey> removed = new HashSet<>();
        for (InstanceKey key : keys) {
            Entry present = entry(service, key);
            InstanceOverride own = present.override();
            List<Drain> drains = command.applyTo(present.drains());
            if (own == null && drains.isEmpty()) {
                removed.add(key);
            } else if (own == null || !Boolean.FALSE.equals(own.enabled())) {
                // A disabled instance gets no mark, because the end of the drain would enable it.
                overrides.put(key, ReleasedForm.override(own, drains));
            }
        }
        return new ReplaceOverrides(service, overrides, removed);
    }
}
