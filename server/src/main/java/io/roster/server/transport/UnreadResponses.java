// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Principal;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory for responses that clients have not read: for each connection, for each account and for all ports.
 * Without this limit, a client that requests long lists and does not read them could fill the memory. Small amounts are not
 * counted; each protocol decides which.
 *
 * <p>Large responses leave a part of their account's share to others. One response at a time may exceed the limits, as the
 * overdraft. So a response of any size can be sent, and it takes no memory from other clients.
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

    private static final String SETTING = "max-unread-bytes";
    private static final String REMEDY = "read earlier responses, or try again later";
    private static final long RETRY_AFTER_MS = 1_000;

    static final int SLOW_SECONDS = 10;

    /** How often slow consumers are searched while the memory is used up. */
    private static final long SEARCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** One connection may use this part of the memory. */
    private static final int PARTS = 4;

    /** A response above this size is large. */
    static final int LARGE_BYTES = 256 << 10;

    /** Large responses leave this part of what their account can use. */
    private static final int PART_OF_OTHERS = 8;

    /** Tasks of one queue that one released response wakes; more would mostly find that there is no room again. */
    private static final int WOKEN_AT_ONCE = 32;

    private final long maxBytes;
    private final Budget budget;
    private final LongSupplier nanoTime;
    private final AtomicLong searchedAt;
    private final Set<Connection> holding = ConcurrentHashMap.newKeySet();
    private final RejectionCounter disconnected;

    /** The connection that has the overdraft, or null. */
    private final AtomicReference<@Nullable Connection> overdrawn = new AtomicReference<>();

    /** A task waits only behind those that need the same room. */
    private final ConcurrentMap<Room, Queue<Waiter>> waiting = new ConcurrentHashMap<>();

    /** What long requests leave of {@link #maxBytes} to large responses. */
    private volatile long availableBytes;

    private record Room(String account, boolean isLarge) {}

    private record Waiter(long bytes, Runnable task) {}

    /**
     * @param maxBytes for all connections; one connection gets a quarter of it, but always one response
     * @param share see {@link Budget}
     * @param nanoTime a monotonic clock
     */
    public UnreadResponses(long maxBytes, double share, LongSupplier nanoTime) {
        this.maxBytes = maxBytes;
        this.budget = new Budget(SETTING, maxBytes, share, REMEDY);
        this.availableBytes = maxBytes;
        this.nanoTime = nanoTime;
        this.searchedAt = new AtomicLong(nanoTime.getAsLong());
        this.disconnected = new RejectionCounter(log, "connections closed because of unread responses", nanoTime);
    }

    /** Creates an object without limits, for servers without ports. */
    public static UnreadResponses unlimited() {
        return new UnreadResponses(Long.MAX_VALUE, 1, System::nanoTime);
    }

    /**
     * Starts to count the responses of one connection.
     *
     * @param account empty for an anonymous client
     * @param client the client's address, for the log
     * @param close closes the connection, on any thread, without waiting for the client to read
     */
    public Connection connection(String account, String client, Runnable close) {
        return new Connection(account, client, close);
    }

    /** Anonymous clients share like one account. */
    static String caller(String account) {
        return account.isEmpty() ? Principal.ANONYMOUS.name() : account;
    }

    /** The use by account, without the overdraft. */
    public Budget budget() {
        return budget;
    }

    /** The error for a response that there is no memory for. */
    public RegistryException refusal() {
        return RegistryException.exhausted(SETTING, maxBytes, REMEDY).retryAfter(RETRY_AFTER_MS);
    }

    /** The memory of all counted responses. */
    public long usedBytes() {
        Connection above = overdrawn.get();
        return budget.used() + (above == null ? 0 : above.overdraft);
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
        return (double) budget.used() / maxBytes;
    }

    /** Sets the share of the limit that long requests use. After lowering it, call {@link #wakeIfRoom}. */
    void leaveToRequests(double share) {
        availableBytes = maxBytes - (long) (share * maxBytes);
    }

    void wakeIfRoom() {
        wakeIfRoom(WOKEN_AT_ONCE);
    }

    private void wakeIfRoom(int most) {
        if (!waiting.isEmpty()) {
            waiting.forEach((room, waiters) -> wakeIfRoom(room, waiters, most));
        }
    }

    private void wakeIfRoom(Room room, Queue<Waiter> waiters, int most) {
        for (int i = 0; i < most; i++) {
            Waiter first = waiters.peek();
            if (first == null || !hasRoomFor(room.account(), first.bytes())) {
                break;
            }
            if (waiters.remove(first)) {
                first.task().run();
            }
        }
        waiting.computeIfPresent(room, (same, left) -> left.isEmpty() ? null : left);
    }

    /** Called when the memory does not suffice for a response or a request. */
    void closeSlowConsumersIfFull() {
        long now = nanoTime.getAsLong();
        long before = searchedAt.get();
        if (now - before >= SEARCH_NANOS && searchedAt.compareAndSet(before, now)) {
            closeSlowConsumers(TimeUnit.SECONDS.toMillis(SLOW_SECONDS));
        }
    }

    private boolean hasRoomFor(String caller, long bytes) {
        return overdrawn.get() == null || fits(caller, bytes, bytes);
    }

    /** Whether the budget has room for more bytes of a response, which then has a size. */
    private boolean fits(String caller, long more, long size) {
        if (size <= LARGE_BYTES) {
            return budget.fits(caller, more);
        }
        return budget.fits(caller, more + budget.maxOf(caller) / PART_OF_OTHERS)
                && more <= availableBytes - budget.used();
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
        private volatile String caller;
        private volatile long bytes;

        /** The part of {@link #bytes} that the budget does not count. */
        private volatile long overdraft;

        private volatile long progressAt;

        /** Whether it is in {@link #holding}. */
        private boolean isHolding;

        /** Tasks that wait until this connection has read more; others wait in {@link UnreadResponses#waiting}. */
        private final Queue<Runnable> waitingHere = new ConcurrentLinkedQueue<>();

        private Connection(String account, String client, Runnable close) {
            this.caller = caller(account);
            this.client = client;
            this.close = close;
        }

        /** Charges another account from now on. */
        public synchronized void moveTo(String account) {
            budget.move(caller, caller(account), bytes - overdraft);
            caller = caller(account);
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

        /** Whether another response of this size may be sent. */
        public boolean hasRoom(long size) {
            if (hasUsedItsPart()) {
                return false;
            }
            if (hasRoomFor(caller, size)) {
                return true;
            }
            closeSlowConsumersIfFull();
            return false;
        }

        /** Counts a further part of this connection's only response, unless other responses have used up the memory. */
        public boolean tryGrow(int more) {
            if (grow(more)) {
                return true;
            }
            closeSlowConsumersIfFull();
            return false;
        }

        private synchronized boolean grow(int more) {
            if (overdraft == 0 && fits(caller, more, bytes + more)) {
                budget.count(caller, more);
            } else if (overdraft > 0 || overdrawn.compareAndSet(null, this)) {
                // The whole response becomes the overdraft.
                budget.count(caller, overdraft - bytes);
                overdraft = bytes + more;
            } else {
                return false;
            }
            hold(more);
            return true;
        }

        private boolean hasUsedItsPart() {
            return bytes > 0 && bytes >= maxBytes / PARTS;
        }

        /** A response waits until the client reads it. */
        public synchronized void add(long more) {
            if (!fits(caller, more, more) && overdrawn.compareAndSet(null, this)) {
                overdraft = more;
            } else {
                budget.count(caller, more);
            }
            hold(more);
        }

        private synchronized void hold(long more) {
            if (bytes == 0) {
                progressAt = nanoTime.getAsLong();
            }
            if (!isHolding) {
                isHolding = true;
                holding.add(this);
            }
            bytes += more;
        }

        /** The client has read a response, or its call has ended. */
        public void remove(long fewer) {
            if (fewer == 0) {
                return;
            }
            synchronized (this) {
                progressAt = nanoTime.getAsLong();
                bytes -= fewer;
                long repaid = Math.min(fewer, overdraft);
                budget.count(caller, repaid - fewer);
                overdraft -= repaid;
                if (repaid > 0 && overdraft == 0) {
                    overdrawn.set(null);
                }
            }
            passRoomOn(WOKEN_AT_ONCE);
        }

        /**
         * Runs a task once when there may be room for a response of this size. It runs on any thread, perhaps within this
         * call, and must only post its work. After the work, {@link #passRoomOn} must be called.
         */
        public void whenRoom(long size, Runnable task) {
            if (hasUsedItsPart()) {
                waitingHere.add(task);
            } else {
                waiting.compute(new Room(caller, size > LARGE_BYTES), (room, present) -> {
                    Queue<Waiter> waiters = present == null ? new ConcurrentLinkedQueue<>() : present;
                    waiters.add(new Waiter(size, task));
                    return waiters;
                });
            }
            // The room may have come since the caller has looked.
            passRoomOn();
        }

        /** Wakes the next task if there is room. */
        public void passRoomOn() {
            passRoomOn(1);
        }

        private void passRoomOn(int most) {
            wakeIfRoom(most);
            if (!hasUsedItsPart()) {
                wake(waitingHere, most);
            }
        }
    }
}
