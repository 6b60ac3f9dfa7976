// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import com.google.common.collect.Maps;
import io.roster.server.client.ClientManager;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.DurableChange;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.report.RegistryStats;
import io.roster.server.core.state.AddressClients;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Futures;
import io.roster.server.text.Quantity;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes changes of durable data visible in the registry. Thread: any. */
record RegistryUpdater(Registry registry, ClientManager clients) {

    private static final Logger log = LoggerFactory.getLogger(RegistryUpdater.class);

    /** Changes that are made visible at once after a restart: enough to keep the loops busy. */
    private static final int RUNNING = 64;

    /** Makes a change of one service visible. */
    void update(ServiceName service, ServiceChange change, Ack<@Nullable Void> ack) {
        registry.applyDurable(service, visible(service, change), ack);
    }

    /** Makes changes of services visible. Completes with the highest of their revisions and {@code least}. */
    CompletableFuture<Long> update(Map<ServiceName, ServiceChange> changes, long least) {
        CompletableFuture<Long> highest = CompletableFuture.completedFuture(least);
        for (Map.Entry<ServiceName, ServiceChange> each : changes.entrySet()) {
            highest = Futures.<@Nullable Void>applied(ack -> update(each.getKey(), each.getValue(), ack))
                    .thenCombine(highest, (outcome, revision) -> Math.max(outcome.revision(), revision));
        }
        return highest;
    }

    /** Makes a change of the held drains visible. */
    CompletableFuture<?> hold(List<Drain> before, List<Drain> next) {
        return before.equals(next) ? CompletableFuture.completedFuture(null) : registry.hold(next);
    }

    /** Makes everything visible in which two states differ, and waits for it. */
    void showDifference(DurableServices before, DurableServices next) {
        hold(before.held(), next.held()).join();
        Set<ServiceName> services = new HashSet<>(before.names());
        services.addAll(next.names());
        Semaphore running = new Semaphore(RUNNING);
        for (ServiceName service : services) {
            running.acquireUninterruptibly();
            update(service, next.changeSince(before, service), outcome -> running.release());
        }
        running.acquireUninterruptibly(RUNNING);
        if (!services.isEmpty()) {
            log.info("restored the durable data of {}", Quantity.of(services.size(), "service"));
        }
        RegistryStats stats = registry.stats();
        Limits limits = registry.limits();
        if (stats.claims() > limits.instances()
                || stats.heldServices() > limits.services()
                || stats.bytes() > limits.memory().registryBytes()) {
            log.warn(
                    "the durable data exceeds the current limits; it is kept, but new instances are rejected:"
                            + " {} instances of {}"
                            + " services with {} bytes (expected: at most {}, {} and {})",
                    stats.claims(),
                    stats.heldServices(),
                    stats.bytes(),
                    limits.instances(),
                    limits.services(),
                    limits.memory().registryBytes());
        }
    }

    long wallClockMs() {
        return registry.shards().get(0).loop().wallClockMs();
    }

    private DurableChange visible(ServiceName service, ServiceChange change) {

        List<ClaimKey> deregistered = change.deregistered.stream()
                .map(key -> new ClaimKey(AddressClients.persistentId(service, key), key))
                .toList();
        return new DurableChange(
                change.settings == null ? null : MetadataView.typed(change.settings),
                List.copyOf(change.registered.values()),
                key -> clients.persistent(AddressClients.persistentId(service, key), registry.nowMs()),
                deregistered,
                change.overrides,
                change.removedOverrides,
                change.drains,
                Maps.transformValues(change.inTrafficSinceMs, ms -> ms == ServiceChange.NOW ? wallClockMs() : ms));
    }
}
