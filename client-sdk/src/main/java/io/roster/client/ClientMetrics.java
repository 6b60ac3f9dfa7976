// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.config.ConfigSubscriptions;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.Outages;
import io.roster.client.internal.subscription.Subscriptions;
import java.time.Duration;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * The counters and gauges of a client, for any metrics library. Each method returns the present value from memory.
 * Counters start at 0 and only grow. Thread-safe.
 */
public final class ClientMetrics {
    private final RosterClient client;
    private final Subscriptions subscriptions;
    private final Outages outages;
    private final Calls calls;
    private final ConfigSubscriptions configs;

    ClientMetrics(
            RosterClient client,
            Subscriptions subscriptions,
            Outages outages,
            Calls calls,
            ConfigSubscriptions configs) {
        this.client = client;
        this.subscriptions = subscriptions;
        this.outages = outages;
        this.calls = calls;
        this.configs = configs;
    }

    /** Whether the client has a connection now. */
    public boolean isConnected() {
        return client.serverStatus().state() == ServerStatus.State.CONNECTED;
    }

    /** Counts the lost connections. A move to another server without a gap is not counted. */
    public long disconnects() {
        return outages.disconnects();
    }

    /** Counts the operations that have failed with {@link RosterException.Code#TIMEOUT}. */
    public long timeouts() {
        return calls.timeouts();
    }

    /** Counts the versions of configurations that were rejected, once for each listener that has rejected them. */
    public long configRejections() {
        return configs.rejections();
    }

    /** How many lists of subscriptions, also of those that a choice has started, are {@linkplain InstanceList#isStale stale} now. */
    public long staleLists() {
        return lists().filter(InstanceList::isStale).count();
    }

    /** The {@linkplain InstanceList#cacheAge age} of the oldest subscribed list from the local cache, or zero. */
    public Duration listCacheAge() {
        return lists().flatMap(list -> list.cacheAge().stream())
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    private Stream<InstanceList> lists() {
        return subscriptions.lists();
    }
}
