// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.ServiceName;
import java.util.List;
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

    /** Adds recent changes of an earlier run of the server. Called before the server accepts clients. */
    public void restore(ServiceHistory saved) {
        RegistryShard shard = shardOf.apply(saved.service());
        shard.loop().execute(() -> shard.history().restore(saved));
    }
}
