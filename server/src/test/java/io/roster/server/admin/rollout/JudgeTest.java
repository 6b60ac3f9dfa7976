// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.admin.rollout.SimulatedClient.Kind;
import io.roster.server.admin.rollout.SimulatedClient.Library;
import io.roster.server.admin.rollout.SimulatedClient.Reaction;
import io.roster.server.admin.rollout.SimulatedClient.Supervisor;
import io.roster.server.config.ContentStore;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerSession.End;
import io.roster.server.config.Rollout.Outcome;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Single rules of the judgement, each on a simulated site. */
class JudgeTest {

    private static final long MINUTE = 60_000;
    private static final Kind WEB = kind("web", Library.NACOS, Reaction.WORKS);
    private static final Kind CART = kind("cart", Library.SDK, Reaction.WORKS);

    private final ContentStore contents;
    private SimulatedSite site;

    JudgeTest(@TempDir Path directory) {
        contents = new ContentStore(directory);
        site = new SimulatedSite(contents, 1, new Random(1));
    }

    @AfterEach
    void close() {
        contents.close();
    }

    @Test
    void aServerRestartKeepsTheChosenClient() {
        SimulatedClient chosen = start(WEB, 20, "");
        site.restartServer(3_000);
        site.advance(5 * MINUTE);
        assertThat(site.reached()).containsExactly(chosen);
        site.advance(6 * MINUTE);
        assertThat(site.reached()).hasSize(5).contains(chosen);
    }

    @Test
    void aServerRestartForgetsNoCrash() {
        site.launch(kind("pay", Library.NACOS, Reaction.CRASHES), 10);
        start("");
        site.restartServer(3_000);
        assertThat(end(Outcome.Kind.ROLLED_BACK)).contains("at 5 %, 1 of 1 chosen clients of pay failed");
        assertThat(site.victims).hasSize(1);
    }

    @Test
    void theFirstListenerDoesNotRaiseTheShare() {
        start("");
        assertThat(site.reason).isEqualTo("no client that it may reach is listening");
        site.launch(WEB, 1);
        site.advance(2_000);
        site.launch(WEB, 40);
        site.advance(MINUTE);
        assertThat(site.reached()).hasSize(1);
    }

    @Test
    void startupGraceFixesNoQuota() {
        site.restartServer(0);
        site.launch(WEB, 1);
        start("50%:10m");
        assertThat(site.reason).contains("just started: server-0");
        site.launch(WEB, 9);
        site.advance(MINUTE);
        assertThat(site.reached()).hasSize(5);
    }

    @Test
    void aDeadMemberOnlyDelaysIt() {
        site = new SimulatedSite(contents, 3, new Random(1));
        start(CART, 6, "5%:20s,100%:20s");
        site.restartServer(100 * MINUTE);
        assertThat(end(Outcome.Kind.PROMOTED)).contains("6 of 6", "no answer from server-");
    }

    @Test
    void aSmallApplicationIsReachedEarlyAndJudgedAlone() {
        site.launch(kind("pay", Library.NACOS, Reaction.CRASHES), 2);
        start(WEB, 48, "2%:2s,25%:2s,100%:12s");
        assertThat(end(Outcome.Kind.ROLLED_BACK)).contains("at 25 %, 1 of 1 chosen clients of pay failed");
        assertThat(site.victims).hasSize(1);
    }

    @Test
    void anEmptiedServiceIsNamed() {
        site.launch(kind("pay", Library.NACOS, Reaction.EXITS), 2);
        start(WEB, 18, "100%:12s");
        assertThat(end(Outcome.Kind.ROLLED_BACK)).contains("leaves DEFAULT_GROUP/pay without a healthy instance");
    }

    @Test
    void workersThatRegisterNothingAndCrashAgainRollItBack() {
        start(
                new Kind("worker", Library.NACOS, false, Reaction.CRASHES, 7_000, Supervisor.SAME_ADDRESS),
                3,
                "5%:12s,100%:12s");
        assertThat(end(Outcome.Kind.ROLLED_BACK)).contains("at 5 %", "crash loop: it crashed 2 times");
    }

    @Test
    void aCrashLoopBetweenTwoChecksIsSeen() {
        site.checkIntervalMs = 20_000;
        site.launch(new Kind("worker", Library.NACOS, false, Reaction.CRASHES, 0, Supervisor.SAME_ADDRESS), 3);
        start("");
        assertThat(end(Outcome.Kind.ROLLED_BACK)).contains("crash loop");
    }

    @Test
    void anOrderlyRestartPausesTheStepAndTheSuccessorStartsWithTheContent() {
        site.launch(WEB, 2);
        SimulatedClient chosen = start(CART, 18, "5%:1m,100%:1m");
        site.advance(50_000);
        site.stop(chosen, End.ORDERLY);
        site.advance(40_000);
        assertThat(site.reason).contains("cart on " + chosen.address, "has stopped");
        SimulatedClient successor = site.launch(CART, chosen.address);
        assertThat(successor.hasNewContent).isTrue();
        site.advance(50_000);
        assertThat(site.reached()).containsExactly(successor);
        assertThat(end(Outcome.Kind.PROMOTED))
                .isEqualTo("finished: 20 of 20 clients stayed healthy for 1m (18 applied, 2 delivered)");
    }

    @Test
    void aClientThatWasDrainedAndStoppedIsReplaced() {
        SimulatedClient chosen = start(CART, 3, "34%:1m,100%:1m");
        chosen.isDrained = true;
        site.advance(5_000);

        site.stop(chosen, End.ORDERLY);

        assertThat(end(Outcome.Kind.PROMOTED)).contains("2 of 2").doesNotContain("tolerated");
    }

    @Test
    void theOutcomeNamesToleratedFailuresAndAScaleDown() {
        SimulatedClient lost = start(WEB, 10, "100%:1m");
        site.stop(lost, End.BROKEN);
        site.stop(site.clients.get(0), End.ORDERLY);
        site.stop(site.clients.get(0), End.ORDERLY);
        assertThat(end(Outcome.Kind.PROMOTED))
                .contains("7 of 7", "2 stopped or restarted", "tolerated: " + lost.address, "has lost its connection");
    }

    @Test
    void aRejectionNamesTheClientAndItsUser() {
        SimulatedClient chosen = start(kind("pay", Library.SDK, Reaction.REJECTS), 5, "");
        assertThat(end(Outcome.Kind.ROLLED_BACK))
                .contains(chosen.identity().id(), "user deployer", "rejected revision 2: port is no number");
    }

    @Test
    void aClientThatHasNotReportedHoldsTheStep() {
        start(new Kind("pay", Library.SDK, true, Reaction.REJECTS, 5 * MINUTE, Supervisor.NONE), 5, "5%:2s");
        site.advance(4 * MINUTE);
        assertThat(site.reason).contains("has not reported");
        end(Outcome.Kind.ROLLED_BACK);
    }

    @Test
    void whatWasBrokenBeforeIsNoFailure() {
        SimulatedClient broken = site.launch(CART, "127.2.0.1");
        broken.isHealthy = false;
        broken.state = Delivery.State.REJECTED;
        assertThat(start(CART, 1, "50%:10s,100%:10s")).isNotSameAs(broken);
        end(Outcome.Kind.PROMOTED);
    }

    @Test
    void aLongOutageOfTheProxyIsInconclusiveInEachStep() {
        start(WEB, 5, "5%:1m,100%:1m");
        for (int step = 0; step < 2; step++) {
            assertThat(site.rollout().progress().step()).isEqualTo(step);
            site.restartProxy(20 * MINUTE);
            site.advance(19 * MINUTE);
            assertThat(site.reason).contains("network outage");
            site.advance(2 * MINUTE + 20_000);
        }
        end(Outcome.Kind.PROMOTED);
    }

    @Test
    void aPauseStopsTheTimerButNotTheJudgement() {
        SimulatedClient chosen = start(WEB, 5, "5%:1m,100%:1m");
        site.update(progress -> progress.withPause(site.change()));
        site.advance(5 * MINUTE);
        site.update(progress -> progress.withPause(null));
        site.advance(30_000);
        assertThat(site.reached()).containsExactly(chosen);
        site.update(progress -> progress.withPause(site.change()));
        chosen.isHealthy = false;
        assertThat(end(Outcome.Kind.ROLLED_BACK)).contains("unhealthy instance " + chosen.address + ":80 of web");
    }

    @Test
    void anotherClientReplacesAnExcludedOne() {
        SimulatedClient chosen = start(WEB, 5, "5%:1m,100%:1m");
        chosen.isHealthy = false;
        site.exclude(chosen.identity());
        site.advance(2_000);
        assertThat(site.reached()).hasSize(1).doesNotContain(chosen);
        assertThat(end(Outcome.Kind.PROMOTED)).contains("4 of 4");
    }

    @Test
    void clientsThatCannotBeToldApartCountWithTheirNumber() {
        for (int each = 0; each < 3; each++) {
            site.launch(WEB, "127.0.0.1");
        }
        assertThatThrownBy(() -> site.start("")).hasMessageContaining("none of the 3 clients fits a step of 5 %");
        start(WEB, 1, "50%:10s,100%:10s");
        assertThat(site.reached()).hasSize(1);
        assertThat(end(Outcome.Kind.PROMOTED)).contains("4 of 4");
    }

    @Test
    void aChosenClientThatGetsATwinLosesItsPlace() {
        SimulatedClient chosen = start(WEB, 5, "");
        site.launch(WEB, chosen.address);
        site.advance(MINUTE);
        assertThat(site.reached()).hasSize(1).doesNotContain(chosen);
    }

    private static Kind kind(String name, Library library, Reaction reaction) {
        return new Kind(name, library, true, reaction, 0, Supervisor.NONE);
    }

    /** Returns one of the chosen clients. */
    private SimulatedClient start(Kind kind, int count, String steps) {
        site.launch(kind, count);
        start(steps);
        return site.reached().get(0);
    }

    private void start(String steps) {
        site.start(steps);
        site.advance(SimulatedSite.TICK_MS);
    }

    private String end(Outcome.Kind expected) {
        site.advance(10 * MINUTE);
        Outcome outcome = Objects.requireNonNull(site.rollout().outcome(), site.reason);
        assertThat(outcome.kind()).as(outcome.text().text()).isEqualTo(expected);
        return outcome.text().text();
    }
}
