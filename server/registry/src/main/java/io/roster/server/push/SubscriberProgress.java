// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.Client;
import io.roster.server.core.model.View;

/**
 * How far one subscriber is with the list of a service.
 *
 * @param server the member of the cluster to which the client is connected; empty for this server
 * @param sentRevision the last revision that this member has sent, 0 if none
 * @param behindMs how long the client has lacked a newer list; 0 if it has the newest one
 */
public record SubscriberProgress(
        State state,
        String server,
        String clientId,
        String address,
        String app,
        View view,
        long sentRevision,
        long behindMs) {

    /** Whether a subscriber has a list, and if not, why. */
    public enum State {
        /** The client has confirmed that it uses the list. */
        CONFIRMED,
        /** The list was sent to a client that cannot confirm it. */
        SENT,
        /** The list was sent, or is held back for a moment, and the client has not confirmed it yet. */
        UNCONFIRMED,
        /** The list waits until the client reads. */
        SLOW,
        /** The client keeps instances of an earlier list until the startup grace ends. */
        STARTUP_GRACE,
        /** The connection has broken a short time ago; the client may still use its last list. */
        DISCONNECTED;

        /** Whether the subscriber counts as having the list. */
        public boolean isUpToDate() {
            return this == CONFIRMED || this == SENT;
        }
    }

    static SubscriberProgress of(State state, Client client, View view, long sentRevision, long behindMs) {
        return new SubscriberProgress(
                state,
                "",
                client.id(),
                client.info().ownAddress(),
                client.info().app(),
                view,
                Math.max(0, sentRevision),
                Math.max(0, behindMs));
    }
}
