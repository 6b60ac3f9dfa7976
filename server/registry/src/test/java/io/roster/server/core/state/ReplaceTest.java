// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestRegistry;
import org.junit.jupiter.api.Test;

/** A client can replace all its registrations in a service with one command. */
class ReplaceTest {

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final StreamClient a = node.provider("a");

    @Test
    void instancesMissingInTheNewListAreRemovedInTheSameRevision() {
        a.registers("orders", "10.0.0.1:80", "10.0.0.2:80");
        node.settle();
        a.replaces("orders", "10.0.0.2:80", "10.0.0.3:80");
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.2:80", "10.0.0.3:80");
        assertThat(node.revision("orders")).isEqualTo(2);
    }

    @Test
    void anEmptyListRemovesAllInstances() {
        a.registers("orders", "10.0.0.1:80");
        a.replaces("orders");
        node.settle();
        assertThat(node.list("orders")).isEmpty();
        assertThat(node.registry().stats().heldServices()).isZero();
    }

    @Test
    void anEmptyListDoesNotCreateAnUnknownService() {
        assertThat(a.replaces("orders").isDone()).isFalse();
        node.settle();
        assertThat(node.registry().stats().heldServices()).isZero();
    }

    @Test
    void instancesOfOtherClientsAreKept() {
        node.provider("b").registers("orders", "10.0.0.9:80");
        a.registers("orders", "10.0.0.1:80");
        a.registers("bills", "10.0.0.1:80");
        a.replaces("orders", "10.0.0.2:80");
        node.settle();
        assertThat(node.list("orders")).containsExactly("10.0.0.2:80", "10.0.0.9:80");
        assertThat(node.list("bills")).containsExactly("10.0.0.1:80");
    }
}
