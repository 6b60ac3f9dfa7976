// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

import io.roster.server.core.command.HealthDecision;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.state.RegistryShard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the heartbeats of one shard once: first for expired instances, then for unhealthy ones. Runs on the shard's
 * loop.
 */
record HeartbeatCheckTask(
        RegistryShard shard,
        ExpiredInstanceChecker expired,
        UnhealthyInstanceChecker unhealthy,
        long plannedAtMs,
        long nowMs,
        long receivingSinceMs)
        implements HealthCheckTask {

    private static final Logger log = LoggerFactory.getLogger(HeartbeatCheckTask.class);

    @Override
    public String name() {
        return "heartbeats";
    }

    @Override
    public void run() {
        shard.checkHeartbeats(this::decide);
    }

    /** Heartbeats may be missing for the same reason for which the check was skipped: their time starts again. */
    @Override
    public void onSkipped(InterceptResult.Skip skip) {
        log.info("health check {} skipped: {}", name(), skip.reason());
        shard.forgiveSilence();
    }

    private HealthDecision decide(HeartbeatLimits limits, long silenceMs) {
        if (!limits.isChecked()) {
            return HealthDecision.KEEP;
        }
        if (expired.isDue(limits, silenceMs)) {
            return HealthDecision.REMOVE;
        }
        return unhealthy.isDue(limits, silenceMs) ? HealthDecision.MARK_UNHEALTHY : HealthDecision.KEEP;
    }
}
