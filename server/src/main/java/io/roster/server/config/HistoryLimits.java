// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * How many versions of one configuration are kept, and for how long. The one in force is always kept. Each command has its own
 * limits, so that all servers of a cluster keep the same versions.
 *
 * @param keepsDeleted whether a deleted version ages from its deletion. Released servers count from its publication,
 *     so they drop an old content at the moment when it is deleted.
 * @param budget for the {@link OldVersions} of all configurations together; null if there is none
 * @param isByNamespace whether the budget includes deleted configurations, and the largest namespace loses first.
 *     Release 0.7 knows only the other rule, by which the largest history loses first.
 */
public record HistoryLimits(
        int versions,
        long ageMs,
        boolean keepsDeleted,
        @Nullable HistorySize budget,
        boolean isByNamespace) {

    public static final HistoryLimits DEFAULT = new HistoryLimits(100, TimeUnit.DAYS.toMillis(30));

    /** Longer than the time since 1970. */
    private static final long FOREVER_MS = Long.MAX_VALUE / 2;

    public HistoryLimits(int versions, long ageMs) {
        this(versions, ageMs, false, null, false);
    }

    public HistoryLimits keepingDeleted() {
        return new HistoryLimits(versions, ageMs, true, budget, isByNamespace);
    }

    public HistoryLimits withBudget(@Nullable HistorySize next) {
        return new HistoryLimits(versions, ageMs, keepsDeleted, next, isByNamespace);
    }

    public HistoryLimits byNamespace(boolean isOn) {
        return new HistoryLimits(versions, ageMs, keepsDeleted, budget, isOn);
    }

    /**
     * The limits with which a command drops no version by its age unless it has a timestamp below {@code oldMs}. Servers
     * count the age back from the command's own timestamp, which may be wrong.
     */
    public HistoryLimits droppingOnlyBefore(long oldMs, ConfigCommand command) {
        long neededMs = timestamps(command).max().orElse(FOREVER_MS) - oldMs;
        return new HistoryLimits(versions, Math.max(ageMs, neededMs), keepsDeleted, budget, isByNamespace);
    }

    private static LongStream timestamps(ConfigCommand command) {
        if (command instanceof ConfigCommand.Batch batch) {
            return batch.commands().stream().flatMapToLong(HistoryLimits::timestamps);
        }
        ConfigChange change = command.change();
        return change == null ? LongStream.empty() : LongStream.of(change.atMs());
    }

    /** The versions that are not too many or too old, and those in force. An owned entry remembers its removal. */
    List<ConfigVersion> kept(ConfigEntry entry, long nowMs) {
        List<ConfigVersion> kept = new ArrayList<>(entry.history().size());
        ConfigVersion deletion = keepsDeleted ? entry.deletion() : null;
        Set<Long> undoable = deletion != null && deletion.change().atMs() >= nowMs - ageMs
                ? Set.of(deletion.revision(), entry.deletedRevision())
                : Set.of();
        for (ConfigVersion version : entry.history()) {
            if ((kept.size() < versions && version.change().atMs() >= nowMs - ageMs)
                    || (kept.isEmpty() && entry.ownership() != null)
                    || entry.isInForce(version.revision())
                    || undoable.contains(version.revision())) {
                kept.add(version);
            }
        }
        return List.copyOf(kept);
    }
}
