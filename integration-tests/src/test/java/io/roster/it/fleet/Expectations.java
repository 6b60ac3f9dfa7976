// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Waits for what must happen in an event, and reports to the {@link Oracle} what does not. Thread: any. */
final class Expectations implements Closeable {

    /** All Nacos clients of a process may read a configuration five times a second. Faster writes would starve one. */
    private static final Duration BETWEEN_WRITES = Duration.ofSeconds(3);

    private final Oracle oracle;

    /** Gets how long each expectation took, and what it waited for last. */
    private final PrintStream steps;

    Expectations(Oracle oracle, Path folder) throws IOException {
        this.oracle = oracle;
        steps = new PrintStream(folder.resolve("steps.log").toFile(), StandardCharsets.UTF_8);
    }

    /** Repeats an assertion until it holds, which must be within a time. */
    void expect(String what, Duration within, ThrowingCallable assertion) {
        Stopwatch watch = Stopwatch.createStarted();
        Throwable failure = catchThrowable(assertion);
        String lastObstacle = "";
        while (failure != null && watch.elapsed().compareTo(within) < 0) {
            lastObstacle = String.valueOf(failure.getMessage()).replace('\n', ' ');
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(250));
            failure = catchThrowable(assertion);
        }
        if (failure != null || watch.elapsed().compareTo(within) > 0) {
            oracle.report("waited " + watch + " for " + what + (failure == null ? "" : ": " + failure.getMessage()));
        }
        steps.println(Instant.now() + " " + what + ": " + watch + lastObstacle);
    }

    /** A Nacos listener that starts with the content in its local snapshot is not called, so the writes go on. */
    void expectNews(Duration within, long awaited, ThrowingCallable publishNext) {
        expect(
                "the lists of all consumers",
                within,
                () -> assertThat(oracle.pendingLists()).isEmpty());
        Stopwatch sinceWrite = Stopwatch.createUnstarted();
        expect("the contents of all listeners", within, () -> {
            if (!sinceWrite.isRunning() || sinceWrite.elapsed().compareTo(BETWEEN_WRITES) > 0) {
                publishNext.call();
                sinceWrite.reset().start();
            }
            assertThat(oracle.listenersBehind(awaited)).isEmpty();
        });
    }

    /** Prints a measurement, also to the standard output. */
    void print(String line) {
        steps.println(Instant.now() + " " + line);
        System.out.println(line);
    }

    @Override
    public void close() {
        steps.close();
    }
}
