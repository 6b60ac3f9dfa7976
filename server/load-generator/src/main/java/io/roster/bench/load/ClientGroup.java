// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.load;

import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.ConnectionFactory;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.Traffic;
import io.roster.bench.wire.WireProtocol;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The clients of one server and the first failure among them. Thread: any except the clients' loops. */
public final class ClientGroup implements AutoCloseable {

    /**
     * The maximum number of connections that are being opened at once. More would only wait in the server's accept
     * queue.
     */
    private static final int MAX_CONNECTING = 256;

    private static final long TIMEOUT_S = 60;

    private final WireProtocol wire;
    private final Traffic traffic;
    private final ConnectionFactory factory;
    private final Collection<BenchClient> all = new ConcurrentLinkedQueue<>();
    private final AtomicInteger numbers = new AtomicInteger();
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    /**
     * @param streamsPerConnection use more than one only if the workload does not open or close clients individually
     */
    public ClientGroup(WireProtocol wire, InetSocketAddress server, ClientLoops loops, int streamsPerConnection) {
        this(wire, server, loops, streamsPerConnection, new Traffic());
    }

    /**
     * @param traffic counts the bytes of these clients, too
     */
    public ClientGroup(
            WireProtocol wire, InetSocketAddress server, ClientLoops loops, int streamsPerConnection, Traffic traffic) {
        this(wire, List.of(server), loops, streamsPerConnection, traffic);
    }

    /** A group whose clients are spread evenly over the members of a cluster. */
    public ClientGroup(
            WireProtocol wire,
            List<InetSocketAddress> servers,
            ClientLoops loops,
            int streamsPerConnection,
            Traffic traffic) {
        this.wire = wire;
        this.traffic = traffic;
        this.factory = new ConnectionFactory(servers, loops, traffic, streamsPerConnection);
    }

    /** Why the first client has failed, or null. */
    public @Nullable String failure() {
        return failure.get();
    }

    public WireProtocol wire() {
        return wire;
    }

    public Traffic traffic() {
        return traffic;
    }

    /** Opens a connection for one client. The client has not sent its handshake yet. */
    public BenchClient open() {
        BenchClient client = new BenchClient(
                numbers.getAndIncrement(),
                wire.depth(),
                listener -> wire.connect(factory, listener),
                reason -> failure.compareAndSet(null, reason));
        all.add(client);
        return client;
    }

    /** Connects clients and waits until the server has accepted the handshakes of all. */
    public List<BenchClient> connect(int count, Lifetime lifetime) {
        return connect(count, lifetime, client -> {});
    }

    /** The same with a task that each client runs on its loop as soon as it is accepted. */
    public List<BenchClient> connect(int count, Lifetime lifetime, Consumer<BenchClient> onAccepted) {
        List<BenchClient> clients = new ArrayList<>(count);
        Semaphore permits = new Semaphore(MAX_CONNECTING);
        CountDownLatch accepted = new CountDownLatch(count);
        for (int i = 0; i < count; i++) {
            acquire(permits);
            BenchClient client = open();
            clients.add(client);
            request(client, wire.hello(lifetime), () -> {
                onAccepted.accept(client);
                permits.release();
                accepted.countDown();
            });
        }
        await(accepted, "hello replies for " + count + " clients");
        return clients;
    }

    private void acquire(Semaphore permits) {
        try {
            for (long waited = 0; !permits.tryAcquire(1, TimeUnit.SECONDS); waited++) {
                check("a hello reply", waited > TIMEOUT_S);
            }
        } catch (InterruptedException interruption) {
            throw interrupted(interruption);
        }
    }

    /** Sends one request. If the server refuses it, the whole group fails. */
    public void request(BenchClient client, byte[] request, Runnable done) {
        client.execute(() -> client.requestOrQueue(request, System.nanoTime(), (requester, timedFromNs, reply) -> {
            if (!wire.isSuccess(reply)) {
                failure.compareAndSet(null, "rejected with " + wire.describe(reply));
            }
            done.run();
        }));
    }

    /**
     * Lets each client send its sequence, each request when an earlier one is answered, and waits until all are
     * answered.
     *
     * @param depth the number of outstanding requests of each client
     */
    public void runClosedLoop(
            List<BenchClient> clients, List<RequestSequence> sequences, int depth, RequestStats stats) {
        CountDownLatch finished = new CountDownLatch(clients.size());
        for (int i = 0; i < clients.size(); i++) {
            ClosedLoop.start(clients.get(i), sequences.get(i), Math.min(depth, wire.depth()), stats, finished);
        }
        await(finished, "replies");
    }

    /**
     * Lets the clients send their sequences at a fixed total rate and waits until all requests are answered.
     *
     * @param rate requests per second
     */
    public void runOpenLoop(
            List<BenchClient> clients, List<RequestSequence> sequences, double rate, RequestStats stats) {
        await(startOpenLoop(clients, sequences, rate, stats), "replies");
    }

    /** The same without waiting. The latch is released when all requests are answered. */
    public CountDownLatch startOpenLoop(
            List<BenchClient> clients, List<RequestSequence> sequences, double rate, RequestStats stats) {
        Map<Object, List<Integer>> byLoop = new LinkedHashMap<>();
        for (int i = 0; i < clients.size(); i++) {
            byLoop.computeIfAbsent(clients.get(i).transport().loop(), loop -> new ArrayList<>())
                    .add(i);
        }
        CountDownLatch finished = new CountDownLatch(byLoop.size());
        for (List<Integer> members : byLoop.values()) {
            OpenLoop.start(
                    members.stream().map(clients::get).toList(),
                    members.stream().map(sequences::get).toList(),
                    rate * members.size() / clients.size(),
                    stats,
                    finished);
        }
        return finished;
    }

    /**
     * Waits for a latch.
     *
     * @throws BenchException if a client fails or the latch is not released in time
     */
    public void await(CountDownLatch latch, String what) {
        try {
            for (long waited = 0; !latch.await(1, TimeUnit.SECONDS); waited++) {
                check(what + " (" + latch.getCount() + " missing)", waited > TIMEOUT_S);
            }
        } catch (InterruptedException interruption) {
            throw interrupted(interruption);
        }
        check(what, false);
    }

    /**
     * Waits while the clients stay connected.
     *
     * @throws BenchException if a client has failed by the end of that time
     */
    public void stayIdle(double seconds) {
        try {
            TimeUnit.MILLISECONDS.sleep((long) (seconds * 1_000));
        } catch (InterruptedException interruption) {
            throw interrupted(interruption);
        }
        check("the end of the round", false);
    }

    private void check(String what, boolean isLate) {
        String problem = failure.get();
        if (problem != null) {
            throw new BenchException("waiting for " + what + ": " + problem);
        }
        if (isLate) {
            throw new BenchException("waiting for " + what + ": no reply in " + TIMEOUT_S + " s");
        }
    }

    private static BenchException interrupted(InterruptedException interruption) {
        Thread.currentThread().interrupt();
        return new BenchException("interrupted", interruption);
    }

    /** Removes clients whose connections have already ended. */
    public void remove(Collection<BenchClient> ended) {
        all.removeAll(Set.copyOf(ended));
    }

    /** Closes the connections of some clients and removes them. */
    public void disconnect(Collection<BenchClient> leaving) {
        leaving.forEach(BenchClient::close);
        remove(leaving);
    }

    @Override
    public void close() {
        all.forEach(BenchClient::close);
        all.clear();
    }
}
