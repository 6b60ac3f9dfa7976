// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.load;

/** Receives the pushes of the server. Called on the client's loop. */
@FunctionalInterface
public interface PushListener {

    /** Ignores all pushes. */
    PushListener NONE = (client, message) -> {};

    void onPush(BenchClient client, byte[] message);
}
