// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.Client;
import io.roster.server.client.ClientHosts;
import io.roster.server.client.CloseReason;
import io.roster.server.core.model.ServiceName;
import io.roster.server.push.SubscriberProgress.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The subscribers whose connections have broken a short time ago. They may still use their last list, because their
 * programs may go on. A subscriber counts as returned when a client of the same host and application subscribes to the
 * service again. Thread: any.
 */
final class LostSubscribers {

    /** Clients that still run connect again within this time if the network works. */
    static final long KEPT_MS = 5_000;

    /** One that is lost during a wait counts until that wait ends, and no wait is longer than this. */
    private static final long REMEMBERED_MS = 30_000;

    /** If more are lost within {@link #REMEMBERED_MS}, the oldest ones are forgotten. About 200 bytes each. */
    private static final int MAX = 50_000;

    /** In the order of the losses. Guarded by this. */
    private final Map<Key, Lost> lost = new LinkedHashMap<>();

    /** The keys of {@link #lost} of each service. Guarded by this. */
    private final Map<ServiceName, Set<Key>> keys = new HashMap<>();

    /** The size of {@link #lost}, to be read without the lock. */
    private volatile int size;

    private final AtomicLong returned = new AtomicLong();

    private record Key(ServiceName service, ClientHosts hosts, String app) {

        static Key of(ServiceName service, Client client) {
            return new Key(service, client.info().hosts(), client.info().app());
        }
    }

    /**
     * Equal subscribers.
     *
     * @param last the one that was lost last
     * @param confirms whether that one confirms lists
     */
    private record Lost(SubscriptionView last, int count, long lostAtMs, boolean confirms) {
        /** Whether crash detection has shown that no program uses the list any more. */
        boolean hasCrashed() {
            return count == 1 && last.client().ending() == CloseReason.ENDED;
        }
    }

    synchronized void add(SubscriptionView subscription, boolean confirms, long nowMs) {
        forgetOld(nowMs);
        Key key = Key.of(subscription.service(), subscription.client());
        Lost before = lost.get(key);
        forget(key);
        if (lost.size() >= MAX) {
            forget(lost.keySet().iterator().next());
        }
        int others = before == null || nowMs - before.lostAtMs() >= KEPT_MS ? 0 : before.count();
        lost.put(key, new Lost(subscription, others + 1, nowMs, confirms));
        keys.computeIfAbsent(key.service(), service -> new HashSet<>(2)).add(key);
        size = lost.size();
    }

    private void forget(Key key) {
        if (lost.remove(key) != null) {
            keys.computeIfPresent(key.service(), (service, all) -> {
                all.remove(key);
                return all.isEmpty() ? null : all;
            });
        }
    }

    /** A client has subscribed. */
    void onSubscribed(ServiceName service, Client client) {
        if (size > 0) {
            onReturned(Key.of(service, client));
        }
    }

    private synchronized void onReturned(Key key) {
        Lost entry = lost.get(key);
        if (entry == null) {
            return;
        }
        returned.incrementAndGet();
        if (entry.count() == 1) {
            forget(key);
            size = lost.size();
        } else {
            lost.put(key, new Lost(entry.last(), entry.count() - 1, entry.lostAtMs(), entry.confirms()));
        }
    }

    /** Whether one of those of a service confirms lists. */
    boolean isConfirmed(ServiceName service) {
        if (size == 0) {
            return false;
        }
        synchronized (this) {
            return keys.getOrDefault(service, Set.of()).stream()
                    .map(lost::get)
                    .anyMatch(each -> each != null && each.confirms());
        }
    }

    /** How many subscribers have returned, since the start. */
    long returnedCount() {
        return returned.get();
    }

    /**
     * The subscribers of a service that have not returned, and were lost a short time ago or during a wait. Otherwise a
     * frozen subscriber would seem to have the list as soon as the wait outlasts its connection.
     */
    synchronized List<SubscriberProgress> of(ServiceName service, long waitStartMs, long nowMs) {
        forgetOld(nowMs);
        size = lost.size();
        List<SubscriberProgress> found = new ArrayList<>();
        for (Key key : keys.getOrDefault(service, Set.of())) {
            Lost entry = lost.get(key);
            if (entry != null
                    && !entry.hasCrashed()
                    && (nowMs - entry.lostAtMs() < KEPT_MS || entry.lostAtMs() > waitStartMs)) {
                SubscriptionView last = entry.last();
                SubscriberProgress progress = SubscriberProgress.of(
                        State.DISCONNECTED, last.client(), last.view(), last.sentRevision(), nowMs - entry.lostAtMs());
                found.addAll(Collections.nCopies(entry.count(), progress));
            }
        }
        return found;
    }

    private void forgetOld(long nowMs) {
        while (!lost.isEmpty()) {
            Map.Entry<Key, Lost> oldest = lost.entrySet().iterator().next();
            if (nowMs - oldest.getValue().lostAtMs() < REMEMBERED_MS) {
                return;
            }
            forget(oldest.getKey());
        }
    }
}
