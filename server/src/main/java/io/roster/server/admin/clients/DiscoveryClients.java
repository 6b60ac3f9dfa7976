// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.clients;

import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.Caller;
import io.roster.server.security.Role;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The clients that find services with xDS now. Thread: any. */
public final class DiscoveryClients {

    private static final int MAX_LISTED = 1_000;

    private final AccessControl access;
    private final Set<Supplier<CompletableFuture<DiscoveryClientView>>> clients = ConcurrentHashMap.newKeySet();

    public DiscoveryClients(AccessControl access) {
        this.access = access;
    }

    /** Adds a client, which describes itself when operators ask. */
    public void add(Supplier<CompletableFuture<DiscoveryClientView>> client) {
        clients.add(client);
    }

    /** Removes a client that has ended. */
    public void remove(Supplier<CompletableFuture<DiscoveryClientView>> client) {
        clients.remove(client);
    }

    /**
     * At most {@value #MAX_LISTED} clients.
     *
     * @throws RegistryException if the caller may not operate the whole server
     */
    public CompletableFuture<List<DiscoveryClientView>> list(Caller caller) {
        access.authorizeAll(caller, Role.OPERATE, "ListDiscoveryClients");
        List<CompletableFuture<DiscoveryClientView>> views =
                clients.stream().limit(MAX_LISTED).map(Supplier::get).toList();
        return Futures.all(views);
    }
}
