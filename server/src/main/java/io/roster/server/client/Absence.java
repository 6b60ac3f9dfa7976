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
 * listed. Thread: any; the loop that applies the {@link EvictionRule} writes it.
 */
public final class Absence {

    private final Cause cause;
    private final long sinceMs;
    private volatile @Nullable Verdict verdict;
    private volatile long runningMs;
    private volatile boolean isOverdue;
    private volatile Ports ports = Ports.UNKNOWN;

    /** Creates an absence that has begun at a time on the server's monotonic clock. */
    public Absence(Cause cause, long sinceMs) {
        this.cause = cause;
        this.sinceMs = sinceMs;
    }

    public Cause cause() {
        return cause;
    }

    public long sinceMs() {
        return sinceMs;
    }

    /** The latest decision, or null before the first one. */
    public @Nullable Verdict verdict() {
        return verdict;
    }

    /** How much longer self-preservation keeps the client's instances because it still runs; 0 if it does not run. */
    public long runningMs() {
        return runningMs;
    }

    /** Whether the client would have been evicted if this server had not been in the minority. */
    public boolean isOverdue() {
        return isOverdue;
    }

    /** The result of the probes on which the latest decision was based. */
    public Ports ports() {
        return ports;
    }

    public void update(Verdict latest, Ports probed, long keptRunningMs) {
        ports = probed;
        verdict = latest;
        if (latest.reason() == Reason.MINORITY) {
            isOverdue = true;
        }
        runningMs = keptRunningMs;
    }
}
