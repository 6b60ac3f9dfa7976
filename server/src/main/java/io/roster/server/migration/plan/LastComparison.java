// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.plan;

import io.roster.proto.cluster.v1.MoveAnswer;
import io.roster.proto.cluster.v1.MoveQuestion;
import io.roster.server.cluster.member.Members;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Keeps {@link SharedPlan#hadAllData} current, because the source may stop at any time. Thread: any that may wait; this
 * object's lock guards the times.
 */
public final class LastComparison {
    /** A source that is shutting down fails for a moment. After this time, the last result is outdated. */
    private static final long UNCLEAR_MS = 60_000;

    /** The time in which the other members take over the work of one that has lost the source. */
    private static final long TAKEOVER_MS = 10_000;

    private final SharedPlan shared;
    private final Members members;
    private final LongSupplier clockMs;
    private int reachingBefore;
    private long takenOverMs;
    private long outdatedMs = Long.MAX_VALUE;

    public LastComparison(SharedPlan shared, Members members, LongSupplier clockMs) {
        this.shared = shared;
        this.members = members;
        this.clockMs = clockMs;
    }

    /** Like {@link SharedPlan#ask}, and records what the answers show. */
    public List<MoveAnswer> ask(MoveQuestion.Builder question) {
        String id = shared.plan().getId();
        long version = shared.verdictVersion();
        List<MoveAnswer> answers = shared.ask(question);
        verdict(answers.stream().filter(MoveAnswer::getReachesSource).toList())
                .ifPresent(hasAllData -> shared.recordVerdict(id, version, hasAllData));
        return answers;
    }

    private synchronized Optional<Boolean> verdict(List<MoveAnswer> reaching) {
        long nowMs = clockMs.getAsLong();
        if (reaching.size() != reachingBefore) {
            reachingBefore = reaching.size();
            takenOverMs = reaching.size() < members.all().size() ? nowMs + TAKEOVER_MS : nowMs;
        }
        if (reaching.stream().allMatch(MoveAnswer::getHasAllData)) {
            outdatedMs = Long.MAX_VALUE;
            return reaching.isEmpty() || nowMs < takenOverMs ? Optional.empty() : Optional.of(true);
        }
        outdatedMs = Math.min(outdatedMs, nowMs + UNCLEAR_MS);
        boolean lacksData = reaching.stream().anyMatch(each -> each.hasHasAllData() && !each.getHasAllData());
        return lacksData || nowMs >= outdatedMs ? Optional.of(false) : Optional.empty();
    }
}
