// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** The clients of the other servers of the cluster. Thread: any. */
public final class ClientsElsewhere {

    private final List<RemoteClients> homes = new CopyOnWriteArrayList<>();
    private final GracePeriods.Listener missing;
    private volatile Runnable runEnded = () -> {};

    ClientsElsewhere(GracePeriods.Listener missing) {
        this.missing = missing;
    }

    /**
     * Chooses between this server's client {@code own} and the replicas with its ID, preferring a replica that has
     * registrations. Returns null if there is neither.
     */
    @Nullable
    Client find(String id, @Nullable Client own) {
        Client client = own;
        for (Client remote : withId(id)) {
            if (client == null || remote.registrationCount() > 0) {
                client = remote;
            }
        }
        return client;
    }

    /** The replicas with this ID, one for each run of another member that has such a client. */
    public List<Client> withId(String id) {
        List<Client> found = new ArrayList<>(0);
        for (RemoteClients home : homes) {
            Client remote = home.find(id);
            if (remote != null && !remote.isClosed()) {
                found.add(remote);
            }
        }
        return found;
    }

    /** The clients of all runs of another server that are known here. */
    public List<RemoteClients> of(String member) {
        return homes.stream().filter(home -> home.member().equals(member)).toList();
    }

    /** Adds the clients of another server of the cluster. */
    public void add(RemoteClients home) {
        home.listen(missing);
        homes.add(home);
    }

    /** Sets what evicts the clients of a lost run without waiting for its next check. */
    public void whenRunEnds(Runnable check) {
        runEnded = check;
    }

    /** The grace period of a lost run is over. */
    public void onRunEnded() {
        runEnded.run();
    }

    /** The runs of other members whose clients are missing. Forgets those that have ended and have nothing left. */
    public List<RemoteClients> lost() {
        homes.removeIf(RemoteClients::isOver);
        return homes.stream().filter(home -> home.loss() != null).toList();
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
