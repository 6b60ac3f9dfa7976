// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import com.google.common.math.Quantiles;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.process.ServerData;
import io.roster.bench.process.Usage;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.Security;
import io.roster.bench.wire.WireProtocol;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * What an operation costs if there are ten times as many of the things that it touches. Two servers take turns; the second has ten
 * times as much of everything. Each has one event loop, so that an unrelated query has to wait for its longest task.
 * Used by one thread.
 */
public final class Tenfold {

    /** The name of the workload. */
    public static final String NAME = "tenfold";

    private static final int TIMES = 10;

    /** Long enough for the server to search for other users of a missing client's addresses. */
    private static final long GRACE_PERIOD_MS = 1_500;

    private static final long PROBE_PAUSE_NS = 1_000_000;

    private final ApiToken token = ApiToken.random();
    private int round;

    /** The options that both servers need. The file with the user of the measurement is written now. */
    public List<String> serverOptions() throws IOException {
        Path users = ServerData.of(0).resolve("users.json");
        Files.createDirectories(ServerData.of(0));
        Files.writeString(
                users,
                "{\"tokens\": [{\"name\": \"bench\", \"sha256\": \"" + token.sha256()
                        + "\", \"grants\": [{\"role\": \"operate\", \"namespace\": \"*\"}]}]}");
        return List.of(
                "--users=" + users,
                "--max-metadata-length=4096",
                "--event-loops=1",
                "--self-preservation-window=1000",
                "--startup-grace=0");
    }

    /** The protocol of that user's streams. */
    public WireProtocol wire() throws IOException {
        return new NativeProtocol(Security.of(null, token.secret()));
    }

    /** Measures, and prints each line of a Markdown table when it is known. */
    public void run(MeasuredServer usual, MeasuredServer large, Plan plan, Consumer<String> lines) throws IOException {
        lines.accept(
                "| what, and the operation | usual size | server CPU, us | at ten times the size | ratio | longest wait there, ms |");
        lines.accept("|---|---|---|---|---|---|");
        try (Side small = new Side(usual);
                Side big = new Side(large)) {
            for (TenfoldCase things : TenfoldCase.values()) {
                lines.accept(compare(things, small, big, plan));
            }
        }
    }

    private String compare(TenfoldCase things, Side usual, Side large, Plan plan) {
        usual.fill(things, things.usual);
        large.fill(things, TIMES * things.usual);
        List<Double> usualUs = new ArrayList<>();
        List<Double> largeUs = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (int i = -plan.warmup(3); i < plan.rounds(5); i++) {
            double one = usual.cpuUs(things, things.usual, plan.seconds(0.5));
            double ten = large.cpuUs(things, TIMES * things.usual, plan.seconds(0.5));
            if (i >= 0) {
                usualUs.add(one);
                largeUs.add(ten);
                ratios.add(ten / one);
            }
        }
        return String.format(
                Locale.ROOT,
                "| %s | %,d | %,.0f | %,.0f | %.1f | %.0f |",
                things.label,
                things.usual,
                Quantiles.median().compute(usualUs),
                Quantiles.median().compute(largeUs),
                Quantiles.median().compute(ratios),
                large.longestWaitMs(() -> large.cpuUs(things, TIMES * things.usual, plan.seconds(0.5))));
    }

    /** The connections to one server. */
    private final class Side implements AutoCloseable {

        private final MeasuredServer server;
        private final ManagedChannel channel;
        private final TenfoldCase.Api api;

        /** The probe has a loop of its own, so that it does not wait for the other clients. */
        private final ClientLoops probeLoop = new ClientLoops(1);

        private final ManagedChannel probeChannel;
        private final RegistryGrpc.RegistryBlockingStub probe;

        Side(MeasuredServer server) throws IOException {
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token.secret());
            this.server = server;
            this.channel = server.loops().openChannel(server.address());
            this.probeChannel = probeLoop.openChannel(server.address());
            this.probe = RegistryGrpc.newBlockingStub(probeChannel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
            this.api = new TenfoldCase.Api(
                    ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                    server.newClientGroup(),
                    new ClientGroup(
                            new NativeProtocol(Security.of(null, token.secret()), GRACE_PERIOD_MS),
                            server.address(),
                            server.loops(),
                            1));
        }

        void fill(TenfoldCase things, int count) {
            for (int i = 0; i < count; i++) {
                things.add(api, i);
            }
        }

        double cpuUs(TenfoldCase things, int count, double seconds) {
            double before = Usage.of(server.pid()).cpuSeconds();
            long untilNs = System.nanoTime() + (long) (seconds * 1e9);
            int done = 0;
            do {
                things.use(api, count, ++round);
                done++;
            } while (System.nanoTime() - untilNs < 0);
            return (Usage.of(server.pid()).cpuSeconds() - before) * 1e6 / done;
        }

        /** The slowest of a series of queries during some work. It includes GC pauses, so no task of the loop took longer. */
        double longestWaitMs(Runnable work) {
            queryNs();
            CompletableFuture<Void> working = CompletableFuture.runAsync(work, task -> new Thread(task).start());
            long longestNs = 0;
            while (!working.isDone()) {
                longestNs = Math.max(longestNs, queryNs());
                LockSupport.parkNanos(PROBE_PAUSE_NS);
            }
            working.join();
            return longestNs / 1e6;
        }

        private long queryNs() {
            long startNs = System.nanoTime();
            var unused = probe.listInstances(ListInstancesRequest.newBuilder()
                    .setService(ServiceRef.newBuilder().setName("unrelated"))
                    .build());
            return System.nanoTime() - startNs;
        }

        @Override
        public void close() {
            channel.shutdownNow();
            probeChannel.shutdownNow();
            probeLoop.close();
            api.streams().close();
            api.graceful().close();
        }
    }
}
