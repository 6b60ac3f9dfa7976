// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import org.jspecify.annotations.Nullable;

/**
 * A client that has registered its instances with another server of the cluster, its home. The home decides when the
 * client ends; if the home is lost, this server does. Thread: any.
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

    /** Whether heartbeats keep its registrations; otherwise its stream does. */
    public boolean isLeased() {
        return isLeased;
    }

    /** All clients of its home. */
    public RemoteClients home() {
        return home;
    }
}
