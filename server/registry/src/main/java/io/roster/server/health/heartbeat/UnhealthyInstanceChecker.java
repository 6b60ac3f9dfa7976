// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

import io.roster.server.core.model.HeartbeatLimits;

/** Finds instances to mark as unhealthy: no heartbeat for their heartbeat timeout, by default 15 s. */
public final class UnhealthyInstanceChecker {

    /** Whether an instance that has sent no heartbeat for this time is to become unhealthy. */
    public boolean isDue(HeartbeatLimits limits, long silenceMs) {
        return silenceMs >= limits.timeoutMs();
    }
}
