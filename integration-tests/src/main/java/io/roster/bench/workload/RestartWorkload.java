// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.grpc.ManagedChannel;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.process.ServerProcess;
import io.roster.bench.process.Usage;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Round;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.WireProtocol;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.PublishConfigResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Fills a server, stops it, and measures the time from its next start until it accepts a client. */
record RestartWorkload(Data data) implements Workload {

    private static final double MIB = 1 << 20;

    /** What the server has to read at its start. */
    enum Data {

        /** Ephemeral instances in the saved state. */
        SAVED("restart") {
            @Override
            void fill(MeasuredServer server, ClientGroup group, int count) {
                new Preload(group, Math.max(1, count / EACH), EACH).registerAll(100, Lifetime.CONNECTION);
            }
        },

        PERSISTENT("restart-durable") {
            @Override
            void fill(MeasuredServer server, ClientGroup group, int count) {
                List<BenchClient> client = group.connect(1, Lifetime.CONNECTION);
                List<byte[]> requests = IntStream.range(0, count)
                        .mapToObj(i -> group.wire()
                                .registerPersistent(Names.service(i / EACH), Address.of(i), Names.version(i)))
                        .toList();
                group.runClosedLoop(
                        client, List.of(RequestSequence.of(requests)), DEPTH, new RequestStats(group.wire()));
            }
        },

        CONFIGURATIONS("restart-configs") {
            @Override
            void fill(MeasuredServer server, ClientGroup group, int count) {
                ManagedChannel channel = server.loops().openChannel(server.address());
                try {
                    AtomicInteger next = new AtomicInteger();
                    new UnaryCalls(DEPTH).<PublishConfigResponse>runWhile(() -> next.get() < count, answer -> {
                        int number = next.getAndIncrement();
                        ConfigGrpc.newStub(channel)
                                .publish(
                                        PublishConfigRequest.newBuilder()
                                                .setKey(key(number))
                                                .setContent(number + "x".repeat(CONTENT_LENGTH))
                                                .build(),
                                        answer);
                    });
                } finally {
                    channel.shutdownNow();
                }
            }

            @Override
            void check(ManagedChannel channel, int count) {
                var unused = ConfigGrpc.newBlockingStub(channel)
                        .get(GetConfigRequest.newBuilder()
                                .setKey(key(count - 1))
                                .build());
            }
        };

        private static final int EACH = 10;
        private static final int DEPTH = 100;
        private static final int CONTENT_LENGTH = 500;

        private final String title;

        Data(String title) {
            this.title = title;
        }

        abstract void fill(MeasuredServer server, ClientGroup group, int count);

        /** Fails unless the server has its data again. */
        void check(ManagedChannel channel, int count) {
            long listed = OperatorGrpc.newBlockingStub(channel)
                    .getServer(GetServerRequest.getDefaultInstance())
                    .getClaims();
            if (listed != count) {
                throw new BenchException(listed + " instances after the restart (expected: " + count + ")");
            }
        }

        private static ConfigKey key(int number) {
            return ConfigKey.newBuilder().setDataId("bench-" + number).build();
        }
    }

    @Override
    public String name() {
        return data.title;
    }

    @Override
    public boolean runsOver(WireProtocol wire) {
        return wire instanceof NativeProtocol;
    }

    @Override
    public boolean needsLauncher() {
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
        int count = Math.max(1, plan.instances(100_000) / Data.EACH) * Data.EACH;
        ServerProcess first = server.launch();
        try (first) {
            ClientGroup group = server.in(first).newClientGroup();
            data.fill(server.in(first), group, count);
            // A stopping server removes nothing when its clients leave.
            first.stop(group::close);
        }
        return new Trial() {
            @Override
            public Round run() {
                return restart(server, first, count);
            }

            @Override
            public void close() {}
        };
    }

    private Round restart(MeasuredServer server, ServerProcess former, int count) {
        long startedNs = System.nanoTime();
        try (ServerProcess process = former.launchAgain()) {
            process.awaitListening();
            try (ClientGroup group = server.in(process).newClientGroup()) {
                group.connect(1, Lifetime.CONNECTION);
            }
            double ms = (System.nanoTime() - startedNs) / 1e6;
            ManagedChannel channel = server.loops().openChannel(process.address());
            try {
                data.check(channel, count);
            } finally {
                channel.shutdownNow();
            }
            return new Round(
                    Map.of(
                            Figure.TIME,
                            ms,
                            Figure.RSS_IDLE,
                            Usage.of(process.pid()).rssBytes() / MIB),
                    new RequestStats(server.wire()).latency());
        }
    }
}
