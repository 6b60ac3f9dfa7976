// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.report;

/** Why a registration was removed. */
public enum RemovalReason {
    /** Its client, an operator or the end of its client's stream has deregistered it. */
    DEREGISTERED,
    /** Its client was lost and has not returned in time. */
    LOST,
    /** It has had no heartbeat for too long. */
    EXPIRED,
    /** Its client was lost, and the instance refuses connections. */
    CRASHED,
    /** Its client was lost, and another client has registered the same address. */
    REPLACED
}
