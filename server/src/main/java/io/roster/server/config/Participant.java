// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.collect.Sets;
import java.util.Set;

/**
 * What a {@link Rollout} remembers of an application. Immutable.
 *
 * @param clients how many it had when the step began; 0 if it had none
 * @param firstRunMs how long the first of its clients that ended in order had run without the content; 0 until
 *     then, and with {@link Role#REQUIRED}
 */
public record Participant(Application application, Role role, int clients, long firstRunMs, Set<Mark> marks) {

    /** What counts as a failure of the application. The names are stored. */
    public enum Role {
        /** It was there at the start. Once it has the content, one of its clients must pass each step. */
        REQUIRED,
        /** It was there at the start with one client and no instances. It may be a job, so it may end in order. */
        LONE,
        /** It has appeared later, or has turned out to be a job. It fails only by a rejection or a crash. */
        GUEST
    }

    /** The names are stored. */
    public enum Mark {
        /** A client has received the content. */
        REACHED,
        /** A client has passed a step. */
        PASSED,
        /** A client has reported values that need a restart. */
        NEEDS_RESTART,
        /** A client has started with the content and has stayed healthy. */
        STARTED,
        /** A chosen client gets the sealed values as ciphertext. */
        CIPHERTEXT,
        /** The outcome names it: the step was waiting for it at the deadline, or it has overridden properties. */
        AWAITED
    }

    public Participant {
        marks = Sets.immutableEnumSet(marks);
    }

    public boolean has(Mark mark) {
        return marks.contains(mark);
    }

    /** Whether no step passes without one of its clients. */
    public boolean mustPass() {
        return role == Role.REQUIRED && has(Mark.REACHED);
    }

    /** Whether some values take effect only at a start, and no client has started with them. */
    public boolean lacksStart() {
        return has(Mark.NEEDS_RESTART) && !has(Mark.STARTED);
    }

    public boolean hasEndedOnce() {
        return firstRunMs > 0;
    }

    /** Whether the outcome may name it although none of its clients has failed. */
    public boolean isRemarkable() {
        return lacksStart() || has(Mark.CIPHERTEXT) || has(Mark.AWAITED) || hasEndedOnce();
    }

    public Participant with(Mark mark) {
        return withMarks(Sets.union(marks, Set.of(mark)));
    }

    public Participant without(Mark mark) {
        return withMarks(Sets.difference(marks, Set.of(mark)));
    }

    public Participant with(Role next) {
        return new Participant(application, next, clients, firstRunMs, marks);
    }

    public Participant withClients(int next) {
        return new Participant(application, role, next, firstRunMs, marks);
    }

    public Participant withFirstRunMs(long next) {
        return new Participant(application, role, clients, next, marks);
    }

    private Participant withMarks(Set<Mark> next) {
        return new Participant(application, role, clients, firstRunMs, next);
    }
}
