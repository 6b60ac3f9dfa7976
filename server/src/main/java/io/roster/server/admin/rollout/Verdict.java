// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.config.Place;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.text.Sentence;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of one check of a rollout.
 *
 * @param progress what the durable state should be
 * @param outcome ends the rollout unless null
 * @param reason what it waits for besides the time
 * @param overridden what the chosen clients do not test
 * @param healthyMs how much of the step has passed
 * @param mayExpose whether starting clients may take places
 */
record Verdict(
        Progress progress,
        @Nullable Outcome outcome,
        Sentence reason,
        List<OverriddenProperty> overridden,
        long healthyMs,
        boolean mayExpose,
        Timers timers) {

    /**
     * What a member remembers for its next check. Losing it only makes the step longer.
     *
     * @param storedMs the stored time of the step
     * @param unstoredMs how long the step has run since that was stored
     * @param surplusMs how long the places have exceeded the share
     */
    record Timers(
            long revision, int step, Map<Canary.Id, Canary> canaries, long storedMs, long unstoredMs, long surplusMs) {

        static final Timers NONE = new Timers(0, 0, Map.of(), 0, 0, 0);

        static Timers of(Rollout rollout, List<Canary> all, long unstoredMs, long surplusMs) {
            Map<Canary.Id, Canary> canaries = new HashMap<>();
            all.forEach(each -> canaries.put(Canary.Id.of(each.place()), each));
            Progress progress = rollout.progress();
            return new Timers(rollout.revision(), progress.step(), canaries, progress.stepMs(), unstoredMs, surplusMs);
        }

        /** The previous check of a place, or null. */
        @Nullable
        Canary of(Rollout rollout, Place place) {
            Canary canary = revision == rollout.revision() ? canaries.get(Canary.Id.of(place)) : null;
            return canary == null || step == rollout.progress().step() ? canary : canary.inNextStep();
        }

        long unstoredMs(Rollout rollout) {
            Progress progress = rollout.progress();
            boolean isSame = revision == rollout.revision() && step == progress.step() && storedMs == progress.stepMs();
            return isSame ? unstoredMs : 0;
        }
    }

    boolean changes(Rollout rollout) {
        return outcome != null || !progress.equals(rollout.progress());
    }
}
