// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.Iterators;
import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link Catalog} when a request needs it and the registry has changed. A request never gets a catalog that
 * lacks an acknowledged change. Instead, it waits a moment, so that the requests of a busy server share one build.
 *
 * <p>Thread: any. The mutable fields are guarded by this object's monitor, and only the lane builds.
 */
final class Catalogs implements AutoCloseable {

    private static final Purpose BUILDS = new Purpose("eureka-catalog", "builds", 1, 1);

    /** An unchanged catalog is built again after this time, so that old changes leave its history. */
    private static final long MAX_AGE_MS = 15_000;

    /** After a longer time without a build, instances may have come and gone that clients know from other servers. */
    private static final long MAX_GAP_MS = 60_000;

    /** The pause after a build is 1 ms for so many services and instances. Builds then take about 1 % of a core. */
    private static final int BUILT_PER_MS = 10;

    /** Clients wait 5 s for a response. */
    private static final long MAX_PAUSE_MS = 2_000;

    /** More would crowd the commands of clients out of the loops' queues. */
    private static final int SERVICES_AT_ONCE = 500;

    private final Registry registry;
    private final String namespace;
    private final Lane lane;

    private @Nullable Build latest;
    private @Nullable CompletableFuture<Catalog> next;
    private long pausedUntilMs = Long.MIN_VALUE;

    private record Build(Catalog catalog, long changes, Lineage lineage, long atMs) {}

    Catalogs(Registry registry, String namespace, Workers workers) {
        this.registry = registry;
        this.namespace = namespace;
        this.lane = workers.open(BUILDS);
    }

    /** The catalog with every change that this server has applied. */
    synchronized CompletableFuture<Catalog> current() {
        if (latest != null && isCurrent(latest)) {
            return CompletableFuture.completedFuture(latest.catalog());
        }
        if (next == null) {
            next = new CompletableFuture<>();
            long nowMs = registry.nowMs();
            lane.after(Math.max(pausedUntilMs, nowMs) - nowMs, this::buildNext);
        }
        return next;
    }

    /** The instances with an ID in an application of the latest catalog, which may be outdated. */
    List<EurekaInstance> lastKnown(String app, String id) {
        Build last = latest();
        return last == null ? List.of() : last.catalog().withId(app, id);
    }

    @Override
    public void close() {
        lane.close();
    }

    private synchronized @Nullable Build latest() {
        return latest;
    }

    private boolean isCurrent(Build build) {
        return build.changes() == registry.changes()
                && build.lineage().equals(registry.inheritance().lineage())
                && registry.nowMs() - build.atMs() < MAX_AGE_MS;
    }

    private void buildNext() {
        CompletableFuture<Catalog> waiting = beginBuild();
        try {
            Build last = latest();
            Build build = last != null && isCurrent(last) ? last : build(last);
            synchronized (this) {
                latest = build;
            }
            waiting.complete(build.catalog());
        } catch (RuntimeException | Error failure) {
            waiting.completeExceptionally(failure);
        }
    }

    /** Requests that come from now on may need changes that this build has already passed. */
    private synchronized CompletableFuture<Catalog> beginBuild() {
        CompletableFuture<Catalog> waiting = Objects.requireNonNull(next);
        next = null;
        long size = latest == null
                ? 0
                : latest.catalog().services.values().stream()
                        .mapToLong(each -> 1 + each.instances().size())
                        .sum();
        pausedUntilMs = registry.nowMs() + Math.min(MAX_PAUSE_MS, size / BUILT_PER_MS);
        return waiting;
    }

    private Build build(@Nullable Build last) {
        long changes = registry.changes();
        Lineage lineage = registry.inheritance().lineage();
        long nowMs = registry.nowMs();
        Map<ServiceName, ListedService> before = last == null ? Map.of() : last.catalog().services;
        Map<ServiceName, ListedService> services = new LinkedHashMap<>();
        Iterators.partition(registry.inheritance().names(namespace, ServiceName.DEFAULT_GROUP, null), SERVICES_AT_ONCE)
                .forEachRemaining(names -> Futures.all(
                                names.stream().map(registry::facts).toList())
                        .join()
                        .forEach(facts -> services.put(facts.service(), listed(facts, before.get(facts.service())))));
        CatalogHistory history = last == null || nowMs - last.atMs() > MAX_GAP_MS
                ? CatalogHistory.beginning(nowMs)
                : last.catalog().history.with(before, services, nowMs);
        // Changes in other namespaces must not cost the encoded responses.
        boolean isSame = last != null
                && nowMs - last.atMs() < MAX_AGE_MS
                && services.equals(before)
                && history.equals(last.catalog().history);
        return last != null && isSame
                ? new Build(last.catalog(), changes, lineage, last.atMs())
                : new Build(new Catalog(services, history), changes, lineage, nowMs);
    }

    private ListedService listed(ServiceFacts facts, @Nullable ListedService before) {
        long revision = registry.snapshot(facts.source().service()).revision();
        return before != null && before.isBuiltFrom(facts, revision)
                ? before
                : new ListedService(facts, revision, registry.histories().wallClockMs());
    }
}
