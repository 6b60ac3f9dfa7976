// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.config.Place;
import io.roster.server.config.Place.Mark;
import io.roster.server.config.Rollout;

/** The numbers in the rules of rollouts, which {@code docs/rollout-reference.md} states. */
final class Rules {

    /** In a large application, some clients always fail for other reasons: one of so many may. */
    static final int TOLERATED_OF = 10;

    /** An instance may be unhealthy for so long as it shuts down. A stop this soon after the content is an early one. */
    static final long MOMENT_MS = 5_000;

    /** A client has so long to return after losing its connection. */
    static final long RETURN_MS = 30_000;

    /** A client has so long to end after its deregistration, and its replacement to appear after that. */
    static final long RESTART_MS = 60_000;

    /** A starting client has so long to become healthy. No default deadline is shorter. */
    static final long STARTUP_MS = 300_000;

    private static final int STEPS_PER_DEADLINE = 3;

    private Rules() {}

    static long deadlineMs(Rollout rollout) {
        long given = rollout.criteria().deadlineMs();
        return given > 0
                ? given
                : Math.max(STARTUP_MS, STEPS_PER_DEADLINE * rollout.step().timeMs());
    }

    /** How long a free place is kept for a starting client. A running one may be the next that a deployment stops. */
    static long reservedMs(Rollout rollout) {
        return Math.min(RESTART_MS, rollout.step().timeMs());
    }

    /** How long an application may have only free places. The clients that could take one may be reconnecting. */
    static long vacancyMs(Rollout rollout) {
        return Math.max(RESTART_MS + RETURN_MS, rollout.step().timeMs());
    }

    /** How long a client must be healthy until its start has succeeded. One without an instance needs longer. */
    static long provenStartMs(Place place, Rollout rollout) {
        return Math.min(
                place.services().isEmpty() ? RETURN_MS : MOMENT_MS,
                rollout.step().timeMs());
    }

    /** How long a client must be healthy until its stop is no early one. A deployment does not stop a successor. */
    static long settlingMs(Place place, Rollout rollout) {
        return place.has(Mark.SUCCESSOR) ? Math.max(MOMENT_MS, rollout.step().timeMs()) : MOMENT_MS;
    }
}
