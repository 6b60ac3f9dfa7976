// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestStats;
import io.roster.bench.process.Usage;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Measurement;
import io.roster.bench.result.Round;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The Eureka clients of one server. Each poller has a connection, which some instances share with it: Tomcat accepts
 * only 8,192. One thread calls the methods, and the state is confined to the only loop of the clients.
 */
final class EurekaClients implements AutoCloseable {

    private final MeasuredServer server;
    private final ClientGroup group;
    private final Map<Integer, BenchClient> connections = new HashMap<>();
    private final List<BitSet> known;
    private final SpringInstance[] instances;
    private final EurekaList wholeList = new EurekaList();
    private final EurekaList delta = new EurekaList();

    private Measurement measurement;
    private RequestStats stats;
    private int wholeLists;
    private int failures;
    private int underWay;
    private Runnable whenIdle = () -> {};

    EurekaClients(MeasuredServer server, int pollers, List<SpringInstance> instances) {
        this.server = server;
        this.group = server.newClientGroup();
        this.known = Stream.generate(BitSet::new).limit(pollers).toList();
        this.instances = instances.toArray(SpringInstance[]::new);
        this.measurement = server.measurement(group);
        this.stats = new RequestStats(server.wire());
    }

    /** Registers the instances and waits until the server answers lookups. */
    void register() {
        CountDownLatch listed = new CountDownLatch(1);
        for (int i = 0; i < instances.length; i++) {
            int place = i;
            execute(() -> send(place, instances[place].registration(), reply -> {}));
            if (place % 100 == 0) {
                awaitReplies();
            }
        }
        awaitReplies();
        execute(() ->
                connection(0).requestUntil(SpringInstance.WHOLE_LIST, server.wire()::isSuccess, listed::countDown));
        group.await(listed, "the first list");
    }

    void heartbeat(int place) {
        execute(() -> {
            SpringInstance instance = instances[place];
            send(place, instance.heartbeat(), reply -> {
                if (server.wire().describe(reply).startsWith("404") && instance.equals(instances[place])) {
                    send(place, instance.registration(), registered -> {});
                }
            });
        });
    }

    void replace(int place, SpringInstance next) {
        execute(() -> {
            send(place, next.registration(), reply -> {});
            send(place, instances[place].cancellation(), reply -> {});
            instances[place] = next;
        });
    }

    /** A poller without a list, or whose list does not fit the hash of the delta, fetches the whole list. */
    void poll(int poller) {
        execute(() -> {
            if (known.get(poller).isEmpty()) {
                fetchWholeList(poller);
                return;
            }
            send(poller, SpringInstance.DELTA, reply -> {
                if (server.wire().isSuccess(reply) && !delta.apply(reply, known.get(poller))) {
                    fetchWholeList(poller);
                }
            });
        });
    }

    /** A new poller takes the place of an old one. */
    void restart(int poller) {
        execute(() -> fetchWholeList(poller));
    }

    private void fetchWholeList(int poller) {
        send(poller, SpringInstance.WHOLE_LIST, reply -> {
            if (server.wire().isSuccess(reply)) {
                wholeLists++;
                known.get(poller).clear();
                wholeList.apply(reply, known.get(poller));
            }
        });
    }

    private void send(int sender, byte[] request, Consumer<byte[]> then) {
        underWay++;
        connection(sender).requestOrQueue(request, System.nanoTime(), (by, dueNs, reply) -> {
            stats.forLoopOf(by.transport()).recordReply(System.nanoTime() - dueNs, reply);
            failures += server.wire().isSuccess(reply) ? 0 : 1;
            then.accept(reply);
            if (--underWay == 0) {
                whenIdle.run();
            }
        });
    }

    /** Servers close a connection whose first request does not come soon. */
    private BenchClient connection(int sender) {
        return connections.computeIfAbsent(sender % known.size(), first -> group.open());
    }

    /** Waits for all replies, and fails if a connection has ended. */
    void awaitReplies() {
        CountDownLatch idle = new CountDownLatch(1);
        execute(() -> {
            whenIdle = idle::countDown;
            if (underWay == 0) {
                idle.countDown();
            }
        });
        group.await(idle, "replies of " + server.name());
    }

    void beginRound() {
        execute(() -> {
            stats = new RequestStats(server.wire());
            wholeLists = 0;
            measurement = server.measurement(group);
            measurement.start();
        });
    }

    /** The failures are those of the whole run so far, so that none hides in the warm-up. */
    Round endRound() {
        return CompletableFuture.supplyAsync(
                        () -> {
                            measurement.stop();
                            return measurement
                                    .round(stats)
                                    .with(Figure.RECEIVED, measurement.received() / measurement.seconds() / 1_024)
                                    .with(Figure.WHOLE_LIST, wholeList.bytes() / 1_024.0)
                                    .with(Figure.DELTA, delta.bytes() / 1_024.0)
                                    .with(Figure.FULL_LISTS, wholeLists)
                                    .with(Figure.RSS, Usage.of(server.pid()).rssBytes() / 1_024.0 / 1_024)
                                    .with(Figure.REFUSED, failures);
                        },
                        this::execute)
                .join();
    }

    private void execute(Runnable task) {
        server.loops().next().execute(task);
    }

    @Override
    public void close() {
        group.close();
    }
}
