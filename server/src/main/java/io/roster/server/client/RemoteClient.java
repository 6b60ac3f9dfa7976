// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import org.jspecify.annotations.Nullable;

/**
 * The replica of a client that has registered its instances at another member, which is called its home. The home
 * decides when the client ends; if the home is lost, this server does. Thread: any.
 */
public final class RemoteClient extends Client {

    private final RemoteClients home;
    private final boolean isLeased;
    private final @Nullable SessionHash session;

    RemoteClient(ClientIdentity identity, RemoteClients home, ClientInfo info, long nowMs) {
        super(identity.id(), info, nowMs);
        this.home = home;
        this.isLeased = identity.isLeased();
        this.session = identity.session();
    }

    /** The session by which a stream to this server may take the client over, or null if none may. */
    public @Nullable SessionHash session() {
        return session;
    }

    /** Whether the client's registrations have leases. Otherwise they last as long as its stream. */
    public boolean isLeased() {
        return isLeased;
    }

    /** The replicas of all clients of the member that this client is connected to. */
    public RemoteClients home() {
        return home;
    }
}
