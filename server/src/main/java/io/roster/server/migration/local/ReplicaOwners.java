// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.local;

import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.client.CloseReason;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.Reachability;
import io.roster.server.core.model.ServiceName;
import io.roster.server.migration.source.SourceLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** The clients that own the replicas on this server. There are several, because each client has limits. Thread: any. */
public final class ReplicaOwners {
    private static final int COUNT = 16;

    private final ClientManager manager;
    private final List<ConnectionBasedClient> all = new ArrayList<>();

    ReplicaOwners(ClientManager manager, String origin, long nowMs) {
        this.manager = manager;
        String run = Long.toString(ThreadLocalRandom.current().nextLong() >>> 16, 36);
        ClientInfo info = new ClientInfo("move", origin, SourceLoad.APP, "", Map.of(), System.currentTimeMillis());
        for (int i = 0; i < COUNT; i++) {
            ConnectionBasedClient client = new ConnectionBasedClient("move-" + run + '-' + i, info, nowMs);
            // Its instances are not those of one program, so connections to them would say nothing.
            client.reachability(Reachability.State.UNKNOWN, Map.of());
            all.add(client);
        }
    }

    /** The one of a service. It is opened when it is first needed. */
    public synchronized Client of(ServiceName service) {
        ConnectionBasedClient client = all.get(service.slice() % COUNT);
        if (client.usage() == null && !client.isClosed() && !manager.open(client)) {
            throw manager.tooMany("");
        }
        return client;
    }

    /** Removes all replicas. */
    public synchronized void close() {
        all.stream()
                .filter(client -> client.usage() != null)
                .forEach(client -> manager.close(client, CloseReason.GRACEFUL, "the migration is finished"));
    }
}
