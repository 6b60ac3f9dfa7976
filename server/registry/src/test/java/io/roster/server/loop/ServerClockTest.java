// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.outcome.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerClockTest {

    private static final long HOUR_MS = 3_600_000;
    private static final long DAY_MS = 24 * HOUR_MS;

    private final ManualLoops loops = new ManualLoops(1);
    private ServerClock clock = new ServerClock(loops.get(0));

    private long wallClockMs() {
        return loops.get(0).wallClockMs();
    }

    private void pass(long ms) {
        loops.skip(ms);
        clock.check();
    }

    private void jump(long ms) {
        loops.setWallClock(ms);
        pass(ServerClock.CHECK_MS);
    }

    private void restartAfter(long wallClockStepMs) {
        ServerClock.Saved saved = clock.save(0);
        loops.setWallClock(wallClockStepMs);
        clock = new ServerClock(loops.get(0));
        clock.restore(saved);
        begin();
    }

    @BeforeEach
    void begin() {
        clock.rising().begin(wallClockMs());
    }

    @Test
    void aSmallStepForwardIsAnnouncedBeforeItIsTaken() {
        long beforeMs = wallClockMs();
        loops.setWallClock(3_000);
        clock.check();
        assertThat(clock.rising().nowMs()).isEqualTo(beforeMs);
        assertThat(clock.rising().announcedMs()).isEqualTo(wallClockMs());

        pass(ServerClock.CHECK_MS);

        assertThat(clock.rising().nowMs()).isEqualTo(wallClockMs());
    }

    /** So a server without its data, one of release 0.4 and Nacos can all continue it. */
    @ParameterizedTest
    @ValueSource(longs = {40 * DAY_MS, -40 * DAY_MS, 6_000, -6_000})
    void theTimeStaysTheTrueOneThroughAJumpAndItsCorrection(long ms) {
        jump(ms);
        pass(DAY_MS);
        assertThat(clock.rising().announcedMs()).isEqualTo(wallClockMs() - ms);

        jump(-ms);
        pass(ServerClock.CHECK_MS);
        assertThat(clock.rising().nowMs()).isEqualTo(wallClockMs());
    }

    @Test
    void afterAStartWithAClockThatWasAheadTheTimeKeepsRisingUntilTheWallClockHasCaughtUp() {
        restartAfter(HOUR_MS);
        restartAfter(-HOUR_MS);
        assertThat(clock.rising().nowMs()).isGreaterThan(wallClockMs() + HOUR_MS - 1_000);

        for (int hour = 0; hour < 33; hour++) {
            long beforeMs = clock.rising().nowMs();
            pass(HOUR_MS);
            assertThat(clock.rising().nowMs()).isGreaterThan(beforeMs);
        }

        assertThat(clock.rising().nowMs()).isEqualTo(wallClockMs());
    }

    @Test
    void afterAStartWithAClockThatWasBehindTheTimeKeepsItsPaceAndARestartCatchesUp() {
        restartAfter(-DAY_MS);
        jump(DAY_MS + HOUR_MS);
        pass(ServerClock.CHECK_MS);
        long behindMs = wallClockMs() - clock.rising().nowMs();

        pass(DAY_MS);
        assertThat(wallClockMs() - clock.rising().nowMs()).isPositive().isEqualTo(behindMs);

        restartAfter(0);
        assertThat(clock.rising().nowMs()).isEqualTo(wallClockMs());
    }

    @Test
    void aListThatChangesFasterThanTheClockTakesItAlong() {
        long lastMs = 0;
        for (int i = 0; i < 10_000; i++) {
            long nextMs = clock.rising().after(lastMs);
            assertThat(nextMs).isGreaterThan(lastMs);
            lastMs = nextMs;
        }

        assertThat(clock.save(RisingClock.MAX_LEAD_MS).risingMs()).isGreaterThanOrEqualTo(lastMs);
    }

    @ParameterizedTest
    @CsvSource({"3456000000, jumped 40 days forward", "-5400000, jumped 1h30m back", "6000, jumped 6s forward"})
    void aJumpIsAProblemForAnHour(long ms, String text) {
        jump(ms);
        pass(HOUR_MS - 1);
        assertThat(clock.problems().map(Problem::reason))
                .singleElement()
                .asString()
                .contains(text);

        pass(1);
        assertThat(clock.problems()).isEmpty();
    }

    @Test
    void aSmallCorrectionAPauseAndADowntimeAreNoProblems() {
        jump(-1_000);
        pass(DAY_MS);
        assertThat(clock.problems()).isEmpty();

        restartAfter(40 * DAY_MS);
        pass(ServerClock.CHECK_MS);
        assertThat(clock.problems()).isEmpty();
    }

    @Test
    void aClockThatWasSetBackDuringADowntimeIsAProblem() {
        restartAfter(-HOUR_MS);

        assertThat(clock.problems().map(Problem::reason))
                .singleElement()
                .asString()
                .contains("1h back while the server was stopped");
    }

    @Test
    void aTimestampFromBetweenAJumpAndItsDetectionIsNotOld() {
        pass(100 * DAY_MS);
        loops.setWallClock(-40 * DAY_MS);
        long timestampMs = wallClockMs();
        pass(ServerClock.CHECK_MS);
        jump(40 * DAY_MS);

        assertThat(clock.olderThan(30 * DAY_MS)).isBetween(timestampMs - HOUR_MS, timestampMs);
    }

    @Test
    void timestampsGetOldOnAServerThatRunsTwelveHoursEachDay() {
        for (int day = 0; day < 400; day++) {
            pass(12 * HOUR_MS);
            restartAfter(12 * HOUR_MS);
        }

        assertThat(wallClockMs() - clock.olderThan(30 * DAY_MS)).isBetween(60 * DAY_MS, 70 * DAY_MS);
        assertThat(clock.save(0).spans()).hasSize(ObservedTime.MAX_SPANS);
    }

    @Test
    void noJumpsAndRestartsMakeATimestampOldOrTheTimeFall() {
        record Stamp(long wallClockMs, long monotonicMs) {}
        Random random = new Random(1);
        List<Stamp> stamps = new ArrayList<>();
        long risingMs = 0;
        for (int i = 0; i < 600; i++) {
            long stepMs = random.nextLong(-40 * DAY_MS, 40 * DAY_MS);
            switch (random.nextInt(4)) {
                case 0 -> jump(stepMs);
                case 1 -> restartAfter(stepMs);
                default -> pass(random.nextLong(DAY_MS));
            }
            stamps.add(new Stamp(wallClockMs(), loops.nowMs()));
            long oldMs = clock.olderThan(10 * DAY_MS);

            assertThat(stamps.stream().filter(each -> each.wallClockMs() < oldMs))
                    .allMatch(each -> loops.nowMs() - each.monotonicMs() >= 10 * DAY_MS);
            assertThat(clock.rising().nowMs()).isGreaterThanOrEqualTo(risingMs);
            risingMs = clock.rising().nowMs();
        }
        assertThat(clock.olderThan(10 * DAY_MS)).isPositive();
    }
}
