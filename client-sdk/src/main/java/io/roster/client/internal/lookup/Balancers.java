// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.lookup;

import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.internal.session.SubscriptionKey;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/** One {@link Balancer} for each view of a service from which an instance was chosen. Any thread. */
public final class Balancers {
    /** When it is reached, all rounds start again, which only makes the distribution uneven for a moment. */
    private static final int MAX = 10_000;

    private final Map<SubscriptionKey, Balancer> balancers = new ConcurrentHashMap<>();

    /** The next healthy instance of a service's list; empty if there is none. */
    public Optional<Instance> next(SubscriptionKey key, InstanceList list) {
        // Unlike computeIfAbsent, this never takes a lock.
        Balancer balancer = balancers.get(key);
        return (balancer == null ? add(key) : balancer).next(list);
    }

    private Balancer add(SubscriptionKey key) {
        if (balancers.size() >= MAX) {
            balancers.clear();
        }
        return balancers.computeIfAbsent(
                key, any -> new Balancer(ThreadLocalRandom.current().nextInt()));
    }
}
