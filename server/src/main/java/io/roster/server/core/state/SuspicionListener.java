// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

/** Finds out whether the program of a lost instance still runs. Called on the shard's loop; must not block. */
@FunctionalInterface
public interface SuspicionListener {

    /**
     * An instance would become unhealthy or be removed, because its client is lost. The listener may connect to the
     * instance and then call {@link RegistryShard#resolveSuspicion}; nothing happens before.
     *
     * @return false if it does not
     */
    boolean onSuspicion(Registration claim);
}
