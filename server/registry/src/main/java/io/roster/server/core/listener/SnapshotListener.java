// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.listener;

import io.roster.server.core.model.ServiceSnapshot;

/**
 * Receives each new list of the services it is subscribed to. Called on the loop that owns the service, in the order of
 * revisions; must not block and must not call the registry.
 */
@FunctionalInterface
public interface SnapshotListener {

    /** A service has a new list. */
    void onSnapshot(ServiceSnapshot snapshot);

    /** Whether it stands only for implicit subscriptions, which take nothing from the limits of others. Constant. */
    default boolean isImplicit() {
        return false;
    }
}
