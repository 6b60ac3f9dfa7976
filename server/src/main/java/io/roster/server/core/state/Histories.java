// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.ServiceName;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The recent changes of all services, for operators. Thread: any; no method blocks. */
public final class Histories {

    private final List<RegistryShard> shards;
    private final Function<ServiceName, RegistryShard> shardOf;

    Histories(List<RegistryShard> shards, Function<ServiceName, RegistryShard> shardOf) {
        this.shards = shards;
        this.shardOf = shardOf;
    }

    /** The recent changes of the list of a service. */
    public CompletableFuture<ServiceHistory> of(ServiceName service) {
        RegistryShard shard = shardOf.apply(service);
        return CompletableFuture.supplyAsync(() -> shard.history().of(service), shard.loop()::execute);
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
