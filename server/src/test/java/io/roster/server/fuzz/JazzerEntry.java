// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.fuzz;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.code_intelligence.jazzer.instrumentor.CoverageRecorder;
import io.roster.server.budget.WorkBudget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** What Jazzer calls, in a process of its own. */
public final class JazzerEntry {

    /** Jazzer instruments a class on the thread that first uses it, which alone can exceed the server's budget. */
    private static final WorkBudget BUDGET = new WorkBudget(1L << 40, TimeUnit.MINUTES.toMillis(10));

    private static @Nullable FuzzTarget target;

    /** Whether an input has not returned. A second failure, in Jazzer's shutdown hook, would block the exit. */
    private static boolean hasFailed;

    private JazzerEntry() {}

    /** The argument is the class of a {@link FuzzTarget}. */
    public static void fuzzerInitialize(String[] arguments) throws ReflectiveOperationException {
        // Parsers may log each rejection.
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.ERROR);
        target = Class.forName(arguments[0])
                .asSubclass(FuzzTarget.class)
                .getConstructor()
                .newInstance();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        hasFailed = true;
        hasFailed = BUDGET.run(() -> {
            try {
                Objects.requireNonNull(target).check(input);
                return false;
            } catch (Exception failure) {
                throw new AssertionError(failure);
            }
        });
    }

    /**
     * Reports what the corpus covers. Jazzer 0.30's own report confuses the edges beyond the first 512, so this passes it
     * the counters of a replay.
     */
    public static void fuzzerTearDown() throws Exception {
        if (hasFailed) {
            return;
        }
        try (Stream<Path> corpus = Files.list(Path.of(Jazzer.CORPUS))) {
            for (Path input : corpus.toList()) {
                fuzzerTestOneInput(Files.readAllBytes(input));
                // After each input, because it overlooks a counter above 127.
                CoverageRecorder.updateCoveredIdsWithCoverageMap();
            }
        }
        CoverageRecorder.dumpCoverageReport(Jazzer.COVERAGE, new int[0]);
    }
}
