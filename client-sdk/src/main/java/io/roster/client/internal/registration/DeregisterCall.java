// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.registration;

import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Deregisters an instance. The program does not want it from the start of the call on, even if the call fails. Loop only. */
final class DeregisterCall extends RegistrationCall {
    private final Registrations all;
    private final Registration.Id id;

    DeregisterCall(Registrations all, Registration.Id id) {
        super(
                all,
                "deregisterInstance " + id.service() + " " + id.key().ip() + ":"
                        + id.key().port());
        this.all = all;
        this.id = id;
    }

    @Override
    protected void begin() {
        beginWith(List.of(all.find(all.asRegistered(id))));
        all.setDesired(registrations().get(0), null, number());
    }

    @Override
    protected void sendOn(Session ready) {
        Registration.Id registered = registrations().get(0).id();
        all.send(
                ready,
                ProtoMapper.deregister(registered.service(), registered.key()),
                Registration.ServerState.ABSENT,
                registrations(),
                this::onReply);
    }

    @Override
    protected @Nullable Void accepted(Reply reply) {
        return null;
    }

    @Override
    protected boolean isSuccess(Reply reply) {
        return Registrations.isSuccess(Registration.ServerState.ABSENT, reply);
    }
}
