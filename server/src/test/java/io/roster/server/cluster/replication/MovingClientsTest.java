// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.StreamClient;
import io.roster.server.property.Property;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Clients move between the members of a cluster, again and again, while messages arrive in any order. No member publishes
 * another list, although some hear of the end of the old registration before they hear of the new one.
 */
class MovingClientsTest {

    private static final int MOVES = 20;
    private static final String SERVICE = "s";
    private static final String ADDRESS = "10.0.0.1:80";

    private static List<Long> revisions(TestCluster cluster) {
        return IntStream.range(0, cluster.size())
                .mapToObj(i -> cluster.node(i).revision(SERVICE))
                .toList();
    }

    private static void check(TestCluster cluster, List<Long> revisions) {
        for (int i = 0; i < cluster.size(); i++) {
            assertThat(cluster.node(i).list(SERVICE)).containsExactly(ADDRESS);
        }
        assertThat(revisions(cluster)).isEqualTo(revisions);
    }

    @Test
    void aStreamClientThatMovesCausesNoChange() {
        Property.check(20, values -> {
            Random random = new Random(values.nextLong());
            TestCluster cluster = new TestCluster(3, random);
            StreamClient client = cluster.node(0).provider("a");
            client.registers(SERVICE, ADDRESS);
            cluster.settle();
            List<Long> revisions = revisions(cluster);
            for (int i = 0; i < MOVES; i++) {
                int member = random.nextInt(3);
                StreamClient next = cluster.node(member).provider("a");
                next.registers(SERVICE, ADDRESS);
                // The SDK leaves its former server a second after the answer of the next one.
                cluster.settle();
                client.leaves();
                client = next;
                if (random.nextBoolean()) {
                    cluster.settle();
                    check(cluster, revisions);
                }
            }
            cluster.pass(2 * TestCluster.LOSS_GRACE_MS + 5_000);
            check(cluster, revisions);
            client.deregisters(SERVICE, ADDRESS);
            cluster.settle();
            for (int i = 0; i < cluster.size(); i++) {
                assertThat(cluster.node(i).list(SERVICE)).isEmpty();
            }
        });
    }

    @Test
    void aClientThatMovesBehindABrokenConnectionStaysListed() {
        Property.check(20, values -> {
            Random random = new Random(values.nextLong());
            TestCluster cluster = new TestCluster(3, random);
            StreamClient client = cluster.node(0).provider("a");
            client.registers(SERVICE, ADDRESS);
            cluster.settle();
            List<Long> revisions = revisions(cluster);
            // The third member hears of the end at the first one, but not of the registration at the second one.
            cluster.cut(1, 2, true);
            StreamClient next = cluster.node(1).provider("a");
            next.registers(SERVICE, ADDRESS);
            cluster.settle();
            client.leaves();
            cluster.pass(random.nextInt((int) TestCluster.LOSS_GRACE_MS - 1_000));
            check(cluster, revisions);
            cluster.cut(1, 2, false);
            cluster.pass(5_000);
            check(cluster, revisions);
        });
    }

    /** A subscriber sees an instance on one member and then connects to another one. */
    @Test
    void nothingSeenOnOneMemberIsMissingOnTheNext() {
        Property.check(20, values -> {
            Random random = new Random(values.nextLong());
            TestCluster cluster = new TestCluster(3, random);
            StreamClient provider = cluster.node(0).provider("a");
            for (int i = 1; i < MOVES; i++) {
                String address = "10.0.0." + i + ":80";
                provider.registers(SERVICE, address);
                int first = random.nextInt(3);
                int second = random.nextInt(3);
                cluster.runUntil(() -> cluster.node(first).list(SERVICE).contains(address));
                CompletableFuture<Boolean> caughtUp =
                        cluster.membership(second).links().catchUp();
                cluster.runUntil(caughtUp::isDone);
                assertThat(caughtUp.join()).isTrue();
                assertThat(cluster.node(second).list(SERVICE)).contains(address);
            }
        });
    }

    @Test
    void aHeartbeatClientThatMovesCausesNoChange() {
        Property.check(20, values -> {
            Random random = new Random(values.nextLong());
            TestCluster cluster = new TestCluster(3, random);
            cluster.node(0).beater("h").registers(SERVICE, ADDRESS);
            cluster.settle();
            List<Long> revisions = revisions(cluster);
            for (int i = 0; i < MOVES; i++) {
                cluster.node(random.nextInt(3)).beater("h").registers(SERVICE, ADDRESS);
                if (random.nextBoolean()) {
                    cluster.settle();
                    check(cluster, revisions);
                }
            }
            cluster.settle();
            check(cluster, revisions);
            cluster.node(1).beater("h").deregistersAll(SERVICE, ADDRESS);
            cluster.settle();
            for (int i = 0; i < cluster.size(); i++) {
                assertThat(cluster.node(i).list(SERVICE)).isEmpty();
            }
        });
    }

    @Test
    void theClientsOfALostMemberGetMoreTimeWhileManyOthersMove() {
        TestCluster cluster = new TestCluster(3, new Random(1));
        List<StreamClient> clients = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            String host = "10.0.0." + i + ':';
            clients.add(cluster.node(0).provider("c" + i));
            clients.get(i)
                    .registers(
                            "s" + i,
                            IntStream.rangeClosed(1, 1_000)
                                    .mapToObj(port -> host + port)
                                    .toArray(String[]::new));
        }
        cluster.settle();
        cluster.kill(0);

        for (StreamClient client : clients.subList(0, 7)) {
            cluster.pass(4_000);
            client.movesTo(cluster.node(1));
        }
        for (int member : List.of(1, 2)) {
            assertThat(cluster.node(member).list("s7").size())
                    .as("member %d", member)
                    .isEqualTo(1_000);
        }

        cluster.pass(7_000);
        for (int member : List.of(1, 2)) {
            assertThat(cluster.node(member).list("s6").size()).isEqualTo(1_000);
            assertThat(cluster.node(member).list("s7").size()).isLessThan(1_000);
        }
    }
}
