// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.SubscriberClient;
import io.roster.server.fixture.TestRegistry;
import io.roster.server.health.probe.CheckPeers;
import io.roster.server.health.probe.FakeProber;
import io.roster.server.health.probe.ProbeResult;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the server keeps of subscriptions that have ended. */
class EndedSubscriptionsTest {

    private static final ServiceName ORDERS = InstanceText.service("orders");

    /** About 13 KB by estimate. */
    private static final View LARGE =
            View.of(IntStream.range(0, 64).mapToObj(i -> "c".repeat(62) + i).toList(), false);

    private final TestRegistry node = TestRegistry.withOneLoop();
    private final LostSubscribers lost = node.fanouts().lost();

    @Test
    void fewerPeriodsAreKeptIfTheirViewsAreLarge() {
        SubscriberClient reader = node.reader("r");
        for (int i = 0; i < 1_000; i++) {
            reader.subscribes("orders", LARGE);
            reader.unsubscribes("orders", LARGE);
        }
        var kept = node.fanouts().deliveries(Set.of(ORDERS));
        node.settle();

        assertThat(kept.join().get(0).periods()).hasSizeBetween(1, 500);
    }

    @Test
    void lostSubscribersWithLargeViewsDisplaceOnlyThoseOfTheirNamespace() {
        ServiceName other = ORDERS.in("other");
        lost.add(new SubscriptionView(client("quiet"), other, View.ALL, 1, false), true, 0);
        for (int i = 0; i < 5_000; i++) {
            lost.add(new SubscriptionView(client("app" + i), ORDERS, LARGE, 1, false), true, 0);
        }

        assertThat(lost.of(ORDERS, 0, 0)).hasSizeBetween(1, 4_000);
        assertThat(lost.of(other, 0, 0)).extracting(SubscriberProgress::app).containsExactly("quiet");
    }

    @Test
    void aLostSubscriberCountsUntilItIsFoundToHaveCrashed() {
        FakeProber prober = new FakeProber(node);
        prober.start(node.executor(), CheckPeers.NONE);
        StreamClient provider = node.provider("p", 5_000);
        provider.registers("stock", "10.0.0.1:80");
        node.advance(2_000);
        long nowMs = node.loops().nowMs();
        lost.add(new SubscriptionView(provider.client(), ORDERS, View.ALL, 1, false), true, nowMs);
        assertThat(lost.of(ORDERS, nowMs, nowMs)).hasSize(1);

        prober.answers("10.0.0.1:80", ProbeResult.Outcome.REFUSED);
        provider.losesStream();
        node.advance(40);

        assertThat(lost.of(ORDERS, nowMs, nowMs + 40)).isEmpty();
    }

    @Test
    void aDeliveryThatIsGivenUpDoesNotKeepTheReceiptsOfItsStream() {
        Receipts.Receipt ofStream = () -> true;
        ListDelivery first = new ListDelivery(ORDERS, 1, "c", 0);
        ListDelivery second = new ListDelivery(ORDERS, 2, "c", 0);
        first.receipt = ofStream;
        second.earlier = first;

        second.giveUp();

        assertThat(first.receipt).as("still shown as unconfirmed").isNotNull().isNotSameAs(ofStream);
        assertThat(second.receipt).isNull();
    }

    private static Client client(String app) {
        return new ConnectionBasedClient(app, new ClientInfo("test", "127.0.0.1:1", app, "", Map.of(), 0), 0);
    }
}
