// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.slf4j.LoggerFactory;

/** Tells systemd that the server is ready, as sd_notify(3) describes, so that {@code systemctl start} returns then. */
public final class Systemd {

    /** The variable that a unit of the type {@code notify} gets. */
    public static final String SOCKET = "NOTIFY_SOCKET";

    private Systemd() {}

    /** Does nothing outside such a unit. */
    public static void reportReady() {
        String address = System.getenv().getOrDefault(SOCKET, "");
        try {
            if (address.startsWith("/") && Epoll.isAvailable()) {
                send(address);
            } else if (!address.isEmpty()) {
                // The JDK has no Unix datagram sockets. This is the second choice: systemd before 246 may miss it.
                new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
            }
        } catch (IOException failure) {
            LoggerFactory.getLogger(Systemd.class)
                    .warn("systemd was not told that the server is ready: {}", failure.getMessage());
        }
    }

    private static void send(String path) throws IOException {
        byte[] message = "READY=1".getBytes(StandardCharsets.US_ASCII);
        Socket socket = Socket.newSocketDomainDgram();
        try {
            socket.sendToDomainSocket(
                    ByteBuffer.allocateDirect(message.length).put(message),
                    0,
                    message.length,
                    path.getBytes(StandardCharsets.UTF_8));
        } finally {
            socket.close();
        }
    }
}
