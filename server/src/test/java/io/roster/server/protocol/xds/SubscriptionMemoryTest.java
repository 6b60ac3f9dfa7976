// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Budget;
import java.util.List;
import org.junit.jupiter.api.Test;

class SubscriptionMemoryTest {

    @Test
    void aNameOfEndpointsIsChargedForItsLastResponse() {
        Budget heap = Budget.unlimited();
        Subscription endpoints =
                new Subscription(DiscoveryType.ENDPOINTS, Budget.unlimited().reservation(""), heap.reservation(""));

        endpoints.add(List.of("orders"), 10);
        assertThat(heap.used()).isPositive();

        endpoints.remove("orders");
        assertThat(heap.used()).isZero();
    }
}
