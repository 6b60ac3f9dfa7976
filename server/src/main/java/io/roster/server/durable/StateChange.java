// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

import io.roster.server.outcome.RegistryException;

/** A change of durable data that the registry does not show, for example of a namespace or an account. */
@FunctionalInterface
interface StateChange {

    /**
     * Changes the state.
     *
     * @param index the position of the command in the log
     * @return the revision of the change
     * @throws RegistryException if it is refused; nothing was changed
     */
    long applyTo(DurableState state, long index);
}
