// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.OverrideLimits;
import io.roster.server.core.model.SelfPreservationLimits;
import io.roster.server.core.model.View;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import io.roster.server.fixture.TestWire;
import io.roster.server.loop.DelayHistogram;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class SubscriptionTest {

    private final TestRegistry node = new TestRegistry(
            2,
            new Limits(
                    64,
                    128,
                    512,
                    64,
                    1_024,
                    100,
                    2,
                    100,
                    100,
                    new OverrideLimits(10, 60_000),
                    MemoryLimits.NONE,
                    SelfPreservationLimits.DEFAULT,
                    HeartbeatLimits.DEFAULT,
                    CheckedNetworks.REMOTE));
    private final StreamClient a = node.provider("a");
    private final SubscriberClient reader = node.reader("r");

    /** Each view costs time with each change, so one host cannot use up the views of a service. */
    @Test
    void manyStreamsOfOneHostCannotUseAllViewsOfAService() {
        for (int i = 0; i < 64; i++) {
            node.reader("s").subscribes("orders", View.of(List.of("c" + i), false));
        }
        node.settle();
        node.transcript().skip();
        node.reader("last").subscribes("orders", View.of(List.of("c"), false));
        node.settle();
        node.transcript().hasLines("""
            last > subscribe orders
            last < RESOURCE_EXHAUSTED views of public/DEFAULT_GROUP/orders from 127.0.0.1: limit of 64 reached (subscribe to all clusters)
            """);
    }

    @Test
    void subscribingAgainWithoutARevisionSendsTheWholeListAgain() {
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        reader.subscribes("orders");
        node.settle();
        reader.subscribes("orders");
        node.settle();
        assertThat(reader.received()).containsExactly("orders @1 [10.0.0.1:80]", "orders @1 [10.0.0.1:80]");
        assertThat(node.fanouts().subscriptionCount()).isEqualTo(1);
    }

    @Test
    void subscribingAgainWithTheCurrentRevisionSendsNothing() {
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        reader.subscribes("orders");
        node.settle();
        reader.subscribes("orders", View.ALL, 1);
        node.settle();
        assertThat(reader.received()).hasSize(1);
    }

    @Test
    void theSubscriptionsOfAStreamAreLimited() {
        reader.subscribes("s1");
        reader.subscribes("s2");
        reader.subscribes("s3");
        reader.subscribes("s2");
        node.settle();
        assertThat(node.fanouts().subscriptionCount()).isEqualTo(2);
        assertThat(reader.client().subscriptionCount()).isEqualTo(2);
        reader.unsubscribes("s1");
        node.settle();
        reader.subscribes("s3");
        node.settle();
        assertThat(reader.outbox().services()).extracting(each -> each.name()).containsExactlyInAnyOrder("s2", "s3");
    }

    @Test
    void unsubscribingAnUnknownServiceIsReported() {
        reader.unsubscribes("orders");
        node.settle();
        node.transcript().hasLines("""
            r > unsubscribe orders
            r < no matching subscription
            """);
    }

    @Test
    void anUnsubscribedServiceSendsNothing() {
        reader.subscribes("orders");
        node.settle();
        reader.unsubscribes("orders");
        node.settle();
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        assertThat(reader.received()).containsExactly("orders @0 []");
        assertThat(node.fanouts().subscriptionCount()).isZero();
    }

    @Test
    void aServiceWithoutInstancesIsRemovedWithItsLastSubscription() {
        reader.subscribes("orders");
        node.settle();
        assertThat(node.registry().stats().heldServices()).isEqualTo(1);
        assertThat(node.registry().exists(InstanceText.service("orders"))).isFalse();
        reader.disconnects();
        node.settle();
        assertThat(node.registry().stats().heldServices()).isZero();
    }

    @Test
    void closingAStreamTwiceHasNoEffect() {
        reader.subscribes("s1");
        reader.subscribes("s2");
        reader.disconnects();
        reader.disconnects();
        node.settle();
        assertThat(node.fanouts().subscriptionCount()).isZero();
        assertThat(reader.client().subscriptionCount()).isZero();
    }

    @Test
    void subscribersMayDisconnectInAnyOrder() {
        SubscriberClient second = node.reader("r2");
        SubscriberClient third = node.reader("r3");
        for (SubscriberClient each : new SubscriberClient[] {reader, second, third}) {
            each.subscribes("orders");
        }
        node.settle();
        second.disconnects();
        a.registers("orders", "10.0.0.1:80");
        node.settle();
        reader.disconnects();
        a.registers("orders", "10.0.0.2:80");
        node.settle();
        assertThat(third.mirror("orders").revision()).isEqualTo(2);
        assertThat(node.fanouts().subscriptionCount()).isEqualTo(1);
    }

    @Test
    void anOperatorSeesTheSubscribersOfAllLoops() {
        SubscriberClient other = node.reader("other", 1, TestWire.withDiffs());
        reader.subscribes("orders");
        other.subscribes("orders");
        node.settle();
        var subscribers = node.fanouts().subscriptionsTo(InstanceText.service("orders"));
        var subscriptions = node.fanouts().subscriptionsOf(other.client());
        node.settle();
        assertThat(subscribers.join())
                .extracting(SubscriptionView::client)
                .containsExactlyInAnyOrder(reader.client(), other.client());
        assertThat(subscriptions.join())
                .extracting(SubscriptionView::service)
                .containsExactly(InstanceText.service("orders"));
    }

    /** Each view is selected and encoded anew with every change, so one stream must not have thousands of them. */
    @Test
    void theViewsOfAServiceInOneStreamAreLimited() {
        TestRegistry large = TestRegistry.withOneLoop();
        SubscriberClient many = large.reader("r");
        for (int i = 0; i < 16; i++) {
            many.subscribes("orders", View.of(List.of("c" + i), false));
        }
        large.settle();
        many.subscribes("orders", View.of(List.of("c1"), false));
        many.subscribes("orders");
        large.settle();
        assertThat(large.fanouts().subscriptionCount()).isEqualTo(17);
        many.subscribes("orders", View.of(List.of("c16"), false));
        large.settle();
        assertThat(large.fanouts().subscriptionCount()).isEqualTo(17);
    }

    @Test
    void theDelayOfPushesDoesNotIncludeTheTimeThatASubscriberWasAway() {
        StreamClient provider = node.provider("p");
        provider.registers("orders", "10.0.0.1:80");
        long have = node.snapshot("orders").revision();
        provider.registers("orders", "10.0.0.2:80");
        node.advance(60_000);
        SubscriberClient subscriber = node.reader("s");
        subscriber.subscribes("orders", View.ALL, have);
        node.settle();
        assertThat(subscriber.received()).hasSize(1);
        assertThat(recordedDelays()).isZero();
        provider.registers("orders", "10.0.0.3:80");
        node.settle();
        assertThat(recordedDelays()).isEqualTo(1);
    }

    private long recordedDelays() {
        long[] counts = new long[DelayHistogram.boundsMs().length + 1];
        node.fanouts()
                .all()
                .forEach(fanout -> fanout.delays(PushProtocol.ROSTER).addTo(counts));
        return Arrays.stream(counts).sum();
    }
}
