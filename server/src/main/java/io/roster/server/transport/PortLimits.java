// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

/**
 * The limits of a port.
 *
 * @param connections limits the number of connections
 * @param partialMessages limits the bytes of requests that are not answered; shared by all ports
 * @param unread limits the bytes of responses that clients have not read; shared by all ports
 * @param memory limits the memory of connections and their open requests; shared by all ports
 */
public record PortLimits(
        ConnectionLimit connections,
        PartialMessageBudget partialMessages,
        UnreadResponses unread,
        ConnectionMemory memory) {

    /** Limits that leave out the memory of connections. */
    public PortLimits(ConnectionLimit connections, PartialMessageBudget partialMessages, UnreadResponses unread) {
        this(connections, partialMessages, unread, ConnectionMemory.unlimited());
    }
}
