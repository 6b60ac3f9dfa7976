// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

/** A health check that is due. Runs on the loop that owns the checked instances. */
public interface HealthCheckTask extends Runnable {

    /** The task's name in the log. */
    String name();

    /** When the check should have run, on the loop's clock. */
    long plannedAtMs();

    /** When it runs. */
    long nowMs();

    /** Since when the server has been able to receive heartbeats. */
    long receivingSinceMs();

    /** An interceptor has skipped the check. */
    void onSkipped(InterceptResult.Skip skip);
}
