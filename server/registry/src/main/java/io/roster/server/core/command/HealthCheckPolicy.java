// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.HeartbeatLimits;

/**
 * Decides on the health of registrations with a lease. A registration whose last heartbeat is more recent than both of its
 * timeouts is always kept, so that the registry need not ask for it. Pure; called on the loop that owns the service.
 */
@FunctionalInterface
public interface HealthCheckPolicy {

    /**
     * Decides on one registration.
     *
     * @param limits how long the instance may go without a heartbeat
     * @param silenceMs how long it has gone without one, not counting time in which the server could not receive it
     */
    HealthDecision decide(HeartbeatLimits limits, long silenceMs);
}
