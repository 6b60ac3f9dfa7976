// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.canary.CanaryApplication;
import io.roster.it.fixture.canary.CanaryProcess.Library;
import io.roster.it.fixture.manual.Tutorial;
import io.roster.it.fixture.server.TestServer;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Rollouts to the tutorial's application, which uses the Spring Boot starter. */
@Tag("refresh")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class SpringRolloutIT {

    /** Spring Boot does not start with a path that lacks the leading slash. */
    private static final String BAD_PATH = "server.servlet.context-path=api";

    private final TestServer server = TestServer.start("--startup-grace=0");
    private final CanaryApplication orders = new CanaryApplication(Library.SDK, server);
    private final List<ExternalProgram> programs = new ArrayList<>();
    private final int port = TestServer.freePorts();

    @BeforeEach
    void startOrders() {
        startInstance();
    }

    @AfterEach
    void stop() throws IOException {
        programs.forEach(ExternalProgram::close);
        orders.close();
        server.close();
    }

    @Test
    void aRecurringJobDoesNotRollGoodContentBack() throws InterruptedException {
        orders.rollOut("orders.discount=8", "100%:1h");

        for (int run = 0; run < 2; run++) {
            awaitExit(launch("--spring.application.name=report", "--spring.main.web-application-type=none"), 0);
        }

        long healthyMs = orders.status().getHealthyMs();
        Rollout later = orders.awaitStatus(status -> status.getHealthyMs() > healthyMs + 5_000);
        assertThat(later.getState()).as("%s", later).isEqualTo(Rollout.State.STATE_RUNNING);
        assertThat(later.getFailuresList()).isEmpty();
    }

    @Test
    void aBadStartupValueIsRolledBackWithARequiredStartAndOtherwiseReportedAsUntested() throws InterruptedException {
        rollOutUntilItAsksForARestart(BAD_PATH);
        awaitExit(launch("--server.port=" + TestServer.freePorts()), 1);
        orders.awaitEnd(Rollout.Outcome.OUTCOME_ROLLED_BACK, CanaryApplication.STABLE);

        orders.rollOut(BAD_PATH, "100%:2s");
        assertThat(orders.awaitEnd(Rollout.Outcome.OUTCOME_PROMOTED, BAD_PATH).getReason())
                .containsPattern("^[^;]*not tested");
    }

    @Test
    void aGoodStartupValueIsPromotedAfterTheRestart() throws InterruptedException {
        String content = "server.servlet.context-path=/api";
        rollOutUntilItAsksForARestart(content);

        programs.get(0).stop();
        awaitExit(programs.get(0), 143);
        startInstance();

        assertThat(orders.awaitEnd(Rollout.Outcome.OUTCOME_PROMOTED, content).getReason())
                .doesNotContain("not tested");
    }

    private void rollOutUntilItAsksForARestart(String content) {
        orders.rollOut(
                content, StartRolloutRequest.newBuilder().setSteps("100%:2s").setRequireStart(true));
        Rollout waiting = orders.awaitStatus(status -> status.getReason().contains("restart"));
        assertThat(waiting.getState()).as("%s", waiting).isEqualTo(Rollout.State.STATE_RUNNING);
        assertThat(waiting.getReason()).contains("orders at 127.0.0.1:" + port);
    }

    private void startInstance() {
        ExternalProgram program = launch("--server.port=" + port);
        await().atMost(Timeouts.PROCESS)
                .until(() -> program.hasPrinted(line -> line.matches("(?i).*registered \\S+ at .*")));
    }

    private ExternalProgram launch(String... options) {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.addAll(List.of(
                "--roster.server=127.0.0.1:" + server.port(),
                "--roster.timeout=1m",
                "--spring.config.import=roster:" + orders.dataId()));
        ExternalProgram program = ExternalProgram.onClassPath(
                ExternalProgram.UNVERIFIED,
                Tutorial.PROJECT.resolve("orders/target/orders.jar").toString(),
                "org.springframework.boot.loader.launch.JarLauncher",
                arguments.toArray(String[]::new));
        programs.add(program);
        return program;
    }

    private static void awaitExit(ExternalProgram program, int exitCode) throws InterruptedException {
        assertThat(program.awaitEnd(Timeouts.PROCESS)).as("%s", program).isTrue();
        assertThat(program.exitCode()).as("%s", program).isEqualTo(exitCode);
    }
}
