// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.internal.subscription.ImplicitSubscriptions;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ClientMessage.BodyCase;
import io.roster.proto.v1.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a choice subscribes by itself, and when that subscription ends. */
final class ImplicitSubscriptionTest {

    private static final Instance A = Instance.of("10.0.0.1", 80);
    private static final Instance B = Instance.of("10.0.0.2", 80);

    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = start("a:1", true);
    private RosterClient client = network.client("a:1");
    private Reply.Code subscriptionCode = Reply.Code.CODE_OK;

    @AfterEach
    void end() {
        network.close();
    }

    private FakeServer start(String address, boolean acceptsImplicit) {
        FakeServer fake = network.server(address);
        fake.welcome = fake.welcome.toBuilder()
                .setAcceptsImplicitSubscriptions(acceptsImplicit)
                .build();
        fake.list("orders", 1, A);
        fake.answers = message -> switch (message.getBodyCase()) {
            case QUERY ->
                FakeServer.ok()
                        .setSnapshot(
                                fake.snapshotOf(message.getQuery().getService().getName(), View.ALL));
            case SUBSCRIBE -> Reply.newBuilder().setCode(subscriptionCode);
            default -> FakeServer.ok();
        };
        return fake;
    }

    private Optional<Instance> choose() {
        return choose("orders");
    }

    private Optional<Instance> choose(String service) {
        return network.answer(client.selectOneHealthyInstanceAsync(service));
    }

    private int count(BodyCase kind) {
        return server.stream().received(kind).size();
    }

    @Test
    void itsListCountsAsStaleDuringAnOutage() {
        assertThat(choose()).contains(A);
        network.run();
        assertThat(client.metrics().staleLists()).isZero();

        network.stop("a:1");
        network.run();

        assertThat(client.metrics().staleLists()).isEqualTo(1);
    }

    @Test
    void onlyTheFirstChoiceAsksTheServer() {
        assertThat(choose()).contains(A);
        server.change("orders", List.of(B), List.of(A));
        network.run();

        assertThat(client.selectOneHealthyInstanceAsync("orders")).isCompletedWithValue(Optional.of(B));
        assertThat(count(BodyCase.QUERY)).isOne();
        assertThat(server.stream().received(BodyCase.SUBSCRIBE))
                .singleElement()
                .matches(message -> message.getSubscribe().getImplicit());
    }

    @Test
    void noOtherMethodUsesIt() {
        choose();
        server.list("orders", 2, B);

        assertThat(network.answer(client.getAllInstancesAsync("orders"))).containsExactly(B);
        assertThat(network.answer(client.selectInstancesAsync("orders", true))).containsExactly(B);
        assertThat(client.getSubscribedServices()).isEmpty();
        assertThat(client.subscribedInstances(ServiceName.of("orders"))).isEmpty();
    }

    @Test
    void itEndsAfterMinutesWithoutAChoice() {
        choose();
        for (int i = 0; i < 3; i++) {
            network.advance(ImplicitSubscriptions.IDLE_MS - 1);
            choose();
        }
        assertThat(count(BodyCase.UNSUBSCRIBE)).isZero();

        network.advance(ImplicitSubscriptions.IDLE_MS + ImplicitSubscriptions.SWEEP_MS);
        assertThat(count(BodyCase.UNSUBSCRIBE)).isOne();
        server.list("orders", 2, B);
        assertThat(choose()).contains(B);
        assertThat(count(BodyCase.SUBSCRIBE)).isEqualTo(2);
    }

    @Test
    void beyondTheBoundEachChoiceAsksTheServer() {
        for (int i = 0; i < ImplicitSubscriptions.MAX; i++) {
            server.list("s" + i, 1, A);
            choose("s" + i);
        }
        choose();
        server.list("orders", 2, B);

        assertThat(choose()).contains(B);
        assertThat(count(BodyCase.SUBSCRIBE)).isEqualTo(ImplicitSubscriptions.MAX);
    }

    @Test
    void withoutAHealthyInstanceEachChoiceAsksTheServer() {
        assertThat(choose("unknown")).isEmpty();
        assertThat(count(BodyCase.SUBSCRIBE)).isZero();

        choose();
        server.change("orders", List.of(), List.of(A));
        network.run();
        server.list("orders", 3, B);
        assertThat(choose()).contains(B);
    }

    @Test
    void aRejectedOneIsTriedAgainOnlyAfterAPause() {
        subscriptionCode = Reply.Code.CODE_RESOURCE_EXHAUSTED;
        assertThat(List.of(choose(), choose(), choose())).containsOnly(Optional.of(A));
        assertThat(count(BodyCase.SUBSCRIBE)).isOne();

        network.advance(ImplicitSubscriptions.SWEEP_MS);
        assertThat(count(BodyCase.SUBSCRIBE)).isOne();
        choose();
        assertThat(count(BodyCase.SUBSCRIBE)).isEqualTo(2);
    }

    @Test
    void theOptionTurnsItOff() {
        client = network.client(builder -> builder.implicitSubscriptions(false), "a:1");
        choose();
        choose();

        assertThat(count(BodyCase.QUERY)).isEqualTo(2);
        assertThat(count(BodyCase.SUBSCRIBE)).isZero();
    }

    @Test
    void itServesDuringAnOutageAndContinuesAfterIt() {
        choose();
        server.change("orders", List.of(B), List.of(A));
        network.run();
        network.stop("a:1");
        assertThat(client.selectOneHealthyInstanceAsync("orders")).isCompletedWithValue(Optional.of(B));
        assertThat(network.answer(client.getAllInstancesAsync("orders"))).containsExactly(B);

        FakeServer next = start("a:1", true);
        network.advance(10_000);
        assertThat(choose()).contains(A);
        assertThat(next.stream().received(BodyCase.QUERY)).isEmpty();
    }

    @Test
    void aServerThatAcceptsNoneGetsOnlyLookups() {
        choose();
        network.stop("a:1");
        FakeServer older = start("a:1", false);
        older.list("orders", 5, B);
        network.advance(10_000);

        assertThat(List.of(choose(), choose())).containsOnly(Optional.of(B));
        assertThat(older.stream().received(BodyCase.QUERY)).hasSize(2);
        assertThat(older.stream().received(BodyCase.SUBSCRIBE)).isEmpty();
    }

    @Test
    void anExplicitSubscriptionReplacesIt() {
        ServiceListener listener = event -> {};
        choose();
        network.answer(client.subscribeAsync("orders", listener));
        network.advance(2 * ImplicitSubscriptions.IDLE_MS);

        assertThat(server.stream().received)
                .map(ClientMessage::getBodyCase)
                .endsWith(BodyCase.SUBSCRIBE, BodyCase.UNSUBSCRIBE, BodyCase.SUBSCRIBE);
        network.answer(client.unsubscribeAsync("orders", listener));
        server.list("orders", 2, B);
        assertThat(choose()).contains(B);
    }

    @Test
    void theClientReadsItsOwnWritesAlthoughThePushIsLate() {
        choose();
        server.list("orders", 2, B);
        network.answer(client.registerInstanceAsync("orders", B));

        assertThat(choose()).contains(B);
    }

    @Test
    void aSubscriptionWithoutAServerStartsFromTheLastListOfItsView() {
        List<InstanceList> lists = new ArrayList<>();
        ServiceListener listener = event -> lists.add(event.instances());
        ServiceName orders = ServiceName.of("orders");
        network.answer(client.subscribeAsync(orders, View.healthy(), listener));
        network.answer(client.unsubscribeAsync(orders, View.healthy(), listener));
        network.stop("a:1");

        network.answer(client.subscribeAsync(orders, View.healthy(), listener));
        assertThat(lists).map(InstanceList::isStale).containsExactly(false, true);
        assertThat(lists.get(1)).containsExactly(A);

        FakeServer next = network.server("a:1");
        next.welcome = next.welcome.toBuilder().setEpoch(7).build();
        next.list("orders", 1, B);
        network.advance(10_000);
        assertThat(lists.get(lists.size() - 1)).containsExactly(B);
    }
}
