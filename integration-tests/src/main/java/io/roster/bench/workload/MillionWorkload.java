// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.process.JvmTools;
import io.roster.bench.result.Figure;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.WireProtocol;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Registers a million instances in 100,000 services, first kept alive by a few streams and then by heartbeats.
 * Measures the memory of an instance and the CPU time of the health checks, which run every 5 s.
 */
final class MillionWorkload implements Workload {

    @Override
    public String name() {
        return "million";
    }

    /** Needs a protocol in which a stream can keep many instances alive by heartbeats. */
    @Override
    public boolean runsOver(WireProtocol wire) {
        return wire.hasDiffs();
    }

    @Override
    public boolean hasCeiling() {
        return false;
    }

    @Override
    public boolean needsLauncher() {
        return true;
    }

    /** The clients send heartbeats only in their own round. Their instances would expire in that of another server. */
    @Override
    public boolean isExclusive() {
        return true;
    }

    @Override
    public int rounds() {
        return 1;
    }

    @Override
    public int warmup(Plan plan) {
        return 0;
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        ClientGroup group = server.newClientGroup();
        int services = plan.services(100_000);
        Preload preload = new Preload(group, services, Math.max(1, plan.instances(1_000_000) / services));
        int streams = plan.clients(10);
        JvmTools tools = new JvmTools(server.pid());
        double empty = tools.heapAfterCollection().orElse(Double.NaN);
        List<BenchClient> former = preload.registerAll(streams, Lifetime.CONNECTION);
        double streamsHeap = tools.heapAfterCollection().orElse(Double.NaN) - empty;
        preload.removeAll(former);
        long startedNs = System.nanoTime();
        List<BenchClient> clients = preload.registerAll(streams, Lifetime.HEARTBEAT);
        double registeringMs = (System.nanoTime() - startedNs) / 1e6;
        double leasesHeap = tools.heapAfterCollection().orElse(Double.NaN) - empty;
        Map<Figure, Double> known = new EnumMap<>(Figure.class);
        known.put(Figure.TIME, registeringMs);
        if (!Double.isNaN(empty)) {
            known.put(Figure.HEAP_PER_INSTANCE, streamsHeap / preload.instances());
            known.put(Figure.HEAP_PER_LEASED_INSTANCE, leasesHeap / preload.instances());
        }
        return new HealthCheckTrial(server, group, clients, known, plan.seconds(20));
    }
}
