// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.text.Sentence;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A canary rollout, running or ended. Immutable.
 *
 * @param version what the chosen clients get in all steps; its change names the author and the start. After the end,
 *     its content is only kept while the history has it
 * @param baseRevision the stable version of its own namespace at the start; 0 if there was none
 * @param serial counts the updates, for compare-and-set
 * @param outcome null while it runs
 */
public record Rollout(
        ConfigVersion version,
        long baseRevision,
        Steps steps,
        Criteria criteria,
        long serial,
        Progress progress,
        @Nullable Outcome outcome) {

    /** Each update writes all places to the Raft log. */
    public static final int MAX_PLACES = 10_000;

    public static final int MAX_FAILURES = 2_000;
    public static final int MAX_EXCLUSIONS = 100;

    /** Longer details and outcomes are truncated, and lose their codes. */
    public static final int MAX_TEXT = 2_000;

    /**
     * What else rolls it back.
     *
     * @param failIf a PromQL query; empty if there is none
     * @param deadlineMs for each step; 0 for the default
     * @param requiresStart whether values that need a restart must be tested by a client that starts with them
     */
    public record Criteria(String failIf, long deadlineMs, boolean requiresStart) {

        public static final Criteria DEFAULT = new Criteria("", 0, false);
    }

    /**
     * The part of a rollout that changes while it runs.
     *
     * @param step the index of the present step
     * @param quota the most clients that it has had at a time; 0 until it has chosen one
     * @param stepMs how long the step has run since then, without pauses; up to a minute behind
     * @param stops how many chosen clients have stopped in order, in all steps
     * @param places the chosen clients; empty after the end
     * @param participants the applications; empty before the first client is chosen, and in old data
     * @param pause who paused it and why; null unless an operator did
     */
    public record Progress(
            int step,
            int quota,
            long stepMs,
            int stops,
            List<Place> places,
            List<Participant> participants,
            List<Failure> failures,
            List<Exclusion> exclusions,
            @Nullable ConfigChange pause) {

        public static final Progress NONE = new Progress(0, 0, 0, 0, List.of(), List.of(), List.of(), List.of(), null);

        public Progress {
            exclusions = List.copyOf(exclusions);
            participants = List.copyOf(participants);
            places = new ChosenClients(places, exclusions);
            // They are stored in this order.
            failures = failures.stream()
                    .sorted(Comparator.comparing(each -> each.kind() == Failure.Kind.STOPPED_EARLY))
                    .toList();
        }

        /** Whether a client gets the version of the rollout. */
        public boolean reaches(ListenerIdentity client) {
            return chosen().includes(client);
        }

        public boolean excludes(ListenerIdentity client) {
            return excludes(client, client.app());
        }

        /** Whether a client is excluded, also by the application name that it is judged under. */
        public boolean excludes(ListenerIdentity client, String application) {
            return chosen().excludes(client, application);
        }

        ChosenClients chosen() {
            return (ChosenClients) places;
        }

        public Progress withStep(int index, int itsQuota) {
            return new Progress(
                    index,
                    itsQuota,
                    index == step ? stepMs : 0,
                    stops,
                    places,
                    participants,
                    failures,
                    exclusions,
                    pause);
        }

        public Progress withStepMs(long next) {
            return new Progress(step, quota, next, stops, places, participants, failures, exclusions, pause);
        }

        public Progress withStops(int next) {
            return new Progress(step, quota, stepMs, next, places, participants, failures, exclusions, pause);
        }

        public Progress withPlaces(List<Place> next) {
            return new Progress(step, quota, stepMs, stops, next, participants, failures, exclusions, pause);
        }

        public Progress withParticipants(List<Participant> next) {
            return new Progress(step, quota, stepMs, stops, places, next, failures, exclusions, pause);
        }

        public Progress withFailures(List<Failure> next) {
            return new Progress(step, quota, stepMs, stops, places, participants, next, exclusions, pause);
        }

        public Progress withExclusions(List<Exclusion> next) {
            return new Progress(step, quota, stepMs, stops, places, participants, failures, next, pause);
        }

        public Progress withPause(@Nullable ConfigChange next) {
            return new Progress(step, quota, stepMs, stops, places, participants, failures, exclusions, next);
        }

        private Progress ended() {
            return withPlaces(List.of())
                    .withParticipants(participants.stream()
                            .filter(Participant::isRemarkable)
                            .toList());
        }
    }

    /**
     * What happened to a chosen client.
     *
     * @param instance see {@link Place#instance}
     */
    public record Failure(
            ListenerIdentity client, String application, String instance, Failure.Kind kind, Sentence detail) {

        /** The names are stored. */
        public enum Kind {
            REJECTED,
            CRASHED,
            /** Only in old data. */
            CRASH_LOOP,
            LOST,
            UNHEALTHY,
            STOPPED_EARLY
        }

        public Failure {
            detail = truncated(detail);
        }

        public static Failure of(Place place, Kind kind, Sentence detail) {
            return new Failure(place.client(), place.application(), place.instance(), kind, detail);
        }
    }

    /**
     * Clients that the rollout must not reach.
     *
     * @param value a {@link ListenerIdentity#id}, or the name of a user or an application
     */
    public record Exclusion(Exclusion.Kind kind, String value) {

        /** The names are stored. */
        public enum Kind {
            CLIENT,
            USER,
            APP
        }
    }

    /**
     * How a rollout ended.
     *
     * @param text what was observed; it may name clients
     * @param change goes into the history, which all readers see, so its message must name no client
     */
    public record Outcome(Outcome.Kind kind, Sentence text, ConfigChange change) {

        /** The names are stored. */
        public enum Kind {
            PROMOTED,
            ROLLED_BACK,
            ABORTED,
            SUPERSEDED
        }

        public Outcome {
            text = truncated(text);
        }

        public Outcome at(long atMs) {
            return new Outcome(kind, text, new ConfigChange(change.author(), change.address(), change.message(), atMs));
        }
    }

    /** The revision of its version, which identifies the rollout. */
    public long revision() {
        return version.revision();
    }

    public boolean isRunning() {
        return outcome == null;
    }

    /** The present step. */
    public Steps.Step step() {
        return steps.all().get(progress.step());
    }

    public boolean isLastStep() {
        return progress.step() == steps.all().size() - 1;
    }

    /** This rollout after an update, which ends it if there is an outcome. */
    public Rollout next(Progress next, @Nullable Outcome end) {
        return new Rollout(version, baseRevision, steps, criteria, serial + 1, end == null ? next : next.ended(), end);
    }

    private static Sentence truncated(Sentence text) {
        return text.length() <= MAX_TEXT
                ? text
                : Sentence.of(
                        text.subSequence(0, Character.isLowSurrogate(text.charAt(MAX_TEXT)) ? MAX_TEXT - 1 : MAX_TEXT));
    }
}
