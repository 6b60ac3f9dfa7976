// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Observation.Ending;
import io.roster.server.config.Participant;
import io.roster.server.config.Participant.Role;
import io.roster.server.config.Place;
import io.roster.server.config.Place.Mark;
import io.roster.server.config.Rollout;

/** Decides whether the content may have caused the graceful stop of a client that had it. Serves one check. */
record GracefulStops(Rollout rollout, Fleet fleet, Participants participants, Failures failures) {

    /**
     * Records what the stop means.
     *
     * @param heldMs how long the clients were healthy with the content
     */
    void judge(Place place, int clients, Ending ending, long heldMs) {
        Participant participant = participants.of(place);
        if (participant.role() != Role.REQUIRED) {
            judgeRun(participant, place, ending);
        } else if (place.has(Mark.STARTING)
                || (failures.isUntestedStart(place) && heldMs < Rules.provenStartMs(place, rollout))) {
            failures.addFailedStart(place, clients);
        } else if (!place.has(Mark.SETTLED) && heldMs < Rules.settlingMs(place, rollout)) {
            failures.addEarlyStop(place, clients);
        }
    }

    /** A worker in an exit loop differs from a job in that it ran for much longer before it got the content. */
    private void judgeRun(Participant participant, Place place, Ending ending) {
        boolean isLone = participant.role() == Role.LONE;
        long runMs = ending.atMs() - place.chosenMs();
        if (isLone && hasEndedWhileStarting(place, ending)) {
            failures.addFailedStart(place, 1);
        } else if (!participant.hasEndedOnce()) {
            participants.put(participant.withFirstRunMs(Math.max(1, ageMs(ending) - runMs)));
        } else if (isLone
                && (place.has(Mark.SUCCESSOR) || ageMs(ending) < participant.firstRunMs() / 2)
                && runMs < Math.min(Rules.settlingMs(place, rollout), participant.firstRunMs() / 2)) {
            failures.addEarlyStop(place, 1);
        } else {
            participants.put(participant.with(Role.GUEST));
        }
    }

    private static boolean hasEndedWhileStarting(Place place, Ending ending) {
        return switch (ending.delivery().state()) {
            case APPLIED, NEEDS_RESTART -> false;
            case PENDING, REJECTED -> place.has(Mark.TESTS_STARTUP);
            case DELIVERED -> place.has(Mark.STARTING);
        };
    }

    /** A process whose first connection is unknown may have any age. */
    private long ageMs(Ending ending) {
        return fleet.endingsOf(ending.client()).stream()
                .map(Ending::session)
                .filter(session -> !session.isResumed())
                .mapToLong(session -> ending.atMs() - session.sinceMs())
                .filter(ageMs -> ageMs >= 0)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
