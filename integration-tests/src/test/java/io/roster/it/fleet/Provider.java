// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.net.ServerSocket;

/** An instance of the fleet's service. Its IP address identifies it. Thread: any. */
final class Provider implements AutoCloseable {

    static final String SERVICE = "fleet";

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

    Provider(int number, String name) throws IOException {
        this.name = name;
        ip = "127.3." + number / 250 + '.' + (number % 250 + 1);
        socket = new ServerSocket(0, 50, InetAddresses.forString(ip));
        port = socket.getLocalPort();
        Thread acceptor = new Thread(this::accept, ip);
        acceptor.setDaemon(true);
        acceptor.start();
    }

    /** To crash detection, the process runs. An HTTP check fails, because it gets no response. */
    private void accept() {
        while (true) {
            try {
                socket.accept().close();
            } catch (IOException closed) {
                return;
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    @Override
    public String toString() {
        return name + " (" + ip + ')';
    }
}
