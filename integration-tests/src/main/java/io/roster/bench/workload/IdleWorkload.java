// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.process.JvmTools;
import io.roster.bench.process.Usage;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Measurement;
import io.roster.bench.result.Round;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Lifetime;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;

/**
 * Measures the cost of open streams. Each stream has registered one instance and subscribed to one service. With
 * {@code --rate}, all streams together send heartbeats at that rate; without it they are silent.
 */
final class IdleWorkload implements Workload {

    private static final int STREAMS_PER_SERVICE = 10;
    private static final double MIB = 1 << 20;

    @Override
    public String name() {
        return "idle";
    }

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
        int streams = plan.clients(10_000);
        int rate = plan.rate(0);
        double heapBefore = heap(server);
        double rssBefore = Usage.of(server.pid()).rssBytes();
        ClientGroup group = server.newClientGroup(plan.share(1));
        long startedNs = System.nanoTime();
        List<BenchClient> clients = group.connect(streams, rate > 0 ? Lifetime.HEARTBEAT : Lifetime.CONNECTION);
        SubscribingPublishers.registerAndSubscribe(group, clients, STREAMS_PER_SERVICE);
        double connectMs = (System.nanoTime() - startedNs) / 1e6;
        return new IdleTrial(server, group, clients, rate, plan.seconds(10), heapBefore, rssBefore, connectMs);
    }

    static double heap(MeasuredServer server) {
        OptionalDouble heap =
                server.isLaunched() ? new JvmTools(server.pid()).heapAfterCollection() : OptionalDouble.empty();
        return heap.orElse(Double.NaN);
    }

    record IdleTrial(
            MeasuredServer server,
            ClientGroup group,
            List<BenchClient> clients,
            int rate,
            double seconds,
            double heapBefore,
            double rssBefore,
            double connectMs)
            implements Trial {

        @Override
        public Round run() {
            RequestStats stats = new RequestStats(group.wire());
            Measurement measurement = server.measurement(group);
            measurement.start();
            if (rate > 0) {
                long untilNs = System.nanoTime() + (long) (seconds * 1e9);
                List<RequestSequence> sequences = new ArrayList<>();
                for (int i = 0; i < clients.size(); i++) {
                    String service = Names.leasedService(i / STREAMS_PER_SERVICE);
                    sequences.add(RequestSequence.repeat(group.wire().heartbeat(service, Address.of(i)), untilNs));
                }
                group.runOpenLoop(clients, sequences, rate, stats);
            } else {
                group.stayIdle(seconds);
            }
            measurement.stop();
            Round round = measurement.round(stats).with(Figure.TIME, connectMs);
            if (server.pid() != 0) {
                double rss = Usage.of(server.pid()).rssBytes();
                round = round.with(Figure.RSS_PER_STREAM, (rss - rssBefore) / clients.size());
            }
            double heap = heap(server);
            return Double.isNaN(heap)
                    ? round
                    : round.with(Figure.HEAP_PER_STREAM, (heap - heapBefore) / clients.size())
                            .with(Figure.HEAP, heap / MIB);
        }

        @Override
        public void close() {
            group.close();
        }
    }
}
