// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

/** Skips health checks until the server has been able to receive heartbeats for one heartbeat interval. */
public record WarmUpInterceptor(long warmUpMs) implements HealthCheckInterceptor {

    @Override
    public InterceptResult intercept(HealthCheckTask task) {
        long receivingMs = task.nowMs() - task.receivingSinceMs();
        return receivingMs >= warmUpMs
                ? InterceptResult.RUN
                : InterceptResult.skip("the server has been receiving heartbeats for only " + receivingMs
                        + " of the required " + warmUpMs + " ms");
    }
}
