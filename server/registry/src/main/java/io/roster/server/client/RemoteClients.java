// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The clients of one run of another server of the cluster, as far as they have registered instances. Thread: any. */
public final class RemoteClients {

    private final String member;

    /** What operators see of the clients, by principal: there are few principals and many clients. */
    private final ConcurrentMap<String, ClientInfo> infos = new ConcurrentHashMap<>();

    private final Consumer<ClientRegistration> heartbeats;
    private final long connectedAtMs;

    /** Sorted by id, so that all servers remove the clients of a lost one in the same order. */
    private final ConcurrentMap<String, RemoteClient> clients = new ConcurrentSkipListMap<>();

    private final ConcurrentMap<SessionHash, RemoteClient> sessions = new ConcurrentHashMap<>();
    private final SliceDigests digests = new SliceDigests();
    private volatile boolean isConnected;
    private volatile long heardMs = Long.MAX_VALUE;
    private volatile @Nullable Loss loss;
    private volatile GracePeriods.Listener missing = (client, absence, graceMs, message) -> {};

    /**
     * The loss of the run, as of the cluster's last check. So no time passes while this server is paused.
     *
     * @param forMs how long a majority has been without it
     * @param graceMs how long its clients have to reach another member
     * @param isOver whether this server has stopped replicating it for good
     */
    public record Loss(long forMs, long graceMs, boolean isOver) {

        /** The clients have had all their time, also those with leases. */
        public static final Loss FINAL = new Loss(Long.MAX_VALUE, 0, true);
    }

    /**
     * @param member the name of the server
     * @param heartbeats receives those that clients have sent to this server instead, on the loops of their services
     */
    public RemoteClients(String member, Consumer<ClientRegistration> heartbeats) {
        this.member = member;
        this.heartbeats = heartbeats;
        this.connectedAtMs = System.currentTimeMillis();
    }

    /** The name of the server. */
    public String member() {
        return member;
    }

    /** The digests of their registrations. */
    public SliceDigests digests() {
        return digests;
    }

    /** Whether this server is connected to the other one. */
    public boolean isConnected() {
        return isConnected;
    }

    public void onConnect() {
        isConnected = true;
        loss = null;
    }

    /** The connection has ended. Its last message arrived at this time on the monotonic clock. */
    public void onDisconnect(long lastMessageMs) {
        if (isConnected) {
            heardMs = lastMessageMs;
            isConnected = false;
        }
    }

    /** The time of the last message before the connection ended; {@link Long#MAX_VALUE} if none has ended. */
    public long heardMs() {
        return heardMs;
    }

    /** Null unless the clients are missing. */
    public @Nullable Loss loss() {
        return loss;
    }

    public void loss(@Nullable Loss present) {
        loss = present;
    }

    /** Whether the run has ended, and none of its registrations is left. */
    public boolean isOver() {
        Loss present = loss;
        return present != null && present.isOver() && digests.count() == 0;
    }

    void listen(GracePeriods.Listener listener) {
        missing = listener;
    }

    /** Applies what the member reports of a client that has a registration here. */
    public void update(RemoteClient client, ClientIdentity reported, long nowMs) {
        client.inheritPorts(reported.ports());
        client.chosenGraceMs(reported.chosenGraceMs());
        client.describe(reported);
        Absence begun = client.report(reported.missingProcess(), nowMs);
        if (begun != null) {
            missing.onMissing(client, begun, 0, "");
        }
    }

    /** The client with this identity, created if it does not exist. */
    public RemoteClient client(ClientIdentity identity, long nowMs) {
        String id = identity.id();
        RemoteClient present = clients.get(id);
        ClientInfo info = present != null
                        && present.info().app().equals(identity.app())
                        && present.info().principal().equals(identity.principal())
                ? present.info()
                : info(identity);
        while (present == null || !present.stayOpen(nowMs)) {
            if (present != null) {
                // Its last registration has just ended.
                remove(present);
            }
            RemoteClient created = new RemoteClient(identity, this, info, nowMs);
            present = clients.putIfAbsent(id, created);
            if (present == null) {
                if (created.session() != null) {
                    sessions.put(created.session(), created);
                }
                return created;
            }
        }
        present.info(info);
        return present;
    }

    /** Clients without an application share theirs. */
    private ClientInfo info(ClientIdentity identity) {
        Function<String, ClientInfo> create =
                name -> new ClientInfo("cluster", member, name, identity.app(), "", Map.of(), connectedAtMs);
        return identity.app().isEmpty()
                ? infos.computeIfAbsent(identity.principal(), create)
                : create.apply(identity.principal());
    }

    /** A client that only subscribes, to show it to operators; it is not kept. */
    public RemoteClient describe(String id, ClientInfo info) {
        return new RemoteClient(new ClientIdentity(id, "", false, null, "", Map.of(), "", null, "", ""), this, info, 0);
    }

    /** The client with this id, or null. */
    @Nullable
    RemoteClient find(String id) {
        return clients.get(id);
    }

    /** The client that a stream with this session may take over, or null. */
    @Nullable
    RemoteClient find(SessionHash session) {
        return sessions.get(session);
    }

    /** Forgets a client if it has no registrations. */
    public void removeIfIdle(RemoteClient client, long nowMs) {
        if (client.closeIfIdle(nowMs, 0) || (client.isClosed() && client.registrationCount() == 0)) {
            remove(client);
        }
    }

    private void remove(RemoteClient client) {
        clients.remove(client.id(), client);
        if (client.session() != null) {
            sessions.remove(client.session(), client);
        }
    }

    /** All clients. */
    public Collection<RemoteClient> all() {
        return clients.values();
    }

    /** Reports a heartbeat for a registration to the home of its client. */
    public void reportHeartbeat(ClientRegistration registration) {
        heartbeats.accept(registration);
    }
}
