// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.client.ClientConnection;
import io.roster.server.client.EvictionRule.Kind;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestNode;
import io.roster.server.health.probe.CheckPeers;
import io.roster.server.health.probe.FakeProber;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** All ports accept connections here, and the clients of the service go missing together. So only a crash removes one. */
class TakenAddressTest {

    private static final String A = "10.0.0.1:80";
    private static final String B = "10.0.0.2:80";
    private static final String PYTHON = "Nacos-Python-Client:v3.2.0";

    private final TestCluster cluster = new TestCluster(3, new Random(1));
    private final List<StreamClient> streams = new ArrayList<>();

    @BeforeEach
    void startProbes() {
        IntStream.range(0, 3).forEach(this::startProbesOf);
    }

    private void startProbesOf(int member) {
        new FakeProber(cluster.node(member)).start(cluster.node(member).commands()::write, CheckPeers.NONE);
    }

    /** They are last heard when this returns, except for the leases. */
    private void registerBoth(Kind kind) {
        for (String address : List.of(A, B)) {
            if (kind == Kind.LEASE) {
                cluster.node(0).beater(address).registers("s", address);
            } else {
                streams.add(register(cluster.node(0), kind, "s", address));
            }
        }
        cluster.pass(3_000);
    }

    private static StreamClient register(TestNode node, Kind kind, String service, String address) {
        String library = kind == Kind.NACOS ? "" : "Nacos-Java-Client:v2.5.1";
        StreamClient client =
                kind == Kind.SESSION ? node.providerInProcess(service + '@' + address) : node.nacosProvider(library);
        client.registers(service, address);
        return client;
    }

    /** The server notices that the streams have been silent. */
    private void loseStreams(long silentMs) {
        for (StreamClient each : streams) {
            each.client().connection(new ClientConnection() {
                @Override
                public long silentMs() {
                    return silentMs;
                }
            });
            each.losesStream();
        }
    }

    /** Something happens 3 s after the clients have gone silent. Returns after 25 s. */
    private void duringSilence(Runnable event) {
        cluster.pass(3_000);
        event.run();
        cluster.pass(9_000);
        loseStreams(12_000);
        cluster.pass(13_000);
    }

    private void assertListed(String... addresses) {
        IntStream.range(0, 3)
                .filter(cluster::isRunning)
                .forEach(member -> assertThat(cluster.node(member).list("s")).containsExactly(addresses));
    }

    @ParameterizedTest
    @CsvSource({
        "SESSION, SESSION, 0",
        "SESSION, NACOS, 1",
        "NACOS, SESSION, 1",
        "NACOS, NACOS, 0",
        "QUICK_NACOS, QUICK_NACOS, 2",
        "LEASE, SESSION, 1",
        "LEASE, NACOS, 0"
    })
    void anAddressThatAnotherServiceHasTakenCountsAsACrash(Kind dead, Kind successor, int member) {
        registerBoth(dead);

        duringSilence(() -> register(cluster.node(member), successor, "t", A));

        assertListed(B);
        assertThat(cluster.node(2).list("t")).containsExactly(A);
    }

    @ParameterizedTest
    @CsvSource({"SESSION, 0", "NACOS, 1", "LEASE, 0", "LEASE, 1"})
    void theSuccessorMayHaveALease(Kind dead, int member) {
        registerBoth(dead);

        duringSilence(() -> cluster.node(member).beater("next").registers("t", A));

        assertListed(B);
        assertThat(cluster.node(2).list("t")).containsExactly(A);
    }

    @ParameterizedTest
    @EnumSource
    void itAlsoCountsAfterTheLossOfAMember(Kind kind) {
        registerBoth(kind);
        cluster.cut(0, 1, true);
        cluster.cut(0, 2, true);
        cluster.kill(0);
        cluster.pass(1_000);

        register(cluster.node(1), Kind.NACOS, "t", A);
        cluster.pass(14_000);

        assertListed(B);
    }

    @ParameterizedTest
    @CsvSource({
        "SESSION, false",
        "QUICK_NACOS, false",
        "LEASE, false",
        "SESSION, true",
        "QUICK_NACOS, true",
        "LEASE, true"
    })
    void itCountsIfTheMemberEndsBeforeItHasNoticedTheSilence(Kind kind, boolean restarts) {
        registerBoth(kind);
        register(cluster.node(1), Kind.NACOS, "t", A);
        cluster.pass(2_000);
        cluster.kill(0);
        cluster.pass(4_000);
        if (restarts) {
            cluster.start(0);
        }

        cluster.pass(8_000);

        assertThat(cluster.node(2).list("s")).containsExactly(B);
    }

    @Test
    void aSlowClientOfAnEndedMemberKeepsItsTimeBesideANewService() {
        registerBoth(Kind.NACOS);
        register(cluster.node(1), Kind.SESSION, "t", A);
        cluster.pass(2_000);
        cluster.kill(0);

        cluster.pass(30_000);

        assertListed(A, B);
    }

    @Test
    void leasesThatFallSilentTogetherDoNotTakeEachOthersAddress() {
        cluster.node(0).beater(A).registers("s", A);
        cluster.pass(100);
        cluster.node(0).beater(A).registers("t", A);

        cluster.pass(28_000);

        assertListed(A);
    }

    @ParameterizedTest
    @EnumSource
    void itAlsoCountsAfterARestartButNotForRestoredNeighbors(Kind kind) {
        registerBoth(kind);
        register(cluster.node(0), Kind.NACOS, "neighbor", B);
        cluster.pass(500);
        TestCluster.Disk disk = cluster.save(0);
        cluster.kill(0);
        cluster.start(0, disk);
        startProbesOf(0);
        cluster.pass(500);

        register(cluster.node(0), Kind.NACOS, "t", A);
        register(cluster.node(0), Kind.NACOS, "neighbor", B);
        cluster.pass(8_000);

        assertListed(B);
    }

    @ParameterizedTest
    @CsvSource({"SESSION, 0", "NACOS, 1", "LEASE, 0", "LEASE, 1"})
    void aServiceThatReturnsToItsAddressDoesNotCount(Kind kind, int member) {
        registerBoth(kind);
        StreamClient evicted = register(cluster.node(member), Kind.NACOS, "t", A);
        register(cluster.node(member), Kind.NACOS, "t", B);
        cluster.pass(500);
        cluster.node(0).beater(A).beats("s", A);
        cluster.node(0).beater(B).beats("s", B);
        cluster.pass(500);
        evicted.leaves();

        duringSilence(() -> {
            register(cluster.node(2), Kind.NACOS, "t", A);
            register(cluster.node(2), Kind.NACOS, "t", B);
        });

        assertListed(A, B);
    }

    @Test
    void aServiceThatHadTheAddressBeforeTheMissingClientCounts() {
        register(cluster.node(1), Kind.NACOS, "t", A).leaves();
        cluster.pass(1_000);
        registerBoth(Kind.NACOS);

        duringSilence(() -> register(cluster.node(1), Kind.NACOS, "t", A));

        assertListed(B);
    }

    @Test
    void aServiceThatCameWhileTheClientWasHeardDoesNotCount() {
        registerBoth(Kind.NACOS);
        register(cluster.node(1), Kind.NACOS, "t", A);
        cluster.pass(1_000);

        duringSilence(() -> {});

        assertListed(A, B);
    }

    @ParameterizedTest
    @CsvSource({"0", "1"})
    void anSdkClientOfTheSameProcessDoesNotCount(int member) {
        registerBoth(Kind.SESSION);

        duringSilence(() -> cluster.node(member).providerInProcess("s@" + A).registers("t", A));

        assertListed(A, B);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "0, true", "1, true"})
    void aSlowNacosClientMayRegisterANewServiceBeforeItRepeatsItsOthers(int member, boolean restarts) {
        for (String address : List.of(A, B)) {
            StreamClient client = cluster.node(0).nacosProvider(PYTHON);
            client.registers("s", address);
            streams.add(client);
        }
        cluster.pass(3_000);
        if (restarts) {
            TestCluster.Disk disk = cluster.save(0);
            cluster.kill(0);
            cluster.start(0, disk);
            startProbesOf(0);
        } else {
            loseStreams(0);
        }
        cluster.pass(500);

        cluster.node(member).nacosProvider(PYTHON).registers("t", A);
        cluster.node(member).nacosProvider("Nacos-Rust-Client:0.8.0").registers("t", B);
        cluster.pass(29_000);

        assertListed(A);
    }

    @Test
    void otherPortsPersistentInstancesAndReplicasDoNotCount() {
        registerBoth(Kind.NACOS);

        duringSilence(() -> {
            register(cluster.node(0), Kind.NACOS, "t", "10.0.0.1:81");
            cluster.node(0).provider("p").registers("u", InstanceText.at(A).asPersistent());
            cluster.node(0).provider("m").registers("v", MigrationMarks.of(InstanceText.at(B), "nacos", false));
        });

        assertListed(A, B);
    }

    @Test
    void anotherNamespaceDoesNotCount() {
        registerBoth(Kind.NACOS);

        duringSilence(() -> register(cluster.node(0), Kind.NACOS, "other|t", A));

        assertListed(A, B);
    }
}
