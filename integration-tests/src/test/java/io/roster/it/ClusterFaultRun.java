// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static io.roster.it.ClusterUnderTest.SERVICE;
import static io.roster.it.ClusterUnderTest.SIZE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Faults in a cluster, one after the other, while instances and durable data change. After each fault it checks all
 * promises. Used by one thread.
 */
final class ClusterFaultRun implements AutoCloseable {

    /** On a busy machine, clients need long to connect to another server. Instances without heartbeats end soon. */
    private static final String[] SETTINGS = {
        "--node-loss-grace=30000", "--partition-grace=90000", "--heartbeat-timeout=6000", "--delete-timeout=8000"
    };

    private final Random random;
    private final ClusterUnderTest cluster;
    private final ClusterFaults faults;
    private final AcknowledgedChanges acknowledged;
    private final MovingSubscriber moving;
    private final ListReaders readers = new ListReaders();
    private final List<NacosProgram> programs = new ArrayList<>();

    /** The times from the end of a fault until all lists were the same. */
    private final Map<ClusterFault, List<Long>> convergedMs = new EnumMap<>(ClusterFault.class);

    /** Starts the servers. */
    ClusterFaultRun(long seed, ClusterFault.Form form) throws Exception {
        random = new Random(seed);
        cluster = new ClusterUnderTest(random, Map.of(), SETTINGS);
        faults = new ClusterFaults(cluster, form, random);
        acknowledged = new AcknowledgedChanges(SERVICE, cluster.expected());
        moving = new MovingSubscriber(cluster.processes().ports(), SERVICE, cluster.expected());
    }

    /** Starts the clients. */
    void startClients() {
        cluster.startClients();
        // The first durable change needs all servers.
        cluster.durable().check();
        moving.start();
        readers.start(cluster.calls(), cluster.expected());
    }

    /** Starts programs with real Nacos clients, before the other clients. They have no grace period, so the machine must not be overloaded. */
    void startNacosPrograms() {
        for (NacosVersion version : List.of(NacosVersion.V2_5_1, NacosVersion.V3_2_1)) {
            String address = cluster.newAddress();
            programs.add(NacosProgram.living(version, cluster.processes().ports(), address));
            cluster.expected().living().add(address);
        }
    }

    /** Makes a fault on one of the servers and checks all promises. */
    void run(ClusterFault kind) throws Exception {
        try {
            check(kind);
        } catch (Exception | AssertionError failure) {
            cluster.printOutput();
            throw failure;
        }
    }

    private void check(ClusterFault kind) throws Exception {
        int member = random.nextInt(SIZE);
        String fault = kind + " of server " + member;
        cluster.expected().during(fault);
        System.out.println(fault);
        // Nobody sends heartbeats for it: it must end, whatever happens to its server.
        cluster.registerOnAll(member);
        long endNs = kind == ClusterFault.RESTART ? make(kind, member) : makeDuringChanges(kind, member);
        // The last change may have had no answer, so its instance may be listed or not; but everywhere alike.
        await().atMost(Timeouts.PROCESS).ignoreExceptions().until(cluster::haveAllTheSameLists);
        long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - endNs);
        convergedMs.computeIfAbsent(kind, unused -> new ArrayList<>()).add(tookMs);
        await().atMost(Timeouts.EVENT).until(() -> cluster.calls().stream().allMatch(MemberCalls::isConnectedToAll));
        moving.avoidNone();
        for (int i = 0; i < SIZE; i++) {
            cluster.checkAcknowledgement(i);
        }
        cluster.durable().check();
        System.out.printf("%s: all lists are the same after %d ms%n", fault, tookMs);
        assertThat(cluster.expected().violations()).isEmpty();
    }

    /** Returns when the fault has ended, as {@link System#nanoTime}. */
    private long make(ClusterFault kind, int member) throws Exception {
        faults.make(kind, member);
        return System.nanoTime();
    }

    private long makeDuringChanges(ClusterFault kind, int member) throws Exception {
        List<Integer> undisturbed = ClusterFaults.undisturbed(kind, member);
        for (int i = 0; i < SIZE; i++) {
            if (!undisturbed.contains(i)) {
                moving.avoid(i);
            }
        }
        List<MemberCalls> connected =
                undisturbed.stream().map(cluster.calls()::get).toList();
        try (RosterClient client = cluster.client()) {
            Thread changes = new Thread(() -> change(client), "changes");
            changes.start();
            acknowledged.start(connected);
            cluster.durable().start();
            try {
                return make(kind, member);
            } finally {
                changes.interrupt();
                cluster.durable().stop();
                acknowledged.end();
                changes.join();
            }
        }
    }

    /** Registers and removes instances until it is interrupted. */
    private static void change(RosterClient client) {
        for (int i = 0; !Thread.currentThread().isInterrupted(); i++) {
            try {
                client.registerInstance(SERVICE, "10.1.0." + i % 10, 80);
                client.deregisterInstance(SERVICE, "10.1.0." + i % 10, 80);
            } catch (RosterException interrupted) {
                return;
            }
        }
    }

    /** Ends the programs of all instances, checks that nothing is left, and prints the figures of all faults. */
    void finish() {
        readers.close();
        assertThat(readers.lists()).isPositive();
        cluster.expected().living().clear();
        programs.forEach(NacosProgram::close);
        cluster.checkTheEnd();
        convergedMs.forEach((kind, times) -> {
            List<Long> sorted = times.stream().sorted().toList();
            System.out.printf(
                    "%s: %d times; ms until all lists were the same: median %d, longest %d%n",
                    kind, sorted.size(), sorted.get((sorted.size() - 1) / 2), sorted.get(sorted.size() - 1));
        });
        System.out.printf(
                "%d lists of all servers, %d durable changes, %d acknowledged removals, %d moves of a subscriber;"
                        + " beside a paused server, changes reached subscribers within %d ms%n",
                readers.lists(),
                cluster.durable().changes(),
                cluster.expected().removals(),
                moving.moves(),
                faults.longestNoticeMs());
    }

    @Override
    public void close() {
        readers.close();
        programs.forEach(NacosProgram::close);
        moving.close();
        cluster.close();
    }
}
