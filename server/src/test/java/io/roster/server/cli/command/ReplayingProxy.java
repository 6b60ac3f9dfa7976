// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records the responses of a real server to one command, and gives them to its variants. These change nothing, so only their
 * options can make them differ. Its lock guards its state.
 */
final class ReplayingProxy implements AutoCloseable {

    private static final int TLS_HANDSHAKE = 0x16;
    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: (\\d+)");
    private static final String NOT_RECORDED = "HTTP/1.1 502 Not recorded\r\nContent-Length: 0\r\n\r\n";
    private static final String LIVE = "HTTP/1.1 200 OK\r\nRoster-Command-Line: true\r\nContent-Length: 0\r\n\r\n";
    private static final String MOVE = "/roster.v1.Move/";

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final int serverPort;
    private final Map<String, List<String>> responses = new HashMap<>();
    private final List<String> requests = new ArrayList<>();
    private volatile boolean isRecording;

    ReplayingProxy(int serverPort) throws IOException {
        this.serverPort = serverPort;
        new Thread(this::accept, "replaying proxy").start();
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Lets a command reach the server. */
    <T> T recording(Supplier<T> command) {
        synchronized (this) {
            responses.clear();
        }
        isRecording = true;
        try {
            return command.get();
        } finally {
            isRecording = false;
            takeRequests();
        }
    }

    /** The requests since the last call, with their headers. The replay then begins anew. */
    synchronized List<String> takeRequests() {
        List<String> taken = List.copyOf(requests);
        requests.clear();
        return taken;
    }

    private void accept() {
        while (!listener.isClosed()) {
            try (Socket client = listener.accept()) {
                serve(client);
            } catch (IOException failure) {
                if (!listener.isClosed()) {
                    throw new UncheckedIOException(failure);
                }
            }
        }
    }

    private synchronized void serve(Socket client) throws IOException {
        InputStream input = new BufferedInputStream(client.getInputStream());
        input.mark(1);
        if (input.read() == TLS_HANDSHAKE) {
            requests.add("TLS");
            client.setSoLinger(true, 0);
            return;
        }
        input.reset();
        String request = read(input);
        String path = request.split(" ", 3)[1];
        // A command waits only briefly for its probe of the port, and then tries gRPC.
        String response = LIVE;
        if (!path.equals("/health/live")) {
            // With --wait, a command reads this although its recording has not. It changes nothing.
            response = isRecording || path.endsWith("/GetDelivery") ? forward(path, request) : replay(path);
        }
        requests.add(request);
        client.getOutputStream()
                .write(response.replaceFirst("\r\n", "\r\nConnection: close\r\n")
                        .getBytes(ISO_8859_1));
    }

    private String forward(String path, String request) throws IOException {
        try (Socket server = new Socket(listener.getInetAddress(), serverPort)) {
            server.getOutputStream().write(request.getBytes(ISO_8859_1));
            String response = read(new BufferedInputStream(server.getInputStream()));
            responses
                    .computeIfAbsent(path.startsWith(MOVE) ? MOVE : path, first -> new ArrayList<>())
                    .add(response);
            return response;
        }
    }

    private String replay(String path) {
        // All calls of Move return its status. With the last one, a command does not sleep and poll.
        boolean isMove = path.startsWith(MOVE);
        List<String> recorded = responses.getOrDefault(isMove ? MOVE : path, List.of());
        int index = isMove
                ? Math.max(0, recorded.size() - 1)
                : (int) requests.stream()
                        .filter(each -> each.contains(path + " HTTP"))
                        .count();
        if (index < recorded.size()) {
            return recorded.get(index);
        }
        if (path.endsWith("/Apply") && !recorded.isEmpty()) {
            // With --wait, a dry run comes first.
            return recorded.get(recorded.size() - 1);
        }
        // A command that follows a rollout would retry a 502 for minutes.
        return path.endsWith("/GetRollout") ? NOT_RECORDED.replace("502", "404") : NOT_RECORDED;
    }

    /** Reads an HTTP message, one character for each byte. */
    private static String read(InputStream input) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = input.read();
            if (next < 0) {
                throw new EOFException(head.toString());
            }
            head.append((char) next);
        }
        Matcher length = LENGTH.matcher(head);
        return head + new String(input.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0), ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
