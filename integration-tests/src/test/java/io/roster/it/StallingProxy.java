// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A proxy between a client and a server. On request it stops forwarding without closing connections, or resets them.
 */
final class StallingProxy implements AutoCloseable {

    private final ServerSocket listener;
    private final int target;
    private final InetAddress source;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile boolean stalled;
    private volatile long delayMs;

    StallingProxy(int target) throws IOException {
        this(target, InetAddress.getLoopbackAddress());
    }

    /** @param source the address that the server sees */
    StallingProxy(int target, InetAddress source) throws IOException {
        this.target = target;
        this.source = source;
        this.listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        daemon(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Holds back for a time what the server sends, as a long way or a busy client does. */
    void delay(long ms) {
        delayMs = ms;
    }

    /** Stops forwarding, as if the cable had been pulled. */
    void stall() {
        stalled = true;
    }

    /** Resets all current connections, as a firewall that has lost its state does. New connections are accepted. */
    void cut() {
        for (Socket socket : sockets) {
            reset(socket);
        }
        sockets.clear();
    }

    private static void reset(Socket socket) {
        try (socket) {
            socket.setSoLinger(true, 0);
        } catch (IOException broken) {
            // The socket is already closed, as intended.
        }
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                forward(listener.accept());
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void forward(Socket client) {
        try {
            Socket server = new Socket(InetAddress.getLoopbackAddress(), target, source, 0);
            sockets.add(client);
            sockets.add(server);
            daemon(() -> pass(client, server, () -> 0));
            daemon(() -> pass(server, client, () -> delayMs));
        } catch (IOException refused) {
            reset(client);
        }
    }

    private void pass(Socket from, Socket to, LongSupplier delay) {
        byte[] buffer = new byte[8_192];
        try {
            InputStream input = from.getInputStream();
            OutputStream output = to.getOutputStream();
            for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(delay.getAsLong()));
                if (!stalled && !write(output, buffer, count)) {
                    return;
                }
            }
            if (!stalled) {
                to.shutdownOutput();
            }
        } catch (IOException broken) {
            if (!stalled) {
                reset(from);
                reset(to);
            }
        }
    }

    /** If the receiver is gone, the other direction ends the connection, after it has forwarded the last bytes. */
    private static boolean write(OutputStream output, byte[] buffer, int count) {
        try {
            output.write(buffer, 0, count);
            return true;
        } catch (IOException gone) {
            return false;
        }
    }

    private static void daemon(Runnable work) {
        Thread thread = new Thread(work, "proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void closeAll() {
        for (Socket socket : sockets) {
            try {
                socket.close();
            } catch (IOException alreadyBroken) {
                stalled = true;
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        closeAll();
    }
}
