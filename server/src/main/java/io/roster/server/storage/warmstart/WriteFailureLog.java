// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that the state cannot be written: the first failure, then one line per hour, and the end of the failures. One
 * line for each attempt would fill the log, for example when the disk is full. Used by one thread.
 */
final class WriteFailureLog {

    private static final Logger log = LoggerFactory.getLogger(WriteFailureLog.class);

    static final long REPEAT_MS = TimeUnit.HOURS.toMillis(1);

    private final Path file;
    private final LongSupplier nowMs;
    private volatile String problem = "";
    private long firstMs;
    private long loggedMs;

    /**
     * @param file the file that is written, for the log
     * @param nowMs a monotonic clock
     */
    WriteFailureLog(Path file, LongSupplier nowMs) {
        this.file = file;
        this.nowMs = nowMs;
    }

    /** The last failure; empty after a success. Any thread. */
    String problem() {
        return problem;
    }

    void failed(Throwable failure) {
        boolean isFirst = problem.isEmpty();
        problem = file + " cannot be written: "
                + (failure instanceof IOException disk ? PrivateFiles.problem(disk) : failure.toString());
        long now = nowMs.getAsLong();
        if (isFirst) {
            firstMs = now;
            loggedMs = now;
            log.warn("cannot write the state to {}; trying again", file, failure);
        } else if (now - loggedMs >= REPEAT_MS) {
            loggedMs = now;
            log.warn("the state could not be written to {} for {} min; trying again", file, minutes(now), failure);
        }
    }

    void succeeded() {
        if (!problem.isEmpty()) {
            problem = "";
            log.info("the state is written to {} again, after {} min", file, minutes(nowMs.getAsLong()));
        }
    }

    private long minutes(long now) {
        return TimeUnit.MILLISECONDS.toMinutes(now - firstMs);
    }
}
