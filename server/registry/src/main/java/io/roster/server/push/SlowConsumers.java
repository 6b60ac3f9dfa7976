// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Disconnects slow consumers: clients that do not read although messages wait for them. It measures the time in
 * health-check periods, so that pauses of the server itself do not count. Confined to the push loop, except for
 * {@link #disconnected} and {@link #count}.
 */
public final class SlowConsumers {

    private final Map<OutboundStream, Long> waitingMs = new HashMap<>();
    private final AtomicLong disconnected = new AtomicLong();

    /** The size of {@link #waitingMs}, for other threads. */
    private volatile int count;

    SlowConsumers() {}

    /** A stream cannot take a message that waits for it. Calling it again has no effect. */
    public void add(OutboundStream stream) {
        waitingMs.putIfAbsent(stream, 0L);
        count = waitingMs.size();
    }

    /** A stream can take messages again, or has ended. */
    public void remove(OutboundStream stream) {
        if (!waitingMs.isEmpty()) {
            waitingMs.remove(stream);
            count = waitingMs.size();
        }
    }

    /** Lets time pass and ends the streams whose consumers have not read for {@code timeoutMs}. */
    public void pass(long elapsedMs, long timeoutMs) {
        waitingMs.replaceAll((stream, ms) -> ms + elapsedMs);
        List<OutboundStream> overdue = new ArrayList<>();
        waitingMs.forEach((stream, ms) -> {
            if (ms >= timeoutMs) {
                overdue.add(stream);
            }
        });
        for (OutboundStream stream : overdue) {
            remove(stream);
            disconnected.incrementAndGet();
            stream.disconnect("the client has not read for " + timeoutMs + " ms (slow-consumer-timeout)");
        }
    }

    /** How many streams have a slow consumer now. Any thread. */
    public int count() {
        return count;
    }

    /** How many streams were ended for a slow consumer, since the start. Any thread. */
    long disconnected() {
        return disconnected.get();
    }
}
