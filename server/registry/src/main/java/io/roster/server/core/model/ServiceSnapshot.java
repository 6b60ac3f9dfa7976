// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.loop.RisingClock;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The list of a service as consumers see it at one revision: its enabled instances, each with the values of its newest
 * claim. Immutable; caches its encodings.
 */
public final class ServiceSnapshot {

    /** A list that was published further in the future than this had a wrong clock. */
    private static final long MAX_PUBLISHED_LEAD_MS = 60_000;

    /** As many views as a service can have subscriptions with. Values for further ones are computed for each caller. */
    private static final int MAX_CACHED_VIEWS = 512;

    private final ServiceName service;
    private final long epoch;
    private final long revision;
    private final long publishedAtMs;
    private final long validFromMs;
    private final InstanceList instances;
    private final int healthy;
    private final long digest;
    private final double protectionThreshold;
    private final boolean isSelfPreserving;
    private final boolean isDeclared;
    private final int sameZone;
    private final String zone;
    private final boolean hasLoss;
    private final @Nullable ServiceSnapshot origin;
    private final @Nullable ChangeLog changes;
    private final SelectedInstances all;
    private final DerivedValues derived = new DerivedValues();

    /** The latest result of {@link #validAtMs}; negative since there is a next list. */
    private final AtomicLong validAtMs;

    /** The values for partial views; null until there is one. Any reader can add views, so the JVM may drop them. */
    private volatile @Nullable SoftReference<Map<View, DerivedValues>> partial;

    ServiceSnapshot(
            ServiceName service,
            long epoch,
            long revision,
            long publishedAtMs,
            long validFromMs,
            InstanceList instances,
            int healthy,
            long digest,
            ServiceSettings settings,
            boolean isSelfPreserving,
            boolean hasLoss,
            @Nullable ChangeLog changes) {
        this.service = service;
        this.epoch = epoch;
        this.revision = revision;
        this.publishedAtMs = publishedAtMs;
        this.instances = instances;
        this.healthy = healthy;
        this.digest = digest;
        this.protectionThreshold = settings.protectionThreshold();
        this.isDeclared = settings.declared() != null;
        this.validFromMs = validFromMs;
        this.validAtMs = new AtomicLong(validFromMs);
        this.isSelfPreserving = isSelfPreserving;
        this.changes = changes;
        this.sameZone = settings.policy().sameZone();
        this.hasLoss = hasLoss;
        this.origin = null;
        this.zone = "";
        this.all = new SelectedInstances(
                instances,
                healthy,
                instances.size(),
                SelectedInstances.isProtected(healthy, instances.size(), protectionThreshold),
                digest);
    }

    /** Some or all instances of another list, with its settings. */
    @SuppressWarnings("ReferenceEquality") // Comparing the lists would take as long as counting again.
    private ServiceSnapshot(
            ServiceSnapshot other,
            ServiceName service,
            long revision,
            long publishedAtMs,
            long validFromMs,
            AtomicLong validAtMs,
            InstanceList instances,
            @Nullable ServiceSnapshot origin,
            String zone,
            @Nullable ChangeLog changes) {
        boolean isWhole = instances == other.instances;
        this.service = service;
        this.epoch = other.epoch;
        this.revision = revision;
        this.publishedAtMs = publishedAtMs;
        this.validFromMs = validFromMs;
        this.validAtMs = validAtMs;
        this.instances = instances;
        this.healthy = isWhole
                ? other.healthy
                : (int) instances.stream().filter(Instance::isHealthy).count();
        this.digest = isWhole
                ? other.digest
                : instances.stream().mapToLong(Instance::digest).sum();
        this.protectionThreshold = other.protectionThreshold;
        this.isDeclared = other.isDeclared;
        this.isSelfPreserving = other.isSelfPreserving;
        this.sameZone = other.sameZone;
        this.hasLoss = true;
        this.origin = origin;
        this.changes = changes;
        this.zone = zone;
        this.all = new SelectedInstances(
                instances,
                healthy,
                instances.size(),
                SelectedInstances.isProtected(healthy, instances.size(), protectionThreshold),
                digest);
    }

    /** The list of a service without instances. */
    public static ServiceSnapshot empty(
            ServiceName service, long epoch, long revision, long publishedAtMs, long validFromMs) {
        return new ServiceSnapshot(
                service,
                epoch,
                revision,
                publishedAtMs,
                validFromMs,
                InstanceList.EMPTY,
                0,
                0,
                ServiceSettings.DEFAULT,
                false,
                false,
                null);
    }

    /** A list that is not published. */
    static ServiceSnapshot of(ServiceName service, List<Instance> visible, ServiceSettings settings) {
        return empty(service, 0, 0, 0, 0).replacedBy(visible, settings, false, 0);
    }

    public ServiceName service() {
        return service;
    }

    /** Identifies the run of the server. Revisions of different epochs cannot be compared. */
    public long epoch() {
        return epoch;
    }

    /** Increases by one with each visible change. */
    public long revision() {
        return revision;
    }

    /** When this list was published, for people: wall clock, milliseconds since 1970. */
    public long publishedAtMs() {
        return publishedAtMs;
    }

    /**
     * The same on the {@link RisingClock}. A newer revision always has a later time, because Nacos clients ignore a list
     * that is older than theirs.
     */
    public long validFromMs() {
        return validFromMs;
    }

    /**
     * The latest time at which this was the list of its service. It follows the clock until there is a next list, and stays
     * below the time of that one.
     *
     * @param nowMs the time of the {@link RisingClock}
     */
    public long validAtMs(long nowMs) {
        // An empty or inherited list may be made for one reader, so that it never learns of the next one.
        long wanted = instances.isEmpty() || origin != null ? nowMs - 2 : nowMs;
        long last = validAtMs.get();
        while (last >= 0 && last < wanted) {
            last = validAtMs.compareAndSet(last, wanted) ? wanted : validAtMs.get();
        }
        return last < 0 ? ~last : last;
    }

    private long nextValidFromMs(RisingClock clock) {
        return clock.after(~validAtMs.updateAndGet(last -> last < 0 ? last : ~last));
    }

    /** Changes within one millisecond keep their order in the history. */
    private long nextPublishedAtMs() {
        long nowMs = System.currentTimeMillis();
        return publishedAtMs - nowMs > MAX_PUBLISHED_LEAD_MS ? nowMs : Math.max(nowMs, publishedAtMs + 1);
    }

    /** Whether consumers would see this list differently with these settings. */
    public boolean differsWith(ServiceSettings settings) {
        return protectionThreshold != settings.protectionThreshold()
                || sameZone != settings.policy().sameZone()
                || (healthy < instances.size() && isDeclared != (settings.declared() != null));
    }

    /** See {@link TrafficPolicy#sameZone}. */
    public int sameZone() {
        return sameZone;
    }

    /** Whether an instance may take no calls any more that took some in the revision before. */
    public boolean hasLoss() {
        return hasLoss;
    }

    /** The list of another namespace whose instances this one has inherited; null if they are its own. */
    public @Nullable ServiceSnapshot origin() {
        return origin;
    }

    public double protectionThreshold() {
        return protectionThreshold;
    }

    /** Whether the threshold applies to Nacos clients: only if an operator has set one, or has created the service. */
    public boolean hasNacosProtection() {
        return protectionThreshold > 0 || isDeclared;
    }

    /** Whether self-preservation holds removals back: some instances are listed although their clients are lost. */
    public boolean isSelfPreserving() {
        return isSelfPreserving;
    }

    /**
     * The cache of encodings and other values of this snapshot for one view. Each view has its own, so that many views
     * cannot take the place of one another.
     */
    public DerivedValues derived(View view) {
        if (view.isAll()) {
            return derived;
        }
        SoftReference<Map<View, DerivedValues>> kept = partial;
        Map<View, DerivedValues> byView = kept == null ? null : kept.get();
        if (byView == null) {
            // Two threads may both create one; then some values are computed twice.
            byView = new ConcurrentHashMap<>(2);
            partial = new SoftReference<>(byView);
        }
        DerivedValues present = byView.get(view);
        if (present != null) {
            return present;
        }
        return byView.size() < MAX_CACHED_VIEWS
                ? byView.computeIfAbsent(view, any -> new DerivedValues())
                : new DerivedValues();
    }

    /** The whole list. */
    public SelectedInstances all() {
        return all;
    }

    /** The list as a view shows it. */
    public SelectedInstances select(View view) {
        return view.isAll() ? all : derived(view).get(view, () -> compute(view));
    }

    /** The instances that the metadata of a view leaves out. */
    public Stream<InstanceKey> leftOutByMetadata(View view) {
        if (view.metadata().isEmpty() || select(view).isFallback()) {
            return Stream.empty();
        }
        return instances.stream().filter(view.matcher().negate()).map(Instance::key);
    }

    /** Views that fall back to the same list share it. */
    private SelectedInstances compute(View view) {
        return view.fallsBackIn(instances)
                ? select(view.withoutPreference()).asFallback()
                : SelectedInstances.of(instances, view, protectionThreshold);
    }

    /** The same with the protection threshold as a client library expects it. */
    public SelectedInstances select(View view, ListConsumer.Dialect dialect) {
        SelectedInstances selected = select(view);
        if (!selected.isProtected() || dialect == ListConsumer.Dialect.ROSTER || dialect.isLoadBalancer()) {
            return selected;
        }
        if (hasNacosProtection()) {
            return selected.shownAsHealthy();
        }
        return selected.isFallback()
                ? SelectedInstances.of(instances, view.withoutPreference(), -1).asFallback()
                : SelectedInstances.of(instances, view, -1);
    }

    /** This revision with the instances and the weights that a consumer gets. Equal consumers share the result. */
    public ServiceSnapshot forConsumer(ListConsumer consumer, Zones zones) {
        View view = consumer.view();
        ServiceSnapshot part = zones.select(representableBy(consumer.dialect()), view, consumer.zone());
        return consumer.dialect() == ListConsumer.Dialect.NACOS_GO
                ? part.derived(view).get(new ScaledKey(view), () -> part.scaled(view))
                : part;
    }

    /** This revision without the instances that are {@link Unrepresentable}. */
    ServiceSnapshot representableBy(ListConsumer.Dialect dialect) {
        return dialect.isLoadBalancer()
                ? derived.get(
                        dialect,
                        () -> without(Unrepresentable.in(instances, dialect).keySet()))
                : this;
    }

    private ServiceSnapshot without(Set<InstanceKey> keys) {
        return keys.isEmpty()
                ? this
                : with(instances.stream()
                        .filter(each -> !keys.contains(each.key()))
                        .toList());
    }

    private record ScaledKey(View view) {}

    private ServiceSnapshot scaled(View view) {
        List<Instance> selected = select(view).instances();
        if (selected.stream().noneMatch(IntegerWeights::hasFraction)) {
            return this;
        }
        int factor = IntegerWeights.factorFor(selected);
        return with(instances.stream()
                .map(each -> IntegerWeights.scaled(each, factor))
                .toList());
    }

    /** The same revision with other instances. It has no diffs. */
    private ServiceSnapshot with(List<Instance> others) {
        return new ServiceSnapshot(
                this,
                service,
                revision,
                publishedAtMs,
                validFromMs,
                validAtMs,
                InstanceList.of(others),
                origin,
                zone,
                null);
    }

    /** The zone to which this list is limited, or empty. A diff applies only to an earlier list of the same zone. */
    public String zone() {
        return zone;
    }

    /** The memory that the differences from earlier revisions take, by estimate. */
    public long logBytes() {
        return changes == null ? 0 : changes.bytes();
    }

    /** The newest of the latest revisions before this one whose list had this digest; -1 if there is none. */
    public long earlierRevisionWith(long listDigest) {
        return changes == null ? -1 : changes.revisionWith(listDigest);
    }

    /**
     * The difference from an older revision.
     *
     * @return null if the server does not know it any more, or if the full list is no longer than the difference
     */
    public @Nullable ServiceDiff since(long older, View view) {
        if (changes == null || older >= revision) {
            return null;
        }
        DiffKey key = new DiffKey(older, view);
        Supplier<CachedDiff> compute = () -> new CachedDiff(computeDiff(older, view));
        // A subscriber can name many revisions, and each difference keeps its encodings.
        return older == revision - 1
                ? derived(view).get(key, compute).diff
                : derived(view).getSoftly(key, compute).diff;
    }

    /** The key of a difference in the cache. */
    private record DiffKey(long revision, View view) {}

    /** A difference in the cache, so that null is cached, too. */
    private record CachedDiff(@Nullable ServiceDiff diff) {}

    private @Nullable ServiceDiff computeDiff(long older, View view) {
        Set<InstanceKey> changedKeys = changes == null ? null : changes.changedSince(older, instances.size() + 16);
        if (changedKeys == null) {
            return null;
        }
        SelectedInstances selected = select(view);
        List<Instance> upserted = new ArrayList<>(changedKeys.size());
        List<InstanceKey> removed = new ArrayList<>();
        for (InstanceKey key : changedKeys.size() > 1 ? new TreeSet<>(changedKeys) : changedKeys) {
            if (view.selects(key.cluster())) {
                Instance now = find(key);
                if (now != null && selected.counts(now, view) && view.includes(now, selected.isProtected())) {
                    upserted.add(now);
                } else {
                    removed.add(key);
                }
            }
        }
        return new ServiceDiff(this, view, older, List.copyOf(upserted), List.copyOf(removed), new DerivedValues());
    }

    /** The instance with this key, or null if consumers do not see it. */
    public @Nullable Instance find(InstanceKey key) {
        return instances.find(key);
    }

    /**
     * The next revision of this list.
     *
     * @param changed the changes that the batch made
     * @param all returns all visible instances after the batch, in any order; called now or not at all
     * @param maxLogBytes the memory for the differences from earlier revisions; 0 if no subscriber may ask for them
     */
    public ServiceSnapshot next(
            BatchDelta changed,
            Supplier<Instance[]> all,
            ServiceSettings settings,
            boolean nowSelfPreserving,
            long maxLogBytes,
            RisingClock clock) {
        return new ServiceSnapshot(
                service,
                epoch,
                revision + 1,
                nextPublishedAtMs(),
                nextValidFromMs(clock),
                instances.with(changed, all),
                healthy + changed.healthyGrowth(),
                digest + changed.digestGrowth(),
                settings,
                nowSelfPreserving,
                // A gain can end the protection of unhealthy instances, or let a zone serve itself.
                changed.hasLoss()
                        || healthy < instances.size()
                        || settings.policy().sameZone() > 0,
                // A subscriber that returns with an earlier revision may have had only its zone.
                maxLogBytes > 0 && sameZone == settings.policy().sameZone()
                        ? ChangeLog.of(revision + 1, changed.keys(), digest, changes, maxLogBytes)
                        : null);
    }

    /** The next revision of this list, with these instances and no others. */
    public ServiceSnapshot replacedBy(
            List<Instance> visible, ServiceSettings settings, boolean nowSelfPreserving, RisingClock clock) {
        return replacedBy(visible, settings, nowSelfPreserving, nextValidFromMs(clock));
    }

    private ServiceSnapshot replacedBy(
            List<Instance> visible, ServiceSettings settings, boolean nowSelfPreserving, long fromMs) {
        return new ServiceSnapshot(
                service,
                epoch,
                revision + 1,
                nextPublishedAtMs(),
                fromMs,
                InstanceList.of(visible),
                (int) visible.stream().filter(Instance::isHealthy).count(),
                visible.stream().mapToLong(Instance::digest).sum(),
                settings,
                nowSelfPreserving,
                true,
                null);
    }

    /** The list of the parent namespace in place of this revision. */
    public ServiceSnapshot inherit(ServiceSnapshot parent) {
        return inherit(
                parent,
                revision,
                Math.max(publishedAtMs, parent.publishedAtMs),
                Math.max(validFromMs, parent.validFromMs));
    }

    /** The list of the parent namespace as the next revision. */
    public ServiceSnapshot inheritNext(ServiceSnapshot parent, RisingClock clock) {
        return inherit(parent, revision + 1, nextPublishedAtMs(), nextValidFromMs(clock));
    }

    private ServiceSnapshot inherit(ServiceSnapshot parent, long asRevision, long atMs, long fromMs) {
        return new ServiceSnapshot(
                parent,
                service,
                asRevision,
                atMs,
                fromMs,
                new AtomicLong(fromMs),
                parent.instances,
                parent.origin == null ? parent : parent.origin,
                "",
                null);
    }

    /** The same revision with only the instances of a zone. */
    ServiceSnapshot part(String ofZone, List<Instance> some) {
        return new ServiceSnapshot(
                this,
                service,
                revision,
                publishedAtMs,
                validFromMs,
                validAtMs,
                InstanceList.of(some),
                origin,
                ofZone,
                changes);
    }

    @Override
    public String toString() {
        return service + "@" + revision + all.instances();
    }
}
