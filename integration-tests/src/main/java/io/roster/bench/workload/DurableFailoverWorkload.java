// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.RequestStats;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Round;
import io.roster.bench.wire.WireProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Kills each server of a cluster in turn and starts it again, so the leader is among them. The figure is the longest time
 * until another server confirms a durable write.
 */
final class DurableFailoverWorkload implements Workload {

    @Override
    public String name() {
        return "durable-failover";
    }

    @Override
    public boolean runsOver(WireProtocol wire) {
        return wire.hasDurableWrites();
    }

    @Override
    public boolean needsCluster() {
        return true;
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
    public Trial prepare(MeasuredServer server, Plan plan) {
        DurableProbe.awaitAll(server);
        return new Kills(server, new ArrayList<>(server.members()));
    }

    /**
     * @param members the processes that run now
     */
    private record Kills(MeasuredServer server, List<ServerProcess> members) implements Trial {

        @Override
        public Round run() {
            long longestNs = 0;
            for (int i = 0; i < members.size(); i++) {
                members.get(i).kill();
                long killedNs = System.nanoTime();
                DurableProbe.await(server, members.get((i + 1) % members.size()).address());
                longestNs = Math.max(longestNs, System.nanoTime() - killedNs);
                members.set(i, members.get(i).launchAgain());
                members.get(i).awaitListening();
                DurableProbe.await(server, members.get(i).address());
            }
            return new Round(Map.of(Figure.TIME, longestNs / 1e6), new RequestStats(server.wire()).latency());
        }

        @Override
        public void close() {
            members.forEach(ServerProcess::kill);
        }
    }
}
