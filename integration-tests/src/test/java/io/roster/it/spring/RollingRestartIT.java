// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.StallingProxy;
import io.roster.it.fixture.server.TestServer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A Spring Boot service is restarted instance by instance while two others call it. No program sleeps before its end.
 *
 * <p>For measurements: {@code -Droster.rounds}, {@code -Droster.wait} for the server's deregistration-wait, and {@code
 * -Droster.delay} for the milliseconds by which lists reach the callers late.
 */
@Tag("frameworks")
class RollingRestartIT {

    private static final int ROUNDS = Integer.getInteger("roster.rounds", 2);
    private static final String WAIT_MS = System.getProperty("roster.wait", "2500");
    private static final int DELAY_MS = Integer.getInteger("roster.delay", 100);

    private final Deque<ExternalProgram> providers = new ArrayDeque<>();
    private final List<ExternalProgram> callers = new ArrayList<>();

    @AfterEach
    void killPrograms() {
        Stream.concat(providers.stream(), callers.stream()).forEach(ExternalProgram::close);
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void noCallFails() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0", "--deregistration-wait", WAIT_MS);
                StallingProxy way = new StallingProxy(server.port() + 1_000)) {
            List<Integer> first = List.of(startProvider(server), startProvider(server));
            providers.forEach(each -> awaitLine(each, "STARTED"));
            for (String name : List.of("shop", "mobile")) {
                // Nacos clients add 1,000 to the port.
                callers.add(start(
                        way.port() - 1_000,
                        name,
                        "--calls=orders",
                        SpringCloudIT.consumer()[0],
                        SpringCloudIT.consumer()[1]));
            }
            first.forEach(this::awaitCalled);
            way.delay(DELAY_MS);

            for (int round = 0; round < ROUNDS; round++) {
                awaitCalled(startProvider(server));
                try (ExternalProgram oldest = providers.remove()) {
                    oldest.stop();
                    assertThat(oldest.awaitEnd(Timeouts.PROCESS))
                            .as("%s", oldest)
                            .isTrue();
                }
            }

            List<String> counts =
                    callers.stream().map(each -> each.ask("count", "counted ")).toList();
            System.out.println(ROUNDS + " rounds, wait " + WAIT_MS + " ms, delay " + DELAY_MS
                    + " ms; calls and failed ones of each caller: " + counts);
            assertThat(counts).as("%s", callers).allMatch(each -> each.endsWith(" 0"));
        }
    }

    private int startProvider(TestServer server) {
        int port = TestServer.freePorts();
        providers.add(start(server.port(), "orders", "--server.port=" + port));
        return port;
    }

    private static ExternalProgram start(int registry, String name, String... more) {
        List<String> arguments = new ArrayList<>(List.of(more));
        arguments.add("--spring.cloud.loadbalancer.cache.enabled=false");
        arguments.add("--spring.cloud.nacos.discovery.graceful-shutdown-wait-time=0");
        return SpringCloudIT.application(
                SpringCloudIT.SPRING_BOOT_4,
                "io.roster.it.rolling.RollingProgram",
                List.of(),
                "127.0.0.1:" + registry,
                name,
                arguments);
    }

    private void awaitCalled(int port) {
        callers.forEach(each -> awaitLine(each, "reached " + port));
    }

    private static void awaitLine(ExternalProgram program, String line) {
        await().atMost(Timeouts.PROCESS).until(() -> program.hasPrinted(line));
    }
}
