// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.TestRegistry;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RemovedInstancesTest {

    private final Registry registry = TestRegistry.withOneLoop().registry();
    private final RemovedInstances removed = new RemovedInstances();

    @Test
    void theMemoryIsLimitedAndFreedAfterTheStartupGrace() {
        List<ServiceName> services = IntStream.range(0, 11)
                .mapToObj(i -> InstanceText.service("s" + i))
                .toList();
        services.forEach(this::removeMany);
        assertThat(removed.of(services.get(9))).hasSize(1_000);
        assertThat(removed.of(services.get(10))).isEmpty();

        removed.close();
        assertThat(removed.of(services.get(0))).isEmpty();
    }

    private void removeMany(ServiceName service) {
        for (int port = 1; port <= 1_001; port++) {
            removed.add(
                    registry.snapshot(service),
                    InstanceText.at("10.0.0.1:" + port).key());
        }
    }
}
