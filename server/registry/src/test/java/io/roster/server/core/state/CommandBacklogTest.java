// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.OverrideLimits;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.RecordedAck;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestLimits;
import io.roster.server.fixture.TestRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Registrations that arrive faster than the loop of their service applies them. */
final class CommandBacklogTest {
    private static final long HEAP = 10 << 20;
    private static final Instance LARGE = InstanceText.at("10.0.0.1:80").withMetadata(Map.of("m", "x".repeat(10_000)));

    private final TestRegistry node = new TestRegistry(
            1, TestLimits.with(OverrideLimits.DEFAULT, new MemoryLimits(Long.MAX_VALUE, Long.MAX_VALUE, HEAP, 1)));
    private final Budget heap = node.registry().budgets().heap();

    @Test
    void aFloodIsRejectedAtItsShareAndAnotherAccountStillRegisters() {
        StreamClient greedy = node.providerOf("greedy", "10.0.0.1");
        StreamClient other = node.providerOf("other", "10.0.0.2");
        List<RecordedAck> flood = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            flood.add(greedy.registers("orders", LARGE));
        }

        assertThat(flood.get(1_999).refusal()).hasMessageStartingWith("bytes of memory of greedy");
        assertThat(flood.get(1_999).refusal().retryAfterMs()).isPositive();
        RecordedAck registered = other.registers("payments", LARGE);
        node.settle();

        assertThat(registered.isOk()).isTrue();
        assertThat(heap.used()).isLessThan(100_000);
    }

    @Test
    void aClientCanRemoveInstancesByReplacingThemWhileItsShareIsUsedUp() {
        StreamClient client = node.providerOf("full", "10.0.0.1");
        client.replaces("orders", "10.0.0.1:80", "10.0.0.1:81");
        node.settle();
        heap.count("full", HEAP);

        client.replaces("orders", "10.0.0.1:80");
        node.settle();

        assertThat(node.instances("orders")).hasSize(1);
    }
}
