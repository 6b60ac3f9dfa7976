// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/** How much a connection of the main port reads at once: more after each full read, up to a maximum. Confined to its loop. */
final class ReadSize extends DefaultMaxMessagesRecvByteBufAllocator {

    private static final int LEAST = 512;

    /** Bounds what a connection has read while an earlier request is answered. */
    private int most = 4_096;

    private int next = 2 * LEAST;

    ReadSize() {
        // As on the gRPC port. With one read in each turn of a busy loop, a body of 100 KB would need 25 turns.
        // The reads end as soon as a request has to wait.
        maxMessagesPerRead(16);
    }

    /** HTTP/2 has a flow control of its own. */
    void useHttp2() {
        most = 64 << 10;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return next;
            }

            @Override
            public void lastBytesRead(int bytes) {
                if (bytes == attemptedBytesRead()) {
                    next = Math.min(most, 4 * next);
                } else if (bytes > 0 && bytes < next / 4) {
                    next = Math.max(LEAST, next / 2);
                }
                super.lastBytesRead(bytes);
            }
        };
    }
}
