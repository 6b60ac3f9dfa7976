// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.listener.ServiceNamesListener;
import io.roster.server.core.listener.SnapshotListener;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.RegistryBudgets;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.outcome.RegistryException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The services that a shard holds in memory, and the names of those that exist. A service that only has subscribers is
 * held but does not exist. An existing service is charged to the account whose registration has created it, and any other
 * one to a subscriber.
 *
 * <p>Thread: the shard's loop, except where a method says otherwise.
 */
final class ServiceDirectory {

    private final Limits limits;
    private final RegistryCounters counters;
    private final List<ServiceNamesListener> namesListeners;
    private final ServiceObserver observer;
    private final LongSupplier nowMs;
    private final long epoch;

    /** The held drains, which each new service gets. */
    List<Drain> heldDrains = List.of();

    private final ConcurrentMap<ServiceName, ServiceState> services = new ConcurrentHashMap<>();
    private final ConcurrentSkipListSet<ServiceName> names = new ConcurrentSkipListSet<>();

    /**
     * New services start above this revision, and an unknown service has an empty list with this revision. A service
     * that is dropped and created again therefore never repeats a revision. Written by the loop.
     */
    private volatile long revisionFloor;

    /** The same for the time of publication; wall clock. Written by the loop. */
    private volatile long publishedFloorMs = System.currentTimeMillis();

    /** The same for {@link ServiceSnapshot#validFromMs}. Written by the loop. */
    private volatile long validFloorMs;

    /**
     * @param observer is told of the changes in all services
     */
    ServiceDirectory(
            Limits limits,
            RegistryCounters counters,
            List<ServiceNamesListener> namesListeners,
            ServiceObserver observer,
            LongSupplier nowMs,
            long epoch) {
        this.nowMs = nowMs;
        this.limits = limits;
        this.counters = counters;
        this.namesListeners = namesListeners;
        this.observer = observer;
        this.epoch = epoch;
    }

    /** A service, or null if it is not held. Any thread may read what {@link ServiceState} allows. */
    @Nullable
    ServiceState find(ServiceName name) {
        return services.get(name);
    }

    /** The list that readers see. Any thread. */
    ServiceSnapshot snapshot(ServiceName name) {
        ServiceState service = services.get(name);
        return service == null ? empty(name) : service.list().snapshot();
    }

    /** The names of existing services, sorted. Any thread. */
    ConcurrentSkipListSet<ServiceName> names() {
        return names;
    }

    /** All services in memory. The collection may be iterated while services are added and removed. */
    Collection<ServiceState> all() {
        return services.values();
    }

    /** The names of {@link #all}. */
    Set<ServiceName> heldNames() {
        return services.keySet();
    }

    /**
     * Checks that a service is held or that there is room for one more. Any thread; the room may be gone a moment
     * later.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there is none
     */
    void checkRoom(ServiceName name, String account) {
        if (!services.containsKey(name)) {
            counters.budgets.check(account, 1, 0, MemoryLimits.of(name));
        }
    }

    /**
     * The same for a subscription. Services that do not exist may use only a part of each limit, so that subscribers
     * cannot keep programs from registering. Those with only implicit subscribers count only for an implicit one.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there is no room
     */
    void checkRoomForSubscriber(ServiceName name, SnapshotListener listener, String account) {
        if (services.containsKey(name)) {
            return;
        }
        checkRoom(name, account);
        long maxServices = Math.max(1, limits.services() / RegistryBudgets.AWAITED_PART);
        long maxBytes = limits.memory().registryBytes() / RegistryBudgets.AWAITED_PART;
        if (counters.awaited.get() - (listener.isImplicit() ? 0 : counters.implicit.get()) >= maxServices) {
            throw RegistryException.exhausted(
                    "subscribed services that do not exist", maxServices, "raise max-services");
        }
        long bytes = counters.awaitedBytes.get() - (listener.isImplicit() ? 0 : counters.implicitBytes.get());
        if (bytes + MemoryLimits.of(name) > maxBytes) {
            throw RegistryException.exhausted(
                    "bytes of subscribed services that do not exist", maxBytes, "raise max-registry-bytes");
        }
    }

    private void count(ServiceName name, int more) {
        counters.budgets.services().count("", more);
        counters.budgets.bytes().count("", more * MemoryLimits.of(name));
    }

    private void charge(ServiceState service, String account) {
        if (!account.equals(service.payer)) {
            counters.budgets.services().move(service.payer, account, 1);
            counters.budgets.bytes().move(service.payer, account, MemoryLimits.of(service.name()));
            service.payer = account;
        }
    }

    private void countAwaited(ServiceState service, int more) {
        counters.awaited.addAndGet(more);
        counters.awaitedBytes.addAndGet(more * MemoryLimits.of(service.name()));
        if (service.isImplicit) {
            countImplicit(service, more);
        }
    }

    private void countImplicit(ServiceState service, int more) {
        counters.implicit.addAndGet(more);
        counters.implicitBytes.addAndGet(more * MemoryLimits.of(service.name()));
    }

    /** An account has subscribed to a service. */
    void onSubscriber(ServiceState service, String account) {
        if (!account.isEmpty()) {
            service.subscriber = account;
            if (!service.listed) {
                charge(service, account);
            }
        }
    }

    /** A service has gained or lost a listener. */
    void onListeners(ServiceState service) {
        List<SnapshotListener> listeners = service.list().listeners();
        boolean isImplicit = !listeners.isEmpty() && listeners.stream().allMatch(SnapshotListener::isImplicit);
        if (isImplicit != service.isImplicit && !service.listed) {
            countImplicit(service, isImplicit ? 1 : -1);
        }
        service.isImplicit = isImplicit;
    }

    /** Returns a service and adds it if it is not held. Does not check the limit; see {@link #checkRoom}. */
    ServiceState hold(ServiceName name) {
        ServiceState service = services.get(name);
        if (service == null) {
            service = new ServiceState(name, empty(name), observer);
            service.list().observedSinceMs = nowMs.getAsLong();
            service.hold(heldDrains);
            services.put(name, service);
            count(name, 1);
            countAwaited(service, 1);
        }
        return service;
    }

    /**
     * The list of a service that is not held: empty, and not older than any list the service may have had. Any thread.
     */
    private ServiceSnapshot empty(ServiceName name) {
        return ServiceSnapshot.empty(name, epoch, revisionFloor, publishedFloorMs, validFloorMs);
    }

    /**
     * Adds a service to the names of existing services; has no effect if it is there already.
     *
     * @param creator the account that is charged for it; empty for replicas and durable data
     */
    void list(ServiceState service, String creator) {
        if (!service.listed) {
            service.listed = true;
            charge(service, creator);
            countAwaited(service, -1);
            names.add(service.name());
            namesListeners.forEach(listener -> listener.onListed(service.name()));
        }
    }

    /** Removes a service from the names of existing services; has no effect if it is not there. */
    void unlist(ServiceState service) {
        if (service.listed) {
            service.listed = false;
            charge(service, service.subscriber);
            countAwaited(service, 1);
            names.remove(service.name());
            namesListeners.forEach(listener -> listener.onUnlisted(service.name()));
        }
    }

    /**
     * Drops a service from memory.
     *
     * @return false if it was not held
     */
    boolean drop(ServiceState service) {
        // The floors must rise first: a reader that no longer finds the service uses them.
        revisionFloor = Math.max(revisionFloor, service.list().snapshot().revision());
        publishedFloorMs = Math.max(publishedFloorMs, service.list().snapshot().publishedAtMs());
        validFloorMs = Math.max(validFloorMs, service.list().snapshot().validFromMs());
        boolean wasHeld = services.remove(service.name(), service);
        if (wasHeld) {
            charge(service, "");
            count(service.name(), -1);
            if (!service.listed) {
                countAwaited(service, -1);
            }
        }
        return wasHeld;
    }
}
