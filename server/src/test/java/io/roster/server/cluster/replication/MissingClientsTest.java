// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.cluster.v1.FormerClaimsRequest;
import io.roster.proto.cluster.v1.ServiceClaims;
import io.roster.server.client.ClientConnection;
import io.roster.server.client.EvictionRule.Kind;
import io.roster.server.client.RemoteClients;
import io.roster.server.fixture.StreamClient;
import io.roster.server.health.probe.CheckPeers;
import io.roster.server.health.probe.FakeProber;
import io.roster.server.health.probe.ProbeResult.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Crashes and outages have the same results whether a stream broke, a member was lost or a server has restarted. */
class MissingClientsTest {

    private static final String A = "10.0.0.1:80";
    private static final String B = "10.0.0.2:80";
    private static final String C = "10.0.0.3:80";

    private final TestCluster cluster = new TestCluster(3, new Random(1));
    private final List<FakeProber> probers = new ArrayList<>();
    private final List<StreamClient> nacosClients = new ArrayList<>();

    @BeforeEach
    void startProbes() {
        IntStream.range(0, 3).forEach(this::startProbesOf);
    }

    private void startProbesOf(int member) {
        FakeProber prober = new FakeProber(cluster.node(member));
        prober.start(cluster.node(member).commands()::write, CheckPeers.NONE);
        probers.add(prober);
    }

    private StreamClient provider(int member, String service, String address) {
        StreamClient client = cluster.node(member).provider(address, 5_000);
        client.registers(service, address);
        cluster.pass(2_500);
        return client;
    }

    private void register(Kind kind, String... addresses) {
        for (String address : addresses) {
            switch (kind) {
                case SESSION -> cluster.node(0).provider(address, 5_000).registers("s", address);
                case NACOS, QUICK_NACOS -> {
                    StreamClient client =
                            cluster.node(0).nacosProvider(kind == Kind.NACOS ? "" : "Nacos-Java-Client:v2.5.1");
                    client.registers("s", address);
                    nacosClients.add(client);
                }
                case LEASE -> cluster.node(0).beater(address).registers("s", address);
            }
        }
        cluster.pass(3_000);
    }

    private void crash(String address) {
        probers.forEach(prober -> prober.answers(address, Outcome.REFUSED));
    }

    private void assertListedAfter(long ms, String... addresses) {
        cluster.pass(ms);
        IntStream.range(0, 3)
                .filter(cluster::isRunning)
                .forEach(member -> assertThat(cluster.node(member).list("s"))
                        .as("member %d", member)
                        .containsExactly(addresses));
    }

    private void restart() {
        TestCluster.Disk disk = cluster.save(0);
        cluster.kill(0);
        cluster.start(0, disk);
        startProbesOf(0);
    }

    @ParameterizedTest
    @EnumSource
    void aCrashedClientOfALostMemberLeavesWithinSeconds(Kind kind) {
        register(kind, A, B);
        cluster.kill(0);
        crash(A);
        assertListedAfter(6_000, B);
        cluster.pass(1_000);
        assertThat(cluster.node(1).clients().elsewhere().lost())
                .flatMap(RemoteClients::all)
                .hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void aCrashedClientLeavesDuringTheStartupGrace(Kind kind) {
        register(kind, A, B);
        restart();
        crash(A);
        cluster.pass(1_000);
        assertThat(cluster.node(0).list("s")).containsExactly(B);
        assertListedAfter(6_000, B);
    }

    @ParameterizedTest
    @EnumSource
    void aRestartingMemberDoesNotRestoreAClientThatIsAboutToBeEvicted(Kind kind) {
        register(kind, A, B);
        cluster.kill(0);
        crash(A);
        assertListedAfter(3_000, A, B);

        String member = cluster.node(1).clients().elsewhere().lost().get(0).member();
        var restored = cluster.membership(1)
                .links()
                .answers()
                .formerClaims(FormerClaimsRequest.newBuilder().setMember(member).build(), Runnable::run);
        cluster.runUntil(restored::isDone);
        assertThat(Streams.stream(restored.join()))
                .flatMap(FormerClaims::getServicesList)
                .flatMap(ServiceClaims::getClaimsList)
                .map(claim -> claim.getIp() + ':' + claim.getPort())
                .containsExactly(B);
        cluster.start(0);
        cluster.pass(3_000);
        assertThat(cluster.node(1).list("s")).containsExactly(B);
    }

    @Test
    void aCrashRightAfterAMoveIsFound() {
        StreamClient moved = provider(0, "s", A).movesTo(cluster.node(1));
        cluster.settle();
        crash(A);
        moved.losesStream();
        assertListedAfter(200);
    }

    @Test
    void aMemberBehindARejectingFirewallKeepsTheClientsOfOthers() {
        provider(1, "s", A);
        provider(2, "s", B);
        probers.get(0).allAnswer(Outcome.REFUSED);
        // It learns of one member at once, and of the other one only by its silence.
        cluster.kill(1);
        cluster.cut(0, 2, true);
        assertListedAfter(90_000, A, B);
    }

    @Test
    void anOutageCountsOverAllMembersAndOutlastsTheFirstReturns() {
        List<StreamClient> clients = List.of(provider(0, "s", A), provider(1, "s", B), provider(2, "s", C));
        clients.forEach(StreamClient::losesStream);
        cluster.pass(3_000);
        clients.get(0).movesTo(cluster.node(0));
        clients.get(1).movesTo(cluster.node(2));
        assertListedAfter(56_000, A, B, C);
        assertListedAfter(1_500, A, B);
    }

    @Test
    void aServiceWithOneInstanceSurvivesAnOutageButNotItsCrash() {
        List.of(provider(0, "s", A), provider(1, "t", B)).forEach(StreamClient::losesStream);
        assertListedAfter(30_000, A);
        crash(A);
        assertListedAfter(3_000);
    }

    @Test
    void oneFrozenProcessWithTwoClientsIsNoOutageEvenIfAnotherCrashes() {
        List<StreamClient> clients = List.of(provider(0, "s", A), provider(1, "t", A), provider(0, "u", B));
        crash(B);
        clients.forEach(StreamClient::losesStream);
        assertListedAfter(4_800, A);
        assertListedAfter(400);
    }

    @Test
    void halfOfAServiceIsNoOutage() {
        provider(0, "s", C);
        List.of(provider(0, "s", A), provider(1, "t", B)).forEach(StreamClient::losesStream);
        assertListedAfter(5_200, C);
    }

    @Test
    void aServiceIsNotEvictedOneByOneIfItsSilenceIsNoticedAtDifferentTimes() {
        for (StreamClient client : List.of(provider(0, "s", A), provider(1, "s", B), provider(2, "s", C))) {
            client.losesStream();
            cluster.pass(6_000);
        }
        assertListedAfter(30_000, B, C);
    }

    @Test
    void aGracePeriodThatTheUserHasSetHoldsInAnOutage() {
        List<StreamClient> clients = List.of(provider(0, "s", A), provider(0, "s", B));
        clients.get(0).client().chosenGraceMs(5_000L);
        clients.forEach(StreamClient::losesStream);
        assertListedAfter(5_200, B);
    }

    @ParameterizedTest
    @CsvSource({"SESSION, 60000", "NACOS, 60000", "LEASE, 30000"})
    void runningClientsOfALostMemberStay(Kind kind, long forMs) {
        register(kind, A, B);
        cluster.kill(0);
        assertListedAfter(forMs - 1_000, A, B);
        assertListedAfter(4_000);
    }

    @ParameterizedTest
    @CsvSource({"SESSION", "NACOS"})
    void runningClientsStayAfterARestart(Kind kind) {
        register(kind, A, B);
        restart();
        // The return time begins after the startup grace of 10 s.
        assertListedAfter(69_000, A, B);
        assertListedAfter(4_000);
    }

    @ParameterizedTest
    @CsvSource({"5001", "10000", "30000"})
    void aLongerGracePeriodNeverGivesLessInAnOutage(long gracePeriodMs) {
        StreamClient patient = cluster.node(0).provider(A, gracePeriodMs);
        patient.registers("s", A);
        List.of(patient, provider(0, "s", B)).forEach(StreamClient::losesStream);

        assertListedAfter(59_000, A, B);
        assertListedAfter(2_000);
    }

    @Test
    void theOtherProvidersArePingedAtOnceSoThatASilentOutageKeepsTheFirst() {
        List<StreamClient> clients = List.of(provider(0, "s", A), provider(1, "s", B), provider(2, "s", C));
        StreamClient unrelated = provider(1, "t", "10.0.0.4:80");
        List<StreamClient> pinged = new ArrayList<>();
        for (StreamClient each : List.of(clients.get(1), clients.get(2), unrelated)) {
            each.client().connection(new ClientConnection() {
                @Override
                public void ping() {
                    pinged.add(each);
                }
            });
        }

        clients.get(0).losesStream();
        cluster.pass(800);
        assertThat(pinged).containsExactlyInAnyOrder(clients.get(1), clients.get(2));
        cluster.pass(3_000);
        List.copyOf(pinged).forEach(StreamClient::losesStream);

        assertListedAfter(30_000, A, B, C);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void theLibraryOfANacosClientOutlivesItsMember(boolean restarts) {
        provider(1, "s", B);
        provider(1, "s", C);
        register(Kind.QUICK_NACOS, A);
        loseMember(restarts);

        assertListedAfter(restarts ? 29_000 : 34_000, A, B, C);
        assertListedAfter(4_000, B, C);
    }

    @ParameterizedTest
    @CsvSource({"QUICK_NACOS, 20000", "NACOS, 40000", "LEASE, 30000"})
    void aMinorityOfNinetySecondsDoesNotUseUpTheReturnTime(Kind kind, long returnMs) {
        provider(0, "s", B);
        provider(0, "s", C);
        register(kind, A);
        cluster.cut(0, 1, true);
        cluster.cut(0, 2, true);
        cluster.pass(8_000);
        nacosClients.forEach(StreamClient::losesStream);
        cluster.pass(90_000);

        cluster.cut(0, 1, false);
        cluster.cut(0, 2, false);

        // Leases are checked every 5 s.
        cluster.pass(returnMs - 5_000);
        assertThat(cluster.node(0).list("s")).containsExactly(A, B, C);
        assertListedAfter(15_000, B, C);
    }

    private void loseMember(boolean restarts) {
        if (restarts) {
            restart();
        } else {
            cluster.kill(0);
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aShortGracePeriodThatTheUserHasSetOutlivesItsMember(boolean restarts) {
        cluster.node(0).provider(A, 4_000).registers("s", A);
        register(Kind.SESSION, B);
        loseMember(restarts);
        assertListedAfter(3_000, A, B);
        assertListedAfter(15_000, B);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void oneFrozenProcessIsNoOutageIfTheOthersReconnectAsUsual(boolean restarts) {
        provider(0, "s", A);
        StreamClient running = provider(0, "s", B);
        loseMember(restarts);
        cluster.pass(3_000);
        running.movesTo(cluster.node(1));
        assertListedAfter(14_000, B);
    }
}
