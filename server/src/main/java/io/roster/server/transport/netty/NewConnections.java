// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a port that have not made an authorized call yet, the oldest first. If the port is full, they are
 * closed before a new connection is refused: idle connections need no credentials, so anyone could fill the port with
 * them. Those without any call are closed after a time. Thread: any.
 */
public final class NewConnections {

    private final Map<Ends, NewConnection> byAddress = new LinkedHashMap<>();

    /** A busy proxy may connect to both ports of the server from the same port. */
    private record Ends(
            @Nullable SocketAddress remote, @Nullable SocketAddress local) {
        static Ends of(Channel connection) {
            return new Ends(connection.remoteAddress(), connection.localAddress());
        }
    }

    private static final class NewConnection {

        private final Channel channel;
        private final long sinceNanos = System.nanoTime();
        private boolean hasCalled;

        NewConnection(Channel channel) {
            this.channel = channel;
        }
    }

    synchronized void add(Channel connection) {
        byAddress.put(Ends.of(connection), new NewConnection(connection));
    }

    /** The connection of a client that has not made an authorized call yet, or null. */
    public synchronized @Nullable Channel find(@Nullable SocketAddress remote, @Nullable SocketAddress local) {
        NewConnection found = byAddress.get(new Ends(remote, local));
        return found == null ? null : found.channel;
    }

    /** A connection has made a call that needs no credentials. */
    public synchronized void onCall(Channel connection) {
        NewConnection found = byAddress.get(Ends.of(connection));
        if (found != null) {
            found.hasCalled = true;
        }
    }

    /** A connection has made an authorized call or has ended. */
    public synchronized void remove(Channel connection) {
        byAddress.remove(Ends.of(connection));
    }

    /** Closes the connections that have been open for this time and have made no call. */
    public void closeIdle(long nanos) {
        List<Channel> idle = new ArrayList<>();
        long now = System.nanoTime();
        synchronized (this) {
            for (NewConnection connection : byAddress.values()) {
                if (now - connection.sinceNanos < nanos) {
                    break;
                }
                if (!connection.hasCalled) {
                    idle.add(connection.channel);
                }
            }
        }
        idle.forEach(Connections::closeNow);
    }

    /** Closes the oldest connection; false if there is none. */
    boolean closeOldest() {
        Channel oldest;
        synchronized (this) {
            Iterator<NewConnection> all = byAddress.values().iterator();
            if (!all.hasNext()) {
                return false;
            }
            oldest = all.next().channel;
            all.remove();
        }
        Connections.closeNow(oldest);
        return true;
    }
}
