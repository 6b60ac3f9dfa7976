// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.client.Client;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The subscriptions of one client. A service mostly has one; several of them differ in their clusters. Confined to the
 * client's loop.
 */
final class NacosSubscriptions {

    /** Each way to write the same clusters, such as "a,b" and "b,a", gets a push of its own. */
    private static final int MAX_SPELLINGS = 8;

    /** The memory of a subscription here and in {@link PendingAcks}, without its names; by estimate. */
    private static final long BYTES = 600;

    private final Budget heap;
    private final Client client;
    private final Map<ServiceName, List<Subscription>> byService = new HashMap<>(2);

    /**
     * The subscription of a client to a service.
     *
     * @param clusters the clusters as the client wrote them
     * @param caller the caller of the request, whose permission is checked again when permissions change
     */
    record Subscription(View view, String clusters, Caller caller) {}

    NacosSubscriptions(Budget heap, Client client) {
        this.heap = heap;
        this.client = client;
    }

    /** The subscriptions to a service. */
    List<Subscription> of(ServiceName service) {
        return byService.getOrDefault(service, List.of());
    }

    /** All subscriptions, in a copy. */
    List<Map.Entry<ServiceName, List<Subscription>>> all() {
        return List.copyOf(byService.entrySet());
    }

    boolean has(ServiceName service, View view) {
        return of(service).stream().anyMatch(each -> each.view().equals(view));
    }

    /**
     * Checks that the client may have a subscription. It may always repeat one.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if it may not
     */
    void checkRoom(ServiceName service, Subscription wanted) {
        int spellings = 0;
        for (Subscription each : of(service)) {
            if (each.clusters().equals(wanted.clusters())) {
                return;
            }
            spellings += each.view().equals(wanted.view()) ? 1 : 0;
        }
        if (spellings >= MAX_SPELLINGS) {
            throw RegistryException.exhausted(
                    "spellings of the same clusters", MAX_SPELLINGS, "write the clusters in one way");
        }
        heap.check(client.principal(), bytes(service, List.of(wanted)));
    }

    /** Adds a subscription; it replaces the one with the same clusters. */
    void put(ServiceName service, Subscription wanted) {
        replace(
                service,
                Stream.concat(without(service, wanted.clusters()).stream(), Stream.of(wanted))
                        .toList());
    }

    /**
     * Removes a subscription.
     *
     * @return the views that the client no longer needs
     */
    List<View> remove(ServiceName service, String clusters) {
        List<Subscription> before = of(service);
        List<Subscription> remaining = without(service, clusters);
        replace(service, remaining);
        return before.stream()
                .filter(each -> !remaining.contains(each))
                .map(Subscription::view)
                .filter(view -> !has(service, view))
                .toList();
    }

    private List<Subscription> without(ServiceName service, String clusters) {
        return of(service).stream()
                .filter(each -> !each.clusters().equals(clusters))
                .toList();
    }

    private void replace(ServiceName service, List<Subscription> next) {
        charge(bytes(service, next) - bytes(service, of(service)));
        if (next.isEmpty()) {
            byService.remove(service);
        } else {
            byService.put(service, next);
        }
    }

    private void charge(long bytes) {
        client.addSubscriptions(0, 0, bytes);
    }

    private static long bytes(ServiceName service, List<Subscription> subscriptions) {
        long bytes = 0;
        for (Subscription each : subscriptions) {
            bytes += BYTES
                    + service.group().length()
                    + service.name().length()
                    + 2L * each.clusters().length();
        }
        return bytes;
    }

    void clear() {
        byService.forEach((service, subscriptions) -> charge(-bytes(service, subscriptions)));
        byService.clear();
    }
}
