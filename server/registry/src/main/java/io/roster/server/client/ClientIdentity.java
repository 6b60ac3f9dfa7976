// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the other servers of a cluster know of a client.
 *
 * @param principal the name of the principal whose quota the client uses, or empty
 * @param isLeased whether heartbeats keep its registrations; otherwise its stream does
 * @param session the session by which a stream to another server may take it over, or null if none may
 * @param ports see {@link Reachability#accepted}
 * @param missingProcess its {@link Client#process} while it has no stream to its member; otherwise empty
 * @param chosenGraceMs see {@link Client#chosenGraceMs()}
 * @param library its {@link Client#library} if it is a Nacos gRPC client; otherwise empty
 * @param host see {@link Client#host}
 */
public record ClientIdentity(
        String id,
        String principal,
        boolean isLeased,
        @Nullable SessionHash session,
        String app,
        Map<Reachability.Address, Boolean> ports,
        String missingProcess,
        @Nullable Long chosenGraceMs,
        String library,
        String host) {

    public ClientIdentity {
        if (id.isEmpty() || (session != null && IpPortBasedClient.isIdOfAddress(id))) {
            throw new IllegalArgumentException("id of a client: " + id + " (expected: one that can have a session)");
        }
    }

    /** The identity of a client of this server, or of another one. */
    public static ClientIdentity of(Client client, boolean isLeased) {
        SessionHash session = null;
        if (client instanceof ConnectionBasedClient stream) {
            session = stream.session();
        } else if (client instanceof RemoteClient remote) {
            session = remote.session();
        }
        return new ClientIdentity(
                client.id(),
                client.principal(),
                isLeased,
                session,
                client.info().app(),
                client.reachability().accepted(),
                client instanceof ConnectionBasedClient && client.absence() != null ? client.process() : "",
                client.chosenGraceMs(),
                isLeased || session != null ? "" : client.library(),
                client.host());
    }
}
