// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import io.roster.server.client.ClientNetwork;
import java.net.InetAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the connections of a port: in total and for each {@link ClientNetwork}. Idle connections count, too. Without this
 * limit, one peer could use up the files that the process may open, and no other client could connect. Thread: any.
 */
public final class ConnectionLimit {

    private static final Logger log = LoggerFactory.getLogger(ConnectionLimit.class);

    private final ConcurrentMap<InetAddress, Integer> byAddress = new ConcurrentHashMap<>();
    private final AtomicInteger connections = new AtomicInteger();
    private final LongAdder opened = new LongAdder();
    private final String setting;
    private final int max;
    private final int maxPerAddress;
    private final RejectionCounter rejections;

    /**
     * @param setting the setting of the total limit, for the log
     * @param max the maximum number of connections
     * @param maxPerAddress the maximum number of connections from one IP address
     * @param nanoTime a monotonic clock
     */
    public ConnectionLimit(String setting, int max, int maxPerAddress, LongSupplier nanoTime) {
        this.setting = setting;
        this.max = max;
        this.maxPerAddress = maxPerAddress;
        this.rejections = new RejectionCounter(log, "connections closed", nanoTime);
    }

    /**
     * Counts a connection.
     *
     * @param makeRoom closes a connection that is less important than a new one; returns false if there is none
     * @return false if the limit is exceeded and the caller must close the connection. It stays counted until {@link
     *     #leave} in both cases.
     */
    public boolean enter(InetAddress from, BooleanSupplier makeRoom) {
        return enter(from, false, makeRoom);
    }

    /** The same for a peer that may be a trusted proxy, which has no limit for its address. */
    public boolean enter(InetAddress from, boolean isProxy, BooleanSupplier makeRoom) {
        opened.increment();
        if (!isProxy && !enterAddress(from)) {
            connections.incrementAndGet();
            return false;
        }
        if (connections.incrementAndGet() > max && !makeRoom.getAsBoolean()) {
            reject(from, setting, max);
            return false;
        }
        return true;
    }

    /** Counts a proxy's connection for its client; false if that has too many. {@link #leaveAddress} must follow. */
    public boolean enterAddress(InetAddress from) {
        if (byAddress.merge(ClientNetwork.of(from), 1, Integer::sum) > maxPerAddress) {
            reject(from, "connections-per-address", maxPerAddress);
            return false;
        }
        return true;
    }

    private void reject(InetAddress from, String reached, int limit) {
        rejections.add(from.getHostAddress(), reached + ": limit of " + limit + " reached");
    }

    /** Removes a closed connection from the count. */
    public void leave(InetAddress from) {
        leave(from, false);
    }

    public void leave(InetAddress from, boolean isProxy) {
        connections.decrementAndGet();
        if (!isProxy) {
            leaveAddress(from);
        }
    }

    public void leaveAddress(InetAddress from) {
        byAddress.computeIfPresent(ClientNetwork.of(from), (address, held) -> held == 1 ? null : held - 1);
    }

    /** The present number of connections. */
    public int count() {
        return connections.get();
    }

    /** The number of connections since the start, rejected ones included. */
    public long openedCount() {
        return opened.sum();
    }

    /** The number of rejected connections since the start. */
    public long rejectedCount() {
        return rejections.count();
    }
}
