// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.command.EphemeralCommand.ResolveHeldRemovals;
import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Living instances stay in the lists of all servers. */
class LivingInstancesTest {

    private static final String X = "127.0.0.1:80";

    private TestCluster cluster = new TestCluster(3, new Random(1));

    private void assertListed(int... members) {
        for (int member : members) {
            assertThat(cluster.node(member).list("s")).as("member %d", member).containsExactly(X);
        }
    }

    /** The client has left a server that cannot reach its new one. */
    @Test
    void theFormerServerKeepsAClientThatHasMoved() {
        StreamClient former = cluster.node(0).provider("a", 10_000);
        former.registers("s", X);
        cluster.settle();
        cluster.cut(0, 2, true);
        cluster.pass(1_000);
        StreamClient next = former.movesTo(cluster.node(2));
        next.repeats("s", InstanceText.at(X));
        former.losesStream();
        cluster.pass(9_000);
        assertListed(0, 1, 2);
        cluster.pass(5_000);
        assertListed(2, 1);
        assertListed(0);
    }

    /** The third server is connected to the former server, and not to the new one. */
    @Test
    void theThirdServerKeepsAClientThatHasMoved() {
        StreamClient former = cluster.node(0).provider("a");
        former.registers("s", X);
        cluster.settle();
        cluster.cut(1, 2, true);
        StreamClient next = cluster.node(1).provider("a");
        next.registers("s", X);
        cluster.settle();
        former.leaves();
        cluster.pass(TestCluster.LOSS_GRACE_MS - 1_000);
        assertListed(0, 1, 2);
        cluster.pass(2 * TestCluster.LOSS_GRACE_MS);
        assertListed(0, 1);
        assertListed(2);
    }

    @Test
    void aServerKeepsAnInstanceWhoseHeartbeatsReachAnotherOne() {
        cluster.node(0).beater("h").registers("s", X);
        cluster.settle();
        cluster.cut(0, 1, true);
        for (int i = 0; i < 12; i++) {
            cluster.node(1).beater("h").beats("s", X);
            cluster.pass(5_000);
        }
        assertListed(1, 2);
        assertListed(0);
    }

    @Test
    void aMinorityRemovesNothingAfterARestartOfAnotherServer() {
        cluster = new TestCluster(5, new Random(1));
        StreamClient former = cluster.node(0).provider("a", 10_000);
        former.registers("s", X);
        cluster.settle();
        for (int other = 1; other < 4; other++) {
            cluster.cut(4, other, true);
        }
        cluster.pass(1_000);
        assertThat(cluster.membership(4).view().problem()).startsWith("no quorum: only 2 of 5 servers are connected");
        cluster.kill(0);
        former.movesTo(cluster.node(1)).repeats("s", InstanceText.at(X));
        cluster.pass(1_000);
        cluster.start(0);
        cluster.pass(TestCluster.LOSS_GRACE_MS - 2_000);
        assertListed(0, 1, 2, 3, 4);
        cluster.pass(5_000);
        assertListed(0, 1, 2, 3);
        assertListed(4);
    }

    @Test
    void aServerThatRestartsBesideABrokenLinkHasCompleteLists() {
        cluster.node(0).provider("a").registers("s", X);
        cluster.settle();
        cluster.cut(0, 2, true);
        cluster.pass(10_000);
        assertListed(0, 1, 2);
        cluster.kill(2);
        cluster.start(2);
        cluster.pass(10_000);
        assertListed(0, 1);
        assertListed(2);
    }

    /** The pause lasts longer than partition-grace. */
    @Test
    void aServerThatWasPausedForLongKeepsAllInstances() {
        cluster.node(0).provider("a").registers("s", X);
        cluster.node(2).provider("b").registers("t", X);
        cluster.settle();
        // Everything that the others have sent was lost with their connections.
        cluster.node(1).loops().freeze(TestCluster.PARTITION_GRACE_MS + 10_000);
        assertThat(List.of(cluster.node(1).list("s"), cluster.node(1).list("t")))
                .as("the instances of the two other servers")
                .containsExactly(List.of(X), List.of(X));
    }

    /** A lost server had most instances of a service. An operator keeps them; then another server restarts. */
    @Test
    void keptInstancesAreOnAllServersAfterARestart() {
        for (int i = 0; i < 40; i++) {
            cluster.node(i < 30 ? 0 : 1 + i % 2).provider("p" + i).registers("s", "127.0.0." + i + ":80");
        }
        cluster.settle();
        cluster.kill(0);
        cluster.pass(TestCluster.LOSS_GRACE_MS + 2_000);
        for (int i = 1; i < 3; i++) {
            cluster.node(i)
                    .registry()
                    .apply(
                            new ResolveHeldRemovals(InstanceText.service("s"), HeldRemovalsDecision.KEEP),
                            outcome -> assertThat(outcome.isApplied()).isTrue());
        }
        cluster.pass(120_000);
        assertThat(cluster.node(2).list("s")).isEqualTo(cluster.node(1).list("s"));
        cluster.kill(2);
        cluster.start(2);
        cluster.pass(600_000);
        assertThat(cluster.node(2).list("s")).hasSameSizeAs(cluster.node(1).list("s"));
    }

    /**
     * A client has sent a registration to a server that was paused, and has moved to another one. The paused server handles the message
     * later, with a newer stamp, and then ends the old stream.
     */
    @Test
    void aLateMessageToTheFormerServerRemovesNothing() {
        StreamClient former = cluster.node(2).provider("a", 10_000);
        former.registers("s", X);
        former.registers("t", X);
        cluster.settle();
        StreamClient next = former.movesTo(cluster.node(0));
        next.repeats("s", InstanceText.at(X).withWeight(2));
        next.repeats("t", InstanceText.at(X));
        cluster.pass(500);
        former.registers("s", InstanceText.at(X).withWeight(2));
        cluster.settle();
        former.losesStream();
        cluster.pass(600_000);
        assertThat(next.client().disconnectedAtMs())
                .as("the client is connected")
                .isNull();
        assertThat(cluster.node(0).list("t")).containsExactly(X);
        assertThat(cluster.node(0).list("s")).as("10 minutes later").containsExactly(X + " weight 2.0");
    }
}
