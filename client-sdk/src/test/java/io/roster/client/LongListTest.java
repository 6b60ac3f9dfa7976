// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.RosterException.Code;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.proto.v1.ClientMessage.BodyCase;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Snapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Lists that the server sends in several messages. */
final class LongListTest {
    private static final Instance A = Instance.of("10.0.0.1", 80);
    private static final Instance B = Instance.of("10.0.0.2", 80);
    private static final Instance C = Instance.of("10.0.0.3", 80);

    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = network.server("a:1");
    private final RosterClient client = network.client("a:1");
    private final List<ServiceEvent> events = new ArrayList<>();

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void aListenerReceivesAListInPartsAsOneEvent() {
        server.list("orders", 1, A, B, C);
        server.instancesPerMessage = 1;

        subscribe();

        assertThat(events).hasSize(1);
        assertThat(last().added()).containsExactly(A, B, C);
        assertThat(server.stream().received(BodyCase.SUBSCRIBE)).hasSize(1);
    }

    @Test
    void aPartOfAnotherRevisionStartsANewList() {
        subscribe();
        server.list("orders", 1, A, B);
        List<Snapshot> older = server.parts("orders", 1);
        server.list("orders", 2, B, C);
        List<Snapshot> newer = server.parts("orders", 1);

        push(older.get(0));
        newer.forEach(this::push);

        assertThat(last().instances()).containsExactly(B, C);
        assertThat(server.stream().received(BodyCase.SUBSCRIBE)).hasSize(1);
    }

    @Test
    void anUnfinishedListIsDiscardedWhenTheStreamEnds() {
        subscribe();
        server.list("orders", 1, A, B);
        push(server.parts("orders", 1).get(0));
        server.list("orders", 1, C);

        server.stream().drop();
        network.advanceToReconnect();

        assertThat(last().instances()).containsExactly(C);
        assertThat(server.stream().received(BodyCase.SUBSCRIBE)).hasSize(1);
    }

    @Test
    void theRestOfAListIsIgnoredAfterItsSubscriptionHasEnded() {
        server.list("orders", 1, A, B);
        List<Snapshot> parts = server.parts("orders", 1);
        ServiceListener first = event -> {};
        network.answer(client.subscribeAsync("orders", first));
        push(parts.get(0));
        network.answer(client.unsubscribeAsync("orders", first));
        List<Long> unanswered = new ArrayList<>();
        server.answers = message -> {
            unanswered.add(message.getRequestId());
            return null;
        };
        CompletableFuture<Void> subscribed = client.subscribeAsync("orders", events::add);
        network.run();

        push(parts.get(1));
        reply(unanswered.get(0), null);
        parts.forEach(this::push);

        network.answer(subscribed);
        assertThat(events).hasSize(1);
        assertThat(last().instances()).containsExactly(A, B);
        assertThat(server.stream().received(BodyCase.SUBSCRIBE)).hasSize(2);
    }

    @Test
    void aListOverTheLimitIsNotUsedAndIsRequestedAgain() {
        server.list("orders", 1, A);
        subscribe();

        millions("orders").forEach(this::push);

        assertThat(events).extracting(ServiceEvent::isStale).containsExactly(false, true, false);
        assertThat(events).allSatisfy(event -> assertThat(event.instances()).containsExactly(A));
        assertThat(server.stream().received(BodyCase.SUBSCRIBE)).hasSize(2);
    }

    @Test
    void aQueryWaitsForAllPartsOfTheList() {
        server.list("orders", 1, A, B, C);
        CompletableFuture<InstanceList> list = list();
        long query = lastQuery();
        List<Snapshot> parts = server.parts("orders", 1);

        reply(query, parts.get(0));
        reply(query, parts.get(1));
        assertThat(list).isNotDone();
        reply(query, parts.get(2));

        assertThat(network.answer(list)).containsExactly(A, B, C);
    }

    @Test
    void aQueryFailsIfTheJoinedListDoesNotMatchItsDigest() {
        server.list("orders", 1, A, B);
        server.digestError = 1;
        CompletableFuture<InstanceList> list = list();
        long query = lastQuery();

        server.parts("orders", 1).forEach(part -> reply(query, part));

        assertThat(network.failure(list)).hasMessageContaining("the list of revision 1 does not match its digest");
    }

    @Test
    void aQueryStartsAgainOnANewStream() {
        server.list("orders", 1, A, B);
        CompletableFuture<InstanceList> list = list();
        reply(lastQuery(), server.parts("orders", 1).get(0));

        server.stream().drop();
        network.advanceToReconnect();
        server.list("orders", 1, C);
        reply(lastQuery(), server.parts("orders", 1).get(0));

        assertThat(network.answer(list)).containsExactly(C);
    }

    @Test
    void aQueryFailsIfItsListIsOverTheLimit() {
        CompletableFuture<InstanceList> list = list();
        long query = lastQuery();

        millions("orders").forEach(part -> reply(query, part));

        RosterException failure = network.failure(list);
        assertThat(failure.code()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertThat(failure)
                .hasMessageContaining(
                        "getAllInstances public/DEFAULT_GROUP/orders: the list has 6000000 instances, but the client accepts at most 5000000");
    }

    /** A list of 6,000,000 instances in six parts. */
    private List<Snapshot> millions(String service) {
        Snapshot million = server.snapshotOf(service, View.ALL).toBuilder()
                .setRevision(9)
                .clearInstances()
                .addAllInstances(Collections.nCopies(1_000_000, ProtoMapper.message(A)))
                .setMore(true)
                .build();
        List<Snapshot> parts = new ArrayList<>(Collections.nCopies(5, million));
        parts.add(million.toBuilder().setMore(false).build());
        return parts;
    }

    private void subscribe() {
        network.answer(client.subscribeAsync("orders", events::add));
    }

    private CompletableFuture<InstanceList> list() {
        server.answers = message -> message.hasQuery() ? null : FakeServer.ok();
        CompletableFuture<InstanceList> list = client.getAllInstancesAsync("orders");
        network.run();
        return list;
    }

    private long lastQuery() {
        return server.stream().received(BodyCase.QUERY).get(0).getRequestId();
    }

    private void push(Snapshot part) {
        server.stream().send(ServerMessage.newBuilder().setSnapshot(part));
        network.run();
    }

    private void reply(long request, @Nullable Snapshot part) {
        var reply = FakeServer.ok().setRequestId(request);
        if (part != null) {
            reply.setSnapshot(part);
        }
        server.stream().send(ServerMessage.newBuilder().setReply(reply));
        network.run();
    }

    private ServiceEvent last() {
        return events.get(events.size() - 1);
    }
}
