// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

/** Receives the messages of a {@link ClientTransport}. Called on its loop. */
public interface TransportListener {

    /** The reply to the request in a slot. */
    void onReply(int slot, byte[] message);

    /** A message that is not a reply. */
    void onPush(byte[] message);

    /** The connection has ended, closed by either side. */
    void onEnd(String reason);
}
