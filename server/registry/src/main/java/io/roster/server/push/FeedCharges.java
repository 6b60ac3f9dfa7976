// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.PrincipalUsage;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;
import org.jspecify.annotations.Nullable;

/** Charges the first subscriber of a {@link ServiceFeed} for the feed. Confined to the push loop. */
final class FeedCharges {

    /** The memory of a feed, by estimate. */
    private static final long FEED_BYTES = 250;

    private final Registry registry;
    private final ServiceName service;
    private final String payer;

    /** The first explicit subscriber, if it has a name and the service did not exist then. */
    private @Nullable PrincipalUsage awaiting;

    FeedCharges(Registry registry, ServiceName service, String payer) {
        this.registry = registry;
        this.service = service;
        this.payer = payer;
    }

    /** Counts the feed when it begins, with 1, or ends, with -1. */
    void count(int more) {
        registry.budgets().heap().count(payer, more * FEED_BYTES);
    }

    /**
     * The feed gets its first explicit subscription.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if the service does not exist, and the principal awaits too many
     */
    void onFirstExplicit(@Nullable PrincipalUsage usage) {
        if (usage != null && !usage.principal().isEmpty() && !registry.exists(service)) {
            registry.budgets().awaited().reserve(usage.principal(), weight());
            usage.addAwaitedServices(1);
            awaiting = usage;
        }
    }

    /** The feed has no explicit subscription any more. */
    void onLastExplicit() {
        if (awaiting != null) {
            registry.budgets().awaited().count(awaiting.principal(), -weight());
            awaiting.addAwaitedServices(-1);
            awaiting = null;
        }
    }

    /** The service's part of {@code max-registry-bytes} or of {@code max-services}, whichever is larger, in bytes. */
    private long weight() {
        Budget bytes = registry.budgets().bytes();
        return Math.max(
                MemoryLimits.of(service), bytes.max() / registry.limits().services());
    }
}
