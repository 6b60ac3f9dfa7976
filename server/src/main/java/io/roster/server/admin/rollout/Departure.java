// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Observation.Ending;
import io.roster.server.admin.rollout.Observation.Listener;
import io.roster.server.config.ListenerSession;
import io.roster.server.config.ListenerSession.End;
import io.roster.server.config.Place;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What has become of the process in a place, as far as the endings of its connections show it.
 *
 * @param endings those of the process, the oldest first
 * @param isRestarted whether a new process has the same identity. Clients that report their process never have
 */
record Departure(List<Ending> endings, boolean isRestarted) {

    /**
     * @param group what listens with the identity now
     * @param all the endings with the identity, the oldest first
     */
    static Departure of(Place place, @Nullable ClientGroup group, List<Ending> all) {
        Set<String> known = new HashSet<>(place.sessions());
        Predicate<ListenerSession> isNewProcess =
                session -> place.client().process().isEmpty() && !session.isResumed() && !known.contains(session.id());
        List<Ending> own = new ArrayList<>();
        for (Ending ending : all) {
            if (known.isEmpty() && ending.atMs() >= place.chosenMs()) {
                // A starting client may end before any check has seen it.
                known.add(ending.session().id());
            }
            if (!own.isEmpty() && isNewProcess.test(ending.session())) {
                return new Departure(own, true);
            }
            if (!own.isEmpty() || known.contains(ending.session().id())) {
                own.add(ending);
            }
        }
        return new Departure(
                own,
                group != null
                        && !group.sessions().containsAll(known)
                        && group.listeners().stream().map(Listener::session).anyMatch(isNewProcess));
    }

    /**
     * The same with what an earlier check has seen. A process that reports its ID keeps it over all connections, so the
     * endings before its last one say nothing. Long polls have no connection: there, a read during an absence is a start.
     *
     * @param sinceMs the time of the session when the client last listened
     */
    Departure since(Place place, @Nullable ClientGroup group, long sinceMs) {
        if (place.client().process().isEmpty()) {
            boolean hasReadAgain = place.presence() != Place.Presence.PRESENT
                    && group != null
                    && !group.isResumed()
                    && group.sessions().equals(place.sessions())
                    && place.sessions().stream().allMatch(PollSessions::isPoll)
                    && group.sinceMs() > sinceMs;
            return new Departure(endings, isRestarted || hasReadAgain);
        }
        return new Departure(
                endings.stream()
                        .filter(each -> each.session().sinceMs() >= sinceMs)
                        .toList(),
                isRestarted);
    }

    /** Whether the last so many connections have ended in this way. */
    boolean ended(End kind, int count) {
        return endings.size() >= count
                && endings.subList(endings.size() - count, endings.size()).stream()
                        .allMatch(each -> each.kind() == kind);
    }

    /** The last ending. There must be one. */
    Ending last() {
        return endings.get(endings.size() - 1);
    }

    /** Whether the process had a revision at its end. */
    boolean had(long revision) {
        return !endings.isEmpty() && last().delivery().revision() == revision;
    }
}
