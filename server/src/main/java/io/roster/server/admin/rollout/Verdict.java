// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.text.Sentence;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of one check of a rollout.
 *
 * @param progress what the durable state should be
 * @param outcome ends the rollout unless null
 * @param reason what it waits for besides the time
 * @param healthyMs how much of the step has passed
 */
record Verdict(Progress progress, @Nullable Outcome outcome, Sentence reason, long healthyMs, Timers timers) {

    /**
     * What a member remembers for its next check. Losing it only makes the step longer.
     *
     * @param silentMs for how long exactly these members have been silent
     */
    record Timers(long revision, int step, Map<ListenerIdentity, Canary> canaries, List<String> silent, long silentMs) {

        static final Timers NONE = new Timers(0, 0, Map.of(), List.of(), 0);

        /** The previous check of a chosen client, or null. Each step measures its health anew. */
        @Nullable
        Canary of(Rollout rollout, ListenerIdentity client) {
            Canary canary = revision == rollout.revision() ? canaries.get(client) : null;
            return canary == null || step == rollout.progress().step()
                    ? canary
                    : canary.withTimers(canary.conditionMs(), 0);
        }
    }

    boolean changes(Rollout rollout) {
        return outcome != null || !progress.equals(rollout.progress());
    }
}
