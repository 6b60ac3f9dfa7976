// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.load;

/** Receives the reply to a request. Called on the client's loop. */
@FunctionalInterface
public interface ReplyListener {

    /**
     * The reply has arrived.
     *
     * @param timedFromNs the time at which the request was due, on {@link System#nanoTime()}'s clock
     */
    void onReply(BenchClient client, long timedFromNs, byte[] reply);
}
