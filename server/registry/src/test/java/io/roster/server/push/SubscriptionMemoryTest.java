// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.core.model.Budget;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.OverrideLimits;
import io.roster.server.core.model.View;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestLimits;
import io.roster.server.fixture.TestRegistry;
import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Clients and their subscriptions count toward the budget of the heap. */
class SubscriptionMemoryTest {

    private static final int SERVICES = 20;

    private final TestRegistry node = new TestRegistry(
            2, TestLimits.with(OverrideLimits.DEFAULT, new MemoryLimits(Long.MAX_VALUE, Long.MAX_VALUE, 100_000, 1)));
    private final Budget heap = node.registry().budgets().heap();

    @Test
    void aShortClusterNameCountsWithItsObjects() {
        SubscriberClient reader = node.reader("reader");
        long before = heap.used();

        reader.subscribes(
                "orders",
                View.of(IntStream.range(0, 64).mapToObj(String::valueOf).toList(), false));
        node.settle();

        // An entry of a tree has 40 bytes, a string 24, and its array 24.
        assertThat(heap.used() - before).isGreaterThan(64 * 88);
    }

    @Test
    void aRegistrationForWhichTheHeapHasNoRoomCanBeRepeated() {
        heap.count("other", 100_000);

        assertThatThrownBy(() -> node.registry().budgets().check("shop", 1, 1, 1_000))
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        full -> assertThat(full.retryAfterMs()).isPositive())
                .hasMessageContaining("bytes of memory of shop");
    }

    @Test
    void subscriptionsEndAtTheBudgetAndThoseThatExistGetTheirPushes() {
        StreamClient provider = node.provider("provider");
        IntStream.range(0, SERVICES).forEach(i -> provider.registers("service" + i, "10.0.0.1:80"));
        node.settle();
        long before = heap.used();
        List<SubscriberClient> readers =
                IntStream.range(0, 20).mapToObj(i -> node.reader("reader" + i)).toList();

        for (SubscriberClient reader : readers) {
            IntStream.range(0, SERVICES).forEach(i -> reader.subscribes("service" + i));
            node.settle();
        }

        assertThat(node.fanouts().subscriptionCount()).isBetween(100L, 300L);
        assertThat(heap.used()).isBetween(87_000L, 88_000L);
        provider.deregisters("service0", "10.0.0.1:80");
        node.settle();
        assertThat(readers.get(0).received()).last().asString().contains("-10.0.0.1:80");

        readers.forEach(SubscriberClient::disconnects);
        node.settle();
        provider.registers("service0", "10.0.0.1:80");
        node.settle();
        assertThat(heap.used()).isEqualTo(before);
    }
}
