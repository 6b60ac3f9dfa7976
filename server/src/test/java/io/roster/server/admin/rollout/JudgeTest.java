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
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.text.Sentence;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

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
        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("at 5 %, the only chosen client of pay failed");
        assertThat(site.victims).hasSize(1);
    }

    @Test
    void theFirstListenerDoesNotRaiseTheShare() {
        start("");
        assertThat(site.reason).isEqualTo("no client that can take part is listening");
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
        assertThat(site.end(Outcome.Kind.PROMOTED)).contains("6 of 6", "no response from server-");
    }

    @Test
    void aSmallApplicationIsReachedEarlyAndJudgedAlone() {
        site.launch(kind("pay", Library.NACOS, Reaction.CRASHES), 2);
        start(WEB, 48, "2%:2s,25%:2s,100%:12s");
        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("at 2 %, the only chosen client of pay failed");
        assertThat(site.victims).hasSize(1);
    }

    @Test
    void anEmptiedServiceIsNamed() {
        site.launch(new Kind("pay", Library.NACOS, true, Reaction.EXITS, 8_000, Supervisor.NONE), 2);
        start(WEB, 18, "100%:12s");
        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("leaves DEFAULT_GROUP/pay without a healthy instance");
    }

    @Test
    void clientsThatCrashTogetherRollItBackAndTheirSuccessorsGetTheStableVersion() {
        Kind pool = kind("pool", Library.SDK, Reaction.WORKS);
        start(pool, 8, "25%:5s,50%:5s,100%:20s");
        site.advance(20_000);
        assertThat(site.reached()).hasSize(8);

        List.copyOf(site.clients).forEach(client -> site.stop(client, End.BROKEN));
        site.advance(15_000);
        site.launch(pool, 8);
        site.advance(5_000);

        assertThat(site.reached()).isEmpty();
        assertThat(site.end(Outcome.Kind.ROLLED_BACK))
                .contains("8 of 8 chosen clients of pool failed", "counts as a crash");
    }

    @Test
    void anUnchosenClientThatCrashesAtTheSameTimeExcusesNothing() {
        SimulatedClient chosen = start(CART, 10, "10%:1m,100%:1m");

        site.stop(chosen, End.BROKEN);
        site.stop(site.clients.get(0), End.BROKEN);

        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("the only chosen client of cart failed");
    }

    @ParameterizedTest
    @MethodSource("librariesAndSupervisors")
    void oneCrashOnReloadRollsItBack(Library library, Supervisor supervisor) {
        site.launch(new Kind("pay", library, true, Reaction.CRASHES_ON_RELOAD, 0, supervisor), 10);
        start("10%:8s,50%:8s,100%:8s");
        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("at 10 %, the only chosen client of pay failed");
        assertThat(site.victims).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("librariesAndSupervisors")
    void aContentThatFailsOnlyAtStartupIsRolledBackInADeployment(Library library, Supervisor supervisor) {
        Kind pay = new Kind("pay", library, true, Reaction.CRASHES_AT_START, 2_000, supervisor);
        start(pay, 4, "25%:20s,100%:20s");
        site.advance(3_000);

        assertThat(site.launch(pay, site.newAddress()).hasStartedWithIt).isTrue();
        site.advance(SimulatedSite.TICK_MS);

        assertThat(site.reached()).hasSize(1);
        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("at 25 %, the only chosen client of pay failed");
    }

    @ParameterizedTest
    @MethodSource("librariesAndSupervisors")
    void clientsThatStopInOrderRollItBackHoweverLateInTheStep(Library library, Supervisor supervisor) {
        for (long delayMs : List.of(0L, 40_000L)) {
            site = new SimulatedSite(contents, 1, new Random(1));
            site.launch(new Kind("worker", library, false, Reaction.EXITS, delayMs, supervisor), 20);
            start("5%:1m,100%:1m");
            assertThat(site.end(Outcome.Kind.ROLLED_BACK))
                    .startsWith("at 5 %")
                    .containsAnyOf("stopped soon after it got the content", "exited while it was starting");
            assertThat(site.victims).hasSize(delayMs == 0 ? 2 : 3);
        }
    }

    static Stream<Arguments> librariesAndSupervisors() {
        return Stream.of(Library.values())
                .flatMap(library -> Stream.of(Supervisor.values()).map(each -> Arguments.of(library, each)));
    }

    @Test
    void aCrashLoopBetweenTwoChecksIsSeen() {
        site.checkIntervalMs = 20_000;
        site.launch(new Kind("worker", Library.NACOS, false, Reaction.CRASHES, 0, Supervisor.SAME_ADDRESS), 3);
        start("");
        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("crashed, and a new process took its place");
    }

    @Test
    void onlyOneStartingClientInAStepDisplacesARunningOne() {
        SimulatedClient chosen = start(CART, 10, "10%:1m,50%:1m,100%:1m");

        SimulatedClient first = site.launch(CART, site.newAddress());
        site.launch(CART, 1);
        site.advance(10_000);
        site.launch(CART, 1);

        assertThat(site.reached()).containsExactly(first).doesNotContain(chosen);
        site.advance(MINUTE);
        assertThat(site.rollout().progress().step()).isOne();
        assertThat(site.launch(CART, site.newAddress()).hasStartedWithIt).isTrue();
    }

    @Test
    void aCrashedClientCountsAlthoughAStartingOneHasDisplacedIt() {
        SimulatedClient chosen = start(CART, 10, "10%:5s,100%:5s");

        site.stop(chosen, End.BROKEN);
        site.launch(CART, chosen.address);

        assertThat(site.end(Outcome.Kind.ROLLED_BACK))
                .contains(chosen.identity().id());
    }

    @Test
    void aStepForAllIncludesTheProcessesThatStartLater() {
        start(CART, 2, "100%:1m");

        site.launch(CART, 3);
        site.launch(WEB, 2);
        site.advance(2_000);

        assertThat(site.clients).filteredOn(client -> client.hasStartedWithIt).hasSize(3);
        assertThat(site.reached()).hasSize(7);
    }

    @Test
    void anOrderlyRestartFreesThePlaceForTheStartingProcess() {
        site.launch(WEB, 1);
        SimulatedClient chosen = start(CART, 19, "5%:1m,100%:1m");
        site.advance(50_000);
        site.stop(chosen, End.ORDERLY);
        site.advance(40_000);
        assertThat(site.reason).contains("cart at " + chosen.address + ":80", "has stopped");
        SimulatedClient successor = site.launch(CART, chosen.address);
        assertThat(successor.hasStartedWithIt).isTrue();
        site.advance(50_000);
        assertThat(site.reached()).containsExactly(successor);
        assertThat(site.end(Outcome.Kind.PROMOTED))
                .isEqualTo(
                        "20 of 20 clients stayed healthy for 1m; 1 received the content without reporting that it was applied;"
                                + " 1 of the chosen clients shut down gracefully");
    }

    @Test
    void aScaleDownThatStopsTheOnlyCanaryGivesItsPlaceToAnotherClient() {
        SimulatedClient chosen = start(CART, 8, "13%:20s,100%:20s");
        site.advance(10_000);

        site.stop(chosen, End.ORDERLY);

        assertThat(site.end(Outcome.Kind.PROMOTED)).contains("7 of 7").doesNotContain("tolerated");
    }

    @Test
    void thePlaceOfAJobThatEndsLapsesButTheLastOneRemains() {
        Kind job = new Kind("report", Library.SDK, false, Reaction.WORKS, 0, Supervisor.NONE);
        SimulatedClient report = site.launch(job, site.newAddress());
        start(CART, 3, "100%:20s");
        site.stop(report, End.ORDERLY);
        assertThat(site.end(Outcome.Kind.PROMOTED)).contains("3 of 3");

        site = new SimulatedSite(contents, 1, new Random(1));
        site.stop(start(job, 1, "100%:20s"), End.ORDERLY);
        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("did not pass within 5m", "has stopped");
    }

    @Test
    void clientsInTrafficAreChosenFirstAndReplaceADrainedOne() {
        site.launch(CART, 6);
        site.clients.subList(0, 4).forEach(client -> client.isDrained = true);
        start("5%:1m,100%:1m");
        SimulatedClient chosen = site.reached().get(0);
        assertThat(chosen.isDrained).isFalse();

        chosen.isDrained = true;
        site.advance(MINUTE + 10_000);

        assertThat(site.rollout().progress().step()).isZero();
        assertThat(site.reached()).singleElement().matches(client -> !client.isDrained);
    }

    @Test
    void aClientThatWasDrainedNeedsNoGoodbye() {
        SimulatedClient chosen = start(CART, 3, "34%:1m,100%:1m");
        chosen.isDrained = true;
        site.advance(10_000);

        site.stop(chosen, End.BROKEN);

        assertThat(site.end(Outcome.Kind.PROMOTED)).contains("2 of 2").doesNotContain("tolerated");
    }

    @Test
    void theOutcomeNamesAToleratedCrashAndDoesNotCallItsClientHealthy() {
        SimulatedClient crashed = start(WEB, 10, "100%:1m");
        site.stop(crashed, End.BROKEN);
        site.launch(WEB, crashed.address);
        assertThat(site.end(Outcome.Kind.PROMOTED))
                .contains("9 of 10", "tolerated failures: web at " + crashed.address, "crashed");
    }

    @Test
    void failuresAddUpOverStepsAndServerRestarts() {
        site.stop(start(CART, 19, "60%:1m,100%:1m"), End.BROKEN);
        site.advance(40_000);
        site.restartServer(3_000);
        site.advance(MINUTE + 30_000);
        assertThat(site.rollout().progress().step()).isOne();

        site.stop(site.reached().get(0), End.BROKEN);

        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("at 100 %, 2 of 19 chosen clients of cart failed");
    }

    @Test
    void aPartitionExcusesAClientUntilItsGracePeriodEnds() {
        for (long partitionMs : List.of(80_000L, 2 * MINUTE)) {
            site = new SimulatedSite(contents, 3, new Random(1));
            SimulatedClient chosen = start(CART, 5, "5%:1m,100%:1m");
            site.advance(50_000);

            site.partition(chosen.member, partitionMs);
            site.advance(partitionMs + 30_000);

            assertThat(site.rollout().progress().step())
                    .as("the timer starts again")
                    .isZero();
            site.end(partitionMs < 90_000 ? Outcome.Kind.PROMOTED : Outcome.Kind.ROLLED_BACK);
        }
    }

    @Test
    void aNacosClientThatKeepsItsConnectionThroughAPartitionHasNotCrashed() {
        for (int seed = 0; seed < 5; seed++) {
            site = new SimulatedSite(contents, 3, new Random(seed));
            site.partition(start(WEB, 2, "5%:20s,100%:5s").member, 10_000);
            site.end(Outcome.Kind.PROMOTED);
        }
    }

    @Test
    void theDeadlineSurvivesRestartsAndStopsInAPause() {
        site.criteria = new Rollout.Criteria("", 4 * MINUTE, false);
        start(new Kind("pay", Library.SDK, true, Reaction.REJECTS, 100 * MINUTE, Supervisor.NONE), 5, "5%:2s");
        site.advance(2 * MINUTE + 10_000);
        site.restartServer(3_000);
        site.update(progress -> progress.withPause(site.change()));
        site.advance(20 * MINUTE);
        site.update(progress -> progress.withPause(null));
        site.advance(MINUTE);
        assertThat(site.rollout().isRunning()).isTrue();

        site.advance(MINUTE + 10_000);

        assertThat(site.rollout().isRunning()).isFalse();
        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("did not pass within 4m", "has not reported");
    }

    @ParameterizedTest
    @EnumSource(names = {"PENDING", "ERROR"})
    void aQueryWithoutAnAnswerPassesNoStep(Analysis.State state) {
        site.analysis = new Analysis(state, Sentence.of("no answer"));
        start(CART, 5, "5%:10s,100%:10s");
        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("at 5 %, the step did not pass within 5m: no answer");
    }

    @Test
    void aQueryNamesAStartingClientOnlyWhenItCanHaveBeenScraped() {
        start(CART, 10, "10%:10m,100%:10m");
        SimulatedClient started = site.launch(CART, site.newAddress());

        site.advance(230_000);
        assertThat(Query.scraped(site.rollout(), site.nowMs).places()).isEmpty();
        site.advance(10_000);
        assertThat(Query.scraped(site.rollout(), site.nowMs).reaches(started.identity()))
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"CRASHES_AT_START", "HANGS_AT_START"})
    void aFailedTestOfTheStartupRollsALargeApplicationBack(Reaction reaction) {
        Kind pay = kind("pay", Library.SDK, reaction);
        start(pay, 40, "50%:20s,100%:20s");
        site.advance(10_000);

        SimulatedClient started = site.launch(pay, site.newAddress());

        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("at 50 %", started.address);
    }

    @Test
    void drainingAllCanariesGivesTheirPlacesToTheOthers() {
        start(CART, 4, "50%:10s,100%:5s");
        site.advance(5_000);
        site.reached().forEach(client -> client.isDrained = true);
        site.end(Outcome.Kind.PROMOTED);
    }

    @Test
    void aScaleDownOfUnchosenClientsTakesPlacesBack() {
        start(CART, 8, "50%:5m,100%:5s");

        List.copyOf(site.clients).stream()
                .filter(client -> !client.hasNewContent)
                .forEach(client -> site.stop(client, End.ORDERLY));
        site.advance(40_000);

        assertThat(site.reached()).hasSize(2);
        site.end(Outcome.Kind.PROMOTED);
    }

    @Test
    void aRejectionNamesTheClientAndItsUser() {
        SimulatedClient chosen = start(kind("pay", Library.SDK, Reaction.REJECTS), 5, "");
        assertThat(site.end(Outcome.Kind.ROLLED_BACK))
                .contains(chosen.identity().id(), "user deployer", "rejected revision 2: port is no number");
    }

    @Test
    void aClientThatHasNotReportedHoldsTheStep() {
        start(new Kind("pay", Library.SDK, true, Reaction.REJECTS, 5 * MINUTE, Supervisor.NONE), 5, "5%:2s");
        site.advance(4 * MINUTE);
        assertThat(site.reason).contains("has not reported");
        site.end(Outcome.Kind.ROLLED_BACK);
    }

    @Test
    void whatWasBrokenBeforeIsNoFailure() {
        SimulatedClient broken = site.launch(CART, "127.2.0.1");
        broken.isHealthy = false;
        broken.state = Delivery.State.REJECTED;
        assertThat(start(CART, 1, "50%:10s,100%:10s")).isNotSameAs(broken);
        site.end(Outcome.Kind.PROMOTED);
    }

    @Test
    void aProxyThatCutsConnectionsIsToleratedButNoLongOutageOfIt() {
        start(WEB, 5, "5%:1m,100%:1m");
        for (int cut = 0; cut < 20; cut++) {
            site.restartProxy(1_000);
            site.advance(15_000);
        }
        site.end(Outcome.Kind.PROMOTED);

        site = new SimulatedSite(contents, 1, new Random(1));
        start(WEB, 5, "5%:1m,100%:1m");
        site.restartProxy(MINUTE);
        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("has lost its connection");
    }

    @Test
    void aCrashSaysWhyTheRollbackWaitsAndWhereToLook() {
        site.stop(start(WEB, 5, "5%:1m,100%:1m"), End.BROKEN);
        site.advance(10_000);
        assertThat(site.reason).contains("has lost its connection", "has 30s to reconnect");

        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("look for the cause in the application's log");
        assertThat(historyMessage()).isEqualTo("rolled back at 5 %: a client crashed, exited or lost its connection");
    }

    @Test
    void theHistoryNamesTheFailureThatEndedTheRolloutAndNotAToleratedOne() {
        site.stop(start(WEB, 15, "100%:2m"), End.BROKEN);
        site.advance(40_000);
        site.reached().get(0).isHealthy = false;

        site.end(Outcome.Kind.ROLLED_BACK);

        assertThat(historyMessage()).isEqualTo("rolled back at 100 %: a client was not healthy");
    }

    private String historyMessage() {
        return Objects.requireNonNull(site.rollout().outcome()).change().message();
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
        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("unhealthy instance " + chosen.address + ":80 of web");
    }

    @Test
    void anotherClientReplacesAnExcludedOne() {
        SimulatedClient chosen = start(WEB, 5, "5%:1m,100%:1m");
        chosen.isHealthy = false;
        site.exclude(chosen.identity());
        site.advance(2_000);
        assertThat(site.reached()).hasSize(1).doesNotContain(chosen);
        assertThat(site.end(Outcome.Kind.PROMOTED)).contains("4 of 4");
    }

    @Test
    void clientsThatCannotBeToldApartCountWithTheirNumber() {
        for (int each = 0; each < 3; each++) {
            site.launch(WEB, "127.0.0.1");
        }
        assertThatThrownBy(() -> site.start(""))
                .hasMessageContaining("3 clients cannot be told apart, so a step of 5 %");
        start(WEB, 1, "50%:10s,100%:10s");
        assertThat(site.reached()).hasSize(1);
        assertThat(site.end(Outcome.Kind.PROMOTED)).contains("4 of 4");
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
}
