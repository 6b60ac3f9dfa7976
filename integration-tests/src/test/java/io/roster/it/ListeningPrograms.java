// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import io.roster.client.RosterClient;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A process with many SDK clients, each of which registers one instance that really listens. Closing it kills the process, so no
 * client says goodbye.
 */
final class ListeningPrograms implements AutoCloseable {

    private static final String READY = "registered";

    /** Longer than any test, which therefore does not wait for its end. The server must allow it. */
    static final Duration GRACE_PERIOD = Duration.ofHours(1);

    private final Process process;

    private ListeningPrograms(Process process) {
        this.process = process;
    }

    /** Arguments: port of the server, service, number of clients. */
    public static void main(String[] args) throws IOException, InterruptedException {
        List<AutoCloseable> opened = new ArrayList<>();
        for (int i = 0; i < Integer.parseInt(args[2]); i++) {
            ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            RosterClient client = RosterClient.builder()
                    .servers("127.0.0.1:" + args[0])
                    .timeout(Timeouts.EVENT)
                    .gracePeriod(GRACE_PERIOD)
                    .build();
            opened.add(listener);
            opened.add(client);
            client.registerInstance(args[1], "127.0.0.1", listener.getLocalPort());
        }
        System.out.println(READY);
        try {
            Thread.currentThread().join();
        } finally {
            // A socket is closed when nothing refers to it any more.
            Reference.reachabilityFence(opened);
        }
    }

    /** Starts the process and waits until all clients have registered. */
    static ListeningPrograms start(int grpcPort, String service, int clients) throws IOException {
        Process process = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        ListeningPrograms.class.getName(),
                        Integer.toString(grpcPort),
                        service,
                        Integer.toString(clients)))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (!READY.equals(process.inputReader().readLine())) {
            process.destroyForcibly();
            throw new IllegalStateException("the clients did not register");
        }
        return new ListeningPrograms(process);
    }

    /** Sends SIGKILL. */
    @Override
    public void close() {
        process.destroyForcibly();
    }
}
