// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

/** The network connection that carries a client's stream. Thread: any; no method blocks. */
public interface ClientConnection {

    /** Stands for a connection of which nothing is known. */
    ClientConnection UNKNOWN = new ClientConnection() {};

    default boolean isOpen() {
        return true;
    }

    /** How long ago something last arrived on it, including the response to a ping. */
    default long silentMs() {
        return 0;
    }

    /** Sends the next keepalive ping now. The connection is closed if the client does not respond in time. */
    default void ping() {}
}
