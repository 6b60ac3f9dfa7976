// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import io.roster.server.outcome.RegistryException;

/** The two limits of a response that grows with stored data. All servers of a process share its memory. */
public final class ResponseSize {

    /**
     * Up to this size, a list is encoded once on the heap and shared. A larger one is encoded for each response, into
     * buffers that {@link UnreadResponses} counts. Each event loop and HTTP thread can encode a list at the same time.
     */
    public static final int SHARED_BYTES = partOfHeap(32);

    /** A response waits in direct memory, which the JVM limits to the size of the heap by default. */
    public static final int MAX_BYTES = partOfHeap(2);

    private ResponseSize() {}

    /** The error for a response above {@link #MAX_BYTES}. A retry does not help. */
    public static RegistryException tooLarge() {
        return RegistryException.exhausted("bytes of a response", MAX_BYTES, "request less at once, or raise the heap");
    }

    private static int partOfHeap(int parts) {
        return (int) Math.min(Runtime.getRuntime().maxMemory() / parts, 2_000_000_000);
    }
}
