// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.report.RegistryStats;
import io.roster.server.core.report.RemovalReason;
import io.roster.server.fixture.HeartbeatClient;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestRegistry;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Each removal is counted once, with its reason. */
class RemovalReasonTest {

    private static final String A = "10.0.0.1:80";

    private final TestRegistry node = TestRegistry.withOneLoop();

    private void assertRemoved(RemovalReason reason, long count) {
        node.settle();
        Map<RemovalReason, Long> removed = node.registry().stats().removed();
        assertThat(removed).containsEntry(reason, count);
        assertThat(removed.values().stream().mapToLong(each -> each).sum()).isEqualTo(count);
    }

    /** Whatever happens, the difference of both counters is the number of registrations. */
    @AfterEach
    void additionsAndRemovalsMatchTheNumberOfRegistrations() {
        RegistryStats stats = node.registry().stats();
        long removed = stats.removed().values().stream().mapToLong(each -> each).sum();
        assertThat(stats.added() - removed).isEqualTo(stats.claims());
    }

    @Test
    void aClientDeregistersOneInstanceAndLeavesWithAnother() {
        StreamClient client = node.provider("p");
        client.registers("orders", A);
        client.registers("bills", A);
        client.deregisters("orders", A);
        assertRemoved(RemovalReason.DEREGISTERED, 1);
        client.leaves();
        assertRemoved(RemovalReason.DEREGISTERED, 2);
    }

    @Test
    void aChangedRegistrationIsNeitherAddedNorRemoved() {
        StreamClient client = node.provider("p");
        client.registers("orders", A);
        client.registers("orders", InstanceText.at(A, Map.of("version", "2")));
        assertRemoved(RemovalReason.DEREGISTERED, 0);
        assertThat(node.registry().stats().added()).isEqualTo(1);
    }

    @Test
    void aLostClientDoesNotReturn() {
        StreamClient client = node.provider("p");
        client.registers("orders", A);
        node.settle();
        client.disconnects();
        assertRemoved(RemovalReason.LOST, 1);
    }

    @Test
    void heartbeatsStop() {
        HeartbeatClient client = node.beater("b");
        client.registers("orders", A);
        node.advance(40_000);
        assertRemoved(RemovalReason.EXPIRED, 1);
    }
}
