// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import com.google.common.math.LongMath;
import io.roster.server.client.ClientNetwork;
import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;

/**
 * Limits the memory for requests on all ports: for what has arrived of them, and for their decoded form until they are
 * answered. Each account gets a share of what the others leave. Long requests leave room for short ones. Small ones are
 * left to {@link ConnectionMemory}, so that clients can still register and send heartbeats when the budget is used up.
 *
 * <p>Long requests share their memory with {@link UnreadResponses}: the share of its limit that one side uses is missing
 * from the limit of the other. Neither starves: responses keep the quarter that long requests leave, and one long request
 * is always accepted.
 *
 * <p>Requests whose caller is not known yet are charged to their address, and all of them may use only a part of the budget.
 * Thread: any.
 */
public final class PartialMessageBudget {

    /** Messages up to this size are not counted; each call needs about as much memory anyway. */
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

    /** A caller that uses no more than this part of the budget can also send long requests when others have stalled. */
    private static final int MODEST_PART = 16;

    /** No decoder passes more on. A longer request consists of escapes, or is rejected. */
    private static final int MAX_DECODED_BYTES = 11 << 20;

    /** Results up to this size are not counted, so that usual reads succeed while the budget is used up. */
    private static final int SMALL_RESULT_BYTES = 256 << 10;

    private static final String SETTING = "max-partial-message-bytes";
    private static final long RETRY_AFTER_MS = 1_000;

    private final Budget budget;

    /** The bytes that have arrived from unknown callers, by address. */
    private final Budget unknown = new Budget("", UNKNOWN_BYTES + SHORT_UNKNOWN_BYTES, Budget.MOST, "");

    private final long maxBytes;
    private final long maxLongBytes;

    /** A long request that needs more than {@link #maxLongBytes}, up to this, takes them all. */
    private final long maxOfOneBytes;

    /** The most that one request reserves: what a lone caller can get. */
    private final long maxReservedBytes;

    private final UnreadResponses responses;

    /** The part of the used bytes that belongs to long requests. Guarded by this. */
    private long longBytes;

    /** Creates an unused budget without shares. */
    public PartialMessageBudget(long maxBytes, UnreadResponses responses) {
        this(maxBytes, 1, responses, false);
    }

    /**
     * @param share see {@link Budget}
     * @param isConfigured whether an operator has chosen the size. Up to release 0.4, a request counted twice and not
     *     three times; what fitted then must still fit.
     */
    public PartialMessageBudget(long maxBytes, double share, UnreadResponses responses, boolean isConfigured) {
        this.budget = new Budget(SETTING, maxBytes, share, "try again later");
        this.maxBytes = maxBytes;
        this.maxLongBytes = maxBytes - maxBytes / SHORT_PART;
        this.maxOfOneBytes = isConfigured ? LongMath.saturatedAdd(maxLongBytes, maxLongBytes / 2) : maxLongBytes;
        this.maxReservedBytes = Math.min(Math.max(SHORT_BYTES, maxLongBytes), (long) (share * maxBytes));
        this.responses = responses;
    }

    /**
     * The memory for a request of this length until it is answered. A long one has a content, which waits for the disk as
     * a string, as bytes and as a command.
     */
    private static long memoryFor(long length) {
        if (length <= SMALL_BYTES) {
            return length;
        }
        return length <= PUBLIC_BYTES ? 2 * length : length + 2 * Math.min(length, MAX_DECODED_BYTES);
    }

    /**
     * Checks that a request fits when it is the only one.
     *
     * @param elementBytes see {@link Reservation#onDecoding}
     * @throws RegistryException RESOURCE_EXHAUSTED, without a time to try again
     */
    public void checkFits(long length, long elementBytes) {
        checkMemory(memoryFor(length) + elementBytes);
    }

    private void checkMemory(long bytes) {
        if (bytes > SMALL_BYTES && bytes > (bytes <= SHORT_BYTES ? maxBytes : maxOfOneBytes)) {
            throw RegistryException.exhausted("the request is too large for this server: it needs more memory than "
                    + SETTING + " (" + maxBytes + ") allows for one request. Send less, or give the server a larger"
                    + " heap, from which the default of this setting is derived");
        }
    }

    /** Begins to count one request, for anonymous clients until another caller is named. */
    public Reservation newReservation() {
        return new Reservation();
    }

    /** The reserved bytes. */
    public long usedBytes() {
        return budget.used();
    }

    /** The use by account, and by address for unknown callers. */
    public Budget budget() {
        return budget;
    }

    private synchronized boolean grow(String caller, long from, long to) {
        if (!budget.fits(caller, to - from) || (to > SHORT_BYTES && !hasRoomForLong(caller, from, to))) {
            return false;
        }
        budget.count(caller, to - from);
        if (to > SHORT_BYTES) {
            addLong(to - ofLong(from));
        }
        return true;
    }

    private boolean hasRoomForLong(String caller, long from, long to) {
        double ofResponses = longBytes == ofLong(from) ? 0 : responses.usedShare() * maxBytes;
        return budget.used() + to - from + ofResponses <= maxLongBytes
                || budget.used(caller) + to - from <= maxBytes / MODEST_PART;
    }

    /** What a reservation adds to {@link #longBytes}. */
    private static long ofLong(long reserved) {
        return reserved > SHORT_BYTES ? reserved : 0;
    }

    private synchronized void addLong(long bytes) {
        longBytes += bytes;
        responses.leaveToRequests((double) longBytes / maxBytes);
    }

    /** The memory of one request. It only grows, until it is released. Thread: any. */
    public final class Reservation {

        /** Guarded by this, like the next fields. */
        private long reserved;

        private long arrived;
        private String caller = UnreadResponses.caller("");
        private boolean isKnown = true;

        /** What this request counts in {@link #unknown}. */
        private long ofUnknown;

        private Reservation() {}

        /** Charges an authenticated account from now on; with an empty name, the anonymous clients that are allowed. */
        public synchronized void chargeAccount(String account) {
            moveTo(UnreadResponses.caller(account));
            isKnown = true;
        }

        /** Charges the address of a caller that is not known yet. */
        public synchronized void chargeAddress(String host) {
            // No account has a space in its name.
            moveTo("address " + ClientNetwork.of(host));
            isKnown = false;
        }

        private void moveTo(String next) {
            if (!next.equals(caller)) {
                releaseUnknown();
                budget.move(caller, next, reserved);
                caller = next;
            }
        }

        /**
         * Counts further bytes of the request. A long one of a known caller counts with its decoded form from the start:
         * so few arrive at once, in direct memory or on the heap, and those are not rejected at their end.
         *
         * @throws RegistryException RESOURCE_EXHAUSTED; with a time to try again unless the request can never fit
         */
        public void onArrival(long bytes) {
            growTo(count(bytes));
        }

        /** Returns the memory that the request needs now. */
        private synchronized long count(long bytes) {
            long length = arrived + bytes;
            if (!isKnown && length > SMALL_BYTES) {
                growUnknownTo(length);
            }
            arrived = length;
            return isKnown && length > PUBLIC_BYTES ? memoryFor(length) : length;
        }

        private void growUnknownTo(long length) {
            long more = length - ofUnknown;
            if (!unknown.fits(caller, more) || (length > SHORT_BYTES && unknown.used() + more > UNKNOWN_BYTES)) {
                throw RegistryException.exhausted(
                                "too many large requests without known credentials; send them in a header, or try"
                                        + " again later")
                        .retryAfter(RETRY_AFTER_MS);
            }
            unknown.count(caller, more);
            ofUnknown = length;
        }

        /**
         * Reserves the memory for the decoded form; see {@link #onArrival}.
         *
         * @param length the length of the request after decompression
         * @param elementBytes what its many small elements need in addition
         */
        public void onDecoding(long length, long elementBytes) {
            growTo(memoryFor(length) + elementBytes);
        }

        /**
         * Reserves further memory for data that waits to be encoded as the response. Alone, any amount fits.
         *
         * @throws RegistryException RESOURCE_EXHAUSTED, with a time to try again
         */
        public void onResult(long bytes) {
            if (bytes > SMALL_RESULT_BYTES) {
                growTo(Math.min(reservedBytes() + bytes, maxLongBytes / 2));
            }
        }

        private synchronized long reservedBytes() {
            return reserved;
        }

        private void growTo(long bytes) {
            if (bytes > SMALL_BYTES && !tryGrowTo(bytes)) {
                if (bytes > SHORT_BYTES) {
                    responses.closeSlowConsumersIfFull();
                }
                throw RegistryException.exhausted(SETTING + ": limit of " + maxBytes + " reached; try again later")
                        .retryAfter(RETRY_AFTER_MS);
            }
        }

        private synchronized boolean tryGrowTo(long needed) {
            checkMemory(needed);
            long bytes = Math.min(needed, maxReservedBytes);
            if (bytes <= reserved) {
                return true;
            }
            boolean hasGrown = grow(caller, reserved, bytes);
            if (hasGrown) {
                reserved = bytes;
            }
            return hasGrown;
        }

        private void releaseUnknown() {
            unknown.count(caller, -ofUnknown);
            ofUnknown = 0;
        }

        /** Releases all memory. The reservation can be used again. */
        public void release() {
            long bytes;
            synchronized (this) {
                releaseUnknown();
                budget.count(caller, -reserved);
                bytes = reserved;
                reserved = 0;
                arrived = 0;
            }
            if (bytes > SHORT_BYTES) {
                addLong(-bytes);
                responses.wakeIfRoom();
            }
        }
    }
}
