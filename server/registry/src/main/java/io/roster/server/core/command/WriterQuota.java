// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.outcome.RegistryException;

/** Limits the durable data that callers without the role {@code operate} can add. Thread: any; does not block. */
public interface WriterQuota {

    /**
     * Reserves room for what a command adds.
     *
     * @return ends the reservation; run it once, when the command was applied or rejected
     * @throws RegistryException RESOURCE_EXHAUSTED if there is no room, or the error with which the command would fail
     */
    Runnable reserve(DurableCommand<?> command);
}
