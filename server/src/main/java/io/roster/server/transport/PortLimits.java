// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

/**
 * The limits of a port.
 *
 * @param connections limits the number of connections
 * @param partialMessages limits the bytes of requests that are not answered; shared by all ports
 * @param unread limits the bytes of responses that clients have not read; shared by all ports
 */
public record PortLimits(ConnectionLimit connections, PartialMessageBudget partialMessages, UnreadResponses unread) {}
