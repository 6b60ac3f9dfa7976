// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Instance;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.property.Property;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clients connect to another member with the session that they had. */
class AdoptedClientsTest {

    private static final int STEPS = 30;
    private static final long GRACE_MS = 10_000;
    private static final String SERVICE = "s";
    private static final String ADDRESS = "10.0.0.1:80";

    private static void assertListedEverywhere(TestCluster cluster, Instance expected) {
        for (int i = 0; i < cluster.size(); i++) {
            if (cluster.isRunning(i)) {
                assertThat(cluster.node(i).instances(SERVICE))
                        .as("member %d", i)
                        .containsExactly(expected);
            }
        }
    }

    private static List<Long> revisions(TestCluster cluster) {
        return IntStream.range(0, cluster.size())
                .mapToObj(i -> cluster.node(i).revision(SERVICE))
                .toList();
    }

    /** Two clients register the same address. Whoever has registered last is listed, also if the other one moves. */
    @Test
    void aMoveDoesNotReplaceANewerRegistration() {
        Property.check(20, values -> {
            Random random = new Random(values.nextLong());
            TestCluster cluster = new TestCluster(3, random);
            List<Instance> instances =
                    List.of(InstanceText.at(ADDRESS), InstanceText.at(ADDRESS).withWeight(2));
            List<StreamClient> clients = new ArrayList<>(List.of(
                    cluster.node(0).provider("a", GRACE_MS), cluster.node(1).provider("b", GRACE_MS)));
            for (int i = 0; i < 2; i++) {
                clients.get(i).registers(SERVICE, instances.get(i));
                cluster.pass(100);
            }
            int newest = 1;
            for (int step = 0; step < STEPS; step++) {
                int moving = random.nextInt(2);
                if (random.nextInt(5) == 0) {
                    clients.get(moving).registers(SERVICE, instances.get(moving));
                    newest = moving;
                    cluster.pass(100);
                }
                List<Long> before = revisions(cluster);
                StreamClient former = clients.get(moving);
                StreamClient next = former.movesTo(cluster.node(random.nextInt(3)));
                clients.set(moving, next);
                if (random.nextBoolean()) {
                    cluster.settle();
                }
                next.repeats(SERVICE, instances.get(moving));
                if (random.nextBoolean()) {
                    former.losesStream();
                }
                cluster.settle();
                assertListedEverywhere(cluster, instances.get(newest));
                assertThat(revisions(cluster)).isEqualTo(before);
            }
        });
    }

    @Test
    void aClientOfALostMemberKeepsItsRegistrationsElsewhere() {
        TestCluster cluster = new TestCluster(3, new Random(1));
        StreamClient former = cluster.node(0).provider("a");
        former.registers(SERVICE, ADDRESS);
        cluster.settle();
        List<Long> before =
                List.of(cluster.node(1).revision(SERVICE), cluster.node(2).revision(SERVICE));
        cluster.kill(0);
        cluster.pass(1_000);
        StreamClient next = former.movesTo(cluster.node(1));
        cluster.pass(2 * TestCluster.LOSS_GRACE_MS);
        assertListedEverywhere(cluster, InstanceText.at(ADDRESS));
        assertThat(List.of(cluster.node(1).revision(SERVICE), cluster.node(2).revision(SERVICE)))
                .isEqualTo(before);
        next.leaves();
        cluster.settle();
        assertThat(cluster.node(2).list(SERVICE)).isEmpty();
    }

    /** Only some of the instances of a lost member may end at once. The others must choose the same ones. */
    @Test
    void allMembersHoldBackTheSameRemovals() {
        Property.check(2, values -> {
            TestCluster cluster = new TestCluster(3, new Random(values.nextLong()));
            for (int i = 0; i < 40; i++) {
                cluster.node(i < 30 ? 0 : 1 + i % 2).provider("p" + i).registers(SERVICE, "10.0.0." + i + ":80");
            }
            cluster.settle();
            cluster.kill(0);
            cluster.pass(TestCluster.LOSS_GRACE_MS + 2_000);
            List<String> held = cluster.node(1).list(SERVICE);
            assertThat(held).hasSizeBetween(20, 39);
            assertThat(cluster.node(2).list(SERVICE)).isEqualTo(held);
        });
    }
}
