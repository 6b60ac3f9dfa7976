// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.outcome.RegistryException;

/**
 * How much of the server's resources the clients of one principal may use together.
 *
 * @param share the part of each limit of the server that the quota is, from 0 to 1
 * @param clients connected clients
 * @param registrations registered instances
 * @param registrationBytes the estimated memory of these
 * @param subscriptions subscriptions
 * @param awaitedServices services that do not exist and that its clients were the first to subscribe to
 * @param requestsPerSecond requests on streams and unary calls
 */
public record PrincipalQuota(
        double share,
        long clients,
        long registrations,
        long registrationBytes,
        long subscriptions,
        long awaitedServices,
        long requestsPerSecond) {

    /** No quota, for servers without authentication: all clients are the same principal. */
    public static final PrincipalQuota NONE = new PrincipalQuota(
            1, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);

    /**
     * Whether enough of a server's limit stays free for others. One writer can use both its own quota and that of the
     * durable data, which together may be the whole limit. So the more it uses, the more it must leave.
     *
     * @param used what counts toward the quota after a change
     * @param free what is left of the server's limit after that change
     */
    public boolean leavesRoom(long used, long free) {
        return Math.max(0, free) >= (long) ((1 - share) * used);
    }

    /** Throws RESOURCE_EXHAUSTED unless a change {@link #leavesRoom} in the limit with this name. */
    public void checkLeavesRoom(String limit, long used, long free) {
        if (!leavesRoom(used, free)) {
            throw RegistryException.exhausted(limit
                    + " is nearly reached, and the rest is reserved for other users; raise it or --principal-share");
        }
    }
}
