// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A load balancer with a main port and a gRPC port. HTTP goes to the first server that accepts it, and gRPC to each
 * server in turn. Thread: any.
 */
final class VirtualIp implements AutoCloseable {

    private static final int GRPC_OFFSET = 1_000;

    private final int port = RosterProcess.freePorts();
    private final ServerSocket listener = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    private final ServerSocket grpcListener =
            new ServerSocket(port + GRPC_OFFSET, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Guarded by this, like the servers. */
    private final Set<Socket> connections = new HashSet<>();

    private List<String> servers;
    private int turn;

    VirtualIp(List<String> servers) throws IOException {
        this.servers = servers;
        for (ServerSocket each : List.of(listener, grpcListener)) {
            var unused = threads.submit(() -> {
                while (true) {
                    connect(each.accept());
                }
            });
        }
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    /** Like a change in DNS, it leaves the open connections alone. */
    synchronized void resolveTo(List<String> next) {
        servers = next;
    }

    /** Also closes the connections to the former servers. */
    synchronized void pointAt(List<String> next) throws IOException {
        servers = next;
        for (Socket connection : connections) {
            connection.close();
        }
        connections.clear();
    }

    @Override
    public synchronized void close() throws IOException {
        listener.close();
        grpcListener.close();
        pointAt(servers);
        threads.shutdown();
    }

    private synchronized void connect(Socket client) throws IOException {
        connections.removeIf(Socket::isClosed);
        connections.add(client);
        List<String> order = new ArrayList<>(servers);
        Collections.rotate(order, client.getLocalPort() == port ? 0 : turn++);
        if (order.stream().noneMatch(server -> connect(client, HostAndPort.fromString(server)))) {
            client.close();
        }
    }

    private boolean connect(Socket client, HostAndPort address) {
        try {
            Socket server = new Socket(
                    InetAddresses.forString(address.getHost()), address.getPort() + client.getLocalPort() - port);
            copy(client, server);
            copy(server, client);
            return true;
        } catch (IOException stopped) {
            return false;
        }
    }

    private void copy(Socket from, Socket to) {
        var unused = threads.submit(() -> {
            try (from;
                    to) {
                to.setTcpNoDelay(true);
                return from.getInputStream().transferTo(to.getOutputStream());
            }
        });
    }
}
