// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.SelfPreservationLimits;
import io.roster.server.fixture.HeartbeatClient;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.TestLimits;
import io.roster.server.fixture.TestRegistry;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The effects of missing heartbeats, and the cases in which they are ignored. */
class HeartbeatCheckTest {

    private static final String CHECK = "preserved.heart.beat.check";

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final HeartbeatClient a = node.beater("a");

    @Test
    void anInstanceWithoutHeartbeatsIsUnhealthyAfter15SecondsAndRemovedAfter30() {
        a.registers("orders", "10.0.0.1:80");
        node.advance(14_999);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
        node.advance(1);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80 unhealthy");
        node.advance(14_999);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80 unhealthy");
        node.advance(1);
        assertThat(node.list("orders")).isEmpty();
        assertThat(node.registry().stats().claims()).isZero();
    }

    @Test
    void aHeartbeatMakesAnInstanceHealthyAgain() {
        a.registers("orders", "10.0.0.1:80");
        node.advance(15_000);
        a.beats("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
        node.advance(14_999);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
    }

    @Test
    void instancesOfAStreamNeedNoHeartbeats() {
        node.provider("p").registers("orders", "10.0.0.1:80");
        node.advance(600_000);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
    }

    @Test
    void anInstanceMaySetItsOwnLimits() {
        a.registers(
                "orders",
                InstanceText.at(
                        "10.0.0.1:80",
                        Map.of("preserved.heart.beat.timeout", "40000", "preserved.ip.delete.timeout", "60000")));
        node.advance(39_000);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
        node.advance(2_000);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80 unhealthy");
        node.advance(20_000);
        assertThat(node.list("orders")).isEmpty();
    }

    @Test
    void anInstanceMayDisableItsCheck() {
        a.registers("orders", InstanceText.at("10.0.0.1:80", Map.of(CHECK, "false")));
        a.registers("orders", "10.0.0.2:80");
        node.advance(600_000);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
    }

    @Test
    void theCheckOfAServiceCanBeDisabledAndEnabledAgain() {
        a.registers("orders", "10.0.0.1:80");
        node.operator().switchesCheck("orders", false);
        node.advance(600_000);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
        node.operator().switchesCheck("orders", true);
        node.advance(5_000);
        assertThat(node.list("orders")).isEmpty();
    }

    @Test
    void enablingTheChecksOfAServerRestartsAllTimeouts() {
        a.registers("orders", "10.0.0.1:80");
        node.switchHealthChecks(false);
        node.advance(600_000);
        node.switchHealthChecks(true);
        node.advance(10_000);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
        node.advance(20_000);
        assertThat(node.list("orders")).isEmpty();
    }

    @Test
    void aProcessPauseRestartsAllTimeouts() {
        a.registers("orders", "10.0.0.1:80");
        node.advance(4_000);
        node.loops().freeze(60_000);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
        node.advance(14_000);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
        node.advance(2_000);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80 unhealthy");
        node.advance(15_000);
        assertThat(node.list("orders")).isEmpty();
    }

    @Test
    void aSlightlyLateCheckRuns() {
        a.registers("orders", "10.0.0.1:80");
        node.advance(13_000);
        node.loops().freeze(4_000);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80 unhealthy");
    }

    @Test
    void aPauseThatDelaysTheCheckDoesNotExpireInstances() {
        a.registers("orders", "10.0.0.1:80");
        node.advance(5_000);
        node.loops().freeze(9_900);
        node.advance(100);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
    }

    @Test
    void removingAnExpiredOlderClaimKeepsTheRevision() {
        a.registers("orders", "10.0.0.1:80");
        node.provider("p").registers("orders", "10.0.0.1:80");
        node.advance(60_000);
        assertThat(node.registry().stats().claims()).isEqualTo(1);
        assertThat(node.revision("orders")).isEqualTo(1);
    }

    @Test
    void aLongCheckRunsInSlicesAndCoversAllInstances() {
        TestRegistry unguarded = new TestRegistry(1, TestLimits.with(new SelfPreservationLimits(1, 10, 60_000)));
        HeartbeatClient many = unguarded.beater("many");
        IntStream.range(0, 5_000).forEach(i -> many.registers("s" + i % 5, "10.0." + i / 250 + '.' + i % 250 + ":80"));
        unguarded.advance(30_000);
        assertThat(unguarded.registry().stats().claims()).isEqualTo(3_000);
        unguarded.advance(2);
        assertThat(unguarded.registry().stats().claims()).isZero();
        assertThat(unguarded.registry().stats().heldServices()).isZero();
    }

    @Test
    void theClientOfAnExpiredAddressIsRemoved() {
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.clients().count()).isEqualTo(1);
        node.advance(40_000);
        assertThat(node.clients().count()).isZero();
    }
}
