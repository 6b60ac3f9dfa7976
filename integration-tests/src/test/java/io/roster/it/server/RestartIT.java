// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.roster.client.RosterClient;
import io.roster.client.ServiceEvent;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.sdk.SdkProgram;
import io.roster.it.fixture.security.Access;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.proto.v1.EndStartupGraceRequest;
import io.roster.proto.v1.OperatorGrpc;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The server restarts while one provider reconnects late and another never returns. */
@Tag("server")
class RestartIT {

    @TempDir
    private Path folder;

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "warm start: {0}")
    @ValueSource(strings = {"false", "true"})
    void noListShrinksWhileAProviderReconnectsLate(String warmStart) throws Exception {
        String[] settings = {"--data-dir", folder.toString(), "--warm-start", warmStart, "--startup-grace", "600000"};
        RosterProcess first = RosterProcess.start(settings);
        Process late = SdkProgram.start("127.0.0.1:" + first.grpcPort(), "orders", "10.0.0.7", 7, 5_000);
        try (first;
                RosterClient provider = connect(first);
                RosterClient consumer = connect(first)) {
            provider.registerInstance("orders", "10.0.0.8", 8);
            List<ServiceEvent> events = new CopyOnWriteArrayList<>();
            consumer.subscribe("orders", events::add);
            await().atMost(Timeouts.EVENT)
                    .until(() -> !events.isEmpty() && last(events).instances().size() == 2);
            if (warmStart.equals("true")) {
                RosterProcess.awaitSavedState(folder);
            }
            int before = events.size();
            signal(late.pid(), "-STOP");
            first.kill();
            try (RosterProcess second = RosterProcess.startOn(first.port(), settings)) {
                await().atMost(Timeouts.EVENT).until(() -> connectedClients(second) == 2);
                signal(late.pid(), "-CONT");
                await().atMost(Timeouts.EVENT).until(() -> connectedClients(second) == 3);
                try (RosterClient newcomer = connect(second)) {
                    await().atMost(Timeouts.EVENT)
                            .until(() -> newcomer.getAllInstances("orders").size() == 2);
                }
                endStartupGrace(second);
                await().atMost(Timeouts.EVENT).until(() -> printed(second, "startup grace ended"));
                await().atMost(Timeouts.EVENT).until(() -> !last(events).isStale());
                // An answered call: the server has sent what it had to send before.
                assertThat(consumer.getServices("")).isNotEmpty();
                assertThat(events.subList(before, events.size()))
                        .allSatisfy(event -> assertThat(event.instances()).hasSize(2));
                assertThat(printed(second, " reconnected from ")).isEqualTo(warmStart.equals("true"));
            }
        } finally {
            late.destroyForcibly();
        }
    }

    /** {@link RestartAtScaleIT} waits until it ends by itself. */
    private static void endStartupGrace(RosterProcess server) {
        ManagedChannel channel = Access.open().channel(server.grpcPort()).build();
        try {
            var unused =
                    OperatorGrpc.newBlockingStub(channel).endStartupGrace(EndStartupGraceRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }

    private static RosterClient connect(RosterProcess server) {
        return server.client().build();
    }

    private static ServiceEvent last(List<ServiceEvent> events) {
        return events.get(events.size() - 1);
    }

    private static boolean printed(RosterProcess server, String text) {
        return server.output().stream().anyMatch(line -> line.contains(text));
    }

    /** How many clients have connected, or have returned to a server that knew them from its snapshot. */
    private static long connectedClients(RosterProcess server) {
        return server.output().stream()
                .filter(line -> line.contains(" connected over ") || line.contains(" reconnected from "))
                .count();
    }

    private static void signal(long pid, String signal) throws Exception {
        assertThat(new ProcessBuilder("kill", signal, Long.toString(pid))
                        .start()
                        .waitFor())
                .isZero();
    }
}
