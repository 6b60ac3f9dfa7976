// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

/**
 * Distinguishes a listener from an earlier one with the same identity.
 *
 * @param id its process if it reports one, else its connection; empty for a long poll, which has neither
 * @param sinceMs when it began to listen on this server: rising clock
 * @param isResumed whether it came with a content that it had not just read. Then it has reconnected; otherwise it is
 *     probably a new process
 */
public record ListenerSession(String id, long sinceMs, boolean isResumed) {

    /** Why a session has ended. */
    public enum End {
        /** The client stopped listening on purpose. */
        ORDERLY,
        /** Its connection broke: the client, a proxy or the network has failed. */
        BROKEN,
        /** The server ended it, or asked the client to reconnect. */
        BY_SERVER
    }
}
