// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.roster.server.loop.EventLoop;
import io.roster.server.transport.netty.Connections;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Finds broken connections. A connection on which nothing has arrived for 9 s gets an HTTP/2 ping; if nothing arrives for 3
 * further seconds, it is closed. gRPC can do the same, but with a timer for each connection. Each ping then wakes the loop,
 * and idle connections take 1.5 times the CPU time.
 *
 * <p>Thread: the loops of the connections; each loop has a list of its own.
 */
final class KeepAlive {

    private static final int PING_AFTER_S = 9;
    private static final int PING_TIMEOUT_S = 3;

    /** The connections of a loop are checked in so many parts each second, so that no check takes long. */
    private static final int PARTS = 10;

    /**
     * Clients that have connected together stay due together, and a thousand pings at once would delay pushes by tens of
     * milliseconds. So the pings of a part go out in up to this many slices, a millisecond apart.
     */
    private static final int PING_SLICES = 80;

    /** Smaller slices would only wake the loop more often. */
    private static final int MIN_PINGS_PER_SLICE = 12;

    /** The content of gRPC's own keepalive pings: gRPC logs a warning if a client answers another one. */
    private static final long PING = 0xDEAD;

    private final List<LoopConnections> loops;

    /**
     * @param loops the loops of the connections
     */
    KeepAlive(List<? extends EventLoop> loops) {
        this.loops = loops.stream().map(LoopConnections::new).toList();
    }

    /** Checks a connection from now on, until it is closed. Called on its loop. */
    void add(GrpcConnection connection, Channel channel) {
        ChannelHandlerContext http2 = Connections.grpcHandler(channel);
        for (LoopConnections checked : loops) {
            if (http2 != null && checked.loop.inLoop()) {
                channel.pipeline().addBefore(http2.name(), null, connection);
                checked.connections.add(new Connection(connection, http2));
            }
        }
    }

    /** Pings a connection before that is due, and closes it unless something arrives in time. Called on its loop. */
    static void pingEarly(GrpcConnection connection, Channel channel) {
        ChannelHandlerContext http2 = Connections.grpcHandler(channel);
        if (http2 == null) {
            return;
        }
        long sentNs = System.nanoTime();
        ping(http2);
        Runnable check = () -> {
            long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNs);
            // After a pause of this server, the response may not have been read yet.
            boolean isOnTime = waitedMs < TimeUnit.SECONDS.toMillis(PING_TIMEOUT_S + 1);
            if (isOnTime && connection.silentMs() > waitedMs) {
                Connections.closeNow(channel);
            }
        };
        var unused = channel.eventLoop().schedule(check, PING_TIMEOUT_S, TimeUnit.SECONDS);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // If the ping cannot be written, nothing arrives either.
    private static void ping(ChannelHandlerContext http2) {
        if (http2.channel().isOpen()) {
            ((Http2ConnectionHandler) http2.handler()).encoder().writePing(http2, false, PING, http2.newPromise());
            http2.flush();
        }
    }

    /** A connection and the place of gRPC's handler in its pipeline. */
    private record Connection(GrpcConnection state, ChannelHandlerContext http2) {

        /** Closes a silent connection, or adds it to those that are due for a ping; called once a second. */
        void check(List<ChannelHandlerContext> due) {
            int silentS = state.countSilence();
            if (silentS == PING_AFTER_S) {
                due.add(http2);
            } else if (silentS >= PING_AFTER_S + PING_TIMEOUT_S) {
                Connections.closeNow(http2.channel());
            }
        }
    }

    /** The connections of one loop. */
    private static final class LoopConnections {

        private final EventLoop loop;
        private final List<Connection> connections = new ArrayList<>();
        private Iterator<ChannelHandlerContext> unpinged = Collections.emptyIterator();
        private int part;

        LoopConnections(EventLoop loop) {
            this.loop = loop;
            loop.every(1_000 / PARTS, this::checkNextPart);
        }

        private void checkNextPart() {
            // A busy loop may not have finished them, and their timeouts are already running.
            unpinged.forEachRemaining(KeepAlive::ping);
            List<ChannelHandlerContext> due = new ArrayList<>();
            int from = connections.size() * part / PARTS;
            part = (part + 1) % PARTS;
            int until = part == 0 ? connections.size() : connections.size() * part / PARTS;
            for (int i = until - 1; i >= from; i--) {
                if (connections.get(i).http2().channel().isOpen()) {
                    connections.get(i).check(due);
                } else {
                    Connection last = connections.remove(connections.size() - 1);
                    if (i < connections.size()) {
                        connections.set(i, last);
                    }
                }
            }
            unpinged = due.iterator();
            int sliceSize = Math.max(MIN_PINGS_PER_SLICE, 1 + due.size() / PING_SLICES);
            loop.forEachInSlices(unpinged, sliceSize, KeepAlive::ping, () -> {});
        }
    }
}
