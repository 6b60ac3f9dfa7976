// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.RosterException.Code;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.Connector;
import io.roster.client.internal.session.OwnAddress;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage.BodyCase;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Servers;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ConnectingTest {
    private final TestNetwork network = new TestNetwork();

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void sendsItsIdentityInTheHandshake() {
        FakeServer server = network.server("a:1");

        RosterClient client =
                network.client(builder -> builder.app("shop").namespace("blue").label("zone", "z1"), "a:1");

        Hello hello = server.stream().received.get(0).getHello();
        assertThat(hello.getProtocolVersion()).isEqualTo(1);
        assertThat(hello.getClientKind()).isEqualTo(ClientKind.CLIENT_KIND_CONNECTION);
        assertThat(hello.getApp()).isEqualTo("shop");
        assertThat(hello.getClientIp()).isEqualTo(OwnAddress.find());
        assertThat(hello.getProcess()).startsWith(ProcessHandle.current().pid() + "-");
        assertThat(hello.getNamespace()).isEqualTo("blue");
        assertThat(hello.getLabelsMap()).containsEntry("zone", "z1");
        assertThat(hello.getAcceptsParts()).isTrue();
        assertThat(client.serverStatus())
                .isEqualTo(new ServerStatus(ServerStatus.State.CONNECTED, "a:1", "s1", "c1", null));
    }

    @Test
    void aCallWithoutAConnectionWaitsForOne() {
        RosterClient client = network.client("a:1");
        CompletableFuture<Void> registered = client.registerInstanceAsync("orders", "10.0.0.7", 1);
        network.advance(1_000);
        assertThat(registered).isNotDone();
        network.server("a:1");

        network.advance(Connector.RECONNECT_MAX_MS / 2);

        network.answer(registered);
    }

    @Test
    void aCallFailsWithTheConnectionErrorIfNoServerIsReachable() {
        RosterClient client = network.client("a:1");
        CompletableFuture<InstanceList> list = client.getAllInstancesAsync("orders");

        network.advance(TestNetwork.TIMEOUT_MS);

        RosterException failure = network.failure(list);
        assertThat(failure.code()).isEqualTo(Code.TIMEOUT);
        assertThat(failure)
                .hasMessageContaining("getAllInstances public/DEFAULT_GROUP/orders: no response within 5000 ms")
                .hasMessageContaining("CONNECTING to a:1 (last error: cannot connect to a:1: UNAVAILABLE");
    }

    @Test
    void anUnreachableServerIsSkipped() {
        network.server("b:1");

        RosterClient client = network.client("a:1", "b:1");
        network.advance(300);

        assertThat(client.serverStatus().address()).isEqualTo("b:1");
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CONNECTED);
    }

    @Test
    void aClientUsesTheOtherServersOfTheClusterAfterThoseThatItWasGiven() {
        FakeServer first = network.server("a:1");
        first.welcome = first.welcome.toBuilder()
                .addServers("a:1")
                .addServers("not an address")
                .addServers("b:1")
                .build();
        network.server("b:1");
        RosterClient client = network.client("a:1");
        assertThat(client.serverStatus().address()).isEqualTo("a:1");

        network.stop("a:1");
        network.advance(1_000);

        assertThat(client.serverStatus().address()).isEqualTo("b:1");
        assertThat(network.tried).extracting(Object::toString).startsWith("a:1", "a:1", "b:1");
    }

    @Test
    void aClientLearnsOfServersThatJoinTheClusterLater() {
        FakeServer first = network.server("a:1");
        RosterClient client = network.client("a:1");
        network.server("b:1");
        first.stream()
                .send(ServerMessage.newBuilder()
                        .setServers(Servers.newBuilder().addServers("a:1").addServers("b:1")));

        network.stop("a:1");
        network.advance(1_000);

        assertThat(client.serverStatus().address()).isEqualTo("b:1");
    }

    @Test
    void aServerThatAcceptsButDoesNotAnswerIsSkipped() {
        FakeServer unresponsive = network.server("a:1");
        unresponsive.answers = message -> null;
        RosterClient client = network.client("a:1");
        assertThat(unresponsive.streams).hasSize(1);
        unresponsive.answers = message -> FakeServer.ok();

        network.advance(Session.CONNECT_TIMEOUT_MS + 100);

        assertThat(unresponsive.streams.get(0).isBroken).isTrue();
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CONNECTED);
    }

    @Test
    void aServerThatIsBusyAfterItsRestartGetsMoreTime() {
        network.server("a:1");
        network.client("a:1");
        network.stop("a:1");
        network.advance(1_000);
        FakeServer busy = network.server("a:1");
        busy.answers = message -> null;

        network.advance(9_900);
        assertThat(busy.streams).singleElement().matches(stream -> !stream.isBroken);

        network.advance(5_100);
        assertThat(busy.streams.get(0).isBroken).isTrue();
    }

    @Test
    void waitingCallsFailWithTheReasonOfARefusedHandshake() {
        FakeServer server = network.server("a:1");
        server.answers = message -> FakeServer.refused(Reply.Code.CODE_UNAUTHENTICATED, "");
        RosterClient client = network.client("a:1");
        CompletableFuture<InstanceList> list = client.getAllInstancesAsync("orders");

        network.advance(TestNetwork.TIMEOUT_MS);

        assertThat(network.failure(list))
                .hasMessageContaining("the server rejected the handshake: UNAUTHENTICATED refused");
    }

    @Test
    void aRefusedHandshakeIsRetriedAfterItsRetryDelay() {
        FakeServer a = network.server("a:1");
        a.answers = message ->
                FakeServer.refused(Reply.Code.CODE_RESOURCE_EXHAUSTED, "").setRetryAfterMs(20_000);
        network.client("a:1");
        network.advance(19_999);
        assertThat(network.tried).hasSize(1);
        network.advance(10_001);
        assertThat(network.tried).hasSize(2);
    }

    @Test
    void aRefusedStreamIsRetriedAfterItsRetryDelay() {
        FakeServer a = network.server("a:1");
        network.client("a:1");
        a.stream().refuse(20_000);
        network.run();
        network.advance(19_999);
        assertThat(network.tried).hasSize(1);
        network.advance(10_001);
        assertThat(network.tried).hasSize(2);
    }

    @Test
    void connectionAttemptsBackOffAndNeverStop() {
        network.client("a:1");

        network.advance(60_000);
        int first = network.tried.size();
        assertThat(first).isBetween(15, 60);
        network.advance(60_000);
        assertThat(network.tried.size() - first).isBetween(12, 50);
    }

    @Test
    void reconnectsBackOffIfTheServerDropsEachStream() {
        FakeServer server = network.server("a:1");
        network.client("a:1");
        for (int second = 0; second < 600; second++) {
            if (!server.stream().isBroken) {
                server.stream().drop();
            }
            network.advance(100);
        }

        assertThat(server.streams).hasSizeLessThan(60);
    }

    @Test
    void onGoAwayTheClientRegistersAtAnotherServerBeforeItLeavesTheOldOne() {
        FakeServer a = network.server("a:1");
        FakeServer b = network.server("b:1");
        RosterClient client = network.client("a:1", "b:1");
        FakeServer old = a.streams.isEmpty() ? b : a;
        FakeServer next = old == a ? b : a;
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        next.answers = message -> message.hasRegister() ? null : FakeServer.ok();

        old.stream().goAway(1_000);
        network.advance(0);

        assertThat(next.stream().received(BodyCase.REGISTER)).hasSize(1);
        assertThat(old.stream().isHalfClosed)
                .as("half-closed before the registration is acknowledged")
                .isFalse();
        next.stream()
                .send(io.roster.proto.v1.ServerMessage.newBuilder()
                        .setReply(FakeServer.ok()
                                .setRequestId(next.stream()
                                        .received(BodyCase.REGISTER)
                                        .get(0)
                                        .getRequestId())));
        network.advance(Connector.MOVE_MS - 1);
        assertThat(old.stream().isHalfClosed)
                .as("half-closed before all servers know the registration")
                .isFalse();
        network.advance(1);
        assertThat(old.stream().isHalfClosed).isTrue();
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CONNECTED);
        network.advance(60_000);
        assertThat(next.streams).hasSize(1);
        assertThat(old.streams).hasSize(1);
    }

    @Test
    void aClientStaysIfItCannotReachAServerWithFewerClients() {
        FakeServer server = network.server("a:1");
        server.welcome = server.welcome.toBuilder().addServers("b:1").build();
        RosterClient client = network.client("a:1");

        server.stream()
                .send(ServerMessage.newBuilder()
                        .setGoAway(GoAway.newBuilder().setReason(GoAway.Reason.REASON_BALANCE)));
        network.advance(60_000);

        assertThat(network.tried).extracting(Object::toString).containsExactly("a:1", "a:1", "b:1");
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CONNECTED);
    }

    @Test
    void aClientThatIsAskedToEvenOutTheLoadMovesToNoServerWithoutAQuorum() {
        FakeServer server = network.server("a:1");
        server.welcome = server.welcome.toBuilder().addServers("b:1").build();
        RosterClient client = network.client("a:1");
        FakeServer isolated = network.server("b:1");
        server.answers = message -> FakeServer.refused(Reply.Code.CODE_UNAVAILABLE, "the client is leaving it");
        isolated.answers = message -> message.getHello().getNeedsQuorum()
                ? FakeServer.refused(Reply.Code.CODE_UNAVAILABLE, "")
                : FakeServer.ok();

        server.stream()
                .send(ServerMessage.newBuilder()
                        .setGoAway(GoAway.newBuilder().setReason(GoAway.Reason.REASON_BALANCE)));
        network.advance(60_000);

        assertThat(isolated.streams).isNotEmpty();
        assertThat(client.serverStatus().address()).isEqualTo("a:1");
    }

    @Test
    void aClientLeavesAServerWithoutAQuorumOnlyForOneThatHasIt() {
        FakeServer lost = network.server("a:1");
        lost.welcome = lost.welcome.toBuilder().addServers("b:1").build();
        RosterClient client = network.client("a:1");
        FakeServer other = network.server("b:1");
        for (FakeServer server : List.of(lost, other)) {
            server.answers = message -> message.getHello().getNeedsQuorum()
                    ? FakeServer.refused(Reply.Code.CODE_UNAVAILABLE, "")
                    : FakeServer.ok();
        }
        FakeServer.Stream first = lost.stream();

        first.send(ServerMessage.newBuilder().setServers(Servers.newBuilder().setHasQuorum(false)));
        network.advance(60_000);
        assertThat(other.streams).hasSizeBetween(10, 60);
        assertThat(client.serverStatus().address()).isEqualTo("a:1");
        assertThat(first.isHalfClosed).isFalse();

        other.answers = message -> FakeServer.ok();
        network.advance(10_000);
        assertThat(client.serverStatus().address()).isEqualTo("b:1");
        int attempts = network.tried.size();
        network.advance(60_000);
        assertThat(network.tried).hasSize(attempts);
    }

    @Test
    void aClientThatClosesAtAServerWithoutAQuorumDeregistersFirst() {
        FakeServer server = network.server("a:1");
        RosterClient client = network.client("a:1");
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        server.stream()
                .send(ServerMessage.newBuilder().setServers(Servers.newBuilder().setHasQuorum(false)));
        network.run();

        network.answer(client.disconnect());

        assertThat(server.stream().received).anyMatch(message -> message.hasDeregister());
    }

    @Test
    void aClientStaysWhenTheQuorumIsBack() {
        FakeServer server = network.server("a:1");
        var unused = network.client("a:1");

        for (boolean hasQuorum : List.of(false, true)) {
            server.stream()
                    .send(ServerMessage.newBuilder()
                            .setServers(Servers.newBuilder().setHasQuorum(hasQuorum)));
        }
        network.advance(60_000);

        assertThat(server.streams).hasSize(1);
    }

    @Test
    void aClientThatMovesDeregistersAtBothServers() {
        FakeServer a = network.server("a:1");
        FakeServer b = network.server("b:1");
        RosterClient client = network.client("a:1", "b:1");
        FakeServer old = a.streams.isEmpty() ? b : a;
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        old.stream().goAway(1_000);
        network.advance(0);
        assertThat(old.stream().isHalfClosed).isFalse();

        network.answer(client.deregisterInstanceAsync("orders", "10.0.0.7", 1));

        assertThat(a.stream().received(BodyCase.DEREGISTER)).hasSize(1);
        assertThat(b.stream().received(BodyCase.DEREGISTER)).hasSize(1);
        assertThat(old.stream().isHalfClosed).isFalse();
    }

    /** A second deregistration could remove the instance after it has been registered again. */
    @Test
    void aClientThatMovesDeregistersAPersistentInstanceOnlyAtTheNewServer() {
        FakeServer a = network.server("a:1");
        FakeServer b = network.server("b:1");
        RosterClient client = network.client("a:1", "b:1");
        FakeServer old = a.streams.isEmpty() ? b : a;
        FakeServer next = a.streams.isEmpty() ? a : b;
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        old.stream().goAway(1_000);
        network.advance(0);
        Instance persistent = Instance.builder("10.0.0.8", 1).ephemeral(false).build();

        network.answer(client.deregisterInstanceAsync(ServiceName.of("database"), persistent));

        assertThat(old.stream().isHalfClosed).isFalse();
        assertThat(old.stream().received(BodyCase.DEREGISTER)).isEmpty();
        assertThat(next.stream().received(BodyCase.DEREGISTER)).hasSize(1);
    }

    @Test
    void onGoAwayOfTheOnlyServerTheClientReconnectsAfterTheDelay() {
        FakeServer server = network.server("a:1");
        RosterClient client = network.client("a:1");

        server.stream().goAway(1_000);
        network.run();
        server.stream().drop();
        network.advance(999);
        assertThat(server.streams).hasSize(1);
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CONNECTING);

        network.advance(700);
        assertThat(server.streams).hasSize(2);
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CONNECTED);
    }

    @Test
    void reconnectsBackOffIfEachServerSendsGoAway() {
        FakeServer a = network.server("a:1");
        FakeServer b = network.server("b:1");
        network.client("a:1", "b:1");
        for (int step = 0; step < 600; step++) {
            Stream.of(a, b)
                    .flatMap(server -> server.streams.stream())
                    .filter(stream -> !stream.isHalfClosed)
                    .forEach(stream -> stream.goAway(0));
            network.advance(100);
        }

        assertThat(network.tried).hasSizeLessThan(60);
    }

    @Test
    void onGoAwayTheClientKeepsItsStreamUntilAnotherServerIsReachable() {
        FakeServer a = network.server("a:1");
        RosterClient client = network.client("a:1", "b:1");
        network.advance(300);

        a.stream().goAway(0);
        network.advance(10_000);
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CONNECTED);
        network.server("b:1");
        network.advance(10_000);

        assertThat(client.serverStatus().address()).isEqualTo("b:1");
        assertThat(a.streams.get(0).isHalfClosed).isTrue();
    }

    @Test
    void aRepeatedGoAwayIsIgnored() {
        FakeServer a = network.server("a:1");
        FakeServer b = network.server("b:1");
        network.client("a:1", "b:1");
        FakeServer old = a.streams.isEmpty() ? b : a;

        old.stream().goAway(0);
        old.stream().goAway(0);
        network.advance(0);
        network.advance(60_000);

        assertThat(network.tried).hasSize(2);
    }

    @Test
    void closingWithoutAConnectionCompletesAtOnce() {
        RosterClient client = network.client("a:1");

        network.answer(client.disconnect());
        network.advance(60_000);

        assertThat(network.tried).hasSize(1);
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CLOSED);
    }

    @Test
    void closingCompletesAfterATimeoutIfTheServerDoesNotEndTheStream() {
        FakeServer server = network.server("a:1");
        RosterClient client = network.client("a:1");
        server.endsHalfClosedStreams = false;
        CompletableFuture<Void> left = client.disconnect();
        network.run();
        assertThat(left).isNotDone();

        network.advance(Session.LEAVE_TIMEOUT_MS);

        network.answer(left);
        assertThat(network.loop.timers()).isZero();
    }

    @Test
    void callsOverTheLimitOfPendingCallsAreRefused() {
        RosterClient client = network.client("a:1");
        List<CompletableFuture<InstanceList>> waiting = IntStream.range(0, Calls.MAX_PENDING)
                .mapToObj(any -> client.getAllInstancesAsync("orders"))
                .toList();

        RosterException failure = network.failure(client.getAllInstancesAsync("orders"));

        assertThat(failure.code()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        network.advance(TestNetwork.TIMEOUT_MS);
        waiting.forEach(list -> assertThat(network.failure(list).code()).isEqualTo(Code.TIMEOUT));
        assertThat(network.failureOf(client.getAllInstancesAsync("orders"), TestNetwork.TIMEOUT_MS)
                        .code())
                .as("after the pending calls have ended")
                .isEqualTo(Code.TIMEOUT);
    }

    /** On a busy machine the loop may look at a call after the call's timeout. A timeout of the caller would have passed then. */
    @Test
    void onlyTheLoopLimitsTheTimeOfABlockingCall() throws Exception {
        FakeServer server = network.server("a:1");
        RosterClient client = network.client("a:1");
        Thread caller = new Thread(() -> client.registerInstance("orders", "10.0.0.7", 1));
        caller.start();
        while (!Set.of(Thread.State.WAITING, Thread.State.TIMED_WAITING).contains(caller.getState())) {
            Thread.onSpinWait();
        }
        assertThat(caller.getState()).isEqualTo(Thread.State.WAITING);

        network.run();

        caller.join();
        assertThat(server.stream().received(BodyCase.REGISTER)).hasSize(1);
    }

    @Test
    void closingFailsPendingCallsAndHalfClosesTheStream() {
        FakeServer server = network.server("a:1");
        RosterClient client = network.client("a:1");
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        server.answers = message -> message.hasQuery() ? null : FakeServer.ok();
        CompletableFuture<InstanceList> list = client.getAllInstancesAsync("orders");
        network.run();

        network.answer(client.disconnect());

        assertThat(network.failure(list).code()).isEqualTo(Code.CLOSED);
        assertThat(server.stream().isHalfClosed).isTrue();
        assertThat(server.stream().received(BodyCase.DEREGISTER)).hasSize(1);
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CLOSED);
        assertThat(network.failure(client.getAllInstancesAsync("orders")).code())
                .isEqualTo(Code.CLOSED);
        network.advance(60_000);
        assertThat(server.streams).hasSize(1);
        assertThat(network.loop.timers()).isZero();
    }
}
