// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import java.util.List;

/**
 * Decides how many clients a server asks to connect to other servers of its cluster. After the restart of a server, its
 * former clients are on the others. Stateless; thread: any.
 */
final class StreamBalance {

    /** A server with this many times the average, and {@link #MIN_SURPLUS} more, gives some of its streams away. */
    private static final double TOLERANCE = 1.1;

    private static final int MIN_SURPLUS = 10;

    /** One of this many surplus clients is asked each second, so that the other servers do not get all of them at once. */
    private static final int PART_PER_SECOND = 50;

    private StreamBalance() {}

    /**
     * How many clients should leave a server within the next second.
     *
     * @param own its gRPC streams
     * @param others the gRPC streams of each other server
     */
    static int leaving(int own, List<Integer> others) {
        double average = (own + others.stream().mapToLong(Integer::intValue).sum()) / (1.0 + others.size());
        return own <= average * TOLERANCE + MIN_SURPLUS ? 0 : (int) Math.max(1, (own - average) / PART_PER_SECOND);
    }
}
