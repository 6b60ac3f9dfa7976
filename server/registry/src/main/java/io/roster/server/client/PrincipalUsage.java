// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.core.model.RegistryBudgets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** What the clients of one principal (a user, token or certificate) use together, and their quota. Thread: any. */
public final class PrincipalUsage {

    private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final String principal;
    private final PrincipalQuota quota;
    private final RegistryBudgets budgets;
    private final AtomicLong clients = new AtomicLong();
    private final AtomicLong registrations = new AtomicLong();
    private final AtomicLong registrationBytes = new AtomicLong();
    private final AtomicLong subscriptions = new AtomicLong();
    private final AtomicLong awaitedServices = new AtomicLong();

    /** The time at which the counted requests are within the quota again; see {@link #requestDelayNanos}. */
    private final AtomicLong requestsUntil = new AtomicLong(Long.MIN_VALUE);

    PrincipalUsage(String principal, PrincipalQuota quota, RegistryBudgets budgets) {
        this.principal = principal;
        this.quota = quota;
        this.budgets = budgets;
    }

    /** The name of the principal; empty if authentication is off. */
    public String principal() {
        return principal;
    }

    public PrincipalQuota quota() {
        return quota;
    }

    public long clients() {
        return clients.get();
    }

    public long registrations() {
        return registrations.get();
    }

    public long registrationBytes() {
        return registrationBytes.get();
    }

    public long subscriptions() {
        return subscriptions.get();
    }

    /** Services that do not exist and that its clients were the first to subscribe to. */
    public long awaitedServices() {
        return awaitedServices.get();
    }

    public void addAwaitedServices(long more) {
        awaitedServices.addAndGet(more);
    }

    /** Counts a client; false if there are too many, and then it is not counted. */
    boolean addClient() {
        if (clients.incrementAndGet() > quota.clients()) {
            clients.decrementAndGet();
            return false;
        }
        return true;
    }

    /** Counts a client that is connected already. */
    void countClient() {
        clients.incrementAndGet();
    }

    void removeClient() {
        clients.decrementAndGet();
    }

    void addRegistrations(long more, long bytes) {
        registrations.addAndGet(more);
        registrationBytes.addAndGet(bytes);
        budgets.charge(principal, more, bytes);
    }

    void addSubscriptions(long more) {
        subscriptions.addAndGet(more);
    }

    /** Counts the memory of clients and their subscriptions. */
    void addHeldBytes(long more) {
        budgets.heap().count(principal, more);
    }

    /** Counts a request; false if the principal exceeds its quota, and then the request is not counted. */
    boolean addRequest(long nowNanos) {
        if (quota.requestsPerSecond() != Long.MAX_VALUE && requestsUntil.get() > nowNanos) {
            return false;
        }
        requestDelayNanos(1, nowNanos);
        return true;
    }

    /**
     * Counts requests.
     *
     * @param nowNanos a monotonic clock
     * @return how long the client must wait before its next request, 0 if the principal is within its quota; a burst may
     *     have the requests of one second
     */
    public long requestDelayNanos(int requests, long nowNanos) {
        if (quota.requestsPerSecond() == Long.MAX_VALUE) {
            return 0;
        }
        long cost = requests * NANOS_PER_SECOND / quota.requestsPerSecond();
        long until = requestsUntil.updateAndGet(before -> Math.max(before, nowNanos - NANOS_PER_SECOND) + cost);
        return Math.max(0, until - nowNanos);
    }
}
