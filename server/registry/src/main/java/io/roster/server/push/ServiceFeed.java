// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.Client;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** One service on one push loop: its newest list and the subscriptions to it. Confined to the push loop. */
final class ServiceFeed {

    /** Each view costs time with every change. Services have a few clusters, so there are few useful views. */
    private static final int MAX_VIEWS = 256;

    /** The different views that one principal or, without authentication, one host can add. */
    private static final int MAX_VIEWS_OF_ONE = 64;

    private final ServiceName service;
    private final List<SubscriptionState> subscriptions = new ArrayList<>(1);
    private ServiceSnapshot latest;

    /** The last revision that may have taken an instance out of traffic. */
    private long lossRevision;

    /** The number of subscriptions whose clients confirm lists. Any thread may read it. */
    private volatile int confirming;

    /** The number of subscriptions whose clients call the instances. Any thread may read it. */
    private volatile int consuming;

    /** The partial views; null until there is one. Any thread may read the keys. */
    private volatile @Nullable Map<ViewKey, ViewUse> partialViews;

    /** Who pays for the feed. */
    final FeedCharges charges;

    /** How many of the subscriptions are explicit. */
    int explicit;

    /** Whether a push to the subscriptions is under way. */
    boolean isPushing;

    /** Whether the list has changed since that push began. */
    boolean isPushDue;

    /** Each kind of subscription has its own limits. */
    private record ViewKey(View view, SubscriptionKind kind) {}

    /** A partial view, who has added it, and how many subscriptions have it. */
    private static final class ViewUse {

        private final String owner;
        private int subscriptions;

        ViewUse(String owner) {
            this.owner = owner;
        }
    }

    ServiceFeed(ServiceSnapshot latest, FeedCharges charges) {
        this.charges = charges;
        this.service = latest.service();
        this.latest = latest;
        this.lossRevision = latest.revision();
    }

    ServiceName service() {
        return service;
    }

    ServiceSnapshot latest() {
        return latest;
    }

    /**
     * Takes a list if it is newer than the present one.
     *
     * @return false if it is not
     */
    boolean update(ServiceSnapshot snapshot) {
        if (latest.origin() != null && snapshot.origin() == null && snapshot.revision() >= latest.revision()) {
            // The first list of a feed may have been inherited under a revision of the service's own.
            subscriptions.forEach(SubscriptionState::resend);
        } else if (snapshot.revision() <= latest.revision()) {
            return false;
        }
        if (snapshot.hasLoss() || snapshot.revision() > latest.revision() + 1) {
            lossRevision = snapshot.revision();
        }
        latest = snapshot;
        return true;
    }

    long lossRevision() {
        return lossRevision;
    }

    /** Whether a subscriber confirms lists. Any thread. */
    boolean isConfirmed() {
        return confirming > 0;
    }

    /** Whether a list leaves a subscriber no instance to call. Any thread. */
    boolean isUnavailable(ServiceSnapshot list) {
        Map<ViewKey, ViewUse> views = partialViews;
        return (consuming > 0 && isUnavailable(list, View.ALL))
                || (views != null && views.keySet().stream().anyMatch(key -> isUnavailable(list, key.view())));
    }

    private static boolean isUnavailable(ServiceSnapshot list, View view) {
        return list.select(view).instances().stream().noneMatch(Instance::takesCalls);
    }

    List<SubscriptionState> subscriptions() {
        return subscriptions;
    }

    /**
     * Checks that the service may get a subscription with this view.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if it has too many different views, in all or of this client's owner
     */
    void checkRoom(View view, SubscriptionKind kind, Client client) {
        Map<ViewKey, ViewUse> views = partialViews;
        if (view.isAll() || views == null || views.containsKey(new ViewKey(view, kind))) {
            return;
        }
        List<String> owners = views.entrySet().stream()
                .filter(each -> each.getKey().kind() == kind)
                .map(each -> each.getValue().owner)
                .toList();
        if (owners.size() >= MAX_VIEWS) {
            throw RegistryException.exhausted("views of " + service, MAX_VIEWS, "subscribe to all clusters");
        }
        String owner = owner(client);
        if (Collections.frequency(owners, owner) >= MAX_VIEWS_OF_ONE) {
            throw RegistryException.exhausted(
                    "views of " + service + " from " + owner, MAX_VIEWS_OF_ONE, "subscribe to all clusters");
        }
    }

    /** The principal of a client; without authentication its host. */
    private static String owner(Client client) {
        String principal = client.info().principal();
        String address = client.info().address();
        return principal.isEmpty() ? Text.host(address) : principal;
    }

    private void count(SubscriptionState subscription, int more) {
        if (subscription.outbox().confirms()) {
            // The loop is the only writer.
            int before = confirming;
            confirming = before + more;
        }
        if (subscription.outbox().isConsumer()) {
            int before = consuming;
            consuming = before + more;
        }
        View view = subscription.view();
        if (view.isAll()) {
            return;
        }
        Map<ViewKey, ViewUse> views = partialViews == null ? new ConcurrentHashMap<>() : partialViews;
        partialViews = views;
        ViewKey key = new ViewKey(view, subscription.kind());
        ViewUse use = views.computeIfAbsent(
                key, unused -> new ViewUse(owner(subscription.outbox().client())));
        use.subscriptions += more;
        if (use.subscriptions == 0) {
            views.remove(key);
        }
    }

    void add(SubscriptionState subscription) {
        count(subscription, 1);
        subscription.index = subscriptions.size();
        subscriptions.add(subscription);
    }

    /** Removes a subscription in constant time: the last one takes its place. */
    void remove(SubscriptionState subscription) {
        count(subscription, -1);
        SubscriptionState last = subscriptions.remove(subscriptions.size() - 1);
        if (last != subscription) {
            subscriptions.set(subscription.index, last);
            last.index = subscription.index;
        }
        subscription.index = -1;
    }
}
