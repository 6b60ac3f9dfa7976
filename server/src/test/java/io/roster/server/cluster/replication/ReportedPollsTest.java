// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.InstanceText;
import io.roster.server.node.RegistryNode;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What the others know of the Nacos 1.x subscribers of a member that has crashed. */
class ReportedPollsTest {

    private final TestCluster cluster = new TestCluster(3, new Random(1));

    @Test
    void aServiceWaitsAlthoughOnlyTheLostMemberWasPolled() {
        poll(0, "orders");
        poll(1, "stock");
        crashFirstMember();
        cluster.start(0);
        cluster.pass(3_000);

        assertThat(waits("orders")).isTrue();
        assertThat(waits("billing")).isFalse();
    }

    private void poll(int member, String service) {
        cluster.node(member).node().polled().onPoll(InstanceText.service(service), 10_000);
    }

    private void crashFirstMember() {
        cluster.pass(2_000);
        cluster.kill(0);
        cluster.pass(500);
    }

    private boolean waits(String service) {
        RegistryNode second = cluster.node(1).node();
        second.awaitedPolls().onMemberLost();
        return second.propagation().isInDoubt(InstanceText.service(service));
    }
}
