// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Charges the connections of all ports, and their open requests, to the budget of the heap.
 *
 * <p>No connection is rejected, because only its requests show whether it is an operator's. It starts as an anonymous
 * connection, and is admitted with the first authorized request whose account has room for it. When anonymous clients
 * have used up their share, a new connection replaces the oldest ones that are not admitted.
 *
 * <p>Thread: any.
 */
public final class ConnectionMemory {

    private static final Logger log = LoggerFactory.getLogger(ConnectionMemory.class);

    /** Connections that are not admitted can always use this much, so that probes and operators reach a full server. */
    static final long RESERVED_BYTES = 1 << 20;

    /** Room for what a new connection needs until it is admitted, such as the session of a Nacos client. */
    static final long START_BYTES = 256 << 10;

    /** The open requests of an account can always use this much, so that its clients work on at its limit. */
    static final long RESERVED_REQUEST_BYTES = 2 << 20;

    /** So many connections with running requests are passed over in the search for one to close. */
    private static final int MAX_SPARED = 64;

    private final Budget heap;
    private final Budget requests;
    private final RejectionCounter closed;

    /** The connections that are not admitted, the oldest first. Guarded by itself. */
    private final Set<Charge> replaceable = new LinkedHashSet<>();

    private final AtomicLong replaceableBytes = new AtomicLong();

    /** Creates an object without connections. */
    public ConnectionMemory(Budget heap, LongSupplier nanoTime) {
        this.heap = heap;
        this.requests = heap.part("bytes of open requests", Long.MAX_VALUE, 1, "");
        this.closed = new RejectionCounter(log, "connections closed for lack of memory", nanoTime);
    }

    /** Creates an object without limits, for servers without ports. */
    public static ConnectionMemory unlimited() {
        return new ConnectionMemory(Budget.unlimited(), System::nanoTime);
    }

    /**
     * Counts a new connection. {@link Charge#start} and {@link Charge#end} must follow.
     *
     * @param bytes its memory without requests
     * @param client its peer, for the log
     * @param close closes it, on any thread
     */
    public Charge open(int bytes, Object client, Runnable close) {
        heap.count("", bytes);
        replaceableBytes.addAndGet(bytes);
        return new Charge(bytes, client, close);
    }

    /** How many connections were closed to make room, since the start. */
    public long closedCount() {
        return closed.count();
    }

    /** Frees twice the added memory at most, so that an excess shrinks, but no single step takes long. */
    private void makeRoom(long added) {
        long freed = 0;
        while (freed < 2 * added && replaceableBytes.get() > RESERVED_BYTES && !heap.fits("", START_BYTES)) {
            Charge oldest = takeOldest();
            if (oldest == null) {
                return;
            }
            freed += oldest.replace();
        }
    }

    private @Nullable Charge takeOldest() {
        synchronized (replaceable) {
            Charge oldest = replaceable.stream()
                    .limit(MAX_SPARED)
                    .filter(connection -> connection.running == 0)
                    .findFirst()
                    .or(() -> replaceable.stream().findFirst())
                    .orElse(null);
            replaceable.remove(oldest);
            return oldest;
        }
    }

    /** The memory of one connection. */
    public final class Charge {

        private final int ownBytes;
        private final Object client;
        private final Runnable close;

        /** Empty until it is admitted. Guarded by this, like the next fields. */
        private String account = "";

        private long requestBytes;
        private boolean hasEnded;
        private volatile boolean isAdmitted;

        /** Written by the loop of the connection. */
        private volatile int running;

        private Charge(int ownBytes, Object client, Runnable close) {
            this.ownBytes = ownBytes;
            this.client = client;
            this.close = close;
        }

        /** Makes room for the connection, which can be closed from now on. */
        public void start() {
            makeRoom(ownBytes);
            synchronized (this) {
                if (!isAdmitted && !hasEnded) {
                    synchronized (replaceable) {
                        replaceable.add(this);
                    }
                }
            }
        }

        /** Charges an account if that has room, unless the connection is admitted already. Returns whether it is now. */
        public boolean tryAdmit(String to) {
            return isAdmitted || admitIfRoom(to);
        }

        /**
         * The same for a connection that must stay open.
         *
         * @throws RegistryException RESOURCE_EXHAUSTED, with a time to try again
         */
        public void admit(String to) {
            if (!tryAdmit(to)) {
                throw heap.rejection(to);
            }
        }

        private synchronized boolean admitIfRoom(String to) {
            if (!isAdmitted && !hasEnded && heap.fits(to, ownBytes + requestBytes)) {
                heap.move("", to, ownBytes);
                requests.move("", to, requestBytes);
                account = to;
                isAdmitted = true;
                endReplaceable();
            }
            return isAdmitted;
        }

        private void endReplaceable() {
            replaceableBytes.addAndGet(-ownBytes - requestBytes);
            synchronized (replaceable) {
                replaceable.remove(this);
            }
        }

        /**
         * Counts memory of an open request.
         *
         * @throws RegistryException RESOURCE_EXHAUSTED, with a time to try again; then nothing was counted
         */
        public void add(long bytes) {
            synchronized (this) {
                boolean isReserved = isAdmitted
                        ? requests.used(account) + bytes <= RESERVED_REQUEST_BYTES
                        : requestBytes + bytes <= START_BYTES;
                if (!isReserved) {
                    heap.check(account, bytes);
                }
                count(bytes);
            }
            if (!isAdmitted) {
                makeRoom(bytes);
            }
        }

        /** Undoes {@link #add}. */
        public synchronized void remove(long bytes) {
            count(-bytes);
        }

        private void count(long more) {
            if (!hasEnded) {
                requests.count(account, more);
                requestBytes += more;
                if (!isAdmitted) {
                    replaceableBytes.addAndGet(more);
                }
            }
        }

        /** A request begins to wait for its response, with 1, or has it, with -1. Such a connection is closed last. */
        @SuppressWarnings("NonAtomicVolatileUpdate") // Only the loop of the connection calls it.
        public void countRunning(int more) {
            running += more;
        }

        /** Closes the connection unless it was admitted meanwhile; returns the freed memory. */
        private long replace() {
            long freed;
            synchronized (this) {
                if (isAdmitted || hasEnded) {
                    return 0;
                }
                freed = ownBytes + requestBytes;
                end();
            }
            closed.add(String.valueOf(client), heap.rejection("").getMessage());
            close.run();
            return freed;
        }

        /** Releases all memory. Calling it again has no effect. */
        public synchronized void end() {
            if (!hasEnded) {
                hasEnded = true;
                heap.count(account, -ownBytes);
                requests.count(account, -requestBytes);
                if (!isAdmitted) {
                    endReplaceable();
                }
            }
        }
    }
}
