// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The address of the HTTP clients. It passes each connection on to the first server that accepts it. Thread: any. */
final class VirtualIp implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Guarded by this, like the servers. */
    private final Set<Socket> connections = new HashSet<>();

    private List<String> servers;

    VirtualIp(List<String> servers) throws IOException {
        this.servers = servers;
        var unused = threads.submit(() -> {
            while (true) {
                connect(listener.accept());
            }
        });
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    synchronized String firstServer() {
        return servers.get(0);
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
        pointAt(servers);
        threads.shutdown();
    }

    private synchronized void connect(Socket client) throws IOException {
        connections.removeIf(Socket::isClosed);
        connections.add(client);
        if (servers.stream().noneMatch(server -> connect(client, HostAndPort.fromString(server)))) {
            client.close();
        }
    }

    private boolean connect(Socket client, HostAndPort address) {
        try {
            Socket server = new Socket(InetAddresses.forString(address.getHost()), address.getPort());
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
