// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import com.google.common.base.Strings;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Measurement;
import io.roster.bench.result.Round;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.WireProtocol;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Changes durable data, which is on the disk before the answer. Each round also measures how often the same disk can force a
 * small write, as the limit for one request at a time.
 *
 * @param depth the default number of outstanding requests of a client
 */
record DurableWorkload(String name, int depth, Change change) implements Workload {

    /** So many things are changed, one after the other. */
    private static final int THINGS = 512;

    private static final int CONTENT_LENGTH = 1_024;
    private static final double DISK_SECONDS = 0.1;

    /** Registers persistent instances, each time with other metadata. */
    static final DurableWorkload INSTANCES = new DurableWorkload(
            "durable",
            1,
            (wire, thing, version) -> wire.registerPersistent(Names.service(thing / 8), Address.local(thing), version));

    /** Publishes configurations, each time with another content. */
    static final DurableWorkload CONFIGURATIONS = new DurableWorkload(
            "config-publishes",
            64,
            (wire, thing, version) -> wire.publish("bench-" + thing, Strings.padEnd(version, CONTENT_LENGTH, 'x')));

    /** Encodes a request. */
    @FunctionalInterface
    interface Change {
        byte[] of(WireProtocol wire, int thing, String version);
    }

    @Override
    public boolean runsOver(WireProtocol wire) {
        return wire.hasDurableWrites();
    }

    @Override
    public boolean hasCeiling() {
        return false;
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        DurableProbe.awaitAll(server);
        ClientGroup group = server.newClientGroup();
        List<BenchClient> clients = group.connect(plan.clients(1), Lifetime.CONNECTION);
        return new DurableTrial(server, group, clients, change, plan.depth(depth, group.wire()), plan.seconds(1));
    }

    private record DurableTrial(
            MeasuredServer server,
            ClientGroup group,
            List<BenchClient> clients,
            Change change,
            int depth,
            double seconds)
            implements Trial {

        @Override
        public Round run() {
            double syncs = syncsPerSecond(DISK_SECONDS);
            RequestStats stats = new RequestStats(group.wire());
            Measurement measurement = server.measurement(group);
            long untilNs = System.nanoTime() + (long) (seconds * 1e9);
            AtomicInteger sent = new AtomicInteger();
            RequestSequence changes = nowNs -> sent.get() == 0 || nowNs - untilNs < 0
                    ? change.of(group.wire(), sent.getAndIncrement() % THINGS, Names.newVersion())
                    : null;
            measurement.start();
            group.runClosedLoop(clients, Collections.nCopies(clients.size(), changes), depth, stats);
            measurement.stop();
            Round round = measurement.round(stats);
            return round.with(Figure.DISK_SYNCS, syncs)
                    .with(Figure.PER_DISK_SYNC, round.figures().getOrDefault(Figure.RATE, 0.0) / syncs);
        }

        /** How often the disk can force a small write that follows the one before. */
        private static double syncsPerSecond(double seconds) {
            try {
                Path file = Files.createTempFile("roster-bench-", ".sync");
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    ByteBuffer block = ByteBuffer.allocate(150);
                    long startNs = System.nanoTime();
                    long count = 0;
                    while (System.nanoTime() - startNs < seconds * 1e9) {
                        channel.write(block.rewind());
                        channel.force(false);
                        count++;
                    }
                    return count / ((System.nanoTime() - startNs) / 1e9);
                } finally {
                    Files.delete(file);
                }
            } catch (IOException failure) {
                throw new BenchException("cannot write to the temporary directory", failure);
            }
        }

        @Override
        public void close() {
            group.close();
        }
    }
}
