// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import com.google.common.collect.Iterators;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Opens connections to one server or cluster, and assigns streams to them. Thread: any. */
public final class ConnectionFactory {

    /**
     * The maximum number of connections from one loopback address. It stays below the number of local ports and below
     * the server's limit per address.
     */
    private static final int CONNECTIONS_PER_SOURCE = 5_000;

    private static final int SOURCES = 200;

    private final Iterator<InetSocketAddress> servers;
    private final ClientLoops loops;
    private final Traffic traffic;
    private final int streamsPerConnection;
    private int connections;
    private @Nullable GrpcConnection shared;
    private int streamsOnShared;

    public ConnectionFactory(InetSocketAddress server, ClientLoops loops, Traffic traffic, int streamsPerConnection) {
        this(List.of(server), loops, traffic, streamsPerConnection);
    }

    /** @param servers they get new connections in turn */
    public ConnectionFactory(
            List<InetSocketAddress> servers, ClientLoops loops, Traffic traffic, int streamsPerConnection) {
        this.servers = Iterators.cycle(servers);
        this.loops = loops;
        this.traffic = traffic;
        this.streamsPerConnection = streamsPerConnection;
    }

    synchronized InetSocketAddress nextServer() {
        return servers.next();
    }

    Traffic traffic() {
        return traffic;
    }

    EventLoop nextLoop() {
        return loops.next();
    }

    /** A new connection for a client that does not share it. */
    public GrpcConnection grpcConnection(Security security) {
        return new GrpcConnection(this, nextLoop(), security);
    }

    /** A connection for another protocol than gRPC, not opened yet. */
    public TcpConnection tcpConnection(Security security) {
        return new TcpConnection(this, security);
    }

    /** A connection with room for one more stream. All streams of a connection use the same security settings. */
    synchronized GrpcConnection connection(Security security) {
        GrpcConnection open = shared;
        if (open == null || streamsOnShared == streamsPerConnection) {
            open = grpcConnection(security);
            shared = open;
            streamsOnShared = 0;
        }
        streamsOnShared++;
        return open;
    }

    /** The local address of the next connection, or null to let the system choose. */
    synchronized @Nullable InetSocketAddress nextSource(InetSocketAddress server) {
        int source = connections++ / CONNECTIONS_PER_SOURCE % SOURCES;
        if (source == 0 || !server.getAddress().isLoopbackAddress()) {
            return null;
        }
        try {
            return new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) (1 + source)}), 0);
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
