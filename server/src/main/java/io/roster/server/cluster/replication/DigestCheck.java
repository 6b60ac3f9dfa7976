// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.cluster.member.MemberView;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds registrations that this server lacks, or has too many, although every message has arrived. While registrations change,
 * the digests of two servers may differ for a moment; a difference that stays the same is an error. Confined to the loop of
 * the link.
 */
final class DigestCheck {

    private static final int ROUNDS = 3;

    /** Copying again is expensive and may not help. */
    private static final long REPAIR_PAUSE_MS = 600_000;

    /** The latest difference of each part, and how often it was seen in succession. */
    private final Map<Integer, Difference> differences = new HashMap<>();

    private int repairs;
    private long nextRepairMs;

    /** When registrations were last compared and found equal, or null. */
    private @Nullable Long comparedMs;

    private record Difference(long value, int rounds) {}

    /**
     * Adds the result of a comparison.
     *
     * @return whether everything must be copied again, because the part has had this difference for several rounds
     */
    boolean needsRepair(int part, long difference, long nowMs) {
        if (difference == 0) {
            comparedMs = nowMs;
            differences.remove(part);
            return false;
        }
        Difference before = differences.get(part);
        int rounds = before != null && before.value() == difference ? before.rounds() + 1 : 1;
        differences.put(part, new Difference(difference, rounds));
        if (rounds < ROUNDS || nowMs < nextRepairMs) {
            return false;
        }
        repairs++;
        nextRepairMs = nowMs + REPAIR_PAUSE_MS;
        return true;
    }

    MemberView.Replication describe(Follower.Progress progress, long nowMs) {
        return new MemberView.Replication(
                progress.lag(), progress.services(), repairs, comparedMs == null ? -1 : nowMs - comparedMs);
    }

    /** A new copy begins. */
    void clear() {
        differences.clear();
    }
}
