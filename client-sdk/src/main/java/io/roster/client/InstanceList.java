// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.cache.Saved;
import java.time.Duration;
import java.time.Instant;
import java.util.AbstractList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a service at one moment, sorted by ip, port and cluster. It contains unhealthy instances, but no disabled
 * ones. Immutable.
 */
public final class InstanceList extends AbstractList<Instance> implements RandomAccess {
    /** A flag that applies to a whole list. */
    public enum Condition {
        /** The list may be out of date; see {@link InstanceList#isStale}. */
        STALE,
        /** The service has reached its protection threshold; see {@link InstanceList#isProtected}. */
        PROTECTED,
        /** Self-preservation has suspended evictions; see {@link InstanceList#isSelfPreserving}. */
        SELF_PRESERVING
    }

    private final List<Instance> instances;
    private final Set<Condition> conditions;
    private final @Nullable Instant savedAt;

    /** Creates a list with the instances in the given order. Applications need this only in their tests. */
    public InstanceList(List<Instance> instances, Set<Condition> conditions) {
        this(instances, conditions, null);
    }

    private InstanceList(List<Instance> instances, Set<Condition> conditions, @Nullable Instant savedAt) {
        this.instances = List.copyOf(instances);
        this.conditions = Set.copyOf(conditions);
        this.savedAt = savedAt;
    }

    /**
     * Returns a stale copy of this list, as if it had been cached at the given time. Applications need this only in
     * their tests.
     */
    public InstanceList cachedAt(Instant time) {
        Set<Condition> stale = new HashSet<>(conditions);
        stale.add(Condition.STALE);
        return new InstanceList(instances, stale, time);
    }

    /**
     * Returns how long ago this list was saved, if the client has fallen back to an earlier lookup or to the
     * {@linkplain RosterClientBuilder#localCache local cache}. Otherwise the result is empty.
     */
    public Optional<Duration> cacheAge() {
        return Optional.ofNullable(savedAt).map(Saved::age);
    }

    @Override
    public Instance get(int index) {
        return instances.get(index);
    }

    @Override
    public int size() {
        return instances.size();
    }

    @Override
    public Object[] toArray() {
        return instances.toArray();
    }

    /** Returns the flags of this list as an immutable set, which is empty in normal operation. */
    public Set<Condition> conditions() {
        return conditions;
    }

    /**
     * Whether this list may be out of date: the connection to the server is lost, or the server has just started and its
     * clients are still registering their instances again.
     */
    public boolean isStale() {
        return conditions.contains(Condition.STALE);
    }

    /**
     * Whether the share of healthy instances is at or below the service's protection threshold. Consumers should then
     * call all instances, healthy or not, so that the few healthy ones are not overloaded.
     */
    public boolean isProtected() {
        return conditions.contains(Condition.PROTECTED);
    }

    /**
     * Whether self-preservation has suspended evictions in this service. When many instances are lost at once, the
     * cause may be the network, so the server keeps some of them listed for a while. Calls to those may fail.
     */
    public boolean isSelfPreserving() {
        return conditions.contains(Condition.SELF_PRESERVING);
    }

    /**
     * Returns the healthy or the unhealthy instances, without those of weight 0. All instances of a
     * {@linkplain #isProtected protected} list count as healthy.
     *
     * @param healthy true for the healthy instances, false for the unhealthy ones
     */
    public List<Instance> select(boolean healthy) {
        return instances.stream()
                .filter(instance -> instance.weight() > 0 && (isProtected() || instance.healthy()) == healthy)
                .toList();
    }
}
