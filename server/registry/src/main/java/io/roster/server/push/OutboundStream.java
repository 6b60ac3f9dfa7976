// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

/** The sending side of one stream. Confined to the stream's loop. */
public interface OutboundStream {

    /** Whether a message sent now would leave soon instead of waiting in memory for a slow consumer. */
    boolean isReady();

    /**
     * Whether there is memory for a message that the client may not read soon. If not, the stream becomes ready again
     * later.
     */
    default boolean hasRoomFor(Object message) {
        return true;
    }

    /** Sends a message that the stream's {@link Encoder} has encoded. */
    void send(Object message);

    /** Ends the stream because its consumer has not read for too long. */
    void disconnect(String reason);
}
