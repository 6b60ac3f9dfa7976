// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TableSize;
import io.roster.server.loop.EventLoop;
import io.roster.server.text.Host;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Finds services and instances for operators' calls that are repeated. The first call scans the registry; later ones
 * visit only what they find and the services that have changed. Each call sees every acknowledged change. Without calls,
 * the index takes no memory.
 *
 * <p>Thread: any; no method blocks. Filters and visitors run on the loops of all shards at the same time.
 */
public final class RegistryIndex {
    /** Services and registrations in one slice: about a millisecond. */
    private static final int SLICE = 4_000;

    /**
     * At about 400 bytes for each registration, the hosts take a fifth of a large heap. A larger registry is scanned.
     */
    private static final long MAX_CLAIMS = TableSize.scaled(
            (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / 2_000));

    private final Registry registry;
    private final Map<RegistryShard, ShardIndex> shards = new ConcurrentHashMap<>();
    private final LongAdder visits = new LongAdder();

    RegistryIndex(Registry registry) {
        this.registry = registry;
    }

    /**
     * Visits the services that pass a filter.
     *
     * @param key equal for equal filters only
     * @param filter must depend on nothing but the service's own state
     */
    public <T> CompletableFuture<List<T>> matching(
            Object key, Predicate<ScannedService> filter, BiConsumer<ScannedService, Consumer<T>> visitor) {
        return RegistryShard.copyAll(registry.shards(), (shard, done) -> {
            List<T> found = new ArrayList<>();
            of(shard).matching(key, filter, service -> visitor.accept(service, found::add), () -> done.accept(found));
        });
    }

    /**
     * Visits the instances at some hosts, and those that this server's clients at these hosts or in these processes have
     * registered. {@link ScannedService#claims} has at least those, so the visitor must still test them.
     */
    public <T> CompletableFuture<List<T>> at(
            Set<Host> hosts, Set<String> processes, BiConsumer<ScannedService, Consumer<T>> visitor) {
        return atPlaces(places(hosts, processes), visitor);
    }

    /** The same by the addresses of the instances alone. */
    public <T> CompletableFuture<List<T>> at(Set<Host> hosts, BiConsumer<ScannedService, Consumer<T>> visitor) {
        return atPlaces(hosts.stream().map(Host::toString).toList(), visitor);
    }

    /**
     * A digest of the instances that this server's clients have at these hosts or in these processes: their addresses,
     * applications and clients, but not their health or other values. It reads only the services that have changed.
     */
    public CompletableFuture<Long> digestAt(Set<Host> hosts, Set<String> processes) {
        if (registry.stats().claims() > MAX_CLAIMS) {
            return CompletableFuture.completedFuture(Long.reverse(registry.epoch()) + registry.changes());
        }
        List<String> places = places(hosts, processes);
        return RegistryShard.<Long>copyAll(
                        registry.shards(),
                        (shard, done) -> of(shard).hosts().digest(places, sum -> done.accept(List.of(sum))))
                .thenApply(all -> all.stream().reduce(0L, Long::sum));
    }

    private static List<String> places(Set<Host> hosts, Set<String> processes) {
        List<String> places = new ArrayList<>(processes);
        for (Host host : hosts) {
            places.add(host.toString());
            places.add(HostIndex.registeredFrom(host.toString()));
        }
        return places;
    }

    private <T> CompletableFuture<List<T>> atPlaces(
            List<String> places, BiConsumer<ScannedService, Consumer<T>> visitor) {
        if (registry.stats().claims() > MAX_CLAIMS) {
            return ScannedService.scan(registry, visitor);
        }

        return RegistryShard.copyAll(registry.shards(), (shard, done) -> {
            List<T> found = new ArrayList<>();
            of(shard).hosts().visit(places, service -> visitor.accept(service, found::add), () -> done.accept(found));
        });
    }

    /** Visits one service, if the server holds it. */
    public <T> CompletableFuture<List<T>> named(ServiceName name, BiConsumer<ScannedService, Consumer<T>> visitor) {
        return EventLoop.gather(List.of(registry.shardOf(name)), RegistryShard::loop, shard -> {
            List<T> found = new ArrayList<>();
            ServiceState service = shard.find(name);
            if (service != null) {
                visitor.accept(new ScannedService(shard, service, null), found::add);
                visits.add(1L + service.claimCount());
            }
            return found;
        });
    }

    /** How many services and registrations were visited since the start, with the index or by a scan. */
    public long visits() {
        return visits.sum();
    }

    /** Visits items in slices, on the loop of a shard. The visitor returns how many services and registrations it has read. */
    <T> void inSlices(RegistryShard shard, Iterator<T> items, ToIntFunction<T> visitor, Runnable done) {
        shard.loop()
                .inSlices(
                        items,
                        SLICE,
                        0,
                        item -> {
                            int cost = visitor.applyAsInt(item);
                            visits.add(cost);
                            return cost;
                        },
                        done);
    }

    /** The index of a shard, on its loop. Changes cost nothing before the first call. */
    ShardIndex of(RegistryShard shard) {
        assert shard.loop().inLoop();
        return shards.computeIfAbsent(shard, first -> {
            ShardIndex index = new ShardIndex(this, shard);
            registry.onServiceChanged(name -> {
                if (registry.shardOf(name).equals(shard)) {
                    index.onChanged(name);
                }
            });
            return index;
        });
    }
}
