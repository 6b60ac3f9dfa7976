// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.client.EvictionRule.Cause;
import io.roster.server.client.EvictionRule.Ports;
import io.roster.server.client.EvictionRule.Reason;
import io.roster.server.client.EvictionRule.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * One period in which a client is missing. It ends when the client returns, and outlasts a client whose instances stay
 * listed. Each verdict of the {@link EvictionRule} can move it on, but never back:
 *
 * <pre>
 *   AWAITED ---> RUNNING ---> EVICTED
 *      '-------------------------^
 * </pre>
 *
 * <p>Thread: any; guarded by this object's monitor. All times are on the server's monotonic clock.
 */
public final class Absence {

    private static final long NEVER = Long.MAX_VALUE;

    /** How far an absence has come. */
    public enum State {
        /** The client has time to return, unless it has crashed. */
        AWAITED,
        /** That time is over. Its instances stay for a while, because their ports accept connections. */
        RUNNING,
        /** Its instances were released. Self-preservation may still hold them: see {@link Absence#beginLastWait}. */
        EVICTED
    }

    private final Cause cause;
    private final long sinceMs;
    private final long heardMs;

    private State state = State.AWAITED;
    private @Nullable Verdict verdict;
    private Ports ports = Ports.UNKNOWN;
    private boolean isOverdue;

    /** When it left {@link State#AWAITED}. */
    private long lateSinceMs = NEVER;

    /** By how much an outage has prolonged the client's time. */
    private long prolongedMs;

    /** The deadline of the last wait, once that has begun. */
    private long deadlineMs = NEVER;

    /** Creates an absence that begins with the client's last message. */
    public Absence(Cause cause, long sinceMs) {
        this(cause, sinceMs, sinceMs);
    }

    /** Creates an absence that the server has noticed some time after the client's last message. */
    public Absence(Cause cause, long sinceMs, long heardMs) {
        this.cause = cause;
        this.sinceMs = sinceMs;
        this.heardMs = heardMs;
    }

    public Cause cause() {
        return cause;
    }

    public long sinceMs() {
        return sinceMs;
    }

    /** The last moment at which the client is known to have run. */
    public long heardMs() {
        return heardMs;
    }

    public synchronized State state() {
        return state;
    }

    /** The latest decision, or null before the first one. */
    public synchronized @Nullable Verdict verdict() {
        return verdict;
    }

    /** The result of the probes on which the latest decision was based. */
    public synchronized Ports ports() {
        return ports;
    }

    /** Whether the client would have been evicted if this server had not been in the minority. */
    public synchronized boolean isOverdue() {
        return isOverdue;
    }

    /** How long ago the client stopped being {@linkplain State#AWAITED awaited}; 0 while it is. */
    public synchronized long lateMs(long nowMs) {
        return nowMs - Math.min(nowMs, lateSinceMs);
    }

    /** Takes the next decision. */
    public synchronized void update(Verdict latest, Ports probed, long nowMs) {
        verdict = latest;
        ports = probed;
        isOverdue |= latest.reason() == Reason.MINORITY;
        State next = latest.reason().state();
        if (next != State.AWAITED && state != State.EVICTED) {
            lateSinceMs = Math.min(lateSinceMs, nowMs);
            state = next;
        }
    }

    /** An outage keeps the client this much longer than the other rows of the rule would. */
    public synchronized void prolong(long ms) {
        prolongedMs = Math.max(0, ms);
    }

    /**
     * Self-preservation would let the client's instances go. While their ports accept connections, they first get what
     * an outage has left of the window. Only the first call counts.
     */
    public synchronized void beginLastWait(long nowMs, long windowMs) {
        if (deadlineMs == NEVER) {
            deadlineMs = nowMs + windowMs - prolongedMs;
        }
    }

    /** Whether the {@linkplain #beginLastWait last wait} keeps the instances. */
    public synchronized boolean isInLastWait(long nowMs) {
        return ports == Ports.ACCEPT && deadlineMs != NEVER && nowMs < deadlineMs;
    }
}
