// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.ClientInfo;
import io.roster.server.core.model.Digest;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.text.Host;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a shard by place, which is a canonical host or a process ID. A change only marks its service, and the
 * next lookup reads that service again. Confined to the shard's loop.
 */
final class HostIndex {
    private final RegistryIndex index;
    private final RegistryShard shard;
    private final Map<String, Place> byPlace = new HashMap<>();
    private final Map<ServiceName, List<String>> placesOfService = new HashMap<>();
    private final NameSet changed = new NameSet();

    /** The services that were never read. Concurrent lookups share it, so each is read once. */
    private final Iterator<ServiceName> unread;

    /** The instances of one service at one place. */
    private record Entry(List<InstanceKey> keys, long digest) {}

    private static final class Place {
        private final Map<ServiceName, Entry> services = new HashMap<>(2);

        /** The sum of those of the services. */
        private long digest;

        void add(ServiceName name, List<Registration> claims) {
            Entry entry = new Entry(
                    List.copyOf(
                            claims.stream().map(each -> each.instance().key()).toList()),
                    claims.stream().mapToLong(HostIndex::digestOf).sum());
            services.put(name, entry);
            digest += entry.digest();
        }

        /** Returns null if the place is then empty. */
        @Nullable
        Place remove(ServiceName name) {
            digest -= Objects.requireNonNull(services.remove(name)).digest();
            return services.isEmpty() ? null : this;
        }
    }

    HostIndex(RegistryIndex index, RegistryShard shard) {
        this.index = index;
        this.shard = shard;
        this.unread = shard.services().heldNames().iterator();
    }

    /** The place of the instances that a client on this host has registered for other hosts. */
    static String registeredFrom(String host) {
        return "from " + host;
    }

    /** Marks a service. Returns false if too many are marked. */
    boolean onChanged(ServiceName name) {
        return changed.add(name);
    }

    /** Visits each service with its instances at these places. */
    void visit(List<String> places, Consumer<ScannedService> visitor, Runnable done) {
        Map<ServiceName, List<List<InstanceKey>>> found = new HashMap<>();
        update(() -> index.inSlices(
                shard,
                places.iterator(),
                place -> collect(place, found),
                () -> index.inSlices(
                        shard,
                        found.entrySet().iterator(),
                        each -> visitService(each.getKey(), each.getValue(), visitor),
                        done)));
    }

    /** See {@link RegistryIndex#digestAt}. */
    void digest(List<String> places, LongConsumer done) {
        long[] sum = {0};
        update(() -> index.inSlices(
                shard,
                places.iterator(),
                name -> {
                    Place place = byPlace.get(name);
                    sum[0] += place == null ? 0 : place.digest;
                    return 1;
                },
                () -> done.accept(sum[0])));
    }

    private void update(Runnable done) {
        index.inSlices(
                shard,
                unread,
                this::read,
                () -> index.inSlices(
                        shard, changed.copy().iterator(), name -> changed.contains(name) ? read(name) : 1, done));
    }

    private int read(ServiceName name) {
        changed.remove(name);
        for (String place : placesOfService.getOrDefault(name, List.of())) {
            byPlace.computeIfPresent(place, (same, present) -> present.remove(name));
        }
        placesOfService.remove(name);
        ServiceState service = shard.find(name);
        if (service == null || service.claimCount() == 0) {
            return 1;
        }
        Map<String, List<Registration>> claims = new HashMap<>();
        for (Registration claim : service.instances().newest()) {
            for (String place : placesOf(claim)) {
                claims.computeIfAbsent(place, first -> new ArrayList<>(1)).add(claim);
            }
        }
        claims.forEach((place, all) ->
                byPlace.computeIfAbsent(place, first -> new Place()).add(name, all));
        placesOfService.put(name, List.copyOf(claims.keySet()));
        return 1 + service.claimCount();
    }

    private static Set<String> placesOf(Registration claim) {
        Set<String> places = new HashSet<>();
        places.add(Host.canonical(claim.instance().key().ip()));
        places.add(Host.canonical(claim.sent().key().ip()));
        if (!claim.isRemote()) {
            ClientInfo client = claim.client().info();
            String host = Host.canonical(client.ownHost());
            if (!places.contains(host)) {
                places.add(registeredFrom(host));
            }
            if (!client.process().isEmpty()) {
                places.add(client.process());
            }
        }
        return places;
    }

    private static long digestOf(Registration claim) {
        if (claim.isRemote()) {
            return 0;
        }
        ClientInfo client = claim.client().info();
        String identity = String.join(
                "\0",
                claim.service().toString(),
                claim.instance().key().toString(),
                claim.application(),
                claim.client().principal(),
                client.app(),
                client.ownHost(),
                client.process());
        return Digest.ofText(identity);
    }

    private int collect(String place, Map<ServiceName, List<List<InstanceKey>>> found) {
        Place present = byPlace.get(place);
        Map<ServiceName, Entry> services = present == null ? Map.of() : present.services;
        services.forEach((name, entry) ->
                found.computeIfAbsent(name, first -> new ArrayList<>()).add(entry.keys()));
        return 1 + services.size();
    }

    private int visitService(ServiceName name, List<List<InstanceKey>> keys, Consumer<ScannedService> visitor) {
        ServiceState service = shard.find(name);
        if (service == null) {
            return 1;
        }
        List<Registration> claims = new ArrayList<>();
        keys.stream().flatMap(List::stream).distinct().forEach(key -> {
            Registration claim = service.instances().newest(key);
            if (claim != null) {
                claims.add(claim);
            }
        });
        visitor.accept(new ScannedService(shard, service, claims));
        return 1 + claims.size();
    }
}
