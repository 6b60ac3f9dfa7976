// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

/**
 * A client that is identified by an address and kept alive by heartbeats, whatever protocol carries them. It ends when
 * it has registered nothing and sent nothing for a while. The persistent instances of an address belong to another client
 * of this kind, which needs no heartbeats. Thread: any.
 */
public final class IpPortBasedClient extends Client {

    private static final String EPHEMERAL = "#true";
    private static final String PERSISTENT = "#false";

    IpPortBasedClient(String id, ClientInfo info, long nowMs) {
        super(id, info, nowMs);
    }

    /**
     * Whether an ID has the form of {@link #idOf} or {@link #idOfPersistent}. A connection-based client's ID never has.
     */
    static boolean isIdOfAddress(String id) {
        return id.contains(EPHEMERAL) || id.contains(PERSISTENT);
    }

    /** Whether an ID has the form of {@link #idOf}, so that its client owns instances with leases. */
    public static boolean isIdOfEphemeral(String id) {
        return id.contains(EPHEMERAL) && !id.contains(PERSISTENT);
    }

    /** Whether this client owns instances with leases. Otherwise it owns the persistent instances of its address. */
    public boolean isEphemeral() {
        return !id().contains(PERSISTENT);
    }

    /** The id of the client that owns the persistent instances of an address: {@code ip:port#false}, as in Nacos. */
    public static String idOfPersistent(String ip, int port, String scope) {
        return ip + ':' + port + PERSISTENT + (scope.isEmpty() ? "" : '@' + scope);
    }

    /**
     * The id of the client of an address: {@code ip:port#true}, as in Nacos 2.x, and {@code ip:port#true@scope} if it
     * has a scope.
     *
     * @param scope the part of the registry in which the address counts as one client, or empty for the default part. A
     *     client in another part can neither renew the leases of this one nor use up its limits.
     */
    public static String idOf(String ip, int port, String scope) {
        return ip + ':' + port + EPHEMERAL + (scope.isEmpty() ? "" : '@' + scope);
    }
}
