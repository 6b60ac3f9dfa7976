// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.roster.server.loop.EventLoop;
import java.util.Comparator;
import java.util.List;

/**
 * Recognizes the clients that return after this member has asked them to try another one. Each is asked a second time,
 * because a load balancer may have sent it back before its health check failed. If it returns again, it stays.
 *
 * <p>A Nacos client sends nothing that identifies it across connections. So a new connection continues an earlier one
 * with the same host, version and labels.
 *
 * <p>Thread: any; the monitor guards the table.
 */
final class RedirectedClients {

    /** Long enough for a round through four other members that all ask the client to move. */
    private static final long REMEMBERED_MS = 120_000;

    /** Bounds the search at each handshake. Further clients of one kind are not remembered, and are asked again. */
    private static final int MAX_SIMILAR = 1_000;

    private final EventLoop loop;

    /** The clients that have not returned, by {@link ConnectionStart#kind}. The oldest first. */
    private final ListMultimap<String, Departure> departures = ArrayListMultimap.create();

    RedirectedClients(EventLoop loop) {
        this.loop = loop;
    }

    /** What is known of a client when it connects. */
    enum History {
        NOT_ASKED,
        ASKED_ONCE,
        ASKED_TWICE
    }

    /** A client that was asked to move. */
    private record Departure(ConnectionStart connection, boolean isSecond) {}

    /** A client has sent its handshake. */
    synchronized History onHandshake(ConnectionStart connection) {
        List<Departure> similar = departures.get(connection.kind());
        Departure former =
                similar.stream().min(Comparator.comparing(Departure::isSecond)).orElse(null);
        if (former == null) {
            return History.NOT_ASKED;
        }
        similar.remove(former);
        return former.isSecond() ? History.ASKED_TWICE : History.ASKED_ONCE;
    }

    /** Decides whether a client is asked to move, and remembers it if so. */
    synchronized boolean tryAsk(ConnectionStart connection, History history) {
        if (history == History.ASKED_TWICE) {
            return false;
        }
        List<Departure> similar = departures.get(connection.kind());
        if (similar.size() < MAX_SIMILAR) {
            Departure departure = new Departure(connection, history == History.ASKED_ONCE);
            similar.add(departure);
            loop.after(REMEMBERED_MS, () -> forget(departure));
        }
        return true;
    }

    private synchronized void forget(Departure departure) {
        departures.remove(departure.connection().kind(), departure);
    }
}
