// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.RecordedAck;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestRegistry;
import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * A claim states that a client has registered an instance in a service. Several clients may claim the same instance.
 */
class ClaimsTest {

    private final TestRegistry node = TestRegistry.withOneLoop();

    @Test
    void aLateDisconnectLeavesTheReconnectedInstanceAlone() {
        StreamClient before = node.provider("a");
        before.registers("orders", "10.0.0.1:80");
        node.settle();
        StreamClient after = node.provider("a");
        after.registers("orders", "10.0.0.1:80");
        node.settle();
        before.disconnects();
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
        assertThat(node.revision("orders")).isEqualTo(1);
        assertThat(node.registry().stats().claims()).isEqualTo(1);
    }

    @Test
    void theNewestClaimIsListedAndTheOlderOneAfterItsRemoval() {
        StreamClient a = node.provider("a");
        StreamClient b = node.provider("b");
        a.registers("orders", InstanceText.at("10.0.0.1:80", Map.of("by", "a")));
        node.settle();
        b.registers("orders", InstanceText.at("10.0.0.1:80", Map.of("by", "b")));
        node.settle();
        assertThat(listedClaimOf()).isEqualTo("b");
        assertThat(node.operator().claims("orders"))
                .extracting(ClaimView::isNewest)
                .containsExactly(true, false);
        b.disconnects();
        node.settle();
        assertThat(listedClaimOf()).isEqualTo("a");
    }

    @Test
    void registeringAgainMakesAClaimTheNewest() {
        StreamClient a = node.provider("a");
        a.registers("orders", InstanceText.at("10.0.0.1:80", Map.of("by", "a")));
        node.provider("b").registers("orders", InstanceText.at("10.0.0.1:80", Map.of("by", "b")));
        a.registers("orders", InstanceText.at("10.0.0.1:80", Map.of("by", "a")));
        node.settle();
        assertThat(listedClaimOf()).isEqualTo("a");
        assertThat(node.registry().stats().claims()).isEqualTo(2);
    }

    @Test
    void aClaimBetweenTwoOthersCanBeRemoved() {
        StreamClient a = node.provider("a");
        StreamClient b = node.provider("b");
        StreamClient c = node.provider("c");
        for (StreamClient each : List.of(a, b, c)) {
            each.registers("orders", "10.0.0.1:80");
        }
        b.deregisters("orders", "10.0.0.1:80");
        c.disconnects();
        node.settle();
        assertThat(node.operator().claims("orders"))
                .extracting(claim -> claim.registration().client())
                .containsExactly(a.client());
        a.disconnects();
        node.settle();
        assertThat(node.registry().stats().heldServices()).isZero();
    }

    @Test
    void aClientCannotRemoveTheClaimOfAnother() {
        node.provider("a").registers("orders", "10.0.0.1:80");
        RecordedAck answer = node.provider("b").deregisters("orders", "10.0.0.1:80");
        node.settle();
        assertThat(answer.refusal().code()).isEqualTo(RegistryException.Code.NOT_FOUND);
        assertThat(node.list("orders")).containsExactly("10.0.0.1:80");
    }

    @Test
    void deregisteringIsAllOrNothing() {
        StreamClient a = node.provider("a");
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        node.settle();
        RecordedAck answer = a.deregisters("orders", "10.0.0.1:80", "10.0.0.3:80");
        node.settle();
        assertThat(answer.refusal()).hasMessageContaining("10.0.0.3:80").hasMessageContaining("not registered");
        assertThat(node.list("orders")).hasSize(2);
    }

    @Test
    void aDeregistrationMayNameAClaimTwice() {
        StreamClient a = node.provider("a");
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        a.deregisters("orders", "10.0.0.1:80", "10.0.0.1:80");
        node.settle();
        assertThat(node.registry().stats().claims()).isEqualTo(1);
    }

    @Test
    void aClientCanDeregisterAllItsInstancesOfAService() {
        StreamClient a = node.provider("a");
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        a.registers("bills", "10.0.0.1:80");
        a.deregistersAll("orders");
        node.settle();
        assertThat(node.list("orders")).isEmpty();
        assertThat(node.list("bills")).hasSize(1);
        RecordedAck again = a.deregistersAll("orders");
        node.settle();
        assertThat(again.refusal().code()).isEqualTo(RegistryException.Code.NOT_FOUND);
    }

    @Test
    void aClosedClientCannotRegister() {
        StreamClient a = node.provider("a");
        a.disconnects();
        RecordedAck answer = a.registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(answer.refusal().code()).isEqualTo(RegistryException.Code.UNAVAILABLE);
        assertThat(node.registry().stats().heldServices()).isZero();
        assertThat(node.registry().stats().claims()).isZero();
    }

    @Test
    void aRegistrationOfAClientThatClosesMeanwhileIsRemoved() {
        StreamClient a = node.provider("a");
        a.registers("orders", "10.0.0.1:80");
        a.disconnects();
        node.settle();
        assertThat(node.registry().stats().claims()).isZero();
        assertThat(node.list("orders")).isEmpty();
    }

    private String listedClaimOf() {
        return String.valueOf(node.instances("orders").get(0).metadata().get("by"));
    }
}
