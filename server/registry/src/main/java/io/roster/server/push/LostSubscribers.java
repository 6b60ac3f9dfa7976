// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.Client;
import io.roster.server.client.ClientHosts;
import io.roster.server.client.CloseReason;
import io.roster.server.core.model.RecentEntries;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TableSize;
import io.roster.server.push.SubscriberProgress.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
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

    /** If more are lost within {@link #REMEMBERED_MS}, some are forgotten early. */
    private static final TableSize SIZE = TableSize.of(50_000, 600);

    /** Guarded by this. */
    private final RecentEntries<Key, Lost> lost =
            new RecentEntries<>(SIZE, key -> key.service().namespace(), this::unindex);

    /** Whether each client has crashed. Ended clients are not kept, because they can be large. Guarded by this. */
    private final Map<Client, AtomicBoolean> crashes = new WeakHashMap<>();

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
     * @param isCrashed whether that one has crashed
     */
    private record Lost(SubscriberProgress last, int count, long lostAtMs, boolean confirms, AtomicBoolean isCrashed) {
        /** Whether crash detection has shown that no program uses the list any more. */
        boolean hasCrashed() {
            return count == 1 && isCrashed.get();
        }

        SubscriberProgress progress(long nowMs) {
            return new SubscriberProgress(
                    State.DISCONNECTED,
                    "",
                    last.clientId(),
                    last.address(),
                    last.app(),
                    last.view(),
                    last.sentRevision(),
                    Math.max(0, nowMs - lostAtMs));
        }
    }

    synchronized void add(SubscriptionView subscription, boolean confirms, long nowMs) {
        forgetOld(nowMs);
        Client client = subscription.client();
        Key key = Key.of(subscription.service(), client);
        Lost before = lost.remove(key);
        int others = before == null || nowMs - before.lostAtMs() >= KEPT_MS ? 0 : before.count();
        SubscriberProgress last =
                SubscriberProgress.of(State.DISCONNECTED, client, subscription.view(), subscription.sentRevision(), 0);
        AtomicBoolean isCrashed =
                crashes.computeIfAbsent(client, first -> new AtomicBoolean(first.ending() == CloseReason.ENDED));
        int chars = key.service().length()
                + last.clientId().length()
                + last.address().length()
                + last.app().length()
                + last.view().length();

        keys.computeIfAbsent(key.service(), service -> new HashSet<>(2)).add(key);
        lost.put(key, new Lost(last, others + 1, nowMs, confirms, isCrashed), chars, nowMs);
        size = lost.keys().size();
    }

    private void unindex(Key key) {
        keys.computeIfPresent(key.service(), (service, all) -> {
            all.remove(key);
            return all.isEmpty() ? null : all;
        });
    }

    /** See {@link Fanouts#onCrashed}. */
    synchronized void onCrashed(Client client) {
        AtomicBoolean isCrashed = crashes.get(client);
        if (isCrashed != null) {
            isCrashed.set(true);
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
            lost.remove(key);
            size = lost.keys().size();
        } else {
            lost.replace(
                    key,
                    new Lost(entry.last(), entry.count() - 1, entry.lostAtMs(), entry.confirms(), entry.isCrashed()));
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
        size = lost.keys().size();
        List<SubscriberProgress> found = new ArrayList<>();
        for (Key key : keys.getOrDefault(service, Set.of())) {
            Lost entry = lost.get(key);
            if (entry != null
                    && !entry.hasCrashed()
                    && (nowMs - entry.lostAtMs() < KEPT_MS || entry.lostAtMs() > waitStartMs)) {
                found.addAll(Collections.nCopies(entry.count(), entry.progress(nowMs)));
            }
        }
        return found;
    }

    private void forgetOld(long nowMs) {
        lost.removeBefore(nowMs - REMEMBERED_MS + 1);
    }
}
