// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.rollout;

import static io.roster.it.fixture.canary.CanaryApplication.STABLE;
import static io.roster.it.fixture.canary.CanaryProgram.AT_STARTUP;
import static io.roster.it.fixture.canary.CanaryProgram.CRASH_LATER;
import static io.roster.it.fixture.canary.CanaryProgram.EXIT_AT_STARTUP;
import static io.roster.it.fixture.canary.CanaryProgram.EXIT_LATER;
import static io.roster.proto.v1.Rollout.Outcome.OUTCOME_PROMOTED;
import static io.roster.proto.v1.Rollout.Outcome.OUTCOME_ROLLED_BACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.canary.CanaryApplication;
import io.roster.it.fixture.canary.CanaryProcess;
import io.roster.it.fixture.canary.CanaryProcess.Library;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A rollout judges each application that shares a configuration. The clients are real processes with the SDK. */
@Tag("server")
@Execution(ExecutionMode.CONCURRENT)
class ApplicationRolloutIT {

    private static final String GOOD = "good";

    private static RosterProcess server;

    private CanaryApplication web;

    @BeforeAll
    static void startServer() {
        server = RosterProcess.start("--startup-grace=0").openLog();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void publish() {
        web = new CanaryApplication(Library.SDK, server);
    }

    @AfterEach
    void stopProcesses() throws IOException {
        web.close();
    }

    @Test
    void aSmallApplicationGetsACanaryAndKeepsItsOtherClient() throws IOException {
        web.start(3);
        List<CanaryProcess> billing = web.prepare("billing", 2);
        billing.forEach(CanaryProcess::start);
        web.awaitListeners(5);

        web.rollOut(CRASH_LATER + "billing", "5%:15s,25%:15s,100%:15s");

        assertThat(awaitRollback().getReason()).contains("at 5 %", "billing at ");
        assertThat(billing)
                .filteredOn(each -> each.contents().equals(List.of(STABLE)))
                .hasSize(1);
    }

    @Test
    void contentThatEndsWorkersGracefullyIsRolledBackBeforeItEndsAllOfThem() throws IOException {
        web.start(2);
        List<CanaryProcess> mailers = web.prepare("mailer", 2);
        mailers.forEach(each -> each.ask("listen"));
        web.awaitListeners(4);

        web.rollOut(
                EXIT_LATER + "mailer",
                StartRolloutRequest.newBuilder()
                        .setSteps("5%:20s,25%:20s,100%:20s")
                        .setDeadlineMs(60_000));

        assertThat(awaitRollback().getReason()).contains("at 5 %", "mailer");
        assertThat(mailers)
                .filteredOn(each -> each.contents().equals(List.of(STABLE)))
                .hasSize(1);
    }

    @Test
    void aFailedStartRollsBackAlthoughTheProcessExitsGracefully() throws Exception {
        web.start(2);
        CanaryProcess third = web.prepare(1).get(0);
        web.rollOut(EXIT_AT_STARTUP, "50%:30s,100%:8s");
        web.awaitStatus(status -> status.getHealthyMs() > 0);

        third.tell("listen");

        assertThat(third.exitCode()).isOne();
        assertThat(awaitRollback().getReason()).contains("at 50 %", third.ip());
    }

    @Test
    void aRecurringJobDoesNotRollGoodContentBack() throws Exception {
        web.start(2);
        List<CanaryProcess> runs = web.prepare("report", 3);
        web.rollOut(GOOD, "100%:30s");

        for (CanaryProcess run : runs) {
            run.ask("listen");
            run.awaitContent(GOOD);
            web.awaitStatus(status -> status.getApplied() == 3);
            run.stop();
            web.awaitStatus(status -> status.getPrograms() == 2);
        }

        assertThat(web.awaitEnd(OUTCOME_PROMOTED, GOOD).getFailuresList()).isEmpty();
    }

    @Test
    void withoutARequiredStartTheOutcomeBeginsWithWhatWasNotTested() throws IOException {
        web.start(1);

        web.rollOut(EXIT_AT_STARTUP, "100%:1s");

        assertThat(web.awaitEnd(OUTCOME_PROMOTED, EXIT_AT_STARTUP).getReason()).containsPattern("^[^;]*not tested");
    }

    @Test
    void aRequiredStartThatFailsRollsBack() throws Exception {
        CanaryProcess restarted = stopTheInstanceThatItNames(EXIT_AT_STARTUP);

        restarted.tell("listen");

        assertThat(restarted.exitCode()).isOne();
        assertThat(awaitRollback().getReason()).contains("at 50 %", restarted.ip());
    }

    @Test
    void aRequiredStartThatSucceedsPromotes() throws Exception {
        String content = "good " + AT_STARTUP;
        CanaryProcess restarted = stopTheInstanceThatItNames(content);

        restarted.start();

        assertThat(web.awaitEnd(OUTCOME_PROMOTED, content).getReason()).doesNotContain("not tested");
        assertThat(restarted.contents()).containsExactly(content);
    }

    /** Begins a rollout that requires a start. Returns the process that replaces the stopped one. */
    private CanaryProcess stopTheInstanceThatItNames(String content) throws Exception {
        List<CanaryProcess> running = web.start(2);
        web.rollOut(
                content,
                StartRolloutRequest.newBuilder().setSteps("50%:2s,100%:2s").setRequireStart(true));
        Rollout waiting = web.awaitStatus(status -> status.getReason().contains("restart"));
        assertThat(waiting.getPercent()).as("%s", waiting).isEqualTo(50);
        CanaryProcess named = running.stream()
                .filter(each -> waiting.getReason().contains(each.ip() + ':'))
                .findFirst()
                .orElseThrow();
        CanaryProcess next = web.prepareAt(named.ip());
        named.stop();
        // While the stop is still in doubt, a starting client gets the stable version.
        web.awaitStatus(status -> status.getReason().contains("has stopped"));
        return next;
    }

    private Rollout awaitRollback() {
        return web.awaitEnd(OUTCOME_ROLLED_BACK, STABLE);
    }
}
