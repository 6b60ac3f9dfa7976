// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

/** The stream that keeps a {@link ConnectionBasedClient} alive; a client has at most one at a time. */
public interface ClientStream {

    /**
     * Ends this stream after another one has taken the client over, and keeps the client's registrations. Called at
     * most once. Any thread.
     *
     * @param then runs when no message of this stream can take effect any more
     */
    void handOver(Runnable then);

    /** Ends this stream soon, because the client has moved its registrations to another member. Any thread. */
    default void endSoon() {}
}
