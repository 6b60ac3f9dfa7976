// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.convergence;

import io.roster.bench.wire.Address;
import io.roster.bench.wire.Listed;

/** Receives the changes that a {@link SubscriberList} sees. Called on the subscriber's loop. */
public interface ListChangeListener {

    /** An instance was added or has changed. */
    default void onUpserted(Listed instance) {}

    /** An instance was removed. */
    default void onRemoved(Address address) {}

    /** The server sent an update that a correct server never sends. */
    void onViolation(String violation);
}
