// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.roster.client.RosterException.Code;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client that has looked up a service and watches a configuration loses its server. */
final class OutageTest {
    private static final Instance A = Instance.of("10.0.0.1", 80);
    private static final Instance B = Instance.of("10.0.0.2", 80);

    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = new FakeServer();
    private final FakeConfigs configs = new FakeConfigs();
    private RosterClient client;

    @BeforeEach
    void start() {
        network.start("a:1", server.bindService(), configs.bindService());
        client = network.client("a:1");
        server.answers = message -> message.hasQuery() ? listReply() : FakeServer.ok();
        lookUp(5, A);
        network.answer(client.asyncConfigs().subscribeAsync("limits", config -> {}));
    }

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void aConnectedClientAsksTheServer() {
        assertThat(lookUp(6, B)).containsExactly(B);
        assertThat(lookUp(6, B).isStale()).isFalse();
        assertThat(read(2)).contains("2");
    }

    @Test
    void aDisconnectedClientAnswersAtOnce() {
        network.stop("a:1");

        assertThat(network.answer(client.selectOneHealthyInstanceAsync("pay"))).contains(A);
        assertThat(network.answer(client.selectInstancesAsync("pay", true))).containsExactly(A);
        assertThat(network.answer(get())).contains("1");
        assertTimesOut(client.getAllInstancesAsync("other"));
        assertTimesOut(client.asyncConfigs().getAsync("other"));
    }

    @Test
    void readsInFlightAreAnsweredWhenTheConnectionBreaks() {
        server.answers = message -> null;
        var list = list();
        var config = get();
        network.run();

        network.stop("a:1");

        assertThat(network.answer(list)).containsExactly(A);
        assertThat(network.answer(list).isStale()).isTrue();
        assertThat(network.answer(config)).contains("1");
    }

    @Test
    void readsOfAFrozenServerAreAnsweredAfterTheTimeout() {
        server.answers = message -> null;
        var list = list();
        var config = get();
        network.run();

        network.advance(TestNetwork.TIMEOUT_MS);

        assertThat(network.answer(list)).containsExactly(A);
        assertThat(network.answer(list).isStale()).isTrue();
        assertThat(network.answer(config)).contains("1");
    }

    @Test
    void readsOfAnUnavailableServerAreAnsweredAtOnce() {
        server.answers = message -> FakeServer.refused(Reply.Code.CODE_UNAVAILABLE, "");
        var list = list();
        var config = get();
        network.run();

        configs.reads.getLast().onError(Status.UNAVAILABLE.asException());

        assertThat(network.answer(list)).containsExactly(A);
        assertThat(network.answer(list).isStale()).isTrue();
        assertThat(network.answer(config)).contains("1");
    }

    @Test
    void aLateResponseUpdatesTheCache() {
        server.answers = message -> null;
        var list = list();
        network.advance(TestNetwork.TIMEOUT_MS);
        network.answer(list);
        server.list("pay", 6, B);
        var requests = server.stream().received;
        long id = requests.get(requests.size() - 1).getRequestId();
        server.stream().send(ServerMessage.newBuilder().setReply(listReply().setRequestId(id)));
        network.run();
        network.stop("a:1");

        assertThat(network.answer(list())).containsExactly(B);
    }

    @Test
    void anOlderResponseDoesNotReplaceANewerOne() {
        lookUp(7, B);
        lookUp(6, A);
        read(4);
        read(3);
        configs.push(2, 2);
        network.run();
        network.stop("a:1");

        assertThat(network.answer(list())).containsExactly(B);
        assertThat(network.answer(get())).contains("4");
    }

    @Test
    void theListOfARestartedServerReplacesAHigherRevision() {
        server.welcome = server.welcome.toBuilder().setEpoch(2).build();
        lookUp(1, B);
        network.stop("a:1");

        assertThat(network.answer(list())).containsExactly(B);
    }

    @Test
    void anEndedSubscriptionLeavesItsNewerList() {
        ServiceListener listener = event -> {};
        server.list("pay", 6, B);
        network.answer(client.subscribeAsync("pay", listener));
        network.answer(client.unsubscribeAsync("pay", listener));
        network.stop("a:1");

        assertThat(network.answer(list())).containsExactly(B);
    }

    @Test
    void aRolledBackVersionIsNotReturned() {
        read(2);
        configs.push(3, 1);
        network.run();
        network.stop("a:1");

        assertThat(network.answer(get())).contains("1");
    }

    @Test
    void aRejectedVersionIsNotReturned() {
        network.answer(client.asyncConfigs().subscribeAsync("limits", config -> {
            if (config.orElseThrow().revision() == 2) {
                throw new IllegalArgumentException("invalid");
            }
        }));
        configs.push(2, 2);
        read(2);
        network.stop("a:1");

        assertThat(network.answer(get())).contains("1");
    }

    @Test
    void aDeniedReadDropsOnlyItsOwnValue() {
        network.answer(client.getAllInstancesAsync("other"));
        server.answers = message -> FakeServer.refused(Reply.Code.CODE_PERMISSION_DENIED, "");
        var list = list();
        var config = get();
        network.run();

        configs.reads.getLast().onError(Status.PERMISSION_DENIED.asException());
        assertThat(network.failure(list).code()).isEqualTo(Code.PERMISSION_DENIED);
        assertThat(network.failure(config).code()).isEqualTo(Code.PERMISSION_DENIED);
        network.stop("a:1");

        assertTimesOut(list());
        assertTimesOut(get());
        assertThat(network.answer(client.getAllInstancesAsync("other"))).containsExactly(A);
    }

    @Test
    void aDeniedSubscriptionDropsItsValue() {
        server.answers = message -> FakeServer.refused(Reply.Code.CODE_PERMISSION_DENIED, "");
        configs.watches.getLast().onError(Status.PERMISSION_DENIED.asException());
        assertThat(network.failure(client.subscribeAsync("pay", event -> {})).code())
                .isEqualTo(Code.PERMISSION_DENIED);
        network.stop("a:1");

        assertTimesOut(list());
        assertTimesOut(get());
    }

    @Test
    void aDeniedConnectionDropsAllValues() {
        server.answers = message -> FakeServer.refused(Reply.Code.CODE_UNAUTHENTICATED, "");
        server.stream().drop();
        network.advanceToReconnect();

        assertTimesOut(list());
        assertTimesOut(get());
    }

    private Reply.Builder listReply() {
        return FakeServer.ok().setSnapshot(server.snapshotOf("pay", View.ALL));
    }

    private InstanceList lookUp(long revision, Instance instance) {
        server.list("pay", revision, instance);
        return network.answer(list());
    }

    private Optional<String> read(long revision) {
        var config = get();
        network.run();
        configs.answerRead(revision);
        return network.answer(config);
    }

    private CompletableFuture<InstanceList> list() {
        return client.getAllInstancesAsync("pay");
    }

    private CompletableFuture<Optional<String>> get() {
        return client.asyncConfigs().getAsync("limits").thenApply(config -> config.map(Config::content));
    }

    private void assertTimesOut(CompletableFuture<?> call) {
        assertThat(network.failureOf(call, TestNetwork.TIMEOUT_MS).code()).isEqualTo(Code.TIMEOUT);
    }
}
