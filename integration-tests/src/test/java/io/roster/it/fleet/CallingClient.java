// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

/** A client whose application calls the instances that the client chooses. */
interface CallingClient extends Client {

    /** Called once, when the client has a list. The calls go on until it is closed. */
    void countCalls(CallCounts.Counter counter);

    /** Does what a graceful shutdown does before the application stops serving. */
    default void shutDown() throws InterruptedException {
        deregister();
    }
}
