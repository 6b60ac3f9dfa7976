// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/** Whether an instance is healthy and, if not, why. Overrides, drains and the protection threshold do not change it. */
public enum Health {
    HEALTHY,
    HEARTBEATS_MISSING,
    CHECK_FAILS,
    REGISTERED_UNHEALTHY;

    /** Of several causes, what the server has observed comes first. */
    public static Health of(boolean isRegisteredHealthy, boolean isTimedOut, boolean isFailing) {
        if (isTimedOut) {
            return HEARTBEATS_MISSING;
        } else if (isFailing) {
            return CHECK_FAILS;
        }
        return isRegisteredHealthy ? HEALTHY : REGISTERED_UNHEALTHY;
    }

    public boolean isHealthy() {
        return this == HEALTHY;
    }
}
