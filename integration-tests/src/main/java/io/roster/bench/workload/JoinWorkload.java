// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestStats;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.process.Usage;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Round;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.WireProtocol;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * Registers many instances with the first server of a cluster, and measures how long an empty server needs from its start until
 * it has all of them and accepts clients.
 */
final class JoinWorkload implements Workload {

    private static final double MIB = 1 << 20;

    @Override
    public String name() {
        return "join";
    }

    @Override
    public boolean needsCluster() {
        return true;
    }

    @Override
    public boolean runsOver(WireProtocol wire) {
        return wire.hasDiffs();
    }

    @Override
    public boolean hasCeiling() {
        return false;
    }

    @Override
    public int warmup(Plan plan) {
        return 0;
    }

    @Override
    public int rounds() {
        return 3;
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        Launcher launcher = Objects.requireNonNull(server.launcher());
        int services = plan.services(10_000);
        ClientGroup group = server.newClientGroup();
        new Preload(group, services, Math.max(1, plan.instances(1_000_000) / services))
                .registerAll(plan.clients(10), Lifetime.CONNECTION);
        return new JoinTrial(server, group, launcher);
    }

    private record JoinTrial(MeasuredServer server, ClientGroup group, Launcher launcher) implements Trial {

        @Override
        public Round run() {
            long startedNs = System.nanoTime();
            try (ServerProcess process = launcher.launch()) {
                process.awaitListening();
                Map<Figure, Double> figures = new EnumMap<>(Figure.class);
                try (ClientGroup client = new ClientGroup(server.wire(), process.address(), server.loops(), 1)) {
                    client.connect(1, Lifetime.CONNECTION);
                    figures.put(Figure.TIME, (System.nanoTime() - startedNs) / 1e6);
                }
                figures.put(Figure.RSS, Usage.of(process.pid()).rssBytes() / MIB);
                return new Round(figures, new RequestStats(server.wire()).latency());
            }
        }

        @Override
        public void close() {
            group.close();
        }
    }
}
