// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.registration;

import io.roster.client.RosterException;
import io.roster.client.internal.session.Call;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.Reply;
import org.jspecify.annotations.Nullable;

/** A call with an invalid argument. It fails without a request. Loop only. */
final class InvalidCall extends Call<Void> {
    private final String field;
    private final String reason;

    InvalidCall(String operation, String field, String reason) {
        super(operation);
        this.field = field;
        this.reason = reason;
    }

    @Override
    protected void begin() {
        fail(new RosterException(RosterException.Code.INVALID_ARGUMENT, operation() + ": " + reason, field, null));
    }

    @Override
    protected void sendOn(Session session) {
        throw new AssertionError("the call has ended already");
    }

    @Override
    protected @Nullable Void accepted(Reply reply) {
        throw new AssertionError("the call has ended already");
    }
}
