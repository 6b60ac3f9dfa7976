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
 * listed.
 *
 * <p>Thread: any; guarded by this object's monitor. All times are on the server's monotonic clock.
 */
public final class Absence {

    private final Cause cause;
    private final long sinceMs;
    private final long heardMs;

    private @Nullable Verdict verdict;
    private Ports ports = Ports.UNKNOWN;
    private boolean isOverdue;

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

    /** Takes the next decision. */
    public synchronized void update(Verdict latest, Ports probed) {
        verdict = latest;
        ports = probed;
        isOverdue |= latest.reason() == Reason.MINORITY;
    }
}
