// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.Zones;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Futures;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** The recent changes of all services, for operators. Thread: any; no method blocks. */
public final class Histories {

    private final List<RegistryShard> shards;
    private final Function<ServiceName, RegistryShard> shardOf;

    /** Written by one thread at a time. */
    private volatile PastParents parents = PastParents.NONE;

    /**
     * How far the changes of all services reach back.
     *
     * @param forgottenMs the time of the newest change that was dropped for lack of room, or 0
     */
    public record Horizon(long startMs, long forgottenMs) {}

    Histories(List<RegistryShard> shards, Function<ServiceName, RegistryShard> shardOf) {
        this.shards = shards;
        this.shardOf = shardOf;
    }

    /** The recent changes of the list of a service. */
    public CompletableFuture<ServiceHistory> of(ServiceName service) {
        RegistryShard shard = shardOf.apply(service);
        return CompletableFuture.supplyAsync(() -> shard.history().of(service), shard.loop()::execute);
    }

    /** The present time on the clock of {@link ServicePast}. */
    public long wallClockMs() {
        return shards.get(0).loop().wallClockMs();
    }

    void onParents(Lineage next) {
        PastParents before = parents;
        parents = before.with(next, wallClockMs());
    }

    /** The earlier facts of a service. */
    public CompletableFuture<ServicePast> past(ServiceName service, Zones zones) {
        PastParents known = parents;
        return Futures.all(known.withAncestors(service.namespace()).stream()
                        .map(namespace -> level(service.in(namespace), zones))
                        .toList())
                .thenApply(levels -> new ServicePast(service, levels, known));
    }

    private CompletableFuture<ServicePast.Level> level(ServiceName service, Zones zones) {
        RegistryShard shard = shardOf.apply(service);
        return CompletableFuture.supplyAsync(
                () -> shard.history().level(service, shard.find(service), zones), shard.loop()::execute);
    }

    /** A service, and those that may inherit from it or did so lately. */
    public List<ServiceName> withHeirs(ServiceName service) {
        return parents.withDescendants(service.namespace()).stream()
                .map(service::in)
                .toList();
    }

    /** The services in whose recent changes an instance has such a key. */
    public CompletableFuture<List<ServiceName>> servicesWith(Predicate<InstanceKey> key) {
        return RegistryShard.copyAll(shards, (shard, done) -> shard.history().search(shard.loop(), key, done));
    }

    public CompletableFuture<Horizon> horizon() {
        return EventLoop.gather(
                        shards,
                        RegistryShard::loop,
                        shard -> List.of(shard.history().horizon()))
                .thenApply(all -> new Horizon(
                        all.stream().mapToLong(Horizon::startMs).reduce(0, Math::max),
                        all.stream().mapToLong(Horizon::forgottenMs).reduce(0, Math::max)));
    }

    /** The recent changes of each service. */
    public CompletableFuture<List<ServiceHistory>> all() {
        return RegistryShard.copyAll(shards, (shard, done) -> shard.history().copy(shard.loop(), done));
    }

    /** The time since the last query of a service on this server; empty if there was none since its start. */
    public OptionalLong queriedAgoMs(ServiceName service) {
        RegistryShard shard = shardOf.apply(service);
        ServiceState state = shard.find(service);
        long atMs = state == null ? Long.MIN_VALUE : state.list().queriedAtMs;
        return atMs == Long.MIN_VALUE
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, shard.loop().nowMs() - atMs));
    }

    /** Adds recent changes of an earlier run of the server. Called before the server accepts clients. */
    public void restore(ServiceHistory saved) {
        RegistryShard shard = shardOf.apply(saved.service());
        shard.loop().execute(() -> shard.history().restore(saved));
    }
}
