// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.core.state.CheckedInstance;
import io.roster.server.health.heartbeat.HealthCheckTask;
import io.roster.server.health.heartbeat.InterceptResult;

/** The health check of one instance that is due. Runs on the loop of its shard. */
record ProbeTask(ShardChecks checks, ProbeTarget target, CheckedInstance instance, long nowMs)
        implements HealthCheckTask {

    @Override
    public String name() {
        return "of " + target.key + " of " + target.service;
    }

    @Override
    public long plannedAtMs() {
        return target.plannedMs;
    }

    /** Connections do not depend on it. */
    @Override
    public long receivingSinceMs() {
        return Long.MIN_VALUE;
    }

    @Override
    public void run() {
        checks.connect(target);
    }

    @Override
    public void onSkipped(InterceptResult.Skip skip) {
        checks.skip(target, skip.reason());
    }
}
