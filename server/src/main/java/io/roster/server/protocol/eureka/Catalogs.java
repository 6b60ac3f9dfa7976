// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.security.AccessControl;
import io.roster.server.text.Sentence;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link Catalog} up to date. A build reads only the services that have changed. A request waits for one only if
 * the latest catalog lacks an acknowledged change, and the requests that wait share it.
 *
 * <p>Thread: any. This object's monitor guards the futures, and the other mutable fields are confined to the lane.
 */
final class Catalogs implements AutoCloseable {

    private static final Purpose BUILDS = new Purpose("eureka-catalog", "builds", 1, 100);

    /** Explanations have one share of the lane, so that they leave room for the builds that clients wait for. */
    private static final String EXPLANATIONS = "explanations";

    /** Builds also run without requests: a client may know a short-lived instance from another server, and need its end. */
    private static final long PERIOD_MS = 5_000;

    /** How often old changes leave the delta. */
    private static final long MAX_AGE_MS = 15_000;

    /** After a longer time without a build, as in a process pause, the delta is incomplete. */
    private static final long MAX_GAP_MS = 60_000;

    /** Deleted instances may use this part of the memory of the registry. */
    private static final int DELETED_PARTS = 8;

    /** More would crowd the commands of clients out of the loops' queues. */
    private static final int SERVICES_AT_ONCE = 500;

    private final Registry registry;
    private final String namespace;
    private final Lane lane;
    private final ListedServices services;

    /** The services that have changed since the latest build began. */
    private final Set<ServiceName> changed = ConcurrentHashMap.newKeySet();

    /** The latest build, which may not have begun yet. */
    private CompletableFuture<Catalog> latest = new CompletableFuture<>();

    private boolean isQueued;

    /** The namespaces of the latest build. Null if all services must be read again. Guarded like the futures. */
    private @Nullable Lineage lineage;

    private Catalog catalog;
    private volatile long agedAtMs;

    Catalogs(Registry registry, AccessControl access, String namespace, Workers workers) {
        this.registry = registry;
        this.namespace = namespace;
        this.lane = workers.open(BUILDS);
        this.services = new ListedServices(access);
        this.agedAtMs = registry.nowMs();
        this.catalog = new Catalog(agedAtMs);
        registry.onServiceChanged(this::onChanged);
        access.onChange(this::readAllAgain);
    }

    void start() {
        refresh();
        lane.every(PERIOD_MS, this::refresh);
    }

    /** The catalog with every change that this server has applied. */
    synchronized CompletableFuture<Catalog> current() {
        refresh();
        return latest;
    }

    /** See {@link ListedServices#whyLeftOut}. */
    CompletableFuture<Sentence> whyLeftOut(ServiceName service) {
        return service.namespace().equals(namespace) && service.group().equals(ServiceName.DEFAULT_GROUP)
                ? current().thenCompose(built -> lane.submit(EXPLANATIONS, () -> services.whyLeftOut(service)))
                : CompletableFuture.completedFuture(Sentence.EMPTY);
    }

    @Override
    public void close() {
        lane.close();
    }

    private void onChanged(ServiceName service) {
        if (service.group().equals(ServiceName.DEFAULT_GROUP)
                && (service.namespace().equals(namespace)
                        || registry.inheritance()
                                .lineage()
                                .withAncestors(namespace)
                                .contains(service.namespace()))) {
            changed.add(service.in(namespace));
        }
    }

    private synchronized void readAllAgain() {
        lineage = null;
    }

    private synchronized void refresh() {
        boolean isCurrent = changed.isEmpty()
                && registry.inheritance().lineage().equals(lineage)
                && registry.nowMs() - agedAtMs < MAX_AGE_MS;
        if (!isCurrent && !isQueued) {
            latest = lane.submit(this::buildOrReset);
            isQueued = !latest.isDone();
        }
    }

    private Catalog buildOrReset() {
        try {
            return build();
        } catch (RuntimeException | Error failure) {
            readAllAgain();
            throw failure;
        }
    }

    private Catalog build() {
        Set<ServiceName> names = new HashSet<>();
        Set<String> affected = new HashSet<>();
        if (begin(names)) {
            names.addAll(services.names());
            registry.inheritance()
                    .names(namespace, ServiceName.DEFAULT_GROUP, null)
                    .forEachRemaining(names::add);
            affected.addAll(catalog.applications.keySet());
        }
        for (List<ServiceName> part :
                Iterables.partition(names, Math.max(1, Math.min(names.size(), SERVICES_AT_ONCE)))) {
            List<ServiceFacts> facts =
                    Futures.all(part.stream().map(registry::facts).toList()).join();
            long atMs = registry.histories().wallClockMs();
            affected.addAll(services.update(
                    facts.stream().map(each -> new ListedService(each, atMs)).toList(),
                    registry.inheritance()::exists));
        }
        long nowMs = registry.nowMs();
        if (nowMs - agedAtMs >= MAX_AGE_MS) {
            catalog = catalog.withoutOldChanges(nowMs - agedAtMs > MAX_GAP_MS, nowMs);
            agedAtMs = nowMs;
        }
        if (!affected.isEmpty()) {
            catalog = catalog.with(
                    Maps.asMap(affected, services::application),
                    registry.limits().memory().registryBytes() / DELETED_PARTS,
                    nowMs);
        }
        return catalog;
    }

    /** Takes the changed services; later changes need the next build. Returns whether all services must be read. */
    private synchronized boolean begin(Set<ServiceName> names) {
        isQueued = false;
        names.addAll(changed);
        names.forEach(changed::remove);
        Lineage before = lineage;
        lineage = registry.inheritance().lineage();
        return !lineage.equals(before);
    }
}
