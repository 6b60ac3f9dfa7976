// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

/**
 * Skips a health check that runs too late: the server was paused and could not receive heartbeats. The allowed delay,
 * the time between two checks and the heartbeat interval together must stay below the heartbeat timeout.
 */
public record LateCheckInterceptor(long maxDelayMs) implements HealthCheckInterceptor {

    @Override
    public InterceptResult intercept(HealthCheckTask task) {
        long delayMs = task.nowMs() - task.plannedAtMs();
        return delayMs <= maxDelayMs
                ? InterceptResult.RUN
                : InterceptResult.skip("the check itself is " + delayMs + " ms late");
    }
}
