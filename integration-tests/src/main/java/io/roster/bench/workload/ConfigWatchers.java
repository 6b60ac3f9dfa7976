// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.NacosFrame;
import io.roster.bench.wire.NacosProtocol;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.WatchConfigsRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Many clients that listen to one configuration, each on a connection of its own. */
interface ConfigWatchers extends AutoCloseable {

    /** Learns what the clients receive. Called on the clients' event loops. */
    interface Listener {

        /** A client knows that there is another content. */
        void onNotified();

        /** A client has the new content. */
        void onRead();
    }

    /** Sets who learns of the next change. */
    void listen(Listener next);

    @Override
    void close();

    /** Connects the clients. The configuration must exist. */
    static ConfigWatchers connect(MeasuredServer server, String dataId, int count) {
        return server.wire() instanceof NacosProtocol
                ? new OverNacos(server, dataId, count)
                : new OverRoster(server, dataId, count);
    }

    /** Watch calls: each event contains the content. */
    final class OverRoster implements ConfigWatchers {

        private final List<ManagedChannel> channels = new ArrayList<>();
        private volatile Listener listener = NONE;

        OverRoster(MeasuredServer server, String dataId, int count) {
            WatchConfigsRequest request = WatchConfigsRequest.newBuilder()
                    .addSelectors(ConfigSelector.newBuilder().setDataId(dataId))
                    .build();
            Arrivals first = new Arrivals(count);
            listener = first;
            for (int i = 0; i < count; i++) {
                ManagedChannel channel = server.loops().openChannel(server.address());
                channels.add(channel);
                ConfigGrpc.newStub(channel).watch(request, new StreamObserver<>() {
                    @Override
                    public void onNext(ConfigEvent event) {
                        Listener present = listener;
                        present.onNotified();
                        present.onRead();
                    }

                    @Override
                    public void onError(Throwable failure) {}

                    @Override
                    public void onCompleted() {}
                });
            }
            first.awaitRead("the first contents");
        }

        @Override
        public void listen(Listener next) {
            listener = next;
        }

        @Override
        public void close() {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** Nacos clients: after a notification each of them reads the content and listens again; then it counts as read. */
    final class OverNacos implements ConfigWatchers {

        private static final byte[] NOTIFICATION = "ConfigChangeNotifyRequest".getBytes(StandardCharsets.UTF_8);

        private final ClientGroup group;
        private volatile Listener listener = NONE;

        OverNacos(MeasuredServer server, String dataId, int count) {
            group = server.newClientGroup();
            byte[] query = NacosProtocol.read(dataId);
            byte[] listen = NacosProtocol.listen(List.of(dataId), "unknown");
            Arrivals first = new Arrivals(count);
            for (BenchClient client : group.connect(count, Lifetime.CONNECTION)) {
                client.setPushListener((notified, message) -> {
                    if (NacosFrame.contains(message, NOTIFICATION)) {
                        Listener present = listener;
                        present.onNotified();
                        notified.requestOrQueue(
                                query,
                                System.nanoTime(),
                                (reader, dueNs, reply) ->
                                        reader.requestOrQueue(listen, dueNs, (any, time, done) -> present.onRead()));
                    }
                });
                group.request(client, listen, first::onRead);
            }
            first.awaitRead("the first listeners");
        }

        @Override
        public void listen(Listener next) {
            listener = next;
        }

        @Override
        public void close() {
            group.close();
        }
    }

    Listener NONE = new Listener() {
        @Override
        public void onNotified() {}

        @Override
        public void onRead() {}
    };

    /** Measures when the last client has learned of a change and when it has read it. */
    final class Arrivals implements Listener {

        private static final long TIMEOUT_S = 60;

        private final AtomicInteger missing;
        private final CountDownLatch read;
        private final long startNs = System.nanoTime();
        private volatile long notifiedNs;
        private volatile long readNs;

        Arrivals(int clients) {
            missing = new AtomicInteger(clients);
            read = new CountDownLatch(clients);
        }

        @Override
        public void onNotified() {
            if (missing.decrementAndGet() == 0) {
                notifiedNs = System.nanoTime() - startNs;
            }
        }

        @Override
        public void onRead() {
            readNs = System.nanoTime() - startNs;
            read.countDown();
        }

        void awaitRead(String what) {
            try {
                if (!read.await(TIMEOUT_S, TimeUnit.SECONDS)) {
                    throw new BenchException(read.getCount() + " clients wait for " + what);
                }
            } catch (InterruptedException interruption) {
                throw new IllegalStateException(interruption);
            }
        }

        long notifiedNs() {
            return notifiedNs;
        }

        long readNs() {
            return readNs;
        }
    }
}
