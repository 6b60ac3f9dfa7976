// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transcript;

import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import org.junit.jupiter.api.Test;

/** Several requests that reach the server at the same moment. The transcripts in data files send one at a time. */
class BurstTest {

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final SubscriberClient shop = node.reader("shop");
    private final StreamClient orders = node.provider("orders-1");

    @Test
    void aBurstIsAcknowledgedFirstAndThenSentAsOneChange() {
        shop.subscribes("orders");
        node.settle();
        node.transcript().skip();
        orders.registers("orders", "10.0.0.1:80");
        orders.registers("orders", "10.0.0.2:80");
        orders.deregisters("orders", "10.0.0.1:80");
        node.settle();
        node.transcript().hasLines("""
                orders-1 > register orders [10.0.0.1:80]
                orders-1 > register orders [10.0.0.2:80]
                orders-1 > deregister orders 10.0.0.1:80
                orders-1 < ok @1
                orders-1 < ok @1
                orders-1 < ok @1
                shop < orders 0->1 +10.0.0.2:80
                """);
    }
}
