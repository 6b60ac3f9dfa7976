// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestStats;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.process.Usage;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Round;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.WireProtocol;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Restarts all servers at once under {@link NacosApplications}. The applications return as soon as all servers accept
 * connections, without the backoff of a real client, so the time is that of the servers.
 *
 * @param isWarm whether the servers keep running instead, which shows what the same return costs in compiled code
 */
record OutageWorkload(boolean isWarm) implements Workload {

    private static final int CONTENT_LENGTH = 1_024;

    @Override
    public String name() {
        return isWarm ? "outage-warm" : "outage";
    }

    @Override
    public boolean runsOver(WireProtocol wire) {
        return wire instanceof NacosProtocol;
    }

    @Override
    public boolean hasNacosApplications() {
        return true;
    }

    @Override
    public int listLength(Plan plan) {
        return plan.instances(10);
    }

    @Override
    public boolean isExclusive() {
        return true;
    }

    @Override
    public int warmup(Plan plan) {
        return isWarm ? 3 : 0;
    }

    @Override
    public int rounds() {
        return 3;
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        // Each client has one instance, and all services have the same number.
        int services = plan.services(Math.max(1, plan.clients(500 * listLength(plan)) / listLength(plan)));
        var applications = new NacosApplications(server, services, listLength(plan), "x".repeat(CONTENT_LENGTH));
        return new Returns(server.wire(), new ArrayList<>(server.members()), applications, isWarm);
    }

    /** @param members the processes that run now */
    private record Returns(
            WireProtocol wire, List<ServerProcess> members, NacosApplications applications, boolean isWarm)
            implements Trial {

        @Override
        public Round run() {
            return isWarm ? reconnect() : restart();
        }

        private Round reconnect() {
            List<ClientGroup> former = applications.abandon();
            try {
                return measureReturn(System.nanoTime(), serverCpuMs());
            } finally {
                former.forEach(ClientGroup::close);
                QuietPeriod.await();
            }
        }

        private Round restart() {
            members.forEach(ServerProcess::end);
            members.forEach(ServerProcess::close);
            applications.close();
            long startNs = System.nanoTime();
            members.replaceAll(ServerProcess::launchAgain);
            members.forEach(ServerProcess::awaitListening);
            return measureReturn(startNs, 0);
        }

        private Round measureReturn(long startNs, double startCpuMs) {
            long listeningNs = System.nanoTime();
            double listeningCpuMs = serverCpuMs();
            long ownPid = ProcessHandle.current().pid();
            double ownCpuMs = cpuMs(ownPid);
            NacosApplications.Arrivals arrivals = applications.connect();
            long backNs = System.nanoTime();
            double backCpuMs = serverCpuMs();

            Map<Figure, Double> figures = new EnumMap<>(Figure.class);
            figures.put(Figure.TIME, (backNs - startNs) / 1e6);
            figures.put(Figure.TIME_AFTER_START, (backNs - listeningNs) / 1e6);
            figures.put(Figure.STARTUP_CPU, backCpuMs - startCpuMs);
            figures.put(Figure.RETURN_CPU, backCpuMs - listeningCpuMs);
            figures.put(Figure.CLIENT_RETURN_CPU, cpuMs(ownPid) - ownCpuMs);
            figures.put(Figure.RSS_AFTER, largestRssMib());
            // The last pushes are still on their way.
            QuietPeriod.await();
            figures.putAll(arrivals.figures());
            return new Round(figures, new RequestStats(wire).latency());
        }

        private double serverCpuMs() {
            return members.stream().mapToDouble(member -> cpuMs(member.pid())).sum();
        }

        private static double cpuMs(long pid) {
            return Usage.of(pid).cpuSeconds() * 1e3;
        }

        private double largestRssMib() {
            return members.stream()
                            .mapToLong(member -> Usage.of(member.pid()).rssBytes())
                            .max()
                            .orElseThrow()
                    / (double) (1 << 20);
        }

        @Override
        public void close() {
            applications.close();
            members.forEach(ServerProcess::end);
            members.forEach(ServerProcess::close);
        }
    }
}
