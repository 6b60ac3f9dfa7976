// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

import io.roster.server.core.model.HeartbeatLimits;

/** Finds instances to remove: no heartbeat for their delete timeout, by default 30 s. */
public final class ExpiredInstanceChecker {

    /** Whether an instance that has sent no heartbeat for this time is to be removed. */
    public boolean isDue(HeartbeatLimits limits, long silenceMs) {
        return silenceMs >= limits.deleteMs();
    }
}
