// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static io.roster.it.fixture.cluster.ClusterUnderTest.SERVICE;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Seed;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterFault;
import io.roster.it.fixture.cluster.ClusterFaultRun;
import io.roster.it.fixture.cluster.ClusterUnderTest;
import io.roster.it.fixture.grpc.SlowConsumer;
import io.roster.it.fixture.server.ChangedServer;
import io.roster.it.fixture.workload.AcknowledgedChanges;
import io.roster.proto.v1.AckLevel;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.ServiceRef;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Three servers with faults, one after the other, while instances come and go. The promises:
 *
 * <ul>
 *   <li>no subscriber and no server, not even a disturbed one, ever misses an instance whose program lives
 *   <li>after each fault, all servers have the same lists, and none that has started answers before it has them
 *   <li>an instance that was acknowledged by all servers is listed by all
 *   <li>a subscriber that connects to another server gets no list that is older than the one it has
 *   <li>an orderly restart changes no list on the other servers
 *   <li>a server that does not answer delays no change on the others
 *   <li>all servers have each acknowledged change of durable data
 *   <li>instances without a program end, also if their server has ended, and nothing is left in the end
 * </ul>
 *
 * This is the short form, which injects each fault once; {@link ClusterFaultSoakIT} is the long form.
 */
@Tag("histories")
@Execution(ExecutionMode.CONCURRENT)
class ClusterFaultSuiteIT {

    /** These need no other program and no privilege, and their checks assert no latency. */
    private static final Set<ClusterFault> BASIC =
            EnumSet.of(ClusterFault.KILL, ClusterFault.PARTITION, ClusterFault.ONE_WAY);

    /** Not every machine allows these, so their test may be skipped. */
    private static final Set<ClusterFault> OF_THE_MACHINE =
            EnumSet.of(ClusterFault.WRONG_CLOCK, ClusterFault.FULL_DISK);

    private static final long SEED = Seed.VALUE;

    /** In a test of the test, the servers are not disturbed. */
    private static final Random NOT_USED = new Random(0);

    @Test
    void allPromisesHold() throws Exception {
        inject(BASIC);
    }

    @Test
    void aWrongClockAndAFullDiskBreakNoPromise() throws Exception {
        inject(OF_THE_MACHINE);
    }

    @Test
    void theOtherFaultsBreakNoPromise() throws Exception {
        Set<ClusterFault> others = EnumSet.allOf(ClusterFault.class);
        others.removeAll(BASIC);
        others.removeAll(OF_THE_MACHINE);
        inject(others);
    }

    private static void inject(Set<ClusterFault> faults) throws Exception {
        System.out.println("-Droster.seed=" + SEED);
        List<ClusterFault> kinds = ClusterFault.shuffled(faults, new Random(SEED));
        try (ClusterFaultRun run = new ClusterFaultRun(SEED, ClusterFault.Form.SHORT)) {
            run.startClients();
            for (ClusterFault kind : kinds) {
                run.run(kind);
            }
            run.finish();
        }
    }

    /**
     * The servers remove the instances of a lost server at once. The test must notice. The SDK may have moved by then,
     * so one provider has a plain stream, which stays.
     */
    @Test
    void serversWithoutGraceAreFound() throws Exception {
        try (ClusterUnderTest cluster =
                        new ClusterUnderTest(NOT_USED, Map.of(), "--node-loss-grace=0", "--partition-grace=0");
                SlowConsumer provider =
                        new SlowConsumer(cluster.processes().server(0).grpcPort())) {
            cluster.startClients();
            String address = cluster.newAddress();
            provider.send(ClientMessage.newBuilder()
                    .setRegister(Register.newBuilder()
                            .setService(ServiceRef.newBuilder().setName(SERVICE))
                            .addInstances(Instance.newBuilder().setIp(address).setPort(80))));
            await().atMost(Timeouts.EVENT)
                    .until(() -> cluster.calls().stream()
                            .allMatch(each -> each.addresses(SERVICE).contains(address)));
            cluster.expected().living().add(address);
            cluster.processes().pause(0);
            await().atMost(Timeouts.EVENT)
                    .until(() -> !cluster.expected().violations().isEmpty());
        }
    }

    /**
     * When they have been connected for a while, the servers lose a tenth of the changes that they send to each other.
     * The test must notice.
     */
    @Test
    void lostChangesAreFound() throws Exception {
        Map<String, String> environment = ChangedServer.with(
                "cluster/replication/Follower.java",
                "changes.forEach(stream::send);",
                "if (lastMark < 20 || Math.random() > 0.1) { changes.forEach(stream::send); }");
        try (ClusterUnderTest cluster = new ClusterUnderTest(NOT_USED, environment)) {
            cluster.startClients();
            AcknowledgedChanges changes = new AcknowledgedChanges(SERVICE, cluster.expected());
            changes.start(cluster.calls());
            await().atMost(Timeouts.EVENT)
                    .until(() -> !cluster.expected().violations().isEmpty());
            changes.end();
            await().atMost(Timeouts.EVENT).until(() -> {
                cluster.calls().get(0).register(SERVICE, cluster.newAddress(), AckLevel.ACK_LEVEL_ALL);
                return !cluster.haveAllTheSameLists();
            });
        }
    }
}
