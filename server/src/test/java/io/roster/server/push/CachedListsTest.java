// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.client.Client;
import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.state.Registry;
import io.roster.server.fixture.TestNode;
import io.roster.server.outcome.Ack;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A table with room for one service. */
class CachedListsTest {

    private static final ServiceName ORDERS = new ServiceName("public", "G", "orders");
    private static final ServiceName BILLING = new ServiceName("public", "G", "billing");

    private final TestNode node = TestNode.withOneLoop();
    private final Registry registry = node.registry();
    private final Client provider = node.provider("provider").client();
    private final CachedLists cached = new CachedLists(registry, "resolvers", 1);

    @Test
    void aResponseThatFindsNoRoomCountsForAllServices() {
        cached.onResponse(publish(ORDERS, 1), 1_000);
        cached.onResponse(publish(BILLING, 1), 5_000);

        assertThat(leftMs(BILLING)).isEqualTo(5_000);
        assertThat(leftMs(ORDERS)).isEqualTo(5_000);
    }

    @Test
    void aLongNameTakesTheRoomOfSeveral() {
        CachedLists forTwo = new CachedLists(registry, "resolvers", 2);
        forTwo.onResponse(publish(new ServiceName("public", "G", "n".repeat(512)), 1), 1_000);
        forTwo.onResponse(publish(BILLING, 1), 5_000);

        assertThat(forTwo.expiryOf(ORDERS).delayAt(registry.nowMs()).leftMs()).isEqualTo(5_000);
    }

    @Test
    void expiredResponsesAndEmptyListsTakeNoRoom() {
        cached.onResponse(publish(ORDERS, 1), 1_000);
        node.loops().advance(10_000);
        cached.onResponse(registry.snapshot(ORDERS.in("missing")), 5_000);
        cached.onResponse(publish(BILLING, 1), 5_000);

        assertThat(leftMs(ORDERS)).isZero();
    }

    @Test
    void aListThatChangesDuringAResponseCountsInBothForms() {
        ServiceSnapshot before = publish(ORDERS, 1);
        publish(ORDERS, 2);

        assertThat(cached.onResponse(before, 5_000)).isFalse();

        assertThat(leftMs(ORDERS)).isEqualTo(5_000);
        publish(ORDERS, 1);
        assertThat(leftMs(ORDERS)).isEqualTo(5_000);
    }

    private ServiceSnapshot publish(ServiceName service, int port) {
        registry.apply(new ReplaceInstances(service, provider, List.of(Instance.of("10.0.0.1", port))), Ack.ignored());
        node.loops().get(0).runUntilIdle();
        return registry.snapshot(service);
    }

    private long leftMs(ServiceName service) {
        return cached.expiryOf(service).delayAt(registry.nowMs()).leftMs();
    }
}
