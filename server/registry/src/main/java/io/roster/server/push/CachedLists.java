// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TableSize;
import io.roster.server.core.state.Registry;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The lists that one kind of consumer has got from this server, and may still cache. With a TTL of 5 s:
 *
 * <pre>
 *   at 1 s   a response lists a and b   nothing is old
 *   at 2 s   b is drained               the old list expires at 6 s
 *   at 3 s   a response lists a         it still expires at 6 s
 * </pre>
 *
 * <p>A service has one small entry, however many responses there are, and it changes at most once a millisecond. Thread:
 * any; each field is concurrent.
 */
public final class CachedLists {

    /** A response about a further service counts for all services. */
    private static final int MAX_SERVICES = 50_000;

    /** With the name of the service, which may have ended. */
    private static final int ENTRY_BYTES = 200;

    /** A new entry removes the expired ones at most this often. */
    private static final long SWEEP_MS = 10_000;

    private final Registry registry;
    private final String clients;
    private final TableSize size;

    /** By the service that has the instances, so an inherited list counts for its origin. */
    private final Map<ServiceName, Entry> entries = new ConcurrentHashMap<>();

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong overflowUntilMs = new AtomicLong(Long.MIN_VALUE);
    private final AtomicLong nextSweepMs = new AtomicLong(Long.MIN_VALUE);

    /**
     * @param digest the list of the latest response
     * @param untilMs when the responses with that list expire
     * @param othersUntilMs when those with other lists expire
     */
    private record Entry(long digest, long untilMs, long othersUntilMs) {

        Entry followedBy(Entry next) {
            return next.digest == digest
                    ? new Entry(digest, Math.max(untilMs, next.untilMs), othersUntilMs)
                    : new Entry(next.digest, next.untilMs, allUntilMs());
        }

        long allUntilMs() {
            return Math.max(untilMs, othersUntilMs);
        }
    }

    /** Creates the table for one kind of client, such as "DNS resolvers". */
    public CachedLists(Registry registry, String clients) {
        this(registry, clients, TableSize.scaled(MAX_SERVICES));
    }

    CachedLists(Registry registry, String clients, int maxServices) {
        this.size = new TableSize(maxServices, ENTRY_BYTES);
        this.registry = registry;
        this.clients = clients;
    }

    /**
     * Records a response.
     *
     * @param list the whole list of the service, read before the response was made
     * @param cacheMs how long the consumer may use the response
     * @return whether that is still the list. If not, a drain may have looked here too early to see this response.
     */
    public boolean onResponse(ServiceSnapshot list, long cacheMs) {
        long untilMs = registry.nowMs() + cacheMs;
        add(list, untilMs);
        ServiceSnapshot present = registry.snapshot(list.service());
        if (present.all().digest() == list.all().digest()) {
            return true;
        }
        // The response may have either list.
        add(present, untilMs);
        return false;
    }

    /** When the last response expires that has another list than the present one. */
    public CacheExpiry expiryOf(ServiceName service) {
        long untilMs = overflowUntilMs.get();
        Entry entry = entries.get(service);
        if (entry != null) {
            boolean isPresent =
                    entry.digest() == registry.snapshot(service).all().digest();
            untilMs = Math.max(untilMs, isPresent ? entry.othersUntilMs() : entry.allUntilMs());
        }
        return new CacheExpiry(untilMs, clients);
    }

    private void add(ServiceSnapshot list, long untilMs) {
        if (list.all().instances().isEmpty()) {
            // It has nothing to drain. And clients can ask for any number of names that do not exist.
            return;
        }
        ServiceName service = Objects.requireNonNullElse(list.origin(), list).service();
        long digest = list.all().digest();
        Entry known = entries.get(service);
        if (known == null && !makeRoom()) {
            overflowUntilMs.accumulateAndGet(untilMs, Math::max);
        } else if (known == null || known.digest() != digest || known.untilMs() < untilMs) {
            Entry next = new Entry(digest, untilMs, Long.MIN_VALUE);
            entries.compute(service, (same, before) -> {
                if (before != null) {
                    return before.followedBy(next);
                }
                bytes.addAndGet(size.bytesOf(service.length()));
                return next;
            });
        }
    }

    /** Returns whether another entry fits. */
    private boolean makeRoom() {
        long nowMs = registry.nowMs();
        long dueMs = nextSweepMs.get();
        if (dueMs <= nowMs && nextSweepMs.compareAndSet(dueMs, nowMs + SWEEP_MS)) {
            entries.forEach((service, entry) -> {
                if (entry.allUntilMs() <= nowMs && entries.remove(service, entry)) {
                    bytes.addAndGet(-size.bytesOf(service.length()));
                }
            });
        }
        return bytes.get() < size.maxBytes();
    }
}
