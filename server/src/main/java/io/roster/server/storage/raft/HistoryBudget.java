// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.config.ConfigState;
import io.roster.server.config.HistoryLimits;
import io.roster.server.config.HistorySize;
import io.roster.server.config.OldVersions;
import io.roster.server.outcome.Problem;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the commands of this server their budget for {@link OldVersions}: what the other data leaves of its memory for
 * configurations, and of the smallest disk in the cluster. Thread: any; one at a time calls {@link #onSecond}.
 */
final class HistoryBudget {

    /** If other files fill a disk, dropping less than this would gain little, so only a waiting publish does it. */
    private static final long MIN_DISK_BYTES = 4L << 20;

    private static final int SHOWN_SECONDS = 3_600;

    private final @Nullable HistorySize configured;
    private final Supplier<DurableState> state;

    /** What the smallest disk has for configurations. */
    private volatile long diskBytes = Long.MAX_VALUE;

    /** Lowers the budget while a publish waits for the space of old versions. */
    private volatile long maxDiskBytes = Long.MAX_VALUE;

    private volatile String problem = "";
    private OldVersions.Drops seen = OldVersions.Drops.NONE;
    private long quietSeconds;

    HistoryBudget(@Nullable HistorySize configured, Supplier<DurableState> state) {
        this.configured = configured;
        this.state = state;
    }

    void onDiskMeasured(long forConfigs) {
        diskBytes = forConfigs;
    }

    /** Runs a task with a budget that frees these bytes, or does nothing if the old versions are too small for that. */
    void whileFreeing(long bytes, Runnable task) {
        long left = state.get().configs().oldVersions().size().disk() - bytes;
        if (left >= 0) {
            maxDiskBytes = left;
            try {
                task.run();
            } finally {
                maxDiskBytes = Long.MAX_VALUE;
            }
        }
    }

    /**
     * The limits with the budget. It is left out while it is far away, so that the command needs no newer format than
     * its effect does.
     */
    HistoryLimits addTo(HistoryLimits limits) {
        ConfigState configs = state.get().configs();
        HistorySize budget = of(configs);
        if (configured == null
                && !configs.oldVersions().size().exceeds(new HistorySize(budget.memory() / 2, budget.disk() / 2))) {
            return limits;
        }
        return limits.withBudget(budget);
    }

    /** Whether any command about configurations would drop versions now. */
    boolean isExceeded() {
        ConfigState configs = state.get().configs();
        return configs.oldVersions().size().exceeds(of(configs));
    }

    private HistorySize of(ConfigState configs) {
        long memory = Math.max(
                0,
                configs.memory().max() - configs.oldVersions().protectedSize().memory());
        long spare = diskBytes - configs.oldVersions().protectedSize().disk();
        long disk = Math.min(maxDiskBytes, Math.max(MIN_DISK_BYTES, spare));
        return configured == null
                ? new HistorySize(memory, disk)
                : new HistorySize(Math.min(memory, configured.memory()), Math.min(disk, configured.disk()));
    }

    void onSecond() {
        ConfigState configs = state.get().configs();
        OldVersions.Drops drops = configs.oldVersions().drops();
        if (drops.forMemory() > seen.forMemory()) {
            report("the memory that max-held-bytes allows");
        } else if (drops.forDisk() > seen.forDisk()) {
            report(
                    configured != null && configured.disk() == of(configs).disk()
                            ? "config-history-bytes"
                            : "its share of the smallest data disk");
        } else if (++quietSeconds >= SHOWN_SECONDS) {
            problem = "";
        }
        seen = drops;
    }

    private void report(String limit) {
        problem = "in the last hour, the history has used up " + limit;
        quietSeconds = 0;
    }

    Stream<Problem> problems() {
        return Problem.Kind.CONFIG_HISTORY.because(problem);
    }
}
