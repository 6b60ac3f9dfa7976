// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The clients of the other servers of the cluster. Thread: any. */
public final class ClientsElsewhere {

    /** Clients of a lost server that end at once: releasing them takes about a millisecond. */
    private static final int ENDED_AT_ONCE = 500;

    private final List<RemoteClients> homes = new CopyOnWriteArrayList<>();
    private final ClientManager clients;

    ClientsElsewhere(ClientManager clients) {
        this.clients = clients;
    }

    /**
     * Chooses between this server's client {@code own} and the replicas with its ID, preferring a replica that has
     * registrations. Returns null if there is neither.
     */
    @Nullable
    Client find(String id, @Nullable Client own) {
        Client client = own;
        for (RemoteClients home : homes) {
            Client remote = home.find(id);
            if (remote != null && !remote.isClosed() && (client == null || remote.registrationCount() > 0)) {
                client = remote;
            }
        }
        return client;
    }

    /** The clients of all runs of another server that are known here. */
    public List<RemoteClients> of(String member) {
        return homes.stream().filter(home -> home.member().equals(member)).toList();
    }

    /** Adds the clients of another server of the cluster. */
    public void add(RemoteClients home) {
        homes.add(home);
    }

    /**
     * Ends the remaining clients of a lost member, in slices. They end in the order of their IDs, so that
     * self-preservation suspends the same evictions on all members.
     */
    public void end(RemoteClients home, EventLoop loop) {
        loop.run(() -> loop.forEachInSlices(home.all().iterator(), ENDED_AT_ONCE, this::end, () -> homes.remove(home)));
    }

    /** Ends one client of a lost server. */
    public void end(RemoteClient client) {
        clients.close(
                client,
                CloseReason.LOST,
                "it did not reconnect after " + client.home().member() + " was lost");
    }

    /** The replicas of the client with this session, one for each run of another member that still has the client. */
    public List<RemoteClient> of(SessionHash session) {
        List<RemoteClient> found = new ArrayList<>(0);
        for (RemoteClients home : homes) {
            RemoteClient client = home.find(session);
            if (client != null && !client.isClosed()) {
                found.add(client);
            }
        }
        return found;
    }
}
