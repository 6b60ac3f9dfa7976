// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.convergence;

import io.roster.bench.wire.Address;
import io.roster.bench.wire.Listed;
import org.jspecify.annotations.Nullable;

/** Receives the changes that a {@link SubscriberList} sees. Called on the subscriber's loop. */
public interface ListChangeListener {

    /**
     * An instance was added, changed or removed.
     *
     * @param former null if it was added
     * @param next null if it was removed
     */
    default void onChanged(Address instance, @Nullable Listed former, @Nullable Listed next) {}

    /** The server sent an update that a correct server never sends. */
    void onViolation(String violation);
}
