// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

/** Decides whether a health check runs. Pure. */
@FunctionalInterface
public interface HealthCheckInterceptor {

    /** Lets the task run or skips it. */
    InterceptResult intercept(HealthCheckTask task);
}
