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
    /** What holds for a list as a whole. */
    public enum Condition {
        /** See {@link InstanceList#isStale}. */
        STALE,
        /** See {@link InstanceList#isProtected}. */
        PROTECTED,
        /** See {@link InstanceList#isSelfPreserving}. */
        SELF_PRESERVING
    }

    private final List<Instance> instances;
    private final Set<Condition> conditions;
    private final @Nullable Instant savedAt;

    /** Makes a list. Programs need this only in their own tests. */
    public InstanceList(List<Instance> instances, Set<Condition> conditions) {
        this(instances, conditions, null);
    }

    private InstanceList(List<Instance> instances, Set<Condition> conditions, @Nullable Instant savedAt) {
        this.instances = List.copyOf(instances);
        this.conditions = Set.copyOf(conditions);
        this.savedAt = savedAt;
    }

    /** This list as one from the local cache: stale, and with an age. Applications need this only in their tests. */
    public InstanceList cachedAt(Instant time) {
        Set<Condition> stale = new HashSet<>(conditions);
        stale.add(Condition.STALE);
        return new InstanceList(instances, stale, time);
    }

    /**
     * How long ago this list was saved, if it is from an earlier lookup or from the {@linkplain
     * RosterClientBuilder#localCache local cache}.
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
     * Whether so few instances are healthy that the server offers all of them, healthy or not; otherwise all requests would go
     * to the healthy few.
     */
    public boolean isProtected() {
        return conditions.contains(Condition.PROTECTED);
    }

    /**
     * Whether so many instances have disappeared at once that the server keeps some of them listed for a while, because the
     * cause may be the network. Calls to these may fail.
     */
    public boolean isSelfPreserving() {
        return conditions.contains(Condition.SELF_PRESERVING);
    }

    /**
     * The former name of {@link #isSelfPreserving}.
     *
     * @deprecated use {@link #isSelfPreserving}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // The SDK has no library for this annotation.
    public boolean isGuarded() {
        return isSelfPreserving();
    }

    /**
     * The instances that take requests: those of weight above 0 that are healthy, or those that are not. All instances of a
     * {@linkplain #isProtected protected} list count as healthy.
     */
    public List<Instance> select(boolean healthy) {
        return instances.stream()
                .filter(instance -> instance.weight() > 0 && (isProtected() || instance.healthy()) == healthy)
                .toList();
    }
}
