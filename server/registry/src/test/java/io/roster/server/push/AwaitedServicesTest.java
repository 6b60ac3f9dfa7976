// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.OverrideLimits;
import io.roster.server.core.model.SelfPreservationLimits;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Implicit subscriptions take nothing from the room for subscribed services that do not exist, here one service. */
class AwaitedServicesTest {

    private final TestRegistry node = new TestRegistry(
            2,
            new Limits(
                    64,
                    128,
                    512,
                    64,
                    1_024,
                    100,
                    100,
                    7,
                    100,
                    new OverrideLimits(10, 60_000),
                    MemoryLimits.NONE,
                    SelfPreservationLimits.DEFAULT,
                    HeartbeatLimits.DEFAULT,
                    CheckedNetworks.REMOTE));
    private final StreamClient provider = node.provider("provider");
    private final SubscriberClient reader = node.reader("reader");

    private void vanishesUnderAnImplicitSubscription(String service) {
        provider.registers(service, "10.0.0.1:80");
        node.settle();
        reader.subscribesImplicitly(service);
        node.settle();
        provider.deregisters(service, "10.0.0.1:80");
        node.settle();
    }

    private boolean hasRoom() {
        long before = node.fanouts().subscriptionCount();
        reader.subscribes("unknown");
        node.settle();
        boolean isAccepted = node.fanouts().subscriptionCount() > before;
        reader.unsubscribes("unknown");
        node.settle();
        return isAccepted;
    }

    @Test
    void servicesThatVanishUnderImplicitSubscriptionsLeaveTheRoom() {
        vanishesUnderAnImplicitSubscription("orders");
        vanishesUnderAnImplicitSubscription("bills");
        assertThat(hasRoom()).isTrue();

        provider.registers("orders", "10.0.0.2:80");
        node.settle();
        assertThat(reader.received()).last().asString().contains("+10.0.0.2:80");

        reader.disconnects();
        provider.deregisters("orders", "10.0.0.2:80");
        node.settle();
        assertThat(node.registry().stats().heldServices()).isZero();
    }

    @Test
    void aServiceCountsWhileItAlsoHasAnExplicitSubscription() {
        SubscriberClient other = node.reader("other");
        vanishesUnderAnImplicitSubscription("orders");

        other.subscribes("orders");
        node.settle();
        assertThat(hasRoom()).isFalse();

        other.unsubscribes("orders");
        node.settle();
        assertThat(hasRoom()).isTrue();

        provider.registers("orders", "10.0.0.2:80");
        node.settle();
        assertThat(reader.received()).last().asString().contains("+10.0.0.2:80");
    }

    @Test
    void theSameServiceInTheParentNamespaceCountsOnlyForAnExplicitSubscription() {
        node.registry().inheritance().use(new Lineage(List.of(new Namespace("public", "", "", "parent"))));
        provider.registers("orders", "10.0.0.1:80");
        node.settle();

        reader.subscribesImplicitly("orders");
        node.settle();
        assertThat(hasRoom()).isTrue();

        reader.subscribes("orders");
        node.settle();
        assertThat(hasRoom()).isFalse();
    }
}
