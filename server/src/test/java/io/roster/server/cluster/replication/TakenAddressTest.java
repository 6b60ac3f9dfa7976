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
import org.junit.jupiter.params.provider.ValueSource;

/** All ports accept connections here, and the clients of the service go missing together. So each stays for 60 s, unless its address counts as taken. */
class TakenAddressTest {

    private static final String A = "10.0.0.1:80";
    private static final String B = "10.0.0.2:80";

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

    /** Something happens 3 s after the clients have gone silent. They go missing after 12 s, and this returns then. */
    private void duringSilence(Runnable event) {
        cluster.pass(3_000);
        event.run();
        cluster.pass(9_000);
        loseStreams(12_000);
    }

    private void assertListedAfter(long ms, String... addresses) {
        cluster.pass(ms);
        IntStream.range(0, 3)
                .filter(cluster::isRunning)
                .forEach(member -> assertThat(cluster.node(member).list("s")).containsExactly(addresses));
    }

    @ParameterizedTest
    @CsvSource({
        "SESSION, SESSION, 0, 5000",
        "SESSION, NACOS, 1, 5000",
        "NACOS, SESSION, 1, 40000",
        "NACOS, NACOS, 0, 40000",
        "QUICK_NACOS, QUICK_NACOS, 2, 20000"
    })
    void aClientWhoseAddressIsTakenGetsItsNormalTimeAndNoMore(Kind dead, Kind successor, int member, long normalMs) {
        registerBoth(dead);

        duringSilence(() -> register(cluster.node(member), successor, "t", A));

        assertListedAfter(normalMs - 500, A, B);
        assertListedAfter(1_500, B);
        assertThat(cluster.node(2).list("t")).containsExactly(A);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theSuccessorMayHaveALease(int member) {
        registerBoth(Kind.SESSION);

        duringSilence(() -> cluster.node(member).beater("next").registers("t", A));

        assertListedAfter(6_000, B);
    }

    @ParameterizedTest
    @CsvSource({
        "shop, 10.9.9.9, 0, true",
        "shop, 10.9.9.9, 1, true",
        "billing, 10.0.0.1, 0, true",
        "billing, 10.0.0.1, 1, true",
        "billing, 10.9.9.9, 0, false",
        "billing, 10.9.9.9, 1, false",
        "'', 10.9.9.9, 1, false"
    })
    void onlyTheAddressItselfAndTheMissingClientsAccountAreBelieved(
            String account, String host, int member, boolean isBelieved) {
        for (String address : List.of(A, B)) {
            StreamClient client = cluster.node(0).providerOf("shop", "10.0.0.7");
            client.registers("s", address);
            streams.add(client);
        }
        cluster.pass(3_000);

        duringSilence(() -> cluster.node(member).providerOf(account, host).registers("t", A));

        assertListedAfter(41_000, isBelieved ? new String[] {B} : new String[] {A, B});
    }

    @Test
    void itAlsoCountsAfterTheLossOfAMemberButLeavesTheGracePeriodWhole() {
        registerBoth(Kind.SESSION);
        cluster.kill(0);
        cluster.pass(1_000);

        register(cluster.node(1), Kind.NACOS, "t", A);

        assertListedAfter(13_000, A, B);
        assertListedAfter(4_000, B);
    }

    @Test
    void itAlsoCountsAfterARestartButLeavesTheStartupGraceWhole() {
        registerBoth(Kind.SESSION);
        register(cluster.node(0), Kind.NACOS, "neighbor", B);
        cluster.pass(500);
        TestCluster.Disk disk = cluster.save(0);
        cluster.kill(0);
        cluster.start(0, disk);
        startProbesOf(0);
        cluster.pass(500);

        register(cluster.node(0), Kind.NACOS, "t", A);
        register(cluster.node(0), Kind.NACOS, "neighbor", B);

        assertListedAfter(9_000, A, B);
        assertListedAfter(4_000, B);
    }

    @ParameterizedTest
    @EnumSource
    void aLeaseKeepsItsWholeTime(Kind successor) {
        registerBoth(Kind.LEASE);

        register(cluster.node(1), successor, "t", A);

        assertListedAfter(26_000, A, B);
    }

    /** A heartbeat thread that hangs at a lost member registers its expired leases again, one after the other. */
    @Test
    void leasesOfOneProcessDoNotTakeEachOthersAddress() {
        cluster.node(0).beater(A).registers("s", A);
        for (int service = 0; service < 9; service++) {
            assertListedAfter(3_000, A);
            cluster.node(1).beater(A).registers("t" + service, A);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SESSION", "QUICK_NACOS"})
    void aSecondClientOfTheProcessRemovesNothingWhileTheFirstFailsOver(Kind kind) {
        register(cluster.node(0), kind, "s", A);
        cluster.pass(3_000);
        cluster.kill(0);
        cluster.pass(1_000);

        register(cluster.node(1), kind, "t", A);

        assertListedAfter(13_000, A);
    }

    @Test
    void aServiceThatListsTheAddressAlreadyDoesNotCount() {
        registerBoth(Kind.SESSION);
        register(cluster.node(1), Kind.NACOS, "t", A);
        cluster.pass(1_000);

        duringSilence(() -> {
            register(cluster.node(2), Kind.NACOS, "t", A);
            register(cluster.node(2), Kind.NACOS, "t", A + "/other");
            register(cluster.node(2), Kind.NACOS, "t", "10.0.0.9:80");
        });

        assertListedAfter(50_000, A, B);
    }

    @Test
    void otherPortsNamespacesPersistentInstancesAndReplicasDoNotCount() {
        registerBoth(Kind.SESSION);

        duringSilence(() -> {
            register(cluster.node(0), Kind.NACOS, "t", "10.0.0.1:81");
            register(cluster.node(0), Kind.NACOS, "other|t", A);
            cluster.node(0).provider("p").registers("u", InstanceText.at(A).asPersistent());
            cluster.node(0).provider("m").registers("v", MigrationMarks.of(InstanceText.at(B), "nacos", false));
        });

        assertListedAfter(50_000, A, B);
    }

    @Test
    void itAlsoCountsForThousandsOfServicesAtOneAddress() {
        registerBoth(Kind.SESSION);
        IntStream.range(0, 3_000).forEach(service -> streams.get(0).registers("old-" + service, A));
        cluster.pass(3_000);

        duringSilence(() -> {
            StreamClient next = cluster.node(0).providerInProcess("next");
            IntStream.range(0, 3_000).forEach(service -> next.registers("new-" + service, A));
        });

        assertListedAfter(6_000, B);
    }

    @Test
    void portZeroDoesNotCount() {
        registerBoth(Kind.SESSION);
        streams.get(0).registers("consumers", "10.0.0.1:0");
        cluster.pass(3_000);

        duringSilence(() -> register(cluster.node(0), Kind.NACOS, "other-consumers", "10.0.0.1:0"));

        assertListedAfter(50_000, A, B);
    }
}
