// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.roster.proto.v1.Reply;
import org.jspecify.annotations.Nullable;

/** A call that sends no request of its own. Its {@link #begin} does the work, or starts it. */
public abstract class LocalCall extends Call<Void> {
    protected LocalCall(String operation) {
        super(operation);
    }

    @Override
    protected final void sendOn(Session session) {}

    @Override
    protected final @Nullable Void accepted(Reply reply) {
        throw new AssertionError("the call has no request");
    }

    /** A call that only runs a task on the loop. */
    public static LocalCall of(String operation, Runnable task) {
        return new LocalCall(operation) {
            @Override
            protected void begin() {
                task.run();
                answer().complete(null);
            }
        };
    }
}
