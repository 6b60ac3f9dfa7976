// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * How many versions of one configuration are kept, and for how long. The one in force is always kept. Each command has its own
 * limits, so that all servers of a cluster keep the same versions.
 *
 * @param budget for the {@link OldVersions} of all configurations together; null if there is none
 * @param isByNamespace whether the budget includes deleted configurations, and the largest namespace loses first.
 *     In old commands, the largest history loses first.
 */
public record HistoryLimits(
        int versions,
        long ageMs,
        HistoryRule rule,
        @Nullable HistorySize budget,
        boolean isByNamespace) {

    public static final HistoryLimits DEFAULT = new HistoryLimits(100, TimeUnit.DAYS.toMillis(30));

    /** Longer than the time since 1970. */
    private static final long FOREVER_MS = Long.MAX_VALUE / 2;

    public HistoryLimits(int versions, long ageMs) {
        this(versions, ageMs, HistoryRule.FROM_PUBLICATION, null, false);
    }

    public HistoryLimits with(HistoryRule next) {
        return new HistoryLimits(versions, ageMs, next, budget, isByNamespace);
    }

    public HistoryLimits withBudget(@Nullable HistorySize next) {
        return new HistoryLimits(versions, ageMs, rule, next, isByNamespace);
    }

    public HistoryLimits byNamespace(boolean isOn) {
        return new HistoryLimits(versions, ageMs, rule, budget, isOn);
    }

    /**
     * The limits with which a command drops no version by its age unless it has a timestamp below {@code oldMs}. Servers
     * count the age back from the command's own timestamp, which may be wrong.
     */
    public HistoryLimits droppingOnlyBefore(long oldMs, ConfigCommand command) {
        long neededMs = timestamps(command).max().orElse(FOREVER_MS) - oldMs;
        return new HistoryLimits(versions, Math.max(ageMs, neededMs), rule, budget, isByNamespace);
    }

    private static LongStream timestamps(ConfigCommand command) {
        if (command instanceof ConfigCommand.Batch batch) {
            return batch.commands().stream().flatMapToLong(HistoryLimits::timestamps);
        }
        ConfigChange change = command.change();
        return change == null ? LongStream.empty() : LongStream.of(change.atMs());
    }

    /** The versions that these limits keep. */
    List<ConfigVersion> kept(ConfigEntry entry, long nowMs) {
        return rule.kept(entry, versions, nowMs - ageMs);
    }
}
