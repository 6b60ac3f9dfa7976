// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Observation.Instance;
import io.roster.server.config.Delivery;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Failure;
import io.roster.server.config.Rollout.Place;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a chosen client at one check, with its timers. Each member keeps its own in memory.
 *
 * @param detail the condition in words, to follow the client's name
 * @param conditionMs how long the condition has lasted
 * @param healthyMs how long its present process has been healthy with the content in this step
 * @param isDrained whether all its instances were drained when it last had any
 */
record Canary(Place place, Condition condition, Sentence detail, long conditionMs, long healthyMs, boolean isDrained) {

    enum Condition {
        HEALTHY,
        /** It has not received the content, or has not reported on it. */
        PENDING,
        /** More clients have its identity than were chosen. */
        CROWDED,
        UNHEALTHY,
        /** It listens without one of its instances, as while it starts or stops. */
        NOT_READY,
        STOPPED,
        BROKEN,
        /** It has left, and nothing suggests that the content is the cause. */
        MISSING
    }

    private Canary(Place place, Condition condition, Sentence detail) {
        this(place, condition, detail, 0, 0, false);
    }

    /** The present condition, with timers at zero. */
    static Canary of(Place place, @Nullable ClientGroup group, Rollout rollout, long nowMs) {
        if (place.isVacant() || group == null) {
            return switch (place.presence()) {
                case STOPPED -> new Canary(place, Condition.STOPPED, RolloutText.CANARY_STOPPED.of());
                case BROKEN -> new Canary(place, Condition.BROKEN, RolloutText.CANARY_BROKEN.of());
                case PRESENT, UNKNOWN -> new Canary(place, Condition.MISSING, RolloutText.CANARY_MISSING.of());
            };
        }
        if (group.size() > place.size()) {
            return new Canary(place, Condition.CROWDED, RolloutText.CANARY_CROWDED.of());
        }
        if (!group.has(rollout.revision())) {
            return new Canary(place, Condition.PENDING, RolloutText.CANARY_BEHIND.of());
        }
        boolean isStarting = group.sinceMs() > place.chosenMs()
                && nowMs - group.sinceMs() < Timeouts.of(rollout.step()).restartMs();
        for (String service : place.services()) {
            List<Instance> instances = group.instances()
                    .filter(each -> ClientGroup.service(each).equals(service))
                    .toList();
            if (instances.isEmpty()) {
                return new Canary(place, Condition.NOT_READY, RolloutText.CANARY_NOT_READY.of(service));
            }
            for (Instance instance : instances) {
                if (!instance.isHealthy()) {
                    return new Canary(
                            place,
                            isStarting ? Condition.NOT_READY : Condition.UNHEALTHY,
                            RolloutText.CANARY_UNHEALTHY.of(
                                    instance.address(), instance.service().name()));
                }
            }
        }
        return group.listeners().stream().anyMatch(each -> each.delivery().state() == Delivery.State.PENDING)
                ? new Canary(place, Condition.PENDING, RolloutText.CANARY_PENDING.of())
                : new Canary(place, Condition.HEALTHY, Sentence.EMPTY);
    }

    /**
     * Continues the timers of the previous check.
     *
     * @param elapsedMs the time since then
     * @param stepMs the time that a client must stay healthy
     */
    Canary after(Canary before, long elapsedMs, long stepMs, boolean isPaused) {
        if (!place.sessions().equals(before.place.sessions())) {
            // A process that restarts from its local cache looks like a reconnect, so only a completed time is kept.
            boolean isKept = before.healthyMs >= stepMs
                    && place.restarts() <= before.place.restarts()
                    && place.crashes() <= before.place.crashes();
            return withTimers(0, isKept ? before.healthyMs : 0);
        }
        long lastedMs = condition == before.condition ? before.conditionMs + elapsedMs : 0;
        return switch (condition) {
            case HEALTHY -> withTimers(lastedMs, before.healthyMs + (isPaused ? 0 : Math.min(lastedMs, elapsedMs)));
            case UNHEALTHY, NOT_READY -> withTimers(lastedMs, 0);
            default -> withTimers(lastedMs, before.healthyMs);
        };
    }

    Canary withTimers(long lastedMs, long wasHealthyMs) {
        return new Canary(place, condition, detail, lastedMs, wasHealthyMs, isDrained);
    }

    Canary withDrains(@Nullable ClientGroup group, @Nullable Canary before) {
        boolean wasDrained = before != null && before.isDrained;
        boolean drained = (group == null || group.instances().findAny().isEmpty())
                ? wasDrained
                : group.instances().allMatch(Instance::isDrained);
        return new Canary(place, condition, detail, conditionMs, healthyMs, drained);
    }

    /** An operator has drained it before it left, so its end says nothing about the content. */
    boolean isRetired() {
        return isDrained && place.isVacant();
    }

    boolean hasPassed(long stepMs) {
        return condition == Condition.HEALTHY && healthyMs >= stepMs;
    }

    /** Whether its problem has lasted too long. A lack of evidence never has. */
    boolean isOverdue(Timeouts timeouts) {
        if (isRetired()) {
            return false;
        }
        return switch (condition) {
            case UNHEALTHY -> conditionMs >= timeouts.unhealthyMs();
            case BROKEN -> conditionMs >= timeouts.reconnectMs();
            case NOT_READY, STOPPED -> conditionMs >= timeouts.restartMs();
            case HEALTHY, PENDING, CROWDED, MISSING -> false;
        };
    }

    /** Whether it is in or just after an orderly restart. */
    boolean isRestarting() {
        return place.crashes() == 0
                && switch (condition) {
                    case STOPPED -> true;
                    case HEALTHY, PENDING, NOT_READY -> place.restarts() > 0;
                    default -> false;
                };
    }

    Failure failure(Failure.Kind kind, Sentence text) {
        return new Failure(place.client(), place.application(), kind, text);
    }
}
