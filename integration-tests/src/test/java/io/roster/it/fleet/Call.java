// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** A consumer's HTTP request to a provider, on a new connection and without retries. It uses only the JDK. */
final class Call {

    /** The pause between two calls of a consumer. */
    static final long PAUSE_MS = 100;

    private static final int TIMEOUT_MS = 30_000;

    private Call() {}

    /** Makes a call, and returns why it has failed. */
    static Optional<String> failureOf(String ip, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(ip, port), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return response.endsWith(Provider.RESPONSE) ? Optional.empty() : Optional.of(ip + ": wrong response");
        } catch (IOException failure) {
            return Optional.of(ip + ": " + failure);
        }
    }
}
