// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import org.junit.jupiter.api.Test;

/** Changes for a slow consumer are merged: one pending change per service. Other subscribers are not delayed. */
class ConflationTest {

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final StreamClient a = node.provider("a");
    private final SubscriberClient slow = node.reader("slow");

    @Test
    void changesForASlowConsumerAreMergedIntoOne() {
        slow.subscribes("orders");
        slow.stalls();
        node.settle();
        for (int i = 1; i <= 20; i++) {
            a.registers("orders", "10.0.0." + i + ":80");
            node.settle();
        }
        a.deregisters("orders", "10.0.0.1:80");
        node.settle();
        assertThat(slow.received()).hasSize(1);
        slow.reads();
        node.settle();
        assertThat(slow.received()).hasSize(2).last().asString().startsWith("orders 0->21 +10.0.0.10:80");
        assertThat(slow.mirror("orders").instances()).hasSize(19);
    }

    @Test
    void aSlowConsumerFarBehindReceivesTheWholeList() {
        slow.subscribes("orders");
        slow.stalls();
        node.settle();
        for (int i = 1; i <= 200; i++) {
            a.registers("orders", "10.0.0.1:" + i);
            a.deregisters("orders", "10.0.0.1:" + (i - 1));
            a.deregistersAll("orders");
            a.registers("orders", "10.0.0.1:" + i);
            node.settle();
        }
        slow.reads();
        node.settle();
        assertThat(slow.received()).last().isEqualTo("orders @200 [10.0.0.1:200]");
    }

    @Test
    void anInstanceAddedAndRemovedMeanwhileIsNotSentAsAdded() {
        slow.subscribes("orders");
        slow.stalls();
        node.settle();
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        a.deregisters("orders", "10.0.0.1:80");
        node.settle();
        slow.reads();
        node.settle();
        assertThat(slow.received()).last().isEqualTo("orders 0->2 -10.0.0.1:80");
    }

    @Test
    void aSlowConsumerDoesNotDelayOthers() {
        SubscriberClient quick = node.reader("quick");
        slow.subscribes("orders");
        quick.subscribes("orders");
        slow.stalls();
        node.settle();
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(quick.mirror("orders").revision()).isEqualTo(1);
        assertThat(slow.mirror("orders").revision()).isZero();
    }

    @Test
    void theServiceThatHasWaitedLongestIsSentFirst() {
        slow.subscribes("s1");
        slow.subscribes("s2");
        slow.subscribes("s3");
        slow.stalls();
        node.settle();
        for (String service : new String[] {"s2", "s3", "s2", "s1", "s2"}) {
            a.deregistersAll(service);
            a.registers(service, "10.0.0.1:" + slow.received().size());
            node.settle();
            a.registers(service, "10.0.0.2:80");
            node.settle();
        }
        slow.takes(1);
        node.settle();
        assertThat(slow.received()).hasSize(4).last().asString().startsWith("s2 ");
        slow.reads();
        node.settle();
        assertThat(slow.received()).hasSize(6);
        assertThat(slow.received().get(4)).startsWith("s3 ");
        assertThat(slow.received().get(5)).startsWith("s1 ");
    }

    @Test
    void aNewChangeIsSentAfterPendingOnes() {
        slow.subscribes("s1");
        slow.subscribes("s2");
        slow.stalls();
        node.settle();
        a.registers("s1", "10.0.0.1:80");
        node.settle();
        slow.takes(0);
        a.registers("s2", "10.0.0.1:80");
        node.settle();
        slow.reads();
        node.settle();
        assertThat(slow.received().subList(2, 4)).containsExactly("s1 0->1 +10.0.0.1:80", "s2 0->1 +10.0.0.1:80");
    }

    @Test
    void anOperatorSeesPendingSubscriptions() {
        slow.subscribes("orders");
        slow.stalls();
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(slow.subscriptions()).singleElement().satisfies(subscription -> {
            assertThat(subscription.isPending()).isTrue();
            assertThat(subscription.sentRevision()).isZero();
        });
        slow.reads();
        node.settle();
        assertThat(slow.subscriptions()).singleElement().satisfies(subscription -> {
            assertThat(subscription.isPending()).isFalse();
            assertThat(subscription.sentRevision()).isEqualTo(1);
        });
    }

    @Test
    void unsubscribingDropsThePendingChange() {
        slow.subscribes("orders");
        slow.stalls();
        node.settle();
        a.registers("orders", "10.0.0.1:80");
        slow.unsubscribes("orders");
        slow.reads();
        node.settle();
        assertThat(slow.received()).containsExactly("orders @0 []");
    }
}
