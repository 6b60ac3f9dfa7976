// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.stall;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CausesTest {
    private final Timeline loop = new Timeline();
    private final Timeline pauses = new Timeline();
    private final Timeline tasks = new Timeline();
    private final Causes causes = new Causes(List.of(loop, pauses), tasks);

    @Test
    void onlyThePartOfAnActivityThatDelayedThePushCounts() {
        pauses.add(0, 100, "pause");
        loop.add(100, 110, "wait");

        assertThat(causes.of(80, 110)).isEqualTo("pause");
        assertThat(causes.of(95, 110)).isEqualTo("wait");
    }

    @Test
    void aBusyLoopIsNamedByItsLongestTask() {
        loop.add(0, 40, Causes.SERVER_BUSY);
        tasks.add(0, 8, "pings");
        tasks.add(10, 20, "copy");
        tasks.add(20, 28, "pings");

        assertThat(causes.of(0, 30)).isEqualTo("server: pings");
        assertThat(causes.of(30, 40)).isEqualTo(Causes.SERVER_BUSY);
    }

    @Test
    void aShortActivityDoesNotExplainALongDelay() {
        pauses.add(0, 10, "pause");

        assertThat(causes.of(0, 100)).isEqualTo(Causes.UNKNOWN);
    }
}
