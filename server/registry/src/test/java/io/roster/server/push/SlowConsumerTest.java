// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import org.junit.jupiter.api.Test;

/** The server disconnects a slow consumer after a timeout. */
class SlowConsumerTest {

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final StreamClient a = node.provider("a");
    private final SubscriberClient slow = node.reader("slow");
    private final SlowConsumers stalled = node.fanouts().all().get(0).slowConsumers();

    @Test
    void aSlowConsumerIsDisconnectedAfterFiveMinutes() {
        stalls();
        a.registers("orders", "10.0.0.1:80");
        node.advance(299_999);
        assertThat(node.clients().count()).isEqualTo(2);
        node.transcript().skip();
        node.advance(1);
        assertThat(node.clients().count()).isEqualTo(1);
        assertThat(node.fanouts().subscriptionCount()).isZero();
        assertThat(node.fanouts().slowConsumersDisconnected()).isEqualTo(1);
        node.transcript()
                .hasLines("slow < (disconnected: the client has not read for 300000 ms (slow-consumer-timeout))");
        assertThat(stalled.count()).isZero();
    }

    @Test
    void aSubscriberWithoutPendingChangesIsNotDisconnected() {
        stalls();
        node.advance(3_600_000);
        assertThat(node.clients().count()).isEqualTo(2);
    }

    @Test
    void eachReadMessageRestartsTheTimeout() {
        slow.subscribes("bills");
        stalls();
        a.registers("orders", "10.0.0.1:80");
        a.registers("bills", "10.0.0.1:80");
        node.advance(295_000);
        slow.takes(1);
        node.advance(295_000);
        assertThat(node.clients().count()).isEqualTo(2);
        node.advance(5_000);
        assertThat(node.clients().count()).isEqualTo(1);
    }

    @Test
    void aSubscriberThatCatchesUpIsNoSlowConsumer() {
        stalls();
        a.registers("orders", "10.0.0.1:80");
        node.advance(100_000);
        assertThat(stalled.count()).isEqualTo(1);
        slow.reads();
        node.settle();
        assertThat(stalled.count()).isZero();
        assertThat(slow.mirror("orders").instances()).hasSize(1);
    }

    @Test
    void aSlowConsumerThatDisconnectsIsForgotten() {
        stalls();
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        slow.disconnects();
        node.advance(600_000);
        assertThat(stalled.count()).isZero();
        assertThat(node.fanouts().slowConsumersDisconnected()).isZero();
    }

    @Test
    void aProcessPauseDoesNotCountForTheTimeout() {
        stalls();
        a.registers("orders", "10.0.0.1:80");
        node.advance(100_000);
        node.loops().freeze(3_600_000);
        assertThat(node.clients().count()).isEqualTo(2);
    }

    private void stalls() {
        slow.subscribes("orders");
        slow.stalls();
        node.settle();
    }
}
