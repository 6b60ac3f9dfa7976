// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One service during a look at all services. Only valid within the visit, on the loop of its shard. */
public final class ScannedService {

    private final RegistryShard shard;
    private final ServiceState service;

    /** Null if the visit concerns all instances. */
    private final @Nullable List<Registration> selected;

    ScannedService(RegistryShard shard, ServiceState service, @Nullable List<Registration> selected) {
        this.selected = selected;
        this.shard = shard;
        this.service = service;
    }

    /**
     * Visits all services in slices, also those that only have subscribers. Any thread. A call that is
     * repeated uses the {@link RegistryIndex} instead.
     *
     * @param visitor may pass on results; shards call it at the same time
     */
    public static <T> CompletableFuture<List<T>> scan(
            Registry registry, BiConsumer<ScannedService, Consumer<T>> visitor) {
        return RegistryShard.copyAll(registry.shards(), (shard, done) -> {
            List<T> found = new ArrayList<>();
            registry.index()
                    .inSlices(
                            shard,
                            shard.services().all().iterator(),
                            service -> {
                                visitor.accept(new ScannedService(shard, service, null), found::add);
                                return 1 + service.claimCount();
                            },
                            () -> done.accept(found));
        });
    }

    ServiceState state() {
        return service;
    }

    public ServiceName name() {
        return service.name();
    }

    public boolean exists() {
        return service.exists();
    }

    /** The newest registration of each instance, in no order. */
    public List<Registration> claims() {
        return selected == null ? service.instances().newest() : selected;
    }

    /** What consumers see of a registration, or null. */
    public @Nullable Instance listed(Registration claim) {
        return service.visible(claim.instance().key());
    }

    public @Nullable InstanceOverride override(Registration claim) {
        return service.controls().overrideOf(claim);
    }

    public boolean isDrained(Registration claim) {
        return !service.drainsOf(claim).isEmpty();
    }

    /** Its facts, without those of the parent. */
    public ServiceFacts facts() {
        return service.facts();
    }

    /** Whether it lists instances of its own, and all of them are healthy. */
    public boolean isHealthy() {
        ServiceSnapshot list = service.list().snapshot();
        return list.origin() == null
                && list.all().healthy() > 0
                && list.all().healthy() == list.all().total();
    }

    public boolean isSubscribed() {
        return !service.list().listeners().isEmpty();
    }

    /** Whether the server has held it for this long, and has seen neither a subscriber nor a query meanwhile. */
    public boolean wasUnusedFor(long ms) {
        long sinceMs = shard.loop().nowMs() - ms;
        PublishedList list = service.list();
        return list.observedSinceMs <= sinceMs && !list.isSubscribedSince(sinceMs) && list.queriedAtMs <= sinceMs;
    }

    /** Whether it has had an instance, as far as the server remembers. */
    public boolean hadInstances() {
        return service.history != null || !shard.history().of(name()).changes().isEmpty();
    }
}
