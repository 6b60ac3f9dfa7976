// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.client.ClientIdentity;
import io.roster.server.core.model.Instance;
import org.jspecify.annotations.Nullable;

/**
 * The registration of an instance with another server of the cluster.
 *
 * @param client the client that has registered it
 * @param stamp see {@code StampClock}
 * @param isTimedOut whether heartbeats are missing, so that the instance counts as unhealthy
 * @param isFailing whether the other server's health check of the instance fails
 * @param isOverdue whether the other server keeps it only because it is in the minority
 * @param isAbandoned see {@link Tombstone#ABANDONED}
 * @param traffic null if the other server has sent none
 */
public record RemoteClaim(
        ClientIdentity client,
        Instance instance,
        int sessionNumber,
        long stamp,
        boolean isTimedOut,
        boolean isFailing,
        boolean isOverdue,
        boolean isAbandoned,
        @Nullable TrafficRecord traffic)
        implements ClientAction {

    /** Whether the other server reports that the client has lost its stream, or sends no heartbeats. */
    public boolean isMissing() {
        return isTimedOut || !client.missingProcess().isEmpty();
    }
}
