// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.proto.v1.ClientMessage;
import io.roster.server.outcome.RegistryException;

/**
 * A message as it arrived on a stream, decoded or malformed. A malformed one is refused and does not end the stream.
 */
public sealed interface InboundMessage {

    /** A message that could be decoded. */
    record Decoded(ClientMessage message) implements InboundMessage {}

    /**
     * A message that cannot be decoded or is too long.
     *
     * @param requestId the id of the request, or 0 if it could not be read
     * @param refusal the answer to the request
     */
    record Malformed(long requestId, RegistryException refusal) implements InboundMessage {}
}
