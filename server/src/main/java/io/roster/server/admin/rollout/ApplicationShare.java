// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.Sets;
import io.roster.server.config.Application;
import io.roster.server.config.Participant;
import io.roster.server.config.Participant.Mark;
import io.roster.server.config.Participant.Role;
import java.util.HashSet;
import java.util.Set;

/**
 * A step's share of the applications. It applies while no application with several clients tests the content. Serves
 * one {@link PlaceAssignment}.
 *
 * <p>It only limits new choices, and takes no place back: an application that has had the content must pass each step.
 */
final class ApplicationShare {

    /** The applications that count toward the share, also if their client has ended. */
    private final Set<Application> exposed;

    private final int limit;

    /** @param placed the applications that keep a place */
    ApplicationShare(int percent, Fleet fleet, Participants participants, Set<Application> placed) {
        exposed = new HashSet<>(placed);
        int counted = 0;
        boolean hasJob = false;
        for (Participant each : participants.all()) {
            Application application = each.application();
            if (each.clients() > 0) {
                counted++;
                if (each.has(Mark.REACHED)) {
                    exposed.add(application);
                }
            }
            boolean cannotPass = each.role() == Role.GUEST || !placed.contains(application);
            hasJob |= each.hasEndedOnce() && cannotPass && exposed.contains(application);
        }
        int present = Sets.union(fleet.applications(), exposed).size();
        int applications = Math.min(counted, present);
        // Another application replaces a job, but only one, and never the last: the content may be what ends them.
        int share = Math.max(1, applications * percent / 100) + (hasJob ? 1 : 0);
        limit = applications > 1 ? Math.min(share, applications - 1) : share;
    }

    boolean admits(Application application) {
        return exposed.contains(application) || exposed.size() < limit;
    }

    void add(Application application) {
        exposed.add(application);
    }
}
