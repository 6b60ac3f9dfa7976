// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import io.roster.client.InstanceList;
import io.roster.client.ServiceName;
import io.roster.client.internal.cache.CacheKey;
import io.roster.client.internal.cache.LocalCache;
import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.session.Session;
import io.roster.client.internal.session.SubscriptionKey;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions that the client makes on its own, so that it can choose instances from memory. They only save
 * lookups, so a rejected one is not retried; a later lookup starts it again. Loop only, except for {@link #list}.
 */
public final class ImplicitSubscriptions {

    /** Limits the memory and the pushes if service names come from the application's input. */
    public static final int MAX = 500;

    /** A subscription ends when it was not used for this long. */
    public static final long IDLE_MS = 300_000;

    /** How often unused subscriptions are ended, and rejected ones may be tried again. */
    public static final long SWEEP_MS = 30_000;

    private static final class Entry {
        private final Subscription subscription;
        /** Whether it was used since the last sweep. Any thread sets it. */
        private volatile boolean isUsed = true;

        private long idleMs;

        Entry(Subscription subscription) {
            this.subscription = subscription;
        }
    }

    private final EventLoop loop;
    private final LocalCache cache;
    private final Backoff backoff;
    private final Map<SubscriptionKey, Entry> entries = new ConcurrentHashMap<>();
    /** Those that the server has rejected since the last sweep. They count toward {@link #MAX}. */
    private final Set<SubscriptionKey> rejected = new HashSet<>();

    private @Nullable Session session;
    private boolean isSweepScheduled;

    ImplicitSubscriptions(EventLoop loop, LocalCache cache, Backoff backoff) {
        this.loop = loop;
        this.cache = cache;
        this.backoff = backoff;
    }

    /** The list to choose from, which counts as a use; null if there is none. Any thread. */
    @Nullable
    InstanceList list(SubscriptionKey key) {
        Entry entry = entries.get(key);
        if (entry == null) {
            return null;
        }
        // A write for each choice would make the threads compete for this field.
        if (!entry.isUsed) {
            entry.isUsed = true;
        }
        return entry.subscription.list();
    }

    /** Any thread. */
    Stream<Subscription> all() {
        return entries.values().stream().map(entry -> entry.subscription);
    }

    @Nullable
    Subscription find(SubscriptionKey key) {
        Entry entry = entries.get(key);
        return entry == null ? null : entry.subscription;
    }

    /** Subscribes, unless that has happened or is not possible now. */
    void start(SubscriptionKey key) {
        Session ready = session;
        if (ready == null
                || entries.containsKey(key)
                || rejected.contains(key)
                || entries.size() + rejected.size() >= MAX) {
            return;
        }
        Subscription subscription = new Subscription(loop, key, backoff, cache, () -> onRejected(key));
        entries.put(key, new Entry(subscription));
        subscription.resume(ready);
        scheduleSweep();
    }

    void end(SubscriptionKey key) {
        Entry entry = entries.remove(key);
        if (entry != null) {
            entry.subscription.end();
            if (session != null) {
                session.send(ProtoMapper.unsubscribe(key), ignored -> {});
            }
        }
    }

    /** Ends those of all views of a service. */
    void end(ServiceName service) {
        endIf(key -> key.service().equals(service));
    }

    /** They end at a server that does not accept them, such as an embedded one. */
    void resume(Session ready) {
        session = null;
        rejected.clear();
        if (ready.welcome().getAcceptsImplicitSubscriptions()) {
            session = ready;
            entries.values().forEach(entry -> entry.subscription.resume(ready));
        } else {
            endIf(key -> true);
        }
    }

    void onLost() {
        session = null;
        entries.values().forEach(entry -> entry.subscription.onLost());
    }

    /** A server has denied the client access. */
    void onDenied() {
        entries.values().forEach(entry -> entry.subscription.onDenied());
        endIf(key -> true);
    }

    /** A server has revoked the access to a service. */
    void onDenied(SubscriptionKey key) {
        cache.onDenied(CacheKey.instances(key.service(), key.view()));
        Subscription subscription = find(key);
        if (subscription != null) {
            subscription.onDenied();
            end(key);
        }
    }

    void stopSaving() {
        entries.values().forEach(entry -> entry.subscription.stopSaving());
    }

    /** Ends all of them without a message to the server. */
    void close() {
        session = null;
        endIf(key -> true);
    }

    private void onRejected(SubscriptionKey key) {
        end(key);
        rejected.add(key);
    }

    private void endIf(Predicate<SubscriptionKey> test) {
        entries.keySet().stream().filter(test).toList().forEach(this::end);
    }

    private void scheduleSweep() {
        if (!isSweepScheduled && !entries.isEmpty()) {
            isSweepScheduled = true;
            loop.schedule(SWEEP_MS, this::sweep);
        }
    }

    private void sweep() {
        isSweepScheduled = false;
        rejected.clear();
        for (Map.Entry<SubscriptionKey, Entry> each : List.copyOf(entries.entrySet())) {
            Entry entry = each.getValue();
            entry.idleMs = entry.isUsed ? 0 : entry.idleMs + SWEEP_MS;
            entry.isUsed = false;
            if (entry.idleMs >= IDLE_MS) {
                end(each.getKey());
            }
        }
        scheduleSweep();
    }
}
