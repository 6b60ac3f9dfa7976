// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static io.roster.server.outcome.RegistryException.Code.RESOURCE_EXHAUSTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.OverrideLimits;
import io.roster.server.core.model.SelfPreservationLimits;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.RecordedAck;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestLimits;
import io.roster.server.fixture.TestNode;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The limits of the registry and its behaviour when they are reached. */
class LimitedRegistryTest {

    /** 2 instances per client, 3 services, 4 instances and 1 override. */
    private static final Limits SMALL = new Limits(
            64,
            128,
            512,
            64,
            1_024,
            2,
            10,
            3,
            4,
            new OverrideLimits(1, 60_000),
            MemoryLimits.NONE,
            SelfPreservationLimits.DEFAULT,
            HeartbeatLimits.DEFAULT,
            CheckedNetworks.REMOTE);

    private final TestNode node = new TestNode(1, SMALL);

    @Test
    void theInstancesOfAClientAreLimited() {
        StreamClient a = node.provider("a");
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        refused(a.registers("bills", "10.0.0.3:80"), "instances-per-client: limit of 2");
        assertThat(node.list("bills")).isEmpty();
    }

    @Test
    void aBatchOverTheLimitIsRefusedCompletely() {
        StreamClient a = node.provider("a");
        refused(a.registers("orders", "10.0.0.1:80", "10.0.0.2:80", "10.0.0.3:80"), "instances-per-client: limit of 2");
        assertThat(node.registry().stats().claims()).isZero();
        assertThat(node.registry().stats().heldServices()).isZero();
    }

    @Test
    void aClientAtItsLimitMayUpdateItsInstances() {
        StreamClient a = node.provider("a");
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        RecordedAck again = a.registers("orders", InstanceText.at("10.0.0.1:80").withWeight(5));
        node.settle();
        assertThat(again.isOk()).isTrue();
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80 weight 5.0", "10.0.0.2:80");
    }

    @Test
    void theInstancesOfAServerAreLimited() {
        node.provider("a").registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        node.provider("b").registers("orders", "10.0.0.3:80", "10.0.0.4:80");
        StreamClient c = node.provider("c");
        refused(c.registers("orders", "10.0.0.5:80"), "max-instances: limit of 4");
        assertThat(node.list("orders")).hasSize(4);
    }

    @Test
    void aServerAtItsLimitAcceptsKnownInstances() {
        StreamClient a = node.provider("a");
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        node.provider("b").registers("orders", "10.0.0.3:80", "10.0.0.4:80");
        RecordedAck again = a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        node.settle();
        assertThat(again.isOk()).isTrue();
    }

    @Test
    void aServerBelowItsLimitAgainAcceptsNewInstances() {
        StreamClient a = node.provider("a");
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        node.provider("b").registers("orders", "10.0.0.3:80", "10.0.0.4:80");
        a.disconnects();
        RecordedAck answer = node.provider("c").registers("orders", "10.0.0.5:80");
        node.settle();
        assertThat(answer.isOk()).isTrue();
    }

    @Test
    void theServicesOfAServerAreLimited() {
        node.provider("a").registers("s1", "10.0.0.1:80");
        node.provider("b").registers("s2", "10.0.0.1:80");
        node.provider("c").registers("s3", "10.0.0.1:80");
        refused(node.provider("d").registers("s4", "10.0.0.1:80"), "max-services: limit of 3");
        refused(node.operator().setsThreshold("s4", 0.5), "max-services: limit of 3");
    }

    @Test
    void theOverridesOfAShardAreLimited() {
        node.operator().disables("orders", "10.0.0.1:80");
        refused(node.operator().disables("orders", "10.0.0.2:80"), "max-overrides: limit of 1");
    }

    @Test
    void anExistingOverrideCanBeChangedAtTheLimit() {
        node.operator().disables("orders", "10.0.0.1:80");
        RecordedAck answer = node.operator().enables("orders", "10.0.0.1:80");
        node.settle();
        assertThat(answer.isOk()).isTrue();
    }

    @Test
    void aCommandIsRefusedIfTheMailboxIsFull() {
        node.loops().get(0).mailboxLimit(1);
        StreamClient a = node.provider("a");
        a.registers("orders", "10.0.0.1:80");
        RecordedAck refusedAtOnce = a.registers("orders", "10.0.0.2:80");
        assertThat(refusedAtOnce.refusal().code()).isEqualTo(RESOURCE_EXHAUSTED);
        assertThat(refusedAtOnce.refusal().retryAfterMs()).isPositive();
        assertThat(node.registry().stats().rejectedCommands()).isEqualTo(1);
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
    }

    @Test
    void aDisconnectIsHandledEvenIfTheMailboxIsFull() {
        StreamClient a = node.provider("a");
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        node.loops().get(0).mailboxLimit(0);
        a.disconnects();
        node.settle();
        assertThat(node.registry().stats().claims()).isZero();
    }

    private void refused(RecordedAck answer, String limit) {
        node.settle();
        assertThat(answer.refusal().code()).isEqualTo(RESOURCE_EXHAUSTED);
        assertThat(answer.refusal()).hasMessageStartingWith(limit);
    }

    /** 600 bytes for the service and 600 for each registration without metadata, by estimate. */
    @Test
    void theMemoryOfTheRegistryIsLimited() {
        TestNode small = new TestNode(
                1,
                TestLimits.with(
                        OverrideLimits.DEFAULT,
                        new MemoryLimits(10_000, Long.MAX_VALUE),
                        new SelfPreservationLimits(1, 10, 60_000)));
        StreamClient a = small.provider("a");
        a.registers("orders", "10.0.0.1:80");
        RecordedAck large =
                a.registers("orders", InstanceText.at("10.0.0.2:80", Map.of("text", "x".repeat(1_000), "more", "")));
        small.settle();
        assertThat(large.isOk()).isTrue();
        for (int i = 3; i < 30; i++) {
            a.registers("orders", "10.0.0." + i + ":80");
        }
        RecordedAck refused = a.registers("orders", "10.0.0.99:80");
        RecordedAck subscribed = a.registers("orders", InstanceText.at("10.0.0.2:80"));
        small.settle();
        assertThat(refused.refusal()).hasMessageStartingWith("max-registry-bytes: limit of 10000 reached");
        assertThat(subscribed.isOk()).as("an update that needs less memory").isTrue();
        assertThat(small.registry().stats().bytes()).isBetween(7_000L, 10_000L);
        a.disconnects();
        small.settle();
        assertThat(small.registry().stats().bytes()).isZero();
    }

    /** Subscribers cannot use up the memory that registrations need. */
    @Test
    void servicesThatDoNotExistGetAQuarterOfTheMemory() {
        TestNode small =
                new TestNode(1, TestLimits.with(OverrideLimits.DEFAULT, new MemoryLimits(10_000, Long.MAX_VALUE)));
        for (int i = 0; i < 20; i++) {
            small.reader("r").subscribes("unknown-" + i);
        }
        small.settle();
        assertThat(small.registry().stats().bytes()).isBetween(1_200L, 2_500L);
        RecordedAck registered = small.provider("a").registers("orders", "10.0.0.1:80");
        small.settle();
        assertThat(registered.isOk()).isTrue();
    }

    @Test
    void theMemoryOfOneClientIsLimited() {
        TestNode small =
                new TestNode(1, TestLimits.with(OverrideLimits.DEFAULT, new MemoryLimits(Long.MAX_VALUE, 1_400)));
        StreamClient a = small.provider("a");
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        RecordedAck third = a.registers("orders", "10.0.0.3:80");
        RecordedAck other = small.provider("b").registers("orders", "10.0.0.4:80");
        small.settle();
        assertThat(third.refusal()).hasMessageStartingWith("registry-bytes-per-client: limit of 1400 reached");
        assertThat(other.isOk()).isTrue();
    }
}
