// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.faults.Plan.ServerFault;
import io.roster.it.fixture.Seed;
import io.roster.it.history.Violation;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The guarantees of a single node under all kinds of faults: the short form. */
@Tag("faults")
@Isolated // Its bounds are times.
class FaultSuiteIT {

    private static final long SEED = Seed.VALUE;
    private static final Path TARGET = Path.of("target");

    /** One server is killed, another one is paused. Neither needs much of the machine, so both run at the same time. */
    @Test
    void allGuaranteesHoldUnderFaults() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            List<Callable<Void>> runs =
                    List.of(() -> allGuaranteesHold(ServerFault.KILL), () -> allGuaranteesHold(ServerFault.PAUSE));
            for (Future<Void> run : threads.invokeAll(runs)) {
                run.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static @Nullable Void allGuaranteesHold(ServerFault serverFault) throws Exception {
        Plan plan = Plan.of(
                SEED, new Plan.Options(12_000, serverFault, 350, 2_500, serverFault == ServerFault.PAUSE, false));
        System.out.println("fault suite: -Droster.seed=" + SEED + ' ' + plan.options());
        Report report = FaultRun.run(plan);
        System.out.println("fault suite: " + report.describe());
        if (!report.violations().isEmpty()) {
            String words = report.violations().stream()
                    .limit(20)
                    .map(Violation::toString)
                    .collect(Collectors.joining("\n"));
            assertThat(report.violations())
                    .as("-Droster.seed=%s, history and plan in %s:%n%s", SEED, report.write(TARGET), words)
                    .isEmpty();
        }
        return null;
    }
}
