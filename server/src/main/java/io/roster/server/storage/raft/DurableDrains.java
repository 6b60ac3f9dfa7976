// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.Requester;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.ServiceName;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads and changes the drains. Thread: any; does not block. */
public final class DurableDrains {

    private final DurableStore store;

    private final DurableQuota quota;

    /** What operators have set for one instance, which need not be registered. */
    public record Entry(
            ServiceName service, InstanceKey key, @Nullable InstanceOverride override, List<Drain> drains) {

        public boolean isEmpty() {
            return override == null && drains.isEmpty();
        }

        /** The override as the APIs show it: with the effect of the drains. */
        public InstanceOverride shown() {
            return MetadataView.override(override, drains);
        }
    }

    DurableDrains(DurableStore store, DurableQuota quota) {
        this.store = store;

        this.quota = quota;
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

    /** The override that is stored under a key, without the effect of drains. */
    public AttributedOverride override(ServiceName service, InstanceKey key) {
        ServiceData data = store.services().about(service, List.of(key));
        InstanceOverride values = data.ownOverride(key);
        return values == null ? AttributedOverride.NONE : new AttributedOverride(values, data.origins(key));
    }

    /** Starts or ends a drain; completes when every reader of this server sees it. */
    public CompletableFuture<?> execute(DrainCommand command, Requester by) {
        return command.action() == DrainCommand.Action.START
                ? quota.submit(command, by)
                : store.submit(command, by.account());
    }

    /** What each namespace uses of the limits for overrides and drains. */
    public DurableBudgets budgets() {
        return store.budgets();
    }
}
