// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;

/** Waits for a named condition in the thread of the scenario. Long waits poll slowly, since a poll may call all servers. */
public final class Wait {

    private static final long LONGEST_POLL_MS = 250;

    private Wait() {}

    public static void until(String name, Callable<Boolean> condition) {
        polling(name).until(condition);
    }

    public static void untilAsserted(String name, ThrowingRunnable assertion) {
        polling(name).untilAsserted(assertion);
    }

    private static ConditionFactory polling(String name) {
        return await(name)
                .atMost(Timeouts.PROCESS)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval((count, previous) -> Duration.ofMillis(Math.min(20L * count, LONGEST_POLL_MS)));
    }
}
