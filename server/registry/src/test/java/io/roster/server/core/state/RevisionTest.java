// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.RecordedAck;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each visible change of a service increases its revision by one. Other commands do not change the revision. */
class RevisionTest {

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final StreamClient a = node.provider("a");

    @Test
    void anUnknownServiceHasAnEmptyListAtRevisionZero() {
        assertThat(node.list("orders")).isEmpty();
        assertThat(node.revision("orders")).isZero();
        assertThat(node.registry().exists(InstanceText.service("orders"))).isFalse();
    }

    @Test
    void commandsOfOneBatchShareOneRevision() {
        a.registers("orders", "10.0.0.1:80");
        a.registers("orders", "10.0.0.2:80", "10.0.0.3:80");
        node.settle();
        assertThat(node.revision("orders")).isEqualTo(1);
        assertThat(node.list("orders")).hasSize(3);
    }

    @Test
    void commandsOfTwoBatchesHaveTwoRevisions() {
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        a.registers("orders", "10.0.0.2:80");
        node.settle();
        assertThat(node.revision("orders")).isEqualTo(2);
    }

    @Test
    void registeringTheSameAgainKeepsTheRevision() {
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        RecordedAck again = a.registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(again.revision()).isEqualTo(1);
        assertThat(node.revision("orders")).isEqualTo(1);
    }

    @Test
    void anInstanceAddedAndRemovedInOneBatchKeepsTheRevision() {
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        a.registers("orders", "10.0.0.2:80");
        a.deregisters("orders", "10.0.0.2:80");
        node.settle();
        assertThat(node.revision("orders")).isEqualTo(1);
    }

    @Test
    void aDisabledInstanceIsRegisteredButNotListed() {
        RecordedAck answer =
                a.registers("orders", InstanceText.at("10.0.0.1:80").withEnabled(false));
        node.settle();
        assertThat(answer.isOk()).isTrue();
        assertThat(node.revision("orders")).isZero();
        assertThat(node.registry().exists(InstanceText.service("orders"))).isTrue();
        a.registers("orders", InstanceText.at("10.0.0.1:80"));
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
    }

    @Test
    void aListIsSortedByAddressPortAndCluster() {
        a.registers("orders", "10.0.0.2:80", "10.0.0.1:90", "10.0.0.1:9", "10.0.0.1:90/blue", "10.0.0.1:90/EAST");
        node.settle();
        assertThat(node.list("orders"))
                .containsExactly("10.0.0.1:9", "10.0.0.1:90", "10.0.0.1:90/EAST", "10.0.0.1:90/blue", "10.0.0.2:80");
    }

    @Test
    void aRecreatedServiceDoesNotReuseRevisions() {
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        a.deregisters("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.registry().stats().heldServices()).isZero();
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.revision("orders")).isEqualTo(3);
    }

    @Test
    void aChangeDoesNotAffectTheRevisionOfOtherServices() {
        a.registers("orders", "10.0.0.1:80");
        a.registers("bills", "10.0.0.1:80");
        node.settle();
        a.registers("orders", "10.0.0.2:80");
        node.settle();
        assertThat(node.revision("bills")).isEqualTo(1);
    }

    @Test
    void anAcknowledgedRegistrationIsVisible() {
        boolean[] seen = {false};
        a.registers(
                "orders",
                List.of(InstanceText.at("10.0.0.1:80")),
                () -> seen[0] = node.list("orders").contains("10.0.0.1:80"));
        node.settle();
        assertThat(seen[0]).isTrue();
    }
}
