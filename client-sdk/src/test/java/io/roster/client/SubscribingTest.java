// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.roster.client.RosterException.Code;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.subscription.Subscriptions;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ClientMessage.BodyCase;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.Subscribe;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class SubscribingTest {
    private static final Instance A = Instance.of("10.0.0.1", 80);
    private static final Instance B = Instance.of("10.0.0.2", 80);
    private static final Instance SICK_B =
            Instance.builder("10.0.0.2", 80).healthy(false).build();

    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = network.server("a:1");
    private final RosterClient client = network.client("a:1");
    private final List<ServiceEvent> events = new ArrayList<>();

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void aListenerReceivesTheListAndThenItsChanges() {
        server.list("orders", 1, A);
        subscribe();
        assertThat(last().added()).containsExactly(A);
        assertThat(last().service()).isEqualTo(ServiceName.of("public", "DEFAULT_GROUP", "orders"));

        server.change("orders", List.of(B), List.of());
        network.run();
        assertThat(last().added()).containsExactly(B);

        server.change("orders", List.of(SICK_B), List.of(A));
        network.run();
        assertThat(last().added()).isEmpty();
        assertThat(last().changed()).containsExactly(SICK_B);
        assertThat(last().removed()).containsExactly(A);
        assertThat(last().instances()).containsExactly(SICK_B);
        assertThat(last().isStale()).isFalse();
        assertThat(events).hasSize(3);
    }

    @Test
    void aListenerReceivesTheEmptyListOfAnUnknownService() {
        subscribe();

        assertThat(events).hasSize(1);
        assertThat(last().instances()).isEmpty();
    }

    @Test
    void theListOfASubscribedServiceIsReadLocally() {
        server.list("orders", 1, A);
        subscribe();

        assertThat(network.answer(client.getAllInstancesAsync("orders"))).containsExactly(A);

        assertThat(server.stream().received(BodyCase.QUERY)).isEmpty();
        assertThat(client.getSubscribedServices()).containsExactly(ServiceName.of("public", "DEFAULT_GROUP", "orders"));
    }

    @Test
    void aListWithAWrongDigestIsRequestedAgain() {
        server.list("orders", 1, A);
        subscribe();
        server.digestError = 1;

        server.change("orders", List.of(B), List.of());
        network.run();

        assertThat(subscribesAfterTheFirst()).isNotEmpty().noneMatch(Subscribe::hasHave);
        assertThat(last().instances()).as("the last valid list").containsExactly(A);
        assertThat(last().isStale()).isTrue();
        server.digestError = 0;
        network.advance(Subscriptions.RETRY_MAX_MS);
        assertThat(last().instances()).containsExactly(A, B);
        assertThat(last().isStale()).isFalse();
    }

    @Test
    void requestsBackOffIfTheDigestIsAlwaysWrong() {
        server.digestError = 1;
        subscribe();

        network.advance(10 * Subscriptions.RETRY_MAX_MS);

        assertThat(subscribesAfterTheFirst()).hasSizeBetween(10, 60);
        assertThat(events).isEmpty();
    }

    @Test
    void aGapInTheRevisionsCausesARequestForTheWholeList() {
        server.list("orders", 1, A);
        subscribe();
        server.list("orders", 5, A);

        server.change("orders", List.of(B), List.of());
        network.run();

        assertThat(subscribesAfterTheFirst()).hasSize(1).noneMatch(Subscribe::hasHave);
        assertThat(last().instances()).containsExactly(A, B);
    }

    @Test
    void aSecondListenerReceivesTheListWithoutARequest() {
        server.list("orders", 1, A);
        subscribe();
        List<ServiceEvent> others = new ArrayList<>();

        network.answer(client.subscribeAsync("orders", others::add));

        assertThat(others).hasSize(1);
        assertThat(others.get(0).added()).containsExactly(A);
        assertThat(subscribesAfterTheFirst()).isEmpty();
    }

    @Test
    void aListenerThatThrowsDoesNotAffectOthers() {
        server.list("orders", 1, A);
        network.answer(client.subscribeAsync("orders", event -> {
            throw new IllegalStateException("a listener's own fault");
        }));
        subscribe();

        server.change("orders", List.of(B), List.of());
        network.run();

        assertThat(last().instances()).containsExactly(A, B);
    }

    @Test
    void removingTheLastListenerEndsTheSubscription() {
        server.list("orders", 1, A);
        ServiceListener one = events::add;
        ServiceListener two = event -> {};
        network.answer(client.subscribeAsync("orders", one));
        network.answer(client.subscribeAsync("orders", two));

        network.answer(client.unsubscribeAsync("orders", one));
        assertThat(server.stream().received(BodyCase.UNSUBSCRIBE)).isEmpty();
        server.change("orders", List.of(B), List.of());
        network.run();
        assertThat(events).hasSize(1);

        network.answer(client.unsubscribeAsync("orders", two));
        assertThat(server.stream().received(BodyCase.UNSUBSCRIBE)).hasSize(1);
        assertThat(client.getSubscribedServices()).isEmpty();
        network.answer(client.unsubscribeAsync("orders", two));
    }

    @Test
    void aRefusedSubscriptionFailsAndIsNotRepeated() {
        server.answers = message ->
                message.hasSubscribe() ? FakeServer.refused(Reply.Code.CODE_RESOURCE_EXHAUSTED, "") : FakeServer.ok();

        RosterException failure = network.failure(client.subscribeAsync("orders", events::add));

        assertThat(failure.code()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertThat(client.getSubscribedServices()).isEmpty();
        server.stream().drop();
        network.advanceToReconnect();
        assertThat(server.stream().received(BodyCase.SUBSCRIBE)).isEmpty();
    }

    @Test
    void aSubscriptionAcknowledgedAfterItsTimeoutIsCancelled() {
        List<Long> asked = new ArrayList<>();
        server.answers = message -> {
            if (message.hasSubscribe()) {
                asked.add(message.getRequestId());
                return null;
            }
            return FakeServer.ok();
        };
        CompletableFuture<Void> subscribed = client.subscribeAsync("orders", events::add);
        network.advance(TestNetwork.TIMEOUT_MS);
        assertThat(network.failure(subscribed).code()).isEqualTo(Code.TIMEOUT);

        server.stream()
                .send(io.roster.proto.v1.ServerMessage.newBuilder()
                        .setReply(FakeServer.ok().setRequestId(asked.get(0))));
        network.run();

        assertThat(server.stream().received(BodyCase.UNSUBSCRIBE)).hasSize(1);
    }

    @Test
    void aListenerReceivesOnlyTheViewThatItSubscribed() {
        View view = new View(List.of("north"), true);
        server.list("orders", 3, A);

        network.answer(client.subscribeAsync(ServiceName.of("orders"), view, events::add));

        ClientMessage subscribe = server.stream().received(BodyCase.SUBSCRIBE).get(0);
        assertThat(ProtoMapper.view(subscribe.getSubscribe().getView())).isEqualTo(view);
        assertThat(last().view()).isEqualTo(view);
        network.answer(client.getAllInstancesAsync("orders"));
        assertThat(server.stream().received(BodyCase.QUERY))
                .as("queries, because the view is only a part of the list")
                .hasSize(1);
    }

    private void subscribe() {
        network.answer(client.subscribeAsync("orders", events::add));
    }

    private List<Subscribe> subscribesAfterTheFirst() {
        return server.stream().received(BodyCase.SUBSCRIBE).stream()
                .skip(1)
                .map(ClientMessage::getSubscribe)
                .toList();
    }

    private ServiceEvent last() {
        return events.get(events.size() - 1);
    }

    @Test
    @SuppressWarnings("NullAway") // The null is the bad input.
    void aNullListenerIsRejected() {
        RosterClient other = network.client("a:1");

        assertThatNullPointerException()
                .isThrownBy(() -> other.subscribeAsync("orders", null).cancel(false));
        assertThatNullPointerException()
                .isThrownBy(() ->
                        other.asyncConfigs().subscribeAsync("a.yaml", null).cancel(false));
    }
}
