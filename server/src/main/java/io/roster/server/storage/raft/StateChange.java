// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.outcome.RegistryException;

/** A decoded command of the log. */
@FunctionalInterface
interface StateChange {

    /**
     * Changes the state.
     *
     * @param index the position of the command in the log
     * @throws RegistryException if it is refused; nothing was changed
     */
    Effect applyTo(DurableState state, long index);
}
