// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.roster.proto.v1.OverviewSample;
import io.roster.server.cluster.member.Answers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SamplesTest {

    private final Samples first = new Samples();
    private final Samples second = new Samples();

    @Test
    void oneHourIsKeptWithOneSampleOfEachStep() {
        for (int atS = 0; atS <= 7_200; atS += 5) {
            first.add(new Samples.Reading(atS * 1_000L + 7, 4, 1, 3L * atS, 2, 0));
        }

        assertThat(first.own().getSamplesCount()).isLessThan(365);
        assertThat(merged(7_200_500))
                .hasSize(361)
                .allMatch(each -> each.getChangedListsPerSecond() == 3 && each.getClients() == 2);
    }

    @Test
    void aRestartedMemberGetsThePastFromOthersButNoPartialSumOfClients() {
        second.add(new Samples.Reading(11_000, 9, 0, 0, 5, 2));
        second.add(new Samples.Reading(21_000, 8, 0, 0, 10, 1));
        second.add(new Samples.Reading(41_000, 7, 0, 0, 6, 2));
        first.add(new Samples.Reading(44_000, 7, 0, 0, 5, 2));

        assertThat(merged(45_000))
                .extracting(
                        OverviewSample::getAtMs,
                        OverviewSample::getHealthyInstances,
                        OverviewSample::hasClients,
                        OverviewSample::getClients)
                .containsExactly(
                        tuple(10_000L, 9L, false, 0L), tuple(20_000L, 8L, true, 10L), tuple(40_000L, 7L, true, 11L));
    }

    @Test
    void aClockThatIsSetBackCountsNoStepTwice() {
        for (long atMs : List.of(10_000L, 20_000L, 30_000L, 15_000L, 25_000L)) {
            first.add(new Samples.Reading(atMs, 1, 0, 0, 5, 0));
        }

        assertThat(merged(30_000)).extracting(OverviewSample::getClients).containsExactly(5L, 5L);
    }

    @ParameterizedTest
    @ValueSource(longs = {86_400_000, -86_400_000})
    void samplesKeepTheirAgeWhenTheClockJumps(long jumpMs) {
        long wallClockMs = 0;
        for (int step = 1; step <= 4; step++) {
            wallClockMs = 1_000_000_000 + step * Samples.STEP_MS + (step > 2 ? jumpMs : 0);
            first.followClock(wallClockMs, step * Samples.STEP_MS);
            first.add(new Samples.Reading(wallClockMs, step, 0, 0, 0, 0));
        }

        assertThat(merged(wallClockMs))
                .extracting(OverviewSample::getHealthyInstances)
                .containsExactly(1L, 2L, 3L, 4L);
    }

    private List<OverviewSample> merged(long nowMs) {
        return Samples.merge(
                        new Answers<>(Map.of("", first.own(), "second", second.own()), List.of(), List.of()), nowMs)
                .getSamplesList();
    }
}
