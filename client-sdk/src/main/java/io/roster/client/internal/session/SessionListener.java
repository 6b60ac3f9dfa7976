// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.roster.proto.v1.ServerMessage;

/** Is called when the session in use changes and when it receives a list or a diff. All methods run on the loop. */
public interface SessionListener {
    /** Another session is in use from now on. Requests without an answer on the session before will not be answered. */
    void onReady(Session session);

    /** There is no session until the next {@link #onReady}. */
    void onLost();

    /** A server has rejected the credentials, or has ended a session for a missing permission. */
    void onDenied();

    /** The server has sent a snapshot or a diff of a subscribed service, or asks for a receipt. */
    void onPush(ServerMessage push);
}
