// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.admin.rollout.SimulatedClient.Kind;
import io.roster.server.admin.rollout.SimulatedClient.Library;
import io.roster.server.admin.rollout.SimulatedClient.Reaction;
import io.roster.server.admin.rollout.SimulatedClient.Supervisor;
import io.roster.server.config.ContentStore;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerSession.End;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Exclusion;
import io.roster.server.config.Rollout.Outcome;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** How a rollout treats the applications that share a configuration. */
class ApplicationRulesTest {

    private static final String STEPS = "5%:20s,25%:20s,100%:20s";
    private static final Kind WEB = service("web", Reaction.WORKS);
    private static final Kind REPORT = new Kind("report", Library.SDK, false, Reaction.WORKS, 0, Supervisor.NONE);

    private final ContentStore contents;
    private final SimulatedSite site;

    ApplicationRulesTest(@TempDir Path directory) {
        contents = new ContentStore(directory);
        site = new SimulatedSite(contents, 1, new Random(1));
        site.launch(WEB, 3);
    }

    @AfterEach
    void close() {
        contents.close();
    }

    @Test
    void eachApplicationGetsItsShareAndASingleClientWaitsForTheLastStep() {
        site.launch(service("cart", Reaction.WORKS), 8);
        site.launch(service("admin", Reaction.WORKS), 1);

        start(STEPS);

        assertThat(reached()).containsExactly("web", "cart");
        site.advance(25_000);
        assertThat(reached()).containsExactly("web", "cart", "cart");
        site.advance(25_000);
        assertThat(reached()).hasSize(12);
    }

    @ParameterizedTest
    @EnumSource
    void aWorkerThatExitsInOrderRollsItBackAndItsOtherClientSurvives(Library library) {
        site.hasUserPerApplication = true;
        site.launch(new Kind("indexer", library, false, Reaction.WORKS, 0, Supervisor.NONE), 2);
        site.launch(new Kind("mailer", library, false, Reaction.EXITS, 8_000, Supervisor.NONE), 2);

        start(STEPS);
        site.advance(15_000);
        site.restartServer(3_000);

        assertThat(site.end(Outcome.Kind.ROLLED_BACK))
                .startsWith("at 5 %, no client of")
                .contains("mailer has passed the step");
        assertThat(site.victims).hasSize(1);
    }

    @Test
    void anApplicationThatLeavesBeforeItGetsTheContentDoesNotCount() {
        site.launch(service("cart", Reaction.WORKS), 2);
        site.launch(service("admin", Reaction.WORKS), 1);
        site.start(STEPS);

        List.copyOf(site.clients.subList(3, 6)).forEach(client -> site.stop(client, End.ORDERLY));

        assertThat(site.end(Outcome.Kind.PROMOTED)).startsWith("3 of 3");
    }

    @ParameterizedTest
    @CsvSource({"SDK, 2, 0", "SDK, 2, 10000", "SDK, 40, 2000", "NACOS, 2, 0", "NACOS, 1, 2000"})
    void aStartThatEndsInOrderIsAFailure(Library library, int clients, long delayMs) {
        Kind worker = new Kind("worker", library, false, Reaction.EXITS_AT_START, delayMs, Supervisor.NONE);
        site.launch(worker, clients);
        start("100%:1m");

        site.launch(worker, 1);

        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("exited while it was starting");
    }

    @ParameterizedTest
    @CsvSource({"true, 12000", "true, 120000", "false, 12000", "false, 5000"})
    void aRecurringJobIsNamedAndRollsNothingBack(boolean runsAtTheStart, long periodMs) {
        if (runsAtTheStart) {
            site.schedule(REPORT, 10_000, periodMs);
        } else {
            site.after(5_000, () -> site.schedule(REPORT, 10_000, periodMs));
        }

        start("100%:5m");

        assertThat(site.end(Outcome.Kind.PROMOTED))
                .contains("report ended gracefully")
                .doesNotContain("tolerated");
    }

    @ParameterizedTest
    @EnumSource
    void aLoneWorkerInAnExitLoopIsNoJob(Library library) {
        site.launch(new Kind("mailer", library, false, Reaction.EXITS, 8_000, Supervisor.SAME_ADDRESS), 1);

        start(STEPS);

        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("stopped soon after it got the content");
    }

    @ParameterizedTest
    @CsvSource({
        "REJECTS, ROLLED_BACK",
        "CRASHES, ROLLED_BACK",
        "EXITS, PROMOTED",
        "TURNS_UNHEALTHY, PROMOTED",
        "DEREGISTERS, PROMOTED"
    })
    void anApplicationThatAppearsLaterFailsOnlyByARejectionOrACrash(Reaction reaction, Outcome.Kind expected) {
        start(STEPS);

        site.launch(service("late", reaction), 2);

        site.end(expected);
        assertThat(site.victims).isNotEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void anExcludedApplicationKeepsTheStableVersionAndCannotFail(Library library) {
        site.launch(new Kind("pay", library, true, Reaction.CRASHES, 0, Supervisor.NONE), 3);
        start(STEPS);

        site.exclude(new Exclusion(Exclusion.Kind.APP, "pay"));
        site.advance(55_000);

        assertThat(reached()).containsExactly("web", "web", "web");
        assertThat(site.end(Outcome.Kind.PROMOTED)).startsWith("3 of 3");
    }

    @Test
    void theOutcomeBeginsWithWhatWasNotTested() {
        site.needsRestart = true;
        site.hasSealedValues = true;
        site.launch(REPORT, "127.2.0.1").isWithoutSecrets = true;

        start(STEPS);

        assertThat(site.end(Outcome.Kind.PROMOTED))
                .startsWith(
                        "some values were not tested, because they may need a restart and no client of web, report has"
                                + " started with them; the sealed values were not tested, because clients of report got only"
                                + " ciphertext; 4 of 4");
    }

    @ParameterizedTest
    @CsvSource({"true, web", "false, some clients of web"})
    void theOutcomeSaysWhereAPropertyWasOverriddenEvenAfterAServerRestart(boolean isEverywhere, String where) {
        site.criteria = new Rollout.Criteria("", 0, true);
        start(STEPS);
        (isEverywhere ? site.clients : site.reached()).forEach(each -> each.overridden = Map.of("limit", "env"));
        site.advance(30_000);

        site.restartServer(3_000);

        assertThat(site.end(Outcome.Kind.PROMOTED))
                .startsWith("the value of limit was not tested in " + where + ", because env overrides it");
        assertThat(site.rollout().progress().participants())
                .as("these decide who may read it")
                .hasSize(1);
    }

    @Test
    void aRequiredStartIsAwaitedOnceAndNamesTheInstance() {
        site.needsRestart = true;
        site.criteria = new Rollout.Criteria("", 0, true);
        start(STEPS);
        site.advance(120_000);
        SimulatedClient chosen = site.reached().get(0);
        assertThat(site.rollout().progress().step()).isZero();
        assertThat(site.reason).startsWith("web at " + chosen.address + ":80").contains("may need a restart");

        site.stop(chosen, End.ORDERLY);
        site.advance(5_000);
        site.launch(WEB, chosen.address);
        site.advance(30_000);
        site.restartServer(3_000);

        assertThat(site.end(Outcome.Kind.PROMOTED)).startsWith("3 of 3");
    }

    @ParameterizedTest
    @CsvSource({"true, ROLLED_BACK", "false, PROMOTED"})
    void withoutTheRequiredStartOnlyValuesThatNeedNoRestartPass(boolean needsRestart, Outcome.Kind expected) {
        site.needsRestart = needsRestart;
        site.criteria = new Rollout.Criteria("", 0, true);

        start(STEPS);

        site.end(expected);
    }

    @ParameterizedTest
    @CsvSource({"WORKS, PROMOTED", "EXITS, ROLLED_BACK"})
    void aRolloutThatWasStoredWithoutItsApplicationsContinuesUnderTheseRules(Reaction reaction, Outcome.Kind expected) {
        site.launch(new Kind("mailer", Library.SDK, false, reaction, 8_000, Supervisor.NONE), 2);
        start(STEPS);
        site.advance(12_000);

        site.update(progress -> progress.withParticipants(List.of()));
        site.restartServer(3_000);

        site.end(expected);
    }

    @Test
    void aJobWhoseLaterRunsAreShorterIsNoExitLoop() {
        SimulatedClient first = site.launch(REPORT, site.newAddress());
        start("5%:3s,100%:40s");
        site.advance(35_000);

        site.stop(first, End.ORDERLY);
        site.after(2_000, () -> site.schedule(REPORT, 6_000, 8_000));

        site.end(Outcome.Kind.PROMOTED);
    }

    @Test
    void aLoneWorkerThatDoesNotReturnFromARequiredRestartRollsItBack() {
        site.criteria = new Rollout.Criteria("", 0, true);
        SimulatedClient worker = site.launch(REPORT, site.newAddress());
        start("100%:20s");
        site.advance(2_000);
        worker.state = Delivery.State.NEEDS_RESTART;
        site.advance(10_000);

        site.stop(worker, End.ORDERLY);

        assertThat(site.end(Outcome.Kind.ROLLED_BACK)).contains("no client of report has passed");
    }

    @Test
    void aRequiredStartMayPrecedeTheStopAndIsNotRequestedInAPause() {
        site.needsRestart = true;
        site.criteria = new Rollout.Criteria("", 60_000, true);
        start("100%:15s");
        site.update(progress -> progress.withPause(site.change()));
        site.advance(5_000);
        assertThat(site.reason).isEmpty();
        site.update(progress -> progress.withPause(null));
        site.advance(2_000);

        site.launch(WEB, 1);
        site.advance(3_000);
        site.stop(site.clients.get(0), End.ORDERLY);

        site.end(Outcome.Kind.PROMOTED);
    }

    @Test
    void aSingleClientAlsoWaitsWhileItIsRedeployed() {
        site.launch(service("admin", Reaction.WORKS), 1);
        start(STEPS);

        site.launch(service("admin", Reaction.WORKS), 1);
        site.advance(8_000);

        assertThat(reached()).containsExactly("web");
    }

    @ParameterizedTest
    @CsvSource({"WORKS, PROMOTED", "HANGS_AT_START, ROLLED_BACK"})
    void aHealthyNeighborDoesNotCompleteAStart(Reaction reaction, Outcome.Kind expected) {
        site.hasNeighbors = true;
        site.startupMs = 10_000;
        start(STEPS);

        site.launch(service("web", reaction), 1);

        assertThat(site.end(expected)).doesNotContain("neighbor", ":70");
    }

    @Test
    void aProcessThatIsChosenBeforeItRegistersIsNotJudgedByItsNeighborAfterwards() {
        site.hasNeighbors = true;
        site.startupMs = 5_000;
        site.launch(WEB, 1);
        start("100%:1m");

        site.after(10_000, () -> site.areNeighborsHealthy = false);

        assertThat(site.end(Outcome.Kind.PROMOTED)).startsWith("4 of 4");
    }

    private static Kind service(String name, Reaction reaction) {
        return new Kind(name, Library.SDK, true, reaction, 3_000, Supervisor.NONE);
    }

    private List<String> reached() {
        return site.reached().stream().map(client -> client.kind.name()).toList();
    }

    private void start(String steps) {
        site.start(steps);
        site.advance(SimulatedSite.TICK_MS);
    }
}
