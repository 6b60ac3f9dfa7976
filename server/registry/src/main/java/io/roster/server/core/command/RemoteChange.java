// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.client.RemoteClients;
import io.roster.server.core.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The registrations that the clients of another server have in one service.
 *
 * @param home the clients of that server
 * @param claims for each instance all its registrations; none if it has been removed
 * @param isWhole whether all other instances have been removed, too
 * @param moved the instances that clients of third servers have registered, and the ids of these clients: a registration that has
 *     ended has probably moved there
 * @param waiting owns what is left of them until the registrations of the third server arrive
 * @param tombstones they apply to the clients of all servers
 */
public record RemoteChange(
        RemoteClients home,
        Map<InstanceKey, List<RemoteClaim>> claims,
        boolean isWhole,
        Map<InstanceKey, Set<String>> moved,
        RemoteClients waiting,
        List<Tombstone> tombstones) {

    /** A change without clients that have moved. */
    public RemoteChange(RemoteClients home, Map<InstanceKey, List<RemoteClaim>> claims, boolean isWhole) {
        this(home, claims, isWhole, Map.of(), home, List.of());
    }
}
