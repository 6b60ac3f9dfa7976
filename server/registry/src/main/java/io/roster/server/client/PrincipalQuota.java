// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

/**
 * The fixed caps of one principal's clients, which apply besides the shares of the budgets.
 *
 * @param clients connected clients
 * @param registrations registered instances
 * @param registrationBytes the estimated memory of these
 * @param requestsPerSecond requests on streams and unary calls
 */
public record PrincipalQuota(long clients, long registrations, long registrationBytes, long requestsPerSecond) {

    /** No quota, for servers without authentication: all clients are the same principal. */
    public static final PrincipalQuota NONE =
            new PrincipalQuota(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
}
