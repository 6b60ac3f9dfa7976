// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.concurrent.CompletableFuture;

/**
 * Tells whether this server's durable data is current: whether it has every change that any member had acknowledged at
 * some moment. Only a quorum can confirm that. Thread: any; does not block.
 */
public interface ReadIndex {

    /** For a server that shares no durable data with others. */
    ReadIndex ALWAYS_CURRENT = new ReadIndex() {

        @Override
        public CompletableFuture<Void> whenCurrent() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Boolean> beforeRead() {
            return CompletableFuture.completedFuture(false);
        }

        @Override
        public long mark() {
            return 0;
        }

        @Override
        public boolean isCurrentAt(long mark) {
            return true;
        }

        @Override
        public long staleMs() {
            return 0;
        }
    };

    /**
     * Completes, maybe on an event loop, when this server has every change that was acknowledged before this call. Fails
     * with UNAVAILABLE if no quorum confirms that within some seconds.
     */
    CompletableFuture<Void> whenCurrent();

    /**
     * As {@link #whenCurrent}, for a read that must stay available: it never fails, takes at most 200 ms, and does not
     * wait if this server {@link #mayBeStale may be stale} already.
     *
     * @return whether the response must be marked as stale
     */
    CompletableFuture<Boolean> beforeRead();

    /** Names the present moment. */
    long mark();

    /** Whether this server is known to have every change that was acknowledged before a {@link #mark}. */
    boolean isCurrentAt(long mark);

    /** How long ago this server was last known to be current; 0 if that is no longer ago than usual. */
    long staleMs();

    /** Whether reads should say that they may be stale. */
    default boolean mayBeStale() {
        return staleMs() > 0;
    }
}
