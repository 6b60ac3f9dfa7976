// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StartupTimersTest {

    private final ManualEventLoop loop = new ManualEventLoop();
    private final List<String> ran = new ArrayList<>();
    private boolean isBusy;
    private final StartupTimers timers = new StartupTimers(loop::schedule, () -> isBusy);

    @Test
    void onlyTheTimeOfWaitingCounts() {
        timers.schedule(5_000, () -> ran.add("timeout"));
        loop.advance(1_000);
        loop.stall(8_000);
        isBusy = true;
        loop.advance(9_000);
        isBusy = false;
        loop.advance(3_900);
        assertThat(ran).isEmpty();

        loop.advance(100 + StartupTimers.TICK_MS);
        assertThat(ran).containsExactly("timeout");
    }

    @Test
    void afterTheFirstCallsEachTimerIsExact() {
        timers.schedule(5_000, () -> ran.add("cancelled")).cancel();
        loop.advance(StartupTimers.TICK_MS);
        assertThat(loop.timers()).isZero();

        isBusy = true;
        timers.schedule(5_000, () -> ran.add("later"));
        loop.advance(5_000);
        assertThat(ran).containsExactly("later");
    }

    @Test
    void threadsThatStayBusyCannotPostponeATimeoutForGood() {
        isBusy = true;
        timers.schedule(5_000, () -> ran.add("timeout"));
        loop.advance(StartupTimers.MAX_BUSY_MS + 5_000 + StartupTimers.TICK_MS);

        assertThat(ran).containsExactly("timeout");
    }
}
