// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.loop.EventLoop;

/**
 * Knows whether this server was paused and has not caught up with the others. Consumers that have polled another member
 * meanwhile must not get its old lists. Written by the loop of the links; any thread may ask.
 */
final class PauseRecovery {

    /** If the others do not answer within this time, the old lists are the best there are. */
    private static final long MOST_MS = 5_000;

    private final EventLoop loop;
    private final Links links;
    private volatile long ranAtMs;
    private volatile long behindUntilMs = Long.MIN_VALUE;

    PauseRecovery(EventLoop loop, Links links) {
        this.loop = loop;
        this.links = links;
        this.ranAtMs = loop.nowMs();
    }

    /** True from the first moment after a pause, when requests have piled up and no check has run yet. */
    boolean isBehind() {
        long nowMs = loop.nowMs();
        return nowMs - ranAtMs >= Link.SILENCE_MS || nowMs < behindUntilMs;
    }

    /** The checks begin. */
    void start() {
        ranAtMs = loop.nowMs();
    }

    void check() {
        long nowMs = loop.nowMs();
        if (nowMs - ranAtMs >= Link.SILENCE_MS) {
            behindUntilMs = nowMs + MOST_MS;
        }
        ranAtMs = nowMs;
        if (nowMs < behindUntilMs) {
            var unused = links.catchUp().thenAccept(hasAll -> {
                if (hasAll) {
                    behindUntilMs = Long.MIN_VALUE;
                }
            });
        }
    }
}
