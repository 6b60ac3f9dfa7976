// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import io.roster.server.outcome.RegistryException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory for requests on all connections of a port: for what has arrived of them, and for their decoded form until
 * they are answered. Small requests are always accepted, so that other clients can still register and send heartbeats
 * when the budget is used up. Long ones leave room for short ones, so that few callers cannot keep all others out.
 *
 * <p>Requests whose caller is not known yet may use only a part of it. Otherwise anybody could keep all others out. Thread:
 * any.
 */
public final class PartialMessageBudget {

    /** Messages up to this size are always accepted; each call needs about as much memory anyway. */
    public static final int SMALL_BYTES = 4_096;

    /** The longest request of a caller without credentials. */
    public static final int PUBLIC_BYTES = 64 << 10;

    /**
     * For all requests whose caller is not known yet. Some Nacos clients send their credentials only among the parameters of a
     * form or within a gRPC message, so the longest configuration must fit.
     */
    public static final int UNKNOWN_BYTES = 16 << 20;

    /** The most that a short request needs: its bytes and their decoded form. */
    private static final int SHORT_BYTES = 2 * PUBLIC_BYTES;

    /** Short requests of unknown callers may use this in addition to {@link #UNKNOWN_BYTES}. */
    private static final int SHORT_UNKNOWN_BYTES = 4 << 20;

    /** Long requests leave this part of the budget to short ones. */
    private static final int SHORT_PART = 4;

    private static final long RETRY_AFTER_MS = 1_000;

    private final AtomicLong used = new AtomicLong();

    /** The part of {@link #used} that belongs to unknown callers. */
    private final AtomicLong unknown = new AtomicLong();

    private final long maxBytes;

    /** Creates an unused budget. */
    public PartialMessageBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Reserves memory for the next part of a message.
     *
     * @param bytes the size of the part
     * @param before the bytes that were reserved for the same message before
     * @param isKnown whether the server knows the caller
     * @return false if the budget is used up; then nothing was reserved
     */
    public boolean reserve(long bytes, long before, boolean isKnown) {
        boolean isSmall = before + bytes <= SMALL_BYTES;
        boolean isShort = before + bytes <= SHORT_BYTES;
        if (used.addAndGet(bytes) > (isShort ? maxBytes : maxBytes - maxBytes / SHORT_PART) && !isSmall) {
            used.addAndGet(-bytes);
            return false;
        }
        int maxUnknown = isShort ? UNKNOWN_BYTES + SHORT_UNKNOWN_BYTES : UNKNOWN_BYTES;
        if (!isKnown && unknown.addAndGet(bytes) > maxUnknown && !isSmall) {
            release(bytes, bytes);
            return false;
        }
        return true;
    }

    /**
     * Releases memory.
     *
     * @param ofUnknown the part of it that was reserved for an unknown caller
     */
    public void release(long bytes, long ofUnknown) {
        used.addAndGet(-bytes);
        if (ofUnknown > 0) {
            unknown.addAndGet(-ofUnknown);
        }
    }

    /** The caller of a request is known now: its memory no longer counts as that of unknown callers. */
    public void becomeKnown(long bytes) {
        unknown.addAndGet(-bytes);
    }

    /** The error if {@link #reserve} returns false. */
    public RegistryException refusal(boolean isKnown) {
        return RegistryException.exhausted(
                        isKnown
                                ? "max-partial-message-bytes: " + maxBytes + " reached; try again later"
                                : "too many long requests without known credentials; send them in a header, or try"
                                        + " again later")
                .retryAfter(RETRY_AFTER_MS);
    }

    /** The reserved bytes. */
    public long usedBytes() {
        return used.get();
    }
}
