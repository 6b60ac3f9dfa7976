// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.Maps;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.health.probe.ProbeResult;
import io.roster.server.migration.local.LocalServices;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the instances of one service that have just left the source of a read-only migration. When its address is
 * switched, Nacos removes an instance seconds before the client registers with Roster, and that looks like a
 * deregistration. Used by one thread at a time, but the results of probes come on any.
 */
final class DepartedInstances {
    private static final long PROBE_MS = 1_000;

    private final Function<InstanceKey, CompletableFuture<ProbeResult>> prober;
    private final Runnable onRemoved;
    private final Map<InstanceKey, Departure> departures = new ConcurrentHashMap<>();
    private Map<InstanceKey, Instance> before = Map.of();

    private static final class Departure {
        final Instance instance;
        final long sinceMs;
        long nextProbeMs;
        volatile boolean isSilent;

        Departure(Instance instance, long nowMs) {
            this.instance = instance;
            this.sinceMs = nowMs;
            this.nextProbeMs = nowMs;
        }
    }

    /** @param onRemoved called when a probe has found a closed port; must not block */
    DepartedInstances(Function<InstanceKey, CompletableFuture<ProbeResult>> prober, Runnable onRemoved) {
        this.prober = prober;
        this.onRemoved = onRemoved;
    }

    /**
     * Takes what is registered now; replicas do not count.
     *
     * @param there null if the source cannot be reached. An instance then stays until a probe fails
     */
    void update(Set<InstanceKey> here, @Nullable Map<InstanceKey, Instance> there, long nowMs) {
        if (there != null) {
            Maps.filterKeys(before, key -> !there.containsKey(key))
                    .forEach((key, instance) -> departures.put(key, new Departure(instance, nowMs)));
            departures.keySet().removeAll(there.keySet());
            before = there;
        }
        departures.keySet().removeAll(here);
        departures
                .values()
                .removeIf(each -> nowMs - each.sinceMs >= WantedReplicas.RETURN_MS && (there != null || each.isSilent));
        departures.values().stream().filter(each -> nowMs >= each.nextProbeMs).forEach(each -> probe(each, nowMs));
    }

    void clear() {
        departures.clear();
        before = Map.of();
    }

    /** Any thread may call it. */
    Map<InstanceKey, Instance> all() {
        return LocalServices.byKey(departures.values().stream().map(each -> each.instance));
    }

    private void probe(Departure departure, long nowMs) {
        InstanceKey key = departure.instance.key();
        departure.nextProbeMs = nowMs + PROBE_MS;
        var unused = prober.apply(key).thenAccept(result -> {
            departure.isSilent = result.outcome() == ProbeResult.Outcome.NO_ANSWER;
            if (result.outcome() == ProbeResult.Outcome.REFUSED && departures.remove(key, departure)) {
                onRemoved.run();
            }
        });
    }
}
