// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.source.Source;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The evidence for values without a history: the migration has seen the value in the source and then its change, on one
 * connection and without a sign of data loss in between, and a later read confirms the change. Guarded by its {@link SyncItem}.
 *
 * <p>A lost configuration is such a sign. For an instance, the migration's subscription must confirm the change too.
 */
final class ObservedEvidence implements ChangeEvidence {
    static final long CONFIRM_MS = 1_000;

    private final Synchronizer synchronizer;
    private final Map<String, Seen> seen = new HashMap<>(2);
    private final Map<Difference, Long> firstReadMs = new HashMap<>(0);
    private final Set<String> compared = new HashSet<>(2);

    /** The period and the time at which the running comparison began. */
    private Period period = new Period(null, 0);

    private long beganMs;

    /** Lasts until the connection is replaced, or the source shows a loss. */
    private record Period(@Nullable Source connection, int losses) {}

    private record Seen(Period period, long digest) {}

    ObservedEvidence(Synchronizer synchronizer) {
        this.synchronizer = synchronizer;
    }

    /** Called before the source is read. */
    void begin(Source source) {
        period = new Period(source, synchronizer.sourceLosses());
        beganMs = synchronizer.nowMs();
        compared.clear();
    }

    void onCompared(String id) {
        compared.add(id);
    }

    /** The source has shown the value that this side has. */
    void onEqual(String id, long digest) {
        onSeen(id, digest);
        firstReadMs.keySet().removeIf(each -> each.id().equals(id));
    }

    /** Takes a value for the last one that the source had. */
    void onSeen(String id, long digest) {
        seen.put(id, new Seen(period, digest));
    }

    /** Forgets the values that a complete comparison has left out. */
    void end() {
        seen.keySet().retainAll(compared);
        firstReadMs.keySet().removeIf(each -> !compared.contains(each.id()));
    }

    /** Whether the value was seen in the present period. */
    boolean isWatched(String id) {
        Seen last = seen.get(id);
        return last != null && last.period().equals(new Period(synchronizer.source(), synchronizer.sourceLosses()));
    }

    @Override
    public Verdict judge(Difference difference) {
        if (!difference.looksLikeLoss()) {
            return Verdict.PROVEN;
        }
        Seen last = seen.get(difference.id());
        if (last == null
                || !isWatched(difference.id())
                || (difference.theirs() == SyncedDigests.ABSENT && last.digest() != difference.ours())) {
            return Verdict.DOUBTFUL;
        }
        long sinceMs = firstReadMs.computeIfAbsent(difference, first -> synchronizer.nowMs());
        return beganMs - sinceMs >= CONFIRM_MS ? Verdict.PROVEN : Verdict.UNCONFIRMED;
    }
}
