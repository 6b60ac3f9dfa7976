// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.internal.session.Call;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.Reply;
import org.jspecify.annotations.Nullable;

/** A call that needs no request of its own. */
abstract class LocalCall extends Call<@Nullable Void> {
    LocalCall(String operation) {
        super(operation);
    }

    @Override
    protected void sendOn(Session next) {}

    @Override
    protected @Nullable Void accepted(Reply reply) {
        return null;
    }
}
