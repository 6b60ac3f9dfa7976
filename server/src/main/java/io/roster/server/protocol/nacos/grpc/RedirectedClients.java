// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.roster.server.loop.EventLoop;
import java.util.Comparator;
import java.util.List;

/**
 * Recognizes the clients that return after this member has asked them to try another one, so that it does not ask them
 * again. A Nacos client sends nothing that identifies it across connections. So a new connection continues an earlier
 * one with the same host, version and labels:
 *
 * <ul>
 *   <li>If it begins while that client is still leaving, the client has found no other member, and stays.
 *   <li>If it begins later, the client comes from another member that has asked it too, or it is a new process. It is
 *       asked a second time, and stays if it returns again. The same holds if a similar client has found another member.
 * </ul>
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
        RETURNED_AT_ONCE,
        RETURNED_LATER,
        ASKED_TWICE
    }

    /** A client that was asked to move. It counts as leaving until {@code returnMs} after the end of its stream. */
    private record Departure(ConnectionStart connection, long returnMs, boolean isSecond) {

        History historyAt(long nowMs) {
            if (isSecond) {
                return History.ASKED_TWICE;
            }
            return isLeaving(nowMs) ? History.RETURNED_AT_ONCE : History.RETURNED_LATER;
        }

        boolean isLeaving(long nowMs) {
            return !connection.hasStreamEndedBy(nowMs - returnMs);
        }
    }

    /** A client has sent its handshake. */
    synchronized History onHandshake(ConnectionStart connection) {
        long nowMs = loop.nowMs();
        List<Departure> similar = departures.get(connection.kind());
        Departure former = similar.stream()
                .min(Comparator.comparing((Departure each) -> !each.isLeaving(nowMs))
                        .thenComparing(Departure::isSecond))
                .orElse(null);
        if (former == null) {
            return History.NOT_ASKED;
        }
        similar.remove(former);
        return former.historyAt(nowMs);
    }

    /**
     * Decides whether a client is asked to move, and remembers it if so.
     *
     * @param returnMs how long after the end of its stream the client's next connection can begin
     */
    synchronized boolean tryAsk(ConnectionStart connection, History history, long returnMs) {
        List<Departure> similar = departures.get(connection.kind());
        boolean hasNoOtherMember =
                history == History.RETURNED_AT_ONCE && similar.stream().allMatch(each -> each.isLeaving(loop.nowMs()));
        if (hasNoOtherMember || history == History.ASKED_TWICE) {
            return false;
        }
        if (similar.size() < MAX_SIMILAR) {
            Departure departure = new Departure(connection, returnMs, history != History.NOT_ASKED);
            similar.add(departure);
            loop.after(REMEMBERED_MS, () -> forget(departure));
        }
        return true;
    }

    private synchronized void forget(Departure departure) {
        departures.remove(departure.connection().kind(), departure);
    }
}
