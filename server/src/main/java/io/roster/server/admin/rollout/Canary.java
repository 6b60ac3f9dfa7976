// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Observation.Instance;
import io.roster.server.config.Application;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Place;
import io.roster.server.config.Place.Mark;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a place at one check, with its timers. Each member keeps its own in memory.
 *
 * @param detail the condition in words, to follow the client's name
 * @param seen its client when it last listened; null if this member has never seen it
 * @param conditionMs how long the condition has lasted
 * @param healthyMs how long the client has been healthy with the content in this step
 * @param heldMs the same in all steps and pauses
 */
record Canary(
        Place place,
        Condition condition,
        Sentence detail,
        @Nullable ClientGroup seen,
        long conditionMs,
        long healthyMs,
        long heldMs) {

    /** The limit is how long a condition may last until it is a failure. */
    enum Condition {
        HEALTHY(Long.MAX_VALUE),
        /** It has not received the content, or has not reported on it. */
        PENDING(Long.MAX_VALUE),
        /** It gets no calls, and another client of its application does. */
        IDLE(Long.MAX_VALUE),
        /** More clients have its identity than were chosen. */
        CROWDED(Long.MAX_VALUE),
        /** It is not healthy, which is no failure of an application that has appeared later. */
        UNJUDGED(Long.MAX_VALUE),
        FREE(Long.MAX_VALUE),
        /** The place is free, and its service has no healthy instance. */
        EMPTIED(Rules.RESTART_MS),
        STARTING(Rules.STARTUP_MS),
        UNHEALTHY(Rules.MOMENT_MS),
        /** It listens without one of its instances, as while it stops. */
        DEREGISTERED(Rules.RESTART_MS),
        BROKEN(Rules.RETURN_MS),
        /** It has left without a trace, which a fault of its server may explain. */
        MISSING(Rules.RETURN_MS);

        private final long limitMs;

        Condition(long limitMs) {
            this.limitMs = limitMs;
        }

        /** Whether the content may have harmed the client. */
        boolean isDoubt() {
            return this == UNHEALTHY || this == DEREGISTERED || this == BROKEN || this == MISSING;
        }

        /** Whether a member that is partitioned or has just started may have what is missing. */
        boolean isExcusable() {
            return this == MISSING || this == DEREGISTERED || this == EMPTIED;
        }
    }

    /** What tells a client in a place from its successor with the same identity. */
    record Id(ListenerIdentity client, long chosenMs) {

        static Id of(Place place) {
            return new Id(place.client(), place.chosenMs());
        }
    }

    private Canary(Place place, Condition condition, Sentence detail, @Nullable ClientGroup seen) {
        this(place, condition, detail, seen, 0, 0, 0);
    }

    /** A place whose client does not listen, with timers at zero. */
    static Canary absent(Place place, Fleet fleet) {
        return switch (place.presence()) {
            case PRESENT -> new Canary(place, Condition.STARTING, RolloutText.CANARY_NOT_LISTENING.of(), null);
            case BROKEN -> new Canary(place, Condition.BROKEN, RolloutText.CANARY_BROKEN.of(), null);
            case UNKNOWN -> new Canary(place, Condition.MISSING, RolloutText.CANARY_NOT_BACK.of(), null);
            case STOPPED ->
                new Canary(
                        place,
                        fleet.emptied(place).isPresent() ? Condition.EMPTIED : Condition.FREE,
                        RolloutText.CANARY_STOPPED.of(),
                        null);
        };
    }

    /** A place whose client listens, with timers at zero. */
    static Canary present(Place place, ClientGroup group, Fleet fleet, long revision) {
        if (group.size() > place.size()) {
            return new Canary(place, Condition.CROWDED, RolloutText.CANARY_CROWDED.of(), group);
        }
        if (place.has(Mark.STARTING)) {
            return new Canary(place, Condition.STARTING, RolloutText.CANARY_STARTING.of(), group);
        }
        for (String service : place.services()) {
            List<Instance> instances = group.instancesOf(service);
            if (instances.isEmpty()) {
                return new Canary(place, Condition.DEREGISTERED, RolloutText.CANARY_NOT_READY.of(service), group);
            }
            for (Instance each : instances) {
                if (!each.isHealthy()) {
                    Sentence detail = RolloutText.CANARY_UNHEALTHY.of(
                            each.address(), each.service().name());
                    return new Canary(place, Condition.UNHEALTHY, detail, group);
                }
            }
        }
        if (!group.has(revision)) {
            return new Canary(place, Condition.PENDING, RolloutText.CANARY_BEHIND.of(), group);
        }
        if (group.count(Delivery.State.PENDING) > 0) {
            return new Canary(place, Condition.PENDING, RolloutText.CANARY_PENDING.of(), group);
        }
        return group.isDrained() && fleet.hasSpareInTraffic(Application.of(place))
                ? new Canary(place, Condition.IDLE, RolloutText.CANARY_IDLE.of(), group)
                : new Canary(place, Condition.HEALTHY, Sentence.EMPTY, group);
    }

    /**
     * Continues the timers of the previous check.
     *
     * @param elapsedMs the time since then
     * @param isExcused whether a fault of a server explains the condition
     * @param isStepRunning whether the time counts for the step
     */
    Canary after(Canary before, long elapsedMs, boolean isExcused, boolean isStepRunning) {
        long lastedMs = condition == before.condition && !isExcused ? before.conditionMs + elapsedMs : 0;
        long gainedMs =
                condition == Condition.HEALTHY || condition == Condition.IDLE ? Math.min(lastedMs, elapsedMs) : 0;
        long stepMs = switch (condition) {
            case HEALTHY -> before.healthyMs + (isStepRunning ? gainedMs : 0);
            case UNHEALTHY, DEREGISTERED, UNJUDGED, MISSING -> 0;
            default -> before.healthyMs;
        };
        return new Canary(
                place,
                condition,
                detail,
                seen == null ? before.seen : seen,
                lastedMs,
                stepMs,
                before.heldMs + gainedMs);
    }

    /** Of the conditions that end in a failure, a guest has only those that may be a crash. */
    Canary asGuest() {
        Condition milder = switch (condition) {
            case EMPTIED -> Condition.FREE;
            case STARTING, UNHEALTHY, DEREGISTERED -> Condition.UNJUDGED;
            default -> condition;
        };
        return new Canary(place, milder, detail, seen);
    }

    Canary with(Place next) {
        return new Canary(next, condition, detail, seen, conditionMs, healthyMs, heldMs);
    }

    /** Each step measures the health anew. */
    Canary inNextStep() {
        return new Canary(place, condition, detail, seen, conditionMs, 0, heldMs);
    }

    boolean hasPassed(long stepMs) {
        return condition == Condition.HEALTHY && healthyMs >= stepMs;
    }

    boolean isOverdue() {
        return conditionMs >= condition.limitMs;
    }
}
