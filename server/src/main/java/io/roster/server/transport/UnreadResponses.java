// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import io.roster.server.outcome.RegistryException;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory for responses that clients have not read: for each connection and for all connections of all ports.
 * Without this limit, a client that requests long lists and does not read them could fill the memory. Small amounts are not
 * counted; each protocol decides which.
 *
 * <p>If the memory is used up, connections that have read nothing for {@value #SLOW_SECONDS} s are closed, so that
 * other clients do not wait for slow consumers.
 *
 * <p>Long requests use the same memory; see {@link PartialMessageBudget}.
 *
 * <p>Thread: any.
 */
public final class UnreadResponses {

    /** The amount that one stream or HTTP response may have without being counted: it needs as much memory anyway. */
    public static final int SMALL_BYTES = 4_096;

    private static final Logger log = LoggerFactory.getLogger(UnreadResponses.class);

    private static final long RETRY_AFTER_MS = 1_000;

    static final int SLOW_SECONDS = 10;

    /** How often slow consumers are searched while the memory is used up. */
    private static final long SEARCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** One connection may use this part of the memory. */
    private static final int PARTS = 4;

    /** Tasks that one released response wakes; more would mostly find that there is no room again. */
    private static final int WOKEN_AT_ONCE = 32;

    private final long maxBytes;
    private final LongSupplier nanoTime;
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong searchedAt;
    private final Set<Connection> holding = ConcurrentHashMap.newKeySet();
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final RejectionCounter disconnected;

    /** What long requests leave of {@link #maxBytes}. */
    private volatile long availableBytes;

    /**
     * @param maxBytes for all connections; one connection gets a quarter of it, but always one response
     * @param nanoTime a monotonic clock
     */
    public UnreadResponses(long maxBytes, LongSupplier nanoTime) {
        this.maxBytes = maxBytes;
        this.availableBytes = maxBytes;
        this.nanoTime = nanoTime;
        this.searchedAt = new AtomicLong(nanoTime.getAsLong());
        this.disconnected = new RejectionCounter(log, "connections closed because of unread responses", nanoTime);
    }

    /** Creates an object without limits, for servers without ports. */
    public static UnreadResponses unlimited() {
        return new UnreadResponses(Long.MAX_VALUE, System::nanoTime);
    }

    /**
     * Starts to count the responses of one connection.
     *
     * @param client the client's address, for the log
     * @param close closes the connection, on any thread, without waiting for the client to read
     */
    public Connection connection(String client, Runnable close) {
        return new Connection(client, close);
    }

    /** The error for a response that there is no memory for. */
    public RegistryException refusal() {
        return RegistryException.exhausted("max-unread-bytes", maxBytes, "read earlier responses, or try again later")
                .retryAfter(RETRY_AFTER_MS);
    }

    /** The memory of all counted responses. */
    public long usedBytes() {
        return used.get();
    }

    /** How many connections were closed, since the start. */
    public long disconnectedCount() {
        return disconnected.count();
    }

    /** Closes the connections that hold responses and have read nothing for a time. */
    public void closeSlowConsumers(long timeoutMs) {
        long now = nanoTime.getAsLong();
        for (Connection connection : holding) {
            if (connection.forgetIfEmpty()) {
                continue;
            }
            if (now - connection.progressAt >= TimeUnit.MILLISECONDS.toNanos(timeoutMs)) {
                disconnected.add(connection.client, "it has not read for " + timeoutMs + " ms");
                connection.close.run();
            }
        }
    }

    /** The share of the limit that responses use. */
    double usedShare() {
        return (double) used.get() / maxBytes;
    }

    /** Sets the share of the limit that long requests use. After lowering it, call {@link #wakeIfRoom}. */
    void leaveToRequests(double share) {
        availableBytes = maxBytes - (long) (share * maxBytes);
    }

    void wakeIfRoom() {
        if (!isFull()) {
            wake(waiting, WOKEN_AT_ONCE);
        }
    }

    /** Called when the memory does not suffice for a response or a request. */
    void closeSlowConsumersIfFull() {
        long now = nanoTime.getAsLong();
        long before = searchedAt.get();
        if (now - before >= SEARCH_NANOS && searchedAt.compareAndSet(before, now)) {
            closeSlowConsumers(TimeUnit.SECONDS.toMillis(SLOW_SECONDS));
        }
    }

    private boolean isFull() {
        return used.get() >= availableBytes;
    }

    /** Wakes some tasks; each of them wakes the next one if it leaves room. */
    private static void wake(Queue<Runnable> tasks, int most) {
        for (int i = 0; i < most; i++) {
            Runnable task = tasks.poll();
            if (task == null) {
                return;
            }
            task.run();
        }
    }

    /** The responses that one connection has not read. */
    public final class Connection {

        private final String client;
        private final Runnable close;
        private volatile long bytes;
        private volatile long progressAt;

        /** Whether it is in {@link #holding}. */
        private boolean isHolding;

        /** Tasks that wait until this connection has read more; others wait in {@link UnreadResponses#waiting}. */
        private final Queue<Runnable> waitingHere = new ConcurrentLinkedQueue<>();

        private Connection(String client, Runnable close) {
            this.client = client;
            this.close = close;
        }

        /**
         * Removes the connection from the searched ones if it holds no response; returns whether it did. Most connections
         * soon hold responses again, so this is not done after each response.
         */
        public synchronized boolean forgetIfEmpty() {
            if (bytes == 0) {
                isHolding = false;
                holding.remove(this);
            }
            return bytes == 0;
        }

        /** The error if {@link #hasRoom} is false. */
        public RegistryException refusal() {
            return UnreadResponses.this.refusal();
        }

        /** Whether another long response may be sent. */
        public boolean hasRoom() {
            if (hasUsedItsPart()) {
                return false;
            }
            if (!isFull()) {
                return true;
            }
            closeSlowConsumersIfFull();
            return false;
        }

        /** Counts a further part of this connection's only response, unless other responses have used up the memory. */
        public boolean tryGrow(int more) {
            if (used.get() - bytes >= availableBytes) {
                closeSlowConsumersIfFull();
                return false;
            }
            add(more);
            return true;
        }

        private boolean hasUsedItsPart() {
            return bytes > 0 && bytes >= maxBytes / PARTS;
        }

        /** A response waits until the client reads it. */
        public synchronized void add(long more) {
            if (bytes == 0) {
                progressAt = nanoTime.getAsLong();
            }
            if (!isHolding) {
                isHolding = true;
                holding.add(this);
            }
            bytes += more;
            used.addAndGet(more);
        }

        /** The client has read a response, or its call has ended. */
        public void remove(long fewer) {
            if (fewer == 0) {
                return;
            }
            synchronized (this) {
                progressAt = nanoTime.getAsLong();
                bytes -= fewer;
                used.addAndGet(-fewer);
            }
            passRoomOn(WOKEN_AT_ONCE);
        }

        /**
         * Runs a task once when there may be room again. It runs on any thread, perhaps within this call, and must only
         * post its work. After the work, {@link #passRoomOn} must be called.
         */
        public void whenRoom(Runnable task) {
            (hasUsedItsPart() ? waitingHere : waiting).add(task);
            // The room may have come since the caller has looked.
            passRoomOn();
        }

        /** Wakes the next task if there is room. */
        public void passRoomOn() {
            passRoomOn(1);
        }

        private void passRoomOn(int most) {
            if (!isFull()) {
                wake(waiting, most);
            }
            if (!hasUsedItsPart()) {
                wake(waitingHere, most);
            }
        }
    }
}
