// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import java.util.random.RandomGenerator;

/** How long a client waits before its next attempt to connect, in milliseconds. Loop only. */
final class ReconnectDelays {
    /** The longest delay while the grace period runs. The usual ones could outlast it after a short outage. */
    private static final long URGENT_MAX_MS = 500;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final Backoff usual;
    private final Backoff urgent;
    private int attempt;
    private int unreachable;

    /** What is left of the grace period after the delays so far. */
    private long graceLeftMs;

    /** Resets the number of attempts when a session has lasted, not before: a server may end every session at once. */
    private EventLoop.Timer steady = () -> {};

    ReconnectDelays(EventLoop loop, RandomGenerator random) {
        this.loop = loop;
        this.random = random;
        usual = new Backoff(Connector.RECONNECT_FIRST_MS, Connector.RECONNECT_MAX_MS, random);
        urgent = new Backoff(Connector.RECONNECT_FIRST_MS, URGENT_MAX_MS, random);
    }

    void onConnected(long gracePeriodMs) {
        graceLeftMs = gracePeriodMs;
        unreachable = 0;
        steady.cancel();
        steady = loop.schedule(Connector.RECONNECT_MAX_MS, () -> attempt = 0);
    }

    boolean isFirstAttempt() {
        return attempt == 0 && unreachable == 0;
    }

    /** After a server has ended or rejected a session, and has asked for a delay or for 0. */
    long afterEnd(long requestedMs) {
        steady.cancel();
        return usual.delayMs(attempt++, requestedMs);
    }

    /** After an attempt that has reached no server, and so has put no load on one. */
    long afterUnreachable() {
        if (graceLeftMs <= 0) {
            return afterEnd(0);
        }
        long delayMs = urgent.delayMs(++unreachable);
        graceLeftMs -= delayMs;
        return delayMs;
    }

    /** The client moves to another server at once, unless the servers send it to each other repeatedly. */
    long beforeMove() {
        return attempt++ == 0 ? 0 : usual.delayMs(attempt);
    }

    /** Before the client returns to its only server, which has asked it to leave for this time. */
    long beforeReturn(long requestedMs) {
        long leastMs = Math.min(Math.max(requestedMs, 0), Backoff.MAX_REQUESTED_MS);
        return leastMs + random.nextLong(leastMs / 2 + 1) + usual.delayMs(attempt++);
    }

    void close() {
        steady.cancel();
    }
}
