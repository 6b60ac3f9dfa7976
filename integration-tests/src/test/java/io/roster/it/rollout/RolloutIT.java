// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.rollout;

import static io.roster.it.fixture.canary.CanaryApplication.STABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.canary.CanaryApplication;
import io.roster.it.fixture.canary.CanaryProcess;
import io.roster.it.fixture.canary.CanaryProcess.Library;
import io.roster.it.fixture.canary.CanaryProgram;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.TestServer;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.RolloutFailure;
import io.roster.proto.v1.RolloutFailure.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Canary rollouts to real processes. Each scenario runs with the SDK and with the Nacos client, side by side. */
@Tag("server")
@Execution(ExecutionMode.CONCURRENT)
class RolloutIT {

    private static final String GOOD = "good";
    private static final String LOST_CONNECTION = "has lost its connection";
    private static final String HOW_TO_STOP = "if you stopped it on purpose, shut it down gracefully next time";

    /** A client that has been healthy with the content for more than 5 s may stop. */
    private static final long SETTLED_MS = 5_500;

    private static RosterProcess shared;

    private final List<CanaryApplication> applications = new ArrayList<>();

    @BeforeAll
    static void startServer() {
        shared = RosterProcess.start("--startup-grace=0").openLog();
    }

    @AfterAll
    static void stopServer() {
        shared.close();
    }

    @AfterEach
    void stopApplications() throws IOException {
        for (CanaryApplication each : applications) {
            each.close();
        }
    }

    @Test
    void canariesThatAllCrashAtOnceRollItBackAndAReplacementGetsTheStableVersion() {
        run(shop -> {
            List<CanaryProcess> canaries = shop.start(2);
            CanaryProcess replacement = shop.prepare(1).get(0);

            shop.rollOut(CanaryProgram.CRASH, "100%:10s");
            for (CanaryProcess each : canaries) {
                assertThat(each.exitCode()).isOne();
            }
            shop.awaitStatus(status -> status.getReason().contains(LOST_CONNECTION));
            replacement.start();

            Rollout ended = awaitRollback(shop, Kind.KIND_LOST);
            assertThat(ended.getReason()).contains(LOST_CONNECTION, HOW_TO_STOP);
            assertThat(failed(ended))
                    .isSubsetOf(canaries.stream().map(CanaryProcess::ip).toList());
            assertThat(replacement.contents()).containsExactly(STABLE);
        });
    }

    @Test
    void aSingleCrashOnReloadRollsItBackAlthoughTheRestartedProcessIsHealthy() {
        run(shop -> {
            List<CanaryProcess> running = shop.start(2);
            List<CanaryProcess> restarted = new ArrayList<>();
            for (CanaryProcess each : running) {
                restarted.add(shop.prepareAt(each.ip()));
            }

            shop.rollOut(CanaryProgram.CRASH_ON_RELOAD, "50%:10s,100%:10s");
            CanaryProcess canary = awaitCanary(running, CanaryProgram.CRASH_ON_RELOAD);
            int index = running.indexOf(canary);
            assertThat(canary.exitCode()).isOne();
            restarted.get(index).start();

            // A restarted Nacos client has the identity of the crashed one. An SDK client names its process.
            Rollout ended = awaitRollback(shop, Kind.KIND_CRASHED, Kind.KIND_LOST);
            assertThat(ended.getReason()).contains(HOW_TO_STOP).doesNotContain("stayed healthy");
            assertThat(failed(ended)).containsExactly(canary.ip());
            assertThat(running.get(1 - index).contents()).containsExactly(STABLE);
        });
    }

    @Test
    void theSecondOrderlyStopRightAfterTheContentRollsItBack() {
        run(shop -> {
            List<CanaryProcess> running = shop.start(3);

            shop.rollOut(CanaryProgram.STOP_ON_RELOAD, "34%:10s,100%:10s");

            Rollout ended = awaitRollback(shop, Kind.KIND_STOPPED_EARLY);
            assertThat(ended.getReason())
                    .contains("stopped soon after it got the content")
                    .doesNotContain(HOW_TO_STOP);
            assertThat(failed(ended)).hasSize(2);
            for (CanaryProcess each : running) {
                if (failed(ended).contains(each.ip())) {
                    assertThat(each.exitCode()).isZero();
                } else {
                    assertThat(each.contents()).containsExactly(STABLE);
                }
            }
        });
    }

    @Test
    void aContentThatFailsOnlyAtStartupIsRolledBackWhenPodsAreReplaced() {
        run(shop -> {
            List<CanaryProcess> old = shop.start(2);
            List<CanaryProcess> pods = shop.prepare(2);

            shop.rollOut(CanaryProgram.CRASH_AT_STARTUP, "50%:30s,100%:30s");
            CanaryProcess canary = awaitCanary(old, CanaryProgram.CRASH_AT_STARTUP);
            shop.awaitStatus(status -> status.getHealthyMs() > 0);
            canary.stop();
            shop.awaitStatus(status -> status.getReason().contains("has stopped"));
            pods.get(0).tell("listen");
            assertThat(pods.get(0).exitCode()).isOne();
            pods.get(1).start();

            Rollout ended = shop.awaitEnd(Rollout.Outcome.OUTCOME_ROLLED_BACK, STABLE);
            assertThat(ended.getReason()).contains(LOST_CONNECTION);
            assertThat(pods.get(0).contents()).containsExactly(CanaryProgram.CRASH_AT_STARTUP);
            assertThat(pods.get(1).contents()).containsExactly(STABLE);
        });
    }

    @Test
    void aRollingDeploymentTestsTheStartupAndIsPromoted() {
        run(shop -> {
            List<CanaryProcess> old = shop.start(2);
            List<CanaryProcess> pods = shop.prepare(2);

            // A pause would keep starting processes from taking places.
            shop.rollOut(GOOD, "50%:25s,100%:2s");
            shop.awaitStatus(status -> status.getHealthyMs() >= SETTLED_MS);
            for (int i = 0; i < pods.size(); i++) {
                pods.get(i).start();
                old.get(i).stop();
            }
            assertThat(shop.status().getState()).isEqualTo(Rollout.State.STATE_RUNNING);

            assertThat(awaitPromotion(shop, pods).getReason()).contains("2 of 2 clients stayed healthy");
            assertThat(pods.get(0).contents()).containsExactly(GOOD);
        });
    }

    @Test
    void aScaleDownIsPromoted() {
        run(shop -> {
            List<CanaryProcess> running = shop.start(3);
            rollOutAndPauseWhenSettled(shop);

            running.get(0).stop();
            // Most applications deregister when they stop, but do not close their client.
            running.get(1).ask("deregister");
            running.get(1).kill();
            shop.resume();

            assertThat(awaitPromotion(shop, running.subList(2, 3)).getReason())
                    .contains("the only client stayed healthy");
        });
    }

    @Test
    void aBatchJobThatEndsIsNoFailure() {
        run(shop -> {
            List<CanaryProcess> running = shop.start(1);
            CanaryProcess job = shop.prepare(1).get(0);
            job.ask("listen");
            shop.awaitListeners(2);
            rollOutAndPauseWhenSettled(shop);

            job.stop();
            shop.resume();

            assertThat(awaitPromotion(shop, running).getReason()).contains("the only client stayed healthy");
            assertThat(job.contents()).containsExactly(STABLE, GOOD);
        });
    }

    @Test
    void aProxyThatCutsAllConnectionsTwiceIsNoFailure() {
        run(shop -> {
            List<CanaryProcess> running = shop.start(2);
            rollOutAndPause(shop, running);

            for (int cut = 0; cut < 2; cut++) {
                List<String> before = shop.connections();
                running.forEach(CanaryProcess::cutConnections);
                await().atMost(Timeouts.EVENT)
                        .untilAsserted(
                                () -> assertThat(shop.connections()).hasSize(2).doesNotContainAnyElementsOf(before));
            }
            shop.resume();

            assertThat(awaitPromotion(shop, running).getReason()).contains("2 of 2 clients stayed healthy");
        });
    }

    @Test
    void aKilledServerIsNoFailure() throws InterruptedException {
        int port = RosterProcess.freePorts();
        try (RosterProcess first =
                RosterProcess.startOn(port, "--startup-grace=0").openLog()) {
            run(first, shop -> rollOutAndPause(shop, shop.start(2)));
            first.kill();
        }

        try (RosterProcess second = RosterProcess.startOn(port)) {
            sideBySide(shop -> {
                shop.resume();
                assertThat(awaitPromotion(shop, shop.processes()).getReason())
                        .contains("2 of 2 clients stayed healthy");
            });
            assertThat(second.output()).noneMatch(line -> line.contains("cannot be checked"));
        }
    }

    private static void rollOutAndPause(CanaryApplication shop, List<CanaryProcess> running) {
        shop.rollOut(GOOD, "100%:10s");
        shop.pause();
        running.forEach(each -> each.awaitContent(GOOD));
    }

    private static void rollOutAndPauseWhenSettled(CanaryApplication shop) {
        shop.rollOut(GOOD, "100%:20s");
        shop.awaitStatus(status -> status.getHealthyMs() >= SETTLED_MS);
        shop.pause();
    }

    /** The only one of these processes that gets this content. */
    private static CanaryProcess awaitCanary(List<CanaryProcess> running, String content) {
        return await().atMost(Timeouts.EVENT)
                .until(
                        () -> running.stream()
                                .filter(each -> each.contents().contains(content))
                                .toList(),
                        reached -> reached.size() == 1)
                .get(0);
    }

    private static Rollout awaitRollback(CanaryApplication shop, Kind... kinds) {
        Rollout ended = shop.awaitEnd(Rollout.Outcome.OUTCOME_ROLLED_BACK, STABLE);
        assertThat(ended.getFailuresList())
                .map(RolloutFailure::getKind)
                .as("%s", ended)
                .isNotEmpty()
                .isSubsetOf(kinds);
        return ended;
    }

    private static Rollout awaitPromotion(CanaryApplication shop, List<CanaryProcess> remaining) {
        Rollout ended = shop.awaitEnd(Rollout.Outcome.OUTCOME_PROMOTED, GOOD);
        assertThat(ended.getFailuresList()).isEmpty();
        for (CanaryProcess each : remaining) {
            each.awaitContent(GOOD);
            assertThat(each.contents()).containsOnlyOnce(GOOD);
        }
        return ended;
    }

    /** The addresses of the failed clients. */
    private static List<String> failed(Rollout rollout) {
        return rollout.getFailuresList().stream()
                .map(failure -> failure.getClient().getAddress())
                .toList();
    }

    private void run(ThrowingConsumer<CanaryApplication> scenario) {
        run(shared, scenario);
    }

    private void run(TestServer server, ThrowingConsumer<CanaryApplication> scenario) {
        Stream.of(Library.values()).forEach(library -> applications.add(new CanaryApplication(library, server)));
        sideBySide(scenario);
    }

    private void sideBySide(ThrowingConsumer<CanaryApplication> scenario) {
        CompletableFuture.allOf(applications.stream()
                        .map(shop -> CompletableFuture.runAsync(
                                () -> runOne(shop, scenario), task -> new Thread(task, "scenario").start()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    private static void runOne(CanaryApplication shop, ThrowingConsumer<CanaryApplication> scenario) {
        try {
            scenario.accept(shop);
        } catch (Throwable failure) {
            throw new AssertionError(shop.library() + ": " + failure.getMessage(), failure);
        }
    }
}
