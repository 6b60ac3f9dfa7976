// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.outcome.Ack;
import org.jspecify.annotations.Nullable;

/** Executes registry commands. Thread: any; does not block. */
@FunctionalInterface
public interface CommandExecutor {

    /**
     * Applies a command; its outcome comes after every reader can see the effect.
     *
     * @param requestKey identifies a request for durable data, so that it takes effect once although its client
     *     repeats it; 0 if there is none
     */
    <T extends @Nullable Object> void execute(RegistryCommand<T> command, long requestKey, Ack<T> ack);

    /** The same for a request without a key. */
    default <T extends @Nullable Object> void execute(RegistryCommand<T> command, Ack<T> ack) {
        execute(command, 0, ack);
    }
}
