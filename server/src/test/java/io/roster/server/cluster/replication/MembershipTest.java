// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FollowRequest;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.server.client.RemoteClient;
import io.roster.server.client.RemoteClients;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.core.command.EphemeralCommand.DeregisterAll;
import io.roster.server.core.command.RemoteChange;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.HeartbeatClient;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.RecordedAck;
import io.roster.server.fixture.StreamClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MembershipTest {

    private final TestCluster cluster = new TestCluster(3, new Random(1));

    private void assertListed(String service, String... instances) {
        for (int i = 0; i < cluster.size(); i++) {
            if (cluster.isRunning(i)) {
                assertThat(cluster.node(i).list(service)).as("member %d", i).containsExactly(instances);
            }
        }
    }

    @Test
    void whatIsRegisteredWithOneMemberIsListedByAll() {
        StreamClient client = cluster.node(0).provider("a");
        client.registers("s", "10.0.0.1:80", "10.0.0.2:80");
        cluster.settle();
        assertListed("s", "10.0.0.1:80", "10.0.0.2:80");

        client.deregisters("s", "10.0.0.1:80");
        cluster.settle();
        assertListed("s", "10.0.0.2:80");

        client.leaves();
        cluster.settle();
        assertListed("s");
    }

    @Test
    void aMemberCopiesEverythingAgainAfterAMalformedMessage() {
        cluster.network().damageNextChanges();
        cluster.node(0).provider("a").registers("s", "10.0.0.1:80");
        cluster.pass(5_000);
        assertListed("s", "10.0.0.1:80");
    }

    @Test
    void theInstancesOfALostMemberStayForTheGraceAndThenEnd() {
        cluster.node(0).provider("a").registers("s", "10.0.0.1:80");
        cluster.settle();
        cluster.kill(0);
        cluster.pass(TestCluster.LOSS_GRACE_MS - 1_000);
        assertListed("s", "10.0.0.1:80");
        cluster.pass(2_000);
        assertListed("s");
    }

    /** It may still work, and its clients with it. */
    @Test
    void theInstancesOfASilentMemberStayLonger() {
        cluster.node(0).provider("a").registers("s", "10.0.0.1:80");
        cluster.settle();
        cluster.cut(0, 1, true);
        cluster.cut(0, 2, true);
        cluster.pass(TestCluster.PARTITION_GRACE_MS - 1_000);
        assertListed("s", "10.0.0.1:80");
        cluster.pass(2_000);
        assertThat(cluster.node(1).list("s")).isEmpty();
        assertThat(cluster.node(0).list("s")).hasSize(1);
    }

    @Test
    void aForgottenMemberDoesNotCountForTheMajority() {
        cluster.node(0).provider("a").registers("s", "10.0.0.1:80");
        cluster.settle();
        CompletableFuture<Boolean> connected = cluster.membership(2).links().forget(name(0));
        cluster.settle();
        assertThat(connected.join()).isFalse();
        String lostMember = name(0);
        cluster.kill(0);
        cluster.kill(1);
        cluster.pass(5 * TestCluster.LOSS_GRACE_MS);
        assertThat(cluster.node(2).list("s")).hasSize(1);
        CompletableFuture<Boolean> lost = cluster.membership(2).links().forget(lostMember);
        cluster.pass(1_000);
        assertThat(lost.join()).isTrue();
        assertThat(cluster.node(2).list("s")).isEmpty();
    }

    private String name(int member) {
        return cluster.membership(member).view().members().get(0).name();
    }

    @Test
    void aChangeIsConfirmedWhenAllConnectedMembersListIt() {
        List<List<String>> atConfirmation = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            String address = "10.0.0.1:" + (i + 1);
            cluster.node(0).provider("a" + i).registers("s", address);
            ServiceName service = InstanceText.service("s");
            cluster.node(0)
                    .registry()
                    .apply(
                            new DeregisterAll(
                                    service, cluster.node(0).provider("b").client()),
                            outcome -> cluster.membership(0).feeds().confirm(service, problem -> {
                                assertThat(problem).isNull();
                                atConfirmation.add(cluster.node(1).list("s"));
                                atConfirmation.add(cluster.node(2).list("s"));
                            }));
            cluster.settle();
            assertThat(atConfirmation)
                    .hasSize(2 * (i + 1))
                    .allSatisfy(list -> assertThat(list).isNotEmpty());
            assertThat(atConfirmation.get(2 * i)).contains(address);
            assertThat(atConfirmation.get(2 * i + 1)).contains(address);
        }
    }

    @Test
    void wrongRegistrationsAreFoundAndCopiedAgain() {
        StreamClient client = cluster.node(0).provider("a");
        client.registers("s", "10.0.0.1:80", "10.0.0.2:80");
        cluster.settle();
        var claims = cluster.node(1).registry().claims(InstanceText.service("s"));
        cluster.settle();
        RemoteClients remote =
                ((RemoteClient) claims.join().get(0).registration().client()).home();
        // As if a message had been lost.
        cluster.node(1)
                .registry()
                .applyRemote(
                        InstanceText.service("s"),
                        new RemoteChange(remote, Map.of(InstanceText.key("10.0.0.1:80"), List.of()), false),
                        outcome -> {});
        cluster.settle();
        assertThat(cluster.node(1).list("s")).containsExactly("10.0.0.2:80");
        cluster.pass(20_000);
        assertListed("s", "10.0.0.1:80", "10.0.0.2:80");
        assertThat(cluster.membership(1).view().members().get(1).replication().repairs())
                .isEqualTo(1);
    }

    @Test
    void aSecondServerWithTheNameOfAnotherIsRefused() {
        cluster.node(0).provider("a").registers("s", "10.0.0.1:80");
        cluster.settle();
        Membership twin = cluster.startTwin(2);
        cluster.pass(10_000);
        assertThat(twin.view().members()).noneMatch(view -> view.state() == MemberView.State.CONNECTED);
        cluster.node(0).provider("b").registers("s", "10.0.0.2:80");
        cluster.settle();
        assertListed("s", "10.0.0.1:80", "10.0.0.2:80");
    }

    /** The answer of the first member to the first message of another server: empty if it accepts the server. */
    private String answerTo(FollowRequest request) {
        List<String> refusals = new ArrayList<>();
        Follower.Stream stream = new Follower.Stream() {
            @Override
            public boolean isReady() {
                return false;
            }

            @Override
            public void send(FeedMessage message) {}

            @Override
            public void end(String reason) {
                refusals.add(reason);
            }
        };
        cluster.membership(0)
                .server()
                .open(stream, "test")
                .onMessage(FollowerMessage.newBuilder().setFollow(request).build());
        cluster.settle();
        return String.join("; ", refusals);
    }

    private FollowRequest.Builder requestOfThirdMember() {
        cluster.kill(2);
        cluster.pass(5_000);
        return FollowRequest.newBuilder()
                .setMember(cluster.membership(0).view().members().get(2).name())
                .setProtocolVersion(ProtocolVersion.NEWEST)
                .setEpoch(1);
    }

    @Test
    void aNewerServerIsAcceptedIfItHasACommonVersion() {
        FollowRequest.Builder request = requestOfThirdMember().setProtocolVersion(ProtocolVersion.NEWEST + 2);
        assertThat(answerTo(request.setOldestVersion(ProtocolVersion.NEWEST).build()))
                .isEmpty();
        assertThat(answerTo(request.setOldestVersion(ProtocolVersion.NEWEST + 1)
                        .setSoftwareVersion("9.0")
                        .build()))
                .isEqualTo("software version 9.0 with protocol versions 3 to 4 (expected: 2 to 2)");
    }

    @Test
    void aServerOfTheFirstProtocolIsToldBothWaysToUpgrade() {
        assertThat(answerTo(requestOfThirdMember().setProtocolVersion(1).build()))
                .contains("Upgrade all servers to 0.9 first", "stop all servers and upgrade them together");
    }

    @Test
    void aServerWithTheNodeNameOfAnotherIsRefused() {
        String taken = cluster.membership(0).view().members().get(1).name();
        FollowRequest.Builder request = requestOfThirdMember();
        assertThat(answerTo(request.setNodeName("third").build())).isEmpty();
        assertThat(answerTo(request.setNodeName(taken).build())).contains("Give each server its own name");
    }

    @Test
    void aMinoritySaysWhatItCannotDo() {
        assertThat(cluster.membership(0).view().problem()).isEmpty();
        cluster.kill(1);
        cluster.kill(2);
        cluster.pass(10_000);
        assertThat(cluster.membership(0).view().problem()).startsWith("no quorum: only 1 of 3 servers are connected");
    }

    @Test
    void membersCanBeAddedAndRemovedWhileTheServersRun() {
        cluster.node(0).provider("a").registers("s", "10.0.0.1:80");
        cluster.node(2).provider("b").registers("s", "10.0.0.2:80");
        cluster.tellMembers(0, 1);
        cluster.tellMembers(1, 0);
        cluster.pass(2 * TestCluster.PARTITION_GRACE_MS);
        // The removed server still works.
        assertListed("s", "10.0.0.1:80", "10.0.0.2:80");
        cluster.kill(2);
        cluster.pass(TestCluster.LOSS_GRACE_MS + 1_000);
        assertListed("s", "10.0.0.1:80");
        cluster.start(2);
        cluster.pass(1_000);
        assertThat(cluster.node(2).list("s")).isEmpty();
        cluster.tellMembers(0, 1, 2);
        cluster.tellMembers(1, 0, 2);
        cluster.pass(2_000);
        cluster.node(2).provider("b").registers("s", "10.0.0.2:80");
        cluster.settle();
        assertListed("s", "10.0.0.1:80", "10.0.0.2:80");
    }

    @Test
    void clientsThatMoveToAnotherMemberCauseNoChange() {
        cluster.node(0).provider("a").registers("s", "10.0.0.1:80");
        cluster.settle();
        long revision = cluster.node(1).revision("s");
        cluster.kill(0);
        cluster.node(2).provider("a").registers("s", "10.0.0.1:80");
        cluster.pass(2 * TestCluster.LOSS_GRACE_MS);
        assertListed("s", "10.0.0.1:80");
        assertThat(cluster.node(1).revision("s")).isEqualTo(revision);
    }

    @Test
    void aMemberThatStartsReceivesEverything() {
        cluster.kill(2);
        StreamClient client = cluster.node(0).provider("a");
        for (int i = 0; i < 600; i++) {
            client.registers("s" + i % 7, "10.0.0.1:" + (i + 1));
        }
        cluster.settle();
        cluster.start(2);
        cluster.pass(2_000);
        for (int i = 0; i < 7; i++) {
            assertThat(cluster.node(2).list("s" + i)).isEqualTo(cluster.node(0).list("s" + i));
        }
    }

    @Test
    void whatHasEndedWhileTheConnectionWasBrokenIsRemovedAfterwards() {
        StreamClient client = cluster.node(0).provider("a");
        client.registers("s", "10.0.0.1:80", "10.0.0.2:80");
        client.registers("t", "10.0.0.1:80");
        cluster.settle();
        cluster.cut(0, 1, true);
        cluster.cut(2, 1, true);
        client.deregisters("s", "10.0.0.1:80");
        client.deregisters("t", "10.0.0.1:80");
        cluster.pass(3_000);
        assertThat(cluster.node(1).list("t")).hasSize(1);
        cluster.cut(0, 1, false);
        cluster.pass(3_000);
        assertListed("s", "10.0.0.2:80");
        assertListed("t");
    }

    @Test
    void aBrokenConnectionBetweenTwoMembersRemovesNothing() {
        cluster.node(0).provider("a").registers("s", "10.0.0.1:80");
        cluster.settle();
        cluster.cut(0, 1, true);
        cluster.pass(10 * TestCluster.LOSS_GRACE_MS);
        assertListed("s", "10.0.0.1:80");
    }

    @Test
    void aMemberWithoutAMajorityRemovesNothing() {
        cluster.node(0).provider("a").registers("s", "10.0.0.1:80");
        cluster.settle();
        cluster.kill(0);
        cluster.kill(1);
        cluster.pass(10 * TestCluster.LOSS_GRACE_MS);
        assertListed("s", "10.0.0.1:80");
        cluster.node(2).provider("b").registers("s", "10.0.0.2:80");
        cluster.settle();
        assertListed("s", "10.0.0.1:80", "10.0.0.2:80");
    }

    @Test
    void theNewestRegistrationIsTheSameOnAllMembers() {
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 3; i++) {
                cluster.node(i).provider("p" + i).registers("s", InstanceText.at("10.0.0.1:80", Map.of("by", "" + i)));
            }
            cluster.settle();
            assertThat(cluster.node(0).instances("s"))
                    .isEqualTo(cluster.node(1).instances("s"))
                    .isEqualTo(cluster.node(2).instances("s"));
        }
    }

    @Test
    void anyMemberAcceptsHeartbeatsAndDeregistrations() {
        HeartbeatClient atHome = cluster.node(0).beater("h");
        atHome.registers("s", "10.0.0.1:80");
        cluster.settle();
        for (int i = 0; i < 12; i++) {
            cluster.node(1 + i % 2).beater("h").beats("s", "10.0.0.1:80");
            cluster.pass(5_000);
        }
        assertListed("s", "10.0.0.1:80");

        cluster.node(1).beater("h").registers("s", InstanceText.at("10.0.0.1:80", Map.of("v", "2")));
        cluster.settle();
        cluster.node(2).beater("h").deregisters("s", "10.0.0.1:80");
        cluster.settle();
        assertListed("s");

        atHome.registers("s", "10.0.0.1:80");
        cluster.settle();
        cluster.node(1).beater("h").deregistersAll("s", "10.0.0.1:80");
        cluster.settle();
        assertListed("s");
    }

    @Test
    void aClientOfALostMemberThatHasMovedCanDeregister() {
        cluster.node(0).provider("a").registers("s", "10.0.0.1:80");
        cluster.settle();
        cluster.kill(0);
        cluster.settle();
        StreamClient moved = cluster.node(1).provider("b");
        moved.registers("s", "10.0.0.1:80");
        cluster.settle();
        moved.deregisters("s", "10.0.0.1:80");
        cluster.settle();
        assertListed("s");
    }

    @Test
    void aRestoredClientStaysListedWhenItsEarlierRunEnds() {
        cluster.node(0).provider("a").registers("s", "10.0.0.1:80");
        cluster.settle();
        cluster.kill(0);
        // The member restores the client with the same id, before it accepts clients.
        cluster.startRestoring(0, node -> node.provider("a").registers("s", "10.0.0.1:80"));
        cluster.pass(3 * TestCluster.LOSS_GRACE_MS);
        assertListed("s", "10.0.0.1:80");
    }

    @Test
    void everyMemberKnowsTheOthers() {
        cluster.kill(2);
        cluster.pass(1_000);
        assertThat(cluster.membership(0).view().members())
                .extracting(MemberView::state)
                .containsExactly(MemberView.State.SELF, MemberView.State.CONNECTED, MemberView.State.ENDED);
    }

    @Test
    void aSilentMemberCountsAsLostAfterThePartitionGraceButOnlyForAMajority() {
        cluster.cut(0, 2, true);
        cluster.cut(1, 2, true);
        cluster.pass(TestCluster.PARTITION_GRACE_MS);
        assertThat(lostFor(0)).isEmpty();

        cluster.pass(10_000);
        assertThat(lostFor(0)).containsExactly(name(2));
        assertThat(lostFor(2)).isEmpty();

        cluster.cut(0, 2, false);
        cluster.pass(10_000);
        assertThat(lostFor(0)).isEmpty();
    }

    /** It runs and has subscribers, so a drain must not succeed without them. */
    @Test
    void aMemberThatAnotherOneReachesDoesNotCountAsLost() {
        cluster.cut(0, 2, true);

        cluster.pass(TestCluster.PARTITION_GRACE_MS + 10_000);

        assertThat(lostFor(0)).isEmpty();
        assertThat(lostFor(1)).isEmpty();
    }

    private List<String> lostFor(int member) {
        return cluster.membership(member).view().members().stream()
                .filter(MemberView::countsAsLost)
                .map(MemberView::name)
                .toList();
    }

    @Test
    void aSilentHeartbeatClientIsUnhealthyEverywhere() {
        cluster.node(0).beater("h").registers("s", "10.0.0.1:80");
        cluster.pass(21_000);
        assertListed("s", "10.0.0.1:80 unhealthy");
        cluster.pass(15_000);
        assertListed("s");
    }

    @Test
    void aHeartbeatClientOfALostMemberIsTakenOver() {
        cluster.node(0).beater("h").registers("s", "10.0.0.1:80");
        cluster.settle();
        cluster.kill(0);
        cluster.settle();
        RecordedAck heartbeat = cluster.node(1).beater("h").beats("s", "10.0.0.1:80");
        cluster.settle();
        assertThat(heartbeat.isOk()).isTrue();
        // Its heartbeats keep the instance also after the grace of the lost member.
        for (int i = 0; i < 10; i++) {
            cluster.pass(5_000);
            cluster.node(1 + i % 2).beater("h").beats("s", "10.0.0.1:80");
        }
        assertListed("s", "10.0.0.1:80");
        cluster.node(2).beater("h").deregisters("s", "10.0.0.1:80");
        cluster.settle();
        assertListed("s");
    }

    /** The time of a change decides which versions of all configurations are too old. */
    @Test
    void aMemberWhoseClockIsMonthsOffUsesTheTimeOfTheOthers() {
        for (long days : new long[] {60, -120}) {
            cluster.node(0).loops().setWallClock(TimeUnit.DAYS.toMillis(days));
            cluster.pass(3_000);
            long trueMs = cluster.node(1).loops().get(0).wallClockMs();
            for (int member = 0; member < 3; member++) {
                assertThat(cluster.membership(member).wallClockMs())
                        .isCloseTo(trueMs, within(TimeUnit.DAYS.toMillis(1)));
            }
        }
    }
}
