// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.Tombstone;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.TestRegistry;
import org.junit.jupiter.api.Test;

class TombstonesTest {

    private static final ServiceName ORDERS = InstanceText.service("orders");

    private final Tombstones tombstones =
            new Tombstones(TestRegistry.withOneLoop().loops().get(0));

    @Test
    void manyDeregistrationsDoNotDisplaceThoseOfAnotherNamespace() {
        ServiceName other = ORDERS.in("other");
        add(other, 1);
        for (int port = 1; port <= 11_000; port++) {
            add(ORDERS, port);
        }

        assertThat(tombstones.of(other, key(1))).hasSize(1);
        assertThat(tombstones.of(ORDERS, key(1))).isEmpty();
        assertThat(tombstones.of(ORDERS, key(11_000))).hasSize(1);
    }

    private void add(ServiceName service, int port) {
        tombstones.add(service, new Tombstone(new ClaimKey("client", key(port)), 0, 1, false));
    }

    private static InstanceKey key(int port) {
        return InstanceText.key("10.0.0.1:" + port);
    }
}
