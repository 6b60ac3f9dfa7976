// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.admin.rollout.SimulatedClient.Kind;
import io.roster.server.admin.rollout.SimulatedClient.Library;
import io.roster.server.admin.rollout.SimulatedClient.Reaction;
import io.roster.server.admin.rollout.SimulatedClient.Supervisor;
import io.roster.server.config.ContentStore;
import io.roster.server.config.Rollout.Outcome;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a rollout chooses among applications that have one client each. */
class ApplicationShareTest {

    private static final String STEPS = "10%:20s,50%:20s,100%:20s";

    private final ContentStore contents;
    private final SimulatedSite site;

    ApplicationShareTest(@TempDir Path directory) {
        contents = new ContentStore(directory);
        site = new SimulatedSite(contents, 3, new Random(1));
        site.hasUserPerApplication = true;
    }

    @AfterEach
    void close() {
        contents.close();
    }

    @ParameterizedTest
    @CsvSource({"SDK, true", "SDK, false", "NACOS, true", "NACOS, false"})
    void eachStepTakesItsShareOfTheApplications(Library library, boolean registers) {
        launch(10, library, registers, Reaction.WORKS);

        start(STEPS);

        assertThat(site.exposed).hasSize(1);
        site.advance(25_000);
        assertThat(site.exposed).hasSize(5);
        assertThat(site.end(Outcome.Kind.PROMOTED)).startsWith("10 of 10");
    }

    @ParameterizedTest
    @CsvSource({"1, 10, 1", "2, 50, 1", "2, 99, 1", "3, 50, 1", "10, 30, 3", "10, 100, 10"})
    void soDoesTheLastStep(int applications, int percent, int reached) {
        launchServices(applications);

        start(percent + "%:20s");

        assertThat(site.exposed).hasSize(reached);
        site.end(Outcome.Kind.PROMOTED);
    }

    @ParameterizedTest
    @CsvSource({
        "10, true, CRASHES, 1",
        "10, true, EXITS, 1",
        "10, false, REJECTS, 1",
        "10, false, EXITS, 2",
        "2, false, EXITS, 1"
    })
    void harmfulContentDoesNotGoFromOneApplicationToTheNext(
            int applications, boolean registers, Reaction reaction, int victims) {
        launch(applications, Library.SDK, registers, reaction);

        start(STEPS);

        site.end(Outcome.Kind.ROLLED_BACK);
        assertThat(site.victims).hasSize(victims);
    }

    @Test
    void applicationsThatAppearDuringAStepDoNotRaiseItsShare() {
        launchServices(2);
        start("50%:1m,100%:1m");

        launchServices(8);
        site.advance(10_000);

        assertThat(site.exposed).hasSize(1);
    }

    @Test
    void aHealthyServiceGoesBeforeAWorkerAndADrainedService() {
        launch(1, Library.SDK, false, Reaction.WORKS);
        launchServices(2);
        site.clients.get(1).isDrained = true;

        start(STEPS);

        assertThat(site.reached()).containsExactly(site.clients.get(2));
    }

    @ParameterizedTest
    @ValueSource(longs = {15_000, 900_000})
    void anotherApplicationReplacesAJob(long periodMs) {
        site.schedule(new Kind("job", Library.SDK, false, Reaction.WORKS, 0, Supervisor.NONE), 10_000, periodMs);
        launch(2, Library.SDK, false, Reaction.WORKS);

        start(STEPS);

        assertThat(site.reached()).extracting(each -> each.kind.name()).containsExactly("job");
        site.end(Outcome.Kind.PROMOTED);
    }

    @Test
    void anotherApplicationReplacesAnExcludedOne() {
        launchServices(3);
        start(STEPS);

        site.exclude(site.clients.get(0).identity());
        site.advance(5_000);

        assertThat(site.reached()).containsExactly(site.clients.get(1));
    }

    /** A stored rollout of release 0.6 has chosen all applications. */
    @Test
    void placesBeyondTheShareAreKept() {
        launchServices(3);
        start("10%:1m,100%:1m");
        site.update(progress -> progress.withStep(1, 1));
        site.advance(2_000);

        site.update(progress -> progress.withStep(0, 3));
        site.advance(45_000);

        assertThat(site.reached()).hasSize(3);
        site.end(Outcome.Kind.PROMOTED);
    }

    private void launchServices(int applications) {
        launch(applications, Library.SDK, true, Reaction.WORKS);
    }

    private void launch(int applications, Library library, boolean registers, Reaction reaction) {
        for (int each = 0; each < applications; each++) {
            site.launch(new Kind("app" + site.clients.size(), library, registers, reaction, 8_000, Supervisor.NONE), 1);
        }
    }

    private void start(String steps) {
        site.start(steps);
        site.advance(5_000);
    }
}
