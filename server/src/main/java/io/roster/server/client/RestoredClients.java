// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.loop.EventLoop;

/** Clients that were restored from a snapshot and have startup grace to come back. Thread: any. */
public final class RestoredClients {

    /** Clients and registrations that one slice ends. */
    private static final int ENDED_AT_ONCE = 2_000;

    private final ClientManager clients;

    public RestoredClients(ClientManager clients) {
        this.clients = clients;
    }

    /**
     * Adds a restored client. {@link #awaitReturn} must follow when its registrations are restored, and {@link #endAbsent}
     * when startup grace ends.
     *
     * @return false if there is one with this id
     */
    public boolean add(ConnectionBasedClient client) {
        return clients.restore(client);
    }

    /** The client of an address, which ends like others that send heartbeats. */
    public IpPortBasedClient ipPort(String id, ClientInfo info, long nowMs) {
        return clients.restoredIpPort(id, info, nowMs);
    }

    /** Waits for the return of a client; ends it at once if it has no registrations. */
    public void awaitReturn(ConnectionBasedClient client, long nowMs) {
        GracePeriod begun = client.startGracePeriod(null, nowMs, Long.MAX_VALUE);
        if (begun != null && begun.lengthMs() == 0) {
            clients.release(client, CloseReason.LOST, "it had no registrations before the restart of the server");
        }
    }

    /**
     * Startup grace has ended: ends the clients that have not come back. A client whose own grace period is longer has
     * until its end. Called on the loop.
     *
     * @param leastMs how long each client has to return at least, since it was restored
     */
    public void endAbsent(EventLoop loop, long leastMs) {
        loop.inSlices(
                clients.after("").iterator(),
                ENDED_AT_ONCE,
                client -> {
                    if (!(client instanceof ConnectionBasedClient stream)) {
                        return 1;
                    }
                    GracePeriod absence = stream.absence();
                    if (absence == null) {
                        return 1;
                    }
                    endAbsent(stream, absence, Math.max(stream.gracePeriodMs(), leastMs), loop);
                    return 1 + stream.registrationCount();
                },
                () -> {});
    }

    private void endAbsent(ConnectionBasedClient client, GracePeriod absence, long lengthMs, EventLoop loop) {
        long leftMs = absence.startMs() + lengthMs - loop.nowMs();
        Runnable end = () -> clients.gracePeriods()
                .end(client, absence, loop, "it did not reconnect after the restart of the server");
        if (leftMs > 0) {
            client.timer(absence, loop.after(leftMs, end));
        } else {
            end.run();
        }
    }
}
