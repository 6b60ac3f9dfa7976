// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.clients;

import io.roster.proto.v1.DiscoveryClient;
import io.roster.proto.v1.ListDiscoveryClientsResponse;
import io.roster.server.outcome.Futures;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The clients that find services with xDS now. Thread: any. */
public final class DiscoveryClients {

    private static final int MAX_LISTED = 1_000;

    private final Set<Supplier<CompletableFuture<DiscoveryClient>>> clients = ConcurrentHashMap.newKeySet();

    /** Adds a client, which describes itself when operators ask. */
    public void add(Supplier<CompletableFuture<DiscoveryClient>> client) {
        clients.add(client);
    }

    /** Removes a client that has ended. */
    public void remove(Supplier<CompletableFuture<DiscoveryClient>> client) {
        clients.remove(client);
    }

    /** At most {@value #MAX_LISTED} clients. */
    CompletableFuture<ListDiscoveryClientsResponse> list() {
        return Futures.all(clients.stream().limit(MAX_LISTED).map(Supplier::get).toList())
                .thenApply(all -> ListDiscoveryClientsResponse.newBuilder()
                        .addAllClients(all)
                        .build());
    }
}
