// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Instance;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestRegistry;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The memory for the keys of instances that have ended. */
class ChangeLogsTest {

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final StreamClient provider = node.provider("p");

    @BeforeEach
    void subscribe() {
        node.reader("r").subscribes("orders");
        provider.registers("orders", "10.0.0.1:80");
        node.settle();
    }

    @Test
    void aSmallServiceDoesNotKeepTheKeysOfLargeBatches() {
        List<Instance> many = IntStream.rangeClosed(1, 1_000)
                .mapToObj(port -> Instance.of("10.0.0.2", port))
                .toList();
        provider.registers("orders", many, () -> {});
        node.settle();
        provider.replaces("orders", "10.0.0.1:80");
        node.settle();

        assertThat(node.snapshot("orders").logBytes()).isLessThan(20_000);
    }

    @Test
    void logsAreShortWhileThoseOfTheShardAreTooLargeTogether() {
        ServiceState orders =
                Objects.requireNonNull(node.registry().shards().get(0).find(InstanceText.service("orders")));
        ChangeLogs logs = new ChangeLogs(100);
        long ample = logs.maxBytesOf(orders);
        orders.list().logBytes = 0;

        logs.onPublished(orders);
        assertThat(logs.maxBytesOf(orders)).isLessThan(300);

        logs.onDropped(orders);
        assertThat(logs.maxBytesOf(orders)).isEqualTo(ample);
    }
}
