// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Clients that change durable data through all servers of a cluster at the same time. Used by one thread. */
final class DurableWriters implements AutoCloseable {

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<DurableWriter> writers = new ArrayList<>();
    private List<Thread> running = List.of();
    private int checks;

    /**
     * Creates a writer for each server.
     *
     * @param ports the main ports of the servers
     * @param pauseMs the time between two changes of a writer
     */
    DurableWriters(List<Integer> ports, Random random, long pauseMs) {
        for (int port : ports) {
            channels.add(NettyChannelBuilder.forAddress("127.0.0.1", port + 1_000)
                    .usePlaintext()
                    .build());
            writers.add(new DurableWriter("writer-" + writers.size(), new Random(random.nextLong()), pauseMs));
        }
    }

    /** The entries of an owner, as one server has them. */
    DurableCalls calls(int member, String owner) {
        return new DurableCalls(channels.get(member), owner);
    }

    /** Changes an entry through a server. Until there is a leader, the servers refuse that. */
    void put(int member, String owner, int value) {
        DurableCalls calls = calls(member, owner);
        await().atMost(Timeouts.PROCESS).ignoreExceptions().until(() -> {
            calls.put(1, value);
            return true;
        });
    }

    /** A server was started again. */
    void reconnect() {
        channels.forEach(ManagedChannel::resetConnectBackoff);
    }

    /** Each writer makes one change after the other until one is not acknowledged. */
    void start() {
        running = IntStream.range(0, writers.size())
                .mapToObj(i -> new Thread(() -> writers.get(i).run(channels.get(i)), "writer " + i))
                .toList();
        running.forEach(Thread::start);
    }

    /** Waits until one more change is acknowledged, or all writers have ended. */
    void awaitAcknowledgement() {
        int before = acknowledgements();
        await().atMost(Timeouts.PROCESS)
                .until(() -> acknowledgements() > before || running.stream().noneMatch(Thread::isAlive));
    }

    /** How many changes of the writers were acknowledged. */
    int acknowledgements() {
        return writers.stream().mapToInt(DurableWriter::acknowledgements).sum();
    }

    /** Waits until no writer goes on, because the servers acknowledge nothing. */
    void awaitEnd() throws InterruptedException {
        for (Thread each : running) {
            each.join(Timeouts.PROCESS.toMillis());
            assertThat(each.isAlive()).as("%s goes on", each.getName()).isFalse();
        }
    }

    /** Ends the writers. Their last changes may have no answer. */
    void stop() throws InterruptedException {
        running.forEach(Thread::interrupt);
        awaitEnd();
    }

    /**
     * Checks that all servers have all acknowledged changes. They must all be running, and the writers must have ended.
     */
    void check() {
        reconnect();
        checks++;
        // A server executes changes in their order, so each earlier one has taken effect now or never will.
        for (int i = 0; i < channels.size(); i++) {
            put(i, "settled-" + i, checks);
        }
        for (int i = 0; i < channels.size(); i++) {
            for (int member = 0; member < channels.size(); member++) {
                DurableCalls calls = calls(member, "settled-" + i);
                await().atMost(Timeouts.PROCESS).until(() -> calls.all().equals(Map.of(1, checks)));
            }
        }
        for (DurableWriter writer : writers) {
            channels.forEach(writer::check);
        }
    }

    /** How many changes the writers have sent. */
    int changes() {
        return writers.stream().mapToInt(DurableWriter::changes).sum();
    }

    @Override
    public void close() {
        running.forEach(Thread::interrupt);
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
