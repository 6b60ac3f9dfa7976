// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.lookup.Balancers;
import io.roster.client.internal.lookup.Lookups;
import io.roster.client.internal.session.SubscriptionKey;
import io.roster.client.internal.subscription.Subscriptions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Serves lists and choices from the subscriptions where it can, and otherwise by a lookup. Any thread. */
final class ServiceReads {

    private final Subscriptions subscriptions;
    private final Lookups lookups;
    private final boolean subscribesImplicitly;
    private final Balancers balancers = new Balancers();

    ServiceReads(Subscriptions subscriptions, Lookups lookups, boolean subscribesImplicitly) {
        this.subscriptions = subscriptions;
        this.lookups = lookups;
        this.subscribesImplicitly = subscribesImplicitly;
    }

    /** It ignores implicit subscriptions, because applications rely on a lookup's freshness. */
    CompletableFuture<InstanceList> list(SubscriptionKey key) {
        InstanceList subscribed = subscriptions.list(key);
        return subscribed == null ? lookups.list(key, current -> {}) : CompletableFuture.completedFuture(subscribed);
    }

    CompletableFuture<Optional<Instance>> choose(SubscriptionKey key) {
        InstanceList subscribed = subscriptions.list(key);
        if (subscribed != null) {
            return CompletableFuture.completedFuture(balancers.next(key, subscribed));
        }
        InstanceList followed = subscriptions.implicitList(key);
        Optional<Instance> chosen = followed == null ? Optional.empty() : balancers.next(key, followed);
        if (chosen.isPresent()) {
            return CompletableFuture.completedFuture(chosen);
        }
        return lookups.list(key, current -> {
                    if (subscribesImplicitly) {
                        subscriptions.onLookupForChoice(key, current);
                    }
                })
                .thenApply(list -> balancers.next(key, list));
    }
}
