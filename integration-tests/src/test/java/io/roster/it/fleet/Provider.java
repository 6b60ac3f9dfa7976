// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.google.common.net.InetAddresses;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An instance of the fleet's service. Its IP address identifies it. Thread: any. */
final class Provider implements AutoCloseable {

    static final String SERVICE = "fleet";

    /** All providers respond to a call with their namespace and service. */
    static final String RESPONSE = "public/" + SERVICE;

    /** What consumers must see of an instance. */
    enum State {
        /** It is registered, but some consumers may not know that yet. */
        JOINING,
        LISTED,
        /** It is deregistered, drained or failing, but some consumers may not know that yet. */
        LEAVING,
        HIDDEN
    }

    final String ip;
    final int port;
    volatile State state = State.JOINING;

    /** The weight that consumers must see while it is listed. */
    volatile double weight = 1;

    private final String name;
    private final ServerSocket socket;

    Provider(String network, int number, String name) throws IOException {
        this.name = name;
        ip = network + number / 250 + '.' + (number % 250 + 1);
        socket = new ServerSocket(0, 50, InetAddresses.forString(ip));
        port = socket.getLocalPort();
        Thread acceptor = new Thread(this::accept, ip);
        acceptor.setDaemon(true);
        acceptor.start();
    }

    private void accept() {
        while (true) {
            try {
                Socket connection = socket.accept();
                Thread responder = new Thread(() -> respond(connection), ip);
                responder.setDaemon(true);
                responder.start();
            } catch (IOException closed) {
                return;
            }
        }
    }

    /** Only the path / gets a response, so an HTTP check of any other one fails. */
    private static void respond(Socket connection) {
        try (connection) {
            List<String> head = new BufferedReader(
                            new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            if (!head.isEmpty() && head.get(0).startsWith("GET / ")) {
                String response = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(RESPONSE.length(), RESPONSE);
                connection.getOutputStream().write(response.getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException | UncheckedIOException reset) {
            // Health checks reset their connections, and a consumer counts its own failures.
        }
    }

    /** Closes the port. Calls that it has accepted still get their responses. */
    @Override
    public void close() throws IOException {
        socket.close();
    }

    @Override
    public String toString() {
        return name + " (" + ip + ')';
    }
}
