// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.report.OverrideView;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.Operator;
import io.roster.server.fixture.RecordedAck;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestNode;
import io.roster.server.outcome.RegistryException;
import org.junit.jupiter.api.Test;

/** The values of an operator are stored separately from the registered ones and take precedence. */
class OverrideTest {

    private static final long LONG_AFTER_MS = 600_000;

    private final TestNode node = TestNode.withOneLoop();
    private final StreamClient a = node.provider("a");
    private final Operator operator = node.operator();

    @Test
    void aDisabledInstanceIsNotListedUntilTheOverrideIsRemoved() {
        a.registers("orders", "10.0.0.1:80");
        operator.disables("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.list("orders")).isEmpty();
        operator.undoes("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
    }

    @Test
    void anOverrideIsKeptWhenTheApplicationReconnects() {
        a.registers("orders", "10.0.0.1:80");
        operator.weighs("orders", "10.0.0.1:80", 7);
        node.settle();
        a.disconnects();
        node.settle();
        assertThat(node.list("orders")).isEmpty();
        node.provider("a").registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80 weight 7.0");
    }

    /** It may be registered with a server that cannot be reached, and must not come back without its override. */
    @Test
    void theOverrideOfAMissingInstanceStaysWhileNotAllServersCanBeReached() {
        a.registers("orders", "10.0.0.1:80");
        operator.disables("orders", "10.0.0.1:80");
        node.settle();
        a.disconnects();
        node.knowsAll(false);
        node.advance(LONG_AFTER_MS);
        assertThat(node.registry().stats().heldServices()).isEqualTo(1);
        node.knowsAll(true);
        node.advance(LONG_AFTER_MS);
        assertThat(node.registry().stats().heldServices()).isZero();
    }

    @Test
    void anOverrideEndsAMinuteAfterItsInstance() {
        a.registers("orders", "10.0.0.1:80");
        operator.disables("orders", "10.0.0.1:80");
        a.deregisters("orders", "10.0.0.1:80");
        node.advance(50_000);
        a.registers("orders", "10.0.0.1:80");
        node.advance(50_000);
        assertThat(node.list("orders")).isEmpty();
        a.deregisters("orders", "10.0.0.1:80");
        node.advance(70_000);
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
    }

    @Test
    void anOverrideMayExistBeforeItsInstance() {
        operator.disables("orders", "10.0.0.1:80");
        node.settle();
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.2:80");
    }

    @Test
    void anOverrideCanEnableAnInstanceThatIsRegisteredAsDisabled() {
        a.registers("orders", InstanceText.at("10.0.0.1:80").withEnabled(false));
        operator.enables("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
    }

    @Test
    void aLaterOverrideKeepsTheValuesThatItDoesNotSet() {
        a.registers("orders", "10.0.0.1:80");
        operator.weighs("orders", "10.0.0.1:80", 7);
        operator.disables("orders", "10.0.0.1:80");
        operator.enables("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80 weight 7.0");
    }

    @Test
    void overridesAreListedWithTheirServices() {
        operator.weighs("orders", "10.0.0.1:80", 7);
        operator.disables("bills", "10.0.0.2:80");
        var overrides = node.registry().overrides();
        node.settle();
        assertThat(overrides.join())
                .containsExactlyInAnyOrder(
                        new OverrideView(
                                InstanceText.service("orders"),
                                InstanceText.key("10.0.0.1:80"),
                                new InstanceOverride(null, 7.0, null)),
                        new OverrideView(
                                InstanceText.service("bills"),
                                InstanceText.key("10.0.0.2:80"),
                                new InstanceOverride(false, null, null)));
    }

    @Test
    void removingAnUnknownOverrideIsRefused() {
        RecordedAck answer = operator.undoes("orders", "10.0.0.1:80");
        node.settle();
        assertThat(answer.refusal().code()).isEqualTo(RegistryException.Code.NOT_FOUND);
    }

    @Test
    void aServiceWithoutInstancesExistsWhileItHasAnOverride() {
        operator.disables("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.registry().exists(InstanceText.service("orders"))).isTrue();
        operator.undoes("orders", "10.0.0.1:80");
        node.settle();
        assertThat(node.registry().exists(InstanceText.service("orders"))).isFalse();
        assertThat(node.registry().stats().heldServices()).isZero();
    }

    @Test
    void anOverrideAffectsOneInstanceOnly() {
        a.registers("orders", "10.0.0.1:80", "10.0.0.1:80/blue");
        operator.disables("orders", "10.0.0.1:80/blue");
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
    }
}
