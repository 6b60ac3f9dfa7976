// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.config.HistoryLimits;
import io.roster.server.config.HistoryLosses;
import io.roster.server.config.HistorySize;
import io.roster.server.config.OldVersions;
import io.roster.server.core.model.Budget;
import io.roster.server.outcome.Problem;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the commands of this server their budget for {@link OldVersions}: what the other data leaves of its memory for
 * configurations, and of the smallest disk in the cluster. Only the size of that disk counts, so that other files never
 * cost history. Thread: any; one at a time calls {@link #onSecond}.
 */
final class HistoryBudget {

    private static final Logger log = LoggerFactory.getLogger(HistoryBudget.class);

    /** If the current versions fill a disk, dropping the last of the history would gain little. */
    private static final long MIN_DISK_BYTES = 4L << 20;

    private static final int SHOWN_SECONDS = 3_600;
    private static final int LOG_EVERY_SECONDS = 60;

    private final @Nullable HistorySize configured;
    private final Supplier<DurableState> state;

    /** Counts the memory of the history. It never makes the history shorter. */
    private final Budget heap;

    private long countedBytes;

    /** What the smallest disk has for configurations. */
    private volatile long diskBytes = Long.MAX_VALUE;

    private volatile String problem = "";

    /** The losses since the last quiet hour, and those of them that are not in the server's log yet. */
    private HistoryLosses shown = new HistoryLosses();

    private HistoryLosses unlogged = new HistoryLosses();
    private long quietSeconds;
    private long secondsUntilLog;
    private boolean hasWarned;

    HistoryBudget(@Nullable HistorySize configured, Supplier<DurableState> state, Budget heap) {
        this.configured = configured;
        this.state = state;
        this.heap = heap;
    }

    void onDiskMeasured(long forConfigs) {
        diskBytes = forConfigs;
    }

    /** The disk space of the old versions that the budget allows. */
    long allowedDiskBytes() {
        return Math.min(droppable().disk(), budget().disk());
    }

    /** The limits with the budget. */
    HistoryLimits addTo(HistoryLimits limits) {
        return limits.withBudget(budget()).byNamespace(true);
    }

    /** Whether any command about configurations would drop versions now. */
    boolean isExceeded() {
        return droppable().exceeds(budget());
    }

    /** What a command of this server can drop. */
    private HistorySize droppable() {
        return versions().droppable(true);
    }

    private OldVersions versions() {
        return state.get().configs().oldVersions();
    }

    private HistorySize budget() {
        HistorySize kept = versions().protectedSize();
        long memory = Math.max(0, state.get().configs().memory().max() - kept.memory());
        long onDisk = Math.max(MIN_DISK_BYTES, diskBytes - kept.disk());
        return configured == null
                ? new HistorySize(memory, onDisk)
                : new HistorySize(Math.min(memory, configured.memory()), Math.min(onDisk, configured.disk()));
    }

    void onSecond() {
        long bytes = versions().droppable(true).memory();
        heap.count("", bytes - countedBytes);
        countedBytes = bytes;
        HistoryLosses losses = state.get().configs().takeLosses();
        if (!losses.isEmpty()) {
            quietSeconds = 0;
            shown.add(losses);
            unlogged.add(losses);
        } else if (++quietSeconds == SHOWN_SECONDS) {
            shown = new HistoryLosses();
        }
        if (--secondsUntilLog <= 0 && !unlogged.isEmpty()) {
            log.warn(
                    "the history of configurations has used up {}; dropped in {}",
                    limit(unlogged.isForMemory()),
                    unlogged);
            unlogged = new HistoryLosses();
            secondsUntilLog = LOG_EVERY_SECONDS;
        }
        if (shown.isEmpty()) {
            warnBeforeDrops();
        } else if (!losses.isEmpty()) {
            problem =
                    "in the last hour, the history has used up " + limit(shown.isForMemory()) + "; dropped in " + shown;
        }
    }

    /** A lower setting or a member with a smaller disk can leave the history beyond its budget. */
    private void warnBeforeDrops() {
        HistorySize budget = budget();
        HistorySize history = droppable();
        boolean isOver = history.exceeds(budget);
        problem = isOver
                ? "the history exceeds " + limit(history.disk() <= budget.disk())
                        + "; nothing was dropped yet, but a later change will shorten it"
                : "";
        if (isOver && !hasWarned) {
            log.warn("{}", problem);
        }
        hasWarned = isOver;
    }

    private String limit(boolean isMemory) {
        HistorySize budget = budget();
        if (configured != null
                && (isMemory ? configured.memory() == budget.memory() : configured.disk() == budget.disk())) {
            return "config-history-bytes";
        }
        return isMemory ? "the memory that max-held-bytes allows" : "its share of the smallest data disk";
    }

    Stream<Problem> problems() {
        return Problem.Kind.CONFIG_HISTORY.because(problem);
    }
}
