// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.Client;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.outcome.RegistryException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the subscriptions of one stream against its own limits and the memory of its principal. Implicit subscriptions
 * leave room for explicit ones in both. Confined to the stream's loop.
 */
final class SubscriptionLimits {

    /** Each view costs time with every change of the service. Applications use one or two. */
    private static final int MAX_VIEWS = 16;

    /** The memory of a subscription to a whole list, by estimate. */
    private static final long BYTES = 170;

    /** Implicit subscriptions leave this part of the memory free. */
    private static final int EXPLICIT_PART = 8;

    private record Views(ServiceName service, SubscriptionKind kind) {}

    private final int maxSubscriptions;
    private int explicit;
    private int implicit;
    /** The number of partial views of each service; null until there is one. */
    private @Nullable Map<Views, Integer> partialViews;

    SubscriptionLimits(int maxSubscriptions) {
        this.maxSubscriptions = maxSubscriptions;
    }

    /**
     * Checks that the stream may get another subscription.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if it may not
     */
    void checkRoom(Budget heap, Client client, ServiceName service, View view, SubscriptionKind kind) {
        boolean isImplicit = kind == SubscriptionKind.IMPLICIT;
        if (explicit + (isImplicit ? implicit : 0) >= maxSubscriptions) {
            throw RegistryException.exhausted("subscriptions-per-client", maxSubscriptions, "unsubscribe from some");
        }
        heap.check(client.principal(), bytes(view) + (isImplicit ? heap.max() / EXPLICIT_PART : 0));
        Map<Views, Integer> counts = partialViews;
        if (!view.isAll() && counts != null && counts.getOrDefault(new Views(service, kind), 0) >= MAX_VIEWS) {
            throw RegistryException.exhausted("views of a service in one stream", MAX_VIEWS, "unsubscribe from some");
        }
    }

    /** Counts a subscription that has begun, with 1, or ended, with -1. */
    void count(SubscriptionState subscription, int more) {
        Client client = subscription.outbox().client();
        if (subscription.kind() == SubscriptionKind.IMPLICIT) {
            implicit += more;
            client.addSubscriptions(0, more, more * bytes(subscription.view()));
        } else {
            explicit += more;
            client.addSubscriptions(more, 0, more * bytes(subscription.view()));
        }
        if (!subscription.view().isAll()) {
            partialViews = partialViews == null ? new HashMap<>(2) : partialViews;
            partialViews.merge(
                    new Views(subscription.feed().service(), subscription.kind()),
                    more,
                    (a, b) -> a + b == 0 ? null : (Integer) (a + b));
        }
    }

    private static long bytes(View view) {
        // A partial view also has entries in the tables of views.
        if (view.isAll()) {
            return BYTES;
        }
        long ofMetadata = view.metadata().isEmpty() ? 0 : Budget.bytes(view.metadata());
        return 2 * BYTES + Budget.bytes(view.clusters()) + ofMetadata;
    }
}
