// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchException;
import io.roster.bench.load.RequestStats;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.process.Usage;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Round;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.WireProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Restarts all servers at once under {@link NacosApplications}. The applications return as soon as all servers accept
 * connections, without the backoff of a real client, so the time is that of the servers.
 */
final class OutageWorkload implements Workload {

    private static final int CONTENT_LENGTH = 1_024;

    @Override
    public String name() {
        return "outage";
    }

    @Override
    public boolean runsOver(WireProtocol wire) {
        return wire instanceof NacosProtocol;
    }

    @Override
    public boolean hasCeiling() {
        return false;
    }

    @Override
    public boolean isExclusive() {
        return true;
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
        if (server.members().isEmpty()) {
            throw new BenchException("--target (expected: none, because this workload restarts servers)");
        }
        var applications =
                new NacosApplications(server, plan.services(500), plan.instances(10), "x".repeat(CONTENT_LENGTH));
        return new Restarts(server.wire(), new ArrayList<>(server.members()), applications);
    }

    /** @param members the processes that run now */
    private record Restarts(WireProtocol wire, List<ServerProcess> members, NacosApplications applications)
            implements Trial {

        @Override
        public Round run() {
            members.forEach(ServerProcess::end);
            members.forEach(ServerProcess::close);
            applications.close();
            long startNs = System.nanoTime();
            members.replaceAll(ServerProcess::launchAgain);
            members.forEach(ServerProcess::awaitListening);
            long listeningNs = System.nanoTime();
            applications.connect();
            long backNs = System.nanoTime();
            List<Usage> usages =
                    members.stream().map(member -> Usage.of(member.pid())).toList();
            return new Round(
                    Map.of(
                            Figure.TIME,
                            (backNs - startNs) / 1e6,
                            Figure.TIME_AFTER_START,
                            (backNs - listeningNs) / 1e6,
                            Figure.STARTUP_CPU,
                            usages.stream().mapToDouble(Usage::cpuSeconds).sum() * 1e3,
                            Figure.RSS_AFTER,
                            usages.stream().mapToLong(Usage::rssBytes).max().orElseThrow() / (double) (1 << 20)),
                    new RequestStats(wire).latency());
        }

        @Override
        public void close() {
            applications.close();
            members.forEach(ServerProcess::end);
            members.forEach(ServerProcess::close);
        }
    }
}
