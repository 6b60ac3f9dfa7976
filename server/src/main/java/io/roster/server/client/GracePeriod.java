// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.loop.EventLoop;
import org.jspecify.annotations.Nullable;

/** The time that a client without a stream has to come back. Guarded by the client's monitor. */
final class GracePeriod {

    private final long startMs;
    private final long lengthMs;
    private EventLoop.@Nullable Timer timer;
    private boolean isOver;

    /** Whether it would have ended by now if this server were not in the minority. */
    volatile boolean isOverdue;

    GracePeriod(long startMs, long lengthMs) {
        this.startMs = startMs;
        this.lengthMs = lengthMs;
    }

    /** When the stream broke, on the server's monotonic clock. */
    long startMs() {
        return startMs;
    }

    long lengthMs() {
        return lengthMs;
    }

    /** The timer that ends the client; cancelled at once if the grace period is over already. */
    void timer(EventLoop.Timer running) {
        timer = running;
        if (isOver) {
            running.cancel();
        }
    }

    void end() {
        isOver = true;
        if (timer != null) {
            timer.cancel();
        }
    }
}
