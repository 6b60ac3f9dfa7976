// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.BatchDelta;
import io.roster.server.core.model.Zones;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.RisingClock;

/** Receives the changes in the services of a shard. Called on the shard's loop. */
interface ServiceObserver {

    /** The loop of the shard, for its clock and timers. */
    EventLoop loop();

    /** Orders the published lists. */
    RisingClock clock();

    Zones zones();

    /** Whether the server accepts clients. Until then it only restores what it had. */
    boolean hasBegun();

    /** A service has changed for the first time since its list was published. */
    void onFirstChange(ServiceState service);

    /** A registration was added, or has got its present health. */
    void onAdded(Registration claim);

    /** A registration is the newest one of its instance now, because a newer one was removed. */
    void onNewest(Registration claim);

    /** What is saved about the client of a registration may have changed. */
    void onClientUpdated(Registration claim);

    /** The settings or an override have changed. */
    void onConfigured(ServiceState service);

    /** A registration was removed, or gets another health now. */
    void onRemoved(Registration claim);

    /**
     * A new list was published.
     *
     * @param delta the difference from the list before
     */
    void onPublished(ServiceState service, BatchDelta delta);

    /** A batch has changed a fact of a service. */
    void onChanged(ServiceState service, FactChange change);

    /** See {@link CheckListener#awaitFirstCheck}. False while the server restores its instances. */
    default boolean awaitFirstCheck(CheckedInstance instance) {
        return false;
    }
}
