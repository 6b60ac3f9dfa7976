// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.registration;

import io.roster.client.internal.session.Call;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Reply;
import org.jspecify.annotations.Nullable;

/**
 * Registers or deregisters persistent instances. They do not belong to this client, so it remembers nothing about them. Loop
 * only.
 */
final class PersistentCall extends Call<Void> {
    private final ClientMessage.Builder request;

    PersistentCall(String operation, ClientMessage.Builder request) {
        super(operation);
        this.request = request;
    }

    @Override
    protected void sendOn(Session session) {
        if (request.hasRegister()) {
            request.getRegisterBuilder().setRequestKey(requestKey());
        } else {
            request.getDeregisterBuilder().setRequestKey(requestKey());
        }
        session.send(request, this::onReply);
    }

    @Override
    protected @Nullable Void accepted(Reply reply) {
        Registrations.warnIfUnconfirmed(request, reply);
        return null;
    }

    /** An instance that is not registered needs no deregistration. */
    @Override
    protected boolean isSuccess(Reply reply) {
        return reply.getCode() == Reply.Code.CODE_OK
                || (request.hasDeregister() && reply.getCode() == Reply.Code.CODE_NOT_FOUND);
    }
}
