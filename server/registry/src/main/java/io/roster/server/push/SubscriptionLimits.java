// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.Client;
import io.roster.server.client.PrincipalUsage;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.outcome.RegistryException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the subscriptions of one stream against its own limits and its principal's quota. Implicit subscriptions are
 * counted apart, so that they never cause the rejection of an explicit one. Confined to the stream's loop.
 */
final class SubscriptionLimits {

    /** Each view costs time with every change of the service. Applications use one or two. */
    private static final int MAX_VIEWS = 16;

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
    void checkRoom(Client client, ServiceName service, View view, SubscriptionKind kind) {
        boolean isImplicit = kind == SubscriptionKind.IMPLICIT;
        if (explicit + (isImplicit ? implicit : 0) >= maxSubscriptions) {
            throw RegistryException.exhausted("subscriptions-per-client", maxSubscriptions, "unsubscribe from some");
        }
        PrincipalUsage usage = client.usage();
        if (usage != null) {
            long used = usage.subscriptions() + (isImplicit ? usage.implicitSubscriptions() : 0);
            if (used >= usage.quota().subscriptions()) {
                throw RegistryException.exhausted(
                        "subscriptions of " + usage.principal(),
                        usage.quota().subscriptions(),
                        "raise principal-share");
            }
        }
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
            client.addImplicitSubscriptions(more);
        } else {
            explicit += more;
            client.addSubscriptions(more);
        }
        if (!subscription.view().isAll()) {
            partialViews = partialViews == null ? new HashMap<>(2) : partialViews;
            partialViews.merge(
                    new Views(subscription.feed().service(), subscription.kind()),
                    more,
                    (a, b) -> a + b == 0 ? null : (Integer) (a + b));
        }
    }
}
