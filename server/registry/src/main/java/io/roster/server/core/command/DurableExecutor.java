// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.outcome.Ack;
import org.jspecify.annotations.Nullable;

/** Executes durable commands within the limits of their requester. Thread: any; does not block. */
@FunctionalInterface
public interface DurableExecutor {

    /** See {@link CommandExecutor}. */
    <T extends @Nullable Object> void execute(DurableCommand<T> command, Requester by, long requestKey, Ack<T> ack);
}
