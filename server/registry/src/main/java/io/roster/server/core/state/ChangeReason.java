// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.report.RemovalReason;

/** Why the list of a service has changed. */
public enum ChangeReason {
    /** A client has registered the instance, or other values for it. */
    REGISTERED,
    /** Its client or an operator has deregistered it, or its client has closed its stream. */
    DEREGISTERED,
    /** Its client was lost and has not returned in time. */
    LOST,
    /** It has had no heartbeat for too long. */
    EXPIRED,
    /** Its client was lost, and the instance refuses connections. */
    CRASHED,
    /** Another client serves the address. */
    REPLACED,
    /** Another server of the cluster has removed it. */
    REMOVED_ELSEWHERE,
    /** Heartbeats are missing. */
    HEARTBEATS_MISSING,
    /** Its client sends heartbeats again. */
    HEARTBEATS_RETURNED,
    /** Its health check fails. */
    CHECK_FAILED,
    /** Its health check passes again. */
    CHECK_PASSED,
    /** An operator has set or removed an override. */
    OVERRIDDEN,
    /** Its slow start has reached the next step. */
    SLOW_START;

    static ChangeReason of(RemovalReason reason) {
        return switch (reason) {
            case DEREGISTERED -> DEREGISTERED;
            case LOST -> LOST;
            case EXPIRED -> EXPIRED;
            case CRASHED -> CRASHED;
            case REPLACED -> REPLACED;
        };
    }
}
