// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.proto.v1.AckLevel;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Register;
import io.roster.server.admin.api.InstanceFields;
import io.roster.server.outcome.RegistryException;
import java.util.List;

/**
 * A message as it arrived on a stream, decoded or malformed. A malformed one is refused and does not end the stream.
 */
public sealed interface InboundMessage {

    long requestId();

    ClientMessage.BodyCase bodyCase();

    static InboundMessage of(ClientMessage message) {
        if (!message.hasRegister()) {
            return new Decoded(message);
        }
        Register register = message.getRegister();
        return new RegisterFields(
                message.getRequestId(),
                register.getService().getNamespace(),
                register.getService().getGroup(),
                register.getService().getName(),
                register.getInstancesList().stream().map(InstanceFields::of).toList(),
                register.getAckLevel(),
                register.getRepeated(),
                register.getRequestKey());
    }

    /** A message with a {@link Register}. Its values are not checked yet. */
    record RegisterFields(
            long requestId,
            String namespace,
            String group,
            String name,
            List<InstanceFields> instances,
            AckLevel ackLevel,
            boolean isRepeated,
            long requestKey)
            implements InboundMessage {

        @Override
        public ClientMessage.BodyCase bodyCase() {
            return ClientMessage.BodyCase.REGISTER;
        }
    }

    /** Any other message that could be decoded. */
    record Decoded(ClientMessage message) implements InboundMessage {

        @Override
        public long requestId() {
            return message.getRequestId();
        }

        @Override
        public ClientMessage.BodyCase bodyCase() {
            return message.getBodyCase();
        }
    }

    /**
     * A message that cannot be decoded or is too long.
     *
     * @param requestId the id of the request, or 0 if it could not be read
     * @param refusal the answer to the request
     */
    record Malformed(long requestId, RegistryException refusal) implements InboundMessage {

        @Override
        public ClientMessage.BodyCase bodyCase() {
            return ClientMessage.BodyCase.BODY_NOT_SET;
        }
    }
}
