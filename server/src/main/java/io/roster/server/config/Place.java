// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.collect.Sets;
import java.util.List;
import java.util.Set;

/**
 * The place of a chosen client in a {@link Rollout}. Immutable.
 *
 * @param size how many clients have this identity
 * @param application the name that it is judged under
 * @param instance the {@code ip:port} of its first instance, which names it; empty if that is unknown
 * @param services where it has had healthy instances; while it starts, those of the client that it replaces
 * @param sessions the IDs of its connections or its process; empty until a starting client listens
 * @param chosenMs when the client got the place: rising clock
 */
public record Place(
        ListenerIdentity client,
        int size,
        String application,
        String instance,
        List<String> services,
        List<String> sessions,
        long chosenMs,
        Presence presence,
        Set<Mark> marks) {

    /** Whether the client listens, or how it left. The names are stored. */
    public enum Presence {
        PRESENT,
        /** It has ended, and the place is free. */
        STOPPED,
        /** Its connection broke. */
        BROKEN,
        /** Its server has ended the connection or has failed, or no long poll has followed the last one. */
        UNKNOWN
    }

    /** The names are stored. */
    public enum Mark {
        /** It got the content as it started, and has not been healthy yet. */
        STARTING,
        /** It got the content as it started, in the present step. */
        TESTS_STARTUP,
        /** The client before it in this place has ended. */
        SUCCESSOR,
        /** It has been healthy with the content for so long that a stop says nothing about the content. */
        SETTLED,
        /** It has lost the place, to a starting client or after a scale-down. This one is judged until it is seen to be healthy or to have ended. */
        DISPLACED
    }

    public Place {
        services = List.copyOf(services);
        sessions = List.copyOf(sessions);
        marks = Sets.immutableEnumSet(marks);
    }

    public boolean isFree() {
        return presence == Presence.STOPPED;
    }

    /** Whether its client gets the content, also while it is not connected. */
    public boolean isHeld() {
        return !isFree() && !has(Mark.DISPLACED);
    }

    public boolean has(Mark mark) {
        return marks.contains(mark);
    }

    public Place with(Mark mark) {
        return withMarks(Sets.union(marks, Set.of(mark)));
    }

    public Place without(Mark mark) {
        return withMarks(Sets.difference(marks, Set.of(mark)));
    }

    public Place with(Presence next) {
        return new Place(client, size, application, instance, services, sessions, chosenMs, next, marks);
    }

    private Place withMarks(Set<Mark> next) {
        return new Place(client, size, application, instance, services, sessions, chosenMs, presence, next);
    }
}
