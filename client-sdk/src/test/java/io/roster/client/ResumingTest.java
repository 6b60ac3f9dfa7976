// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.client.internal.session.Connector;
import io.roster.proto.v1.ClientMessage.BodyCase;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Reply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client that reconnects within its grace period resumes its session. */
final class ResumingTest {
    private static final ByteString SESSION = ByteString.copyFromUtf8("0123456789abcdef");

    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = network.server("a:1");

    private final RosterClient client = connect();

    private RosterClient connect() {
        server.welcome = server.welcome.toBuilder()
                .setSession(SESSION)
                .setGracePeriodMs(5_000)
                .build();
        return network.client("a:1");
    }

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void requestsTheConfiguredGracePeriod() {
        assertThat(hello().getGracePeriodMs()).isEqualTo(5_000);
        assertThat(hello().getSession()).isEqualTo(ByteString.EMPTY);
        network.client(builder -> builder.gracePeriod(Duration.ZERO), "a:1");
        assertThat(hello().getGracePeriodMs()).isZero();
    }

    @Test
    void sendsTheIdOfTheBrokenSession() {
        reconnect(true);
        assertThat(hello().getSession()).isEqualTo(SESSION);
        reconnect(false);
        assertThat(hello().getSession()).isEqualTo(SESSION);
    }

    @Test
    void continuesItsSessionAtAnotherServer() {
        FakeServer one = network.server("b:1");
        FakeServer other = network.server("c:1");
        one.welcome = server.welcome;
        other.welcome = server.welcome;
        network.client("b:1", "c:1");
        FakeServer first = one.streams.isEmpty() ? other : one;
        FakeServer second = one.streams.isEmpty() ? one : other;
        first.stream().drop();
        network.run();
        network.advanceToReconnect();
        Hello hello = second.stream().received.get(0).getHello();
        assertThat(hello.getSession()).isEqualTo(SESSION);
        assertThat(hello.getWasConnected()).isTrue();
    }

    @Test
    void onGoAwayTheClientNamesTheServerThatItIsLeaving() {
        server.stream().goAway(0);
        network.run();
        network.advanceToReconnect();

        assertThat(hello().getSession()).isEqualTo(SESSION);
        assertThat(hello().getLeavingServerId()).isEqualTo(server.welcome.getServerId());
        assertThat(server.streams.get(0).isHalfClosed).isFalse();
    }

    @Test
    void aResumedSessionRegistersItsInstancesAgain() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        reconnect(true);
        assertThat(server.stream().received(BodyCase.REGISTER)).hasSize(1);
        assertThat(server.stream().received(BodyCase.DEREGISTER)).isEmpty();
    }

    @Test
    void anInstanceDeregisteredWithoutAConnectionIsDeregisteredAfterTheReconnect() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        disconnect();
        var unanswered = client.deregisterInstanceAsync("orders", "10.0.0.7", 1);
        network.failureOf(unanswered, TestNetwork.TIMEOUT_MS);
        restartServer(true);
        assertThat(server.stream().received(BodyCase.DEREGISTER))
                .singleElement()
                .satisfies(message -> assertThat(
                                message.getDeregister().getInstances(0).getIp())
                        .isEqualTo("10.0.0.7"));
        assertThat(server.stream().received(BodyCase.REGISTER)).isEmpty();
        reconnect(true);
        assertThat(server.stream().received(BodyCase.DEREGISTER))
                .as("deregistrations after the first")
                .isEmpty();
    }

    @Test
    void anUnansweredDeregistrationIsRepeatedAfterTheReconnect() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        server.answers = message -> message.hasDeregister() ? null : FakeServer.ok();
        network.failureOf(client.deregisterInstanceAsync("orders", "10.0.0.7", 1), TestNetwork.TIMEOUT_MS);
        server.answers = message -> FakeServer.ok();
        reconnect(true);
        assertThat(server.stream().received(BodyCase.DEREGISTER)).hasSize(1);
    }

    @Test
    void aCancelledRegistrationIsDeregisteredAfterTheReconnect() {
        server.answers = message -> message.hasRegister() ? null : FakeServer.ok();
        var cancelled = client.registerInstanceAsync("orders", "10.0.0.7", 1);
        network.run();
        cancelled.cancel(false);
        network.run();
        server.answers = message -> FakeServer.ok();
        reconnect(true);
        assertThat(server.stream().received(BodyCase.DEREGISTER)).hasSize(1);
    }

    @Test
    void aPendingRegistrationIsRepeatedAfterTheReconnect() {
        server.answers = message -> message.hasRegister() ? null : FakeServer.ok();
        var waiting = client.registerInstanceAsync("orders", "10.0.0.7", 1);
        network.run();
        server.answers = message -> FakeServer.ok();
        reconnect(true);
        network.answer(waiting);
        assertThat(server.stream().received(BodyCase.DEREGISTER)).isEmpty();
        assertThat(server.stream().received(BodyCase.REGISTER)).hasSize(1);
        reconnect(true);
        assertThat(server.stream().received(BodyCase.DEREGISTER)).isEmpty();
        assertThat(server.stream().received(BodyCase.REGISTER)).hasSize(1);
    }

    @Test
    void aPendingReplacementIsNotUndoneByTheRestore() {
        replaceWithoutAnswer();
        server.answers = message -> FakeServer.ok();
        reconnect(true);
        assertThat(registeredWeights()).containsExactly(2.0);
        reconnect(true);
        assertThat(registeredWeights()).containsExactly(2.0);
    }

    @Test
    void aReplacementRefusedAfterTheReconnectRestoresTheInstanceBefore() {
        replaceWithoutAnswer();
        server.answers = message ->
                message.getRegister().getInstancesList().stream().anyMatch(instance -> instance.getWeight() == 2)
                        ? FakeServer.refused(Reply.Code.CODE_RESOURCE_EXHAUSTED, "")
                        : FakeServer.ok();
        reconnect(true);
        assertThat(registeredWeights()).containsExactly(2.0, 1.0);
    }

    @Test
    void aNewSessionReceivesTheInstanceBeforeAtOnce() {
        replaceWithoutAnswer();
        server.answers = message -> FakeServer.ok();
        reconnect(false);
        assertThat(registeredWeights()).containsExactly(1.0, 2.0);
    }

    /** Registers an instance with weight 1, and then with weight 2, which the server does not answer. */
    private void replaceWithoutAnswer() {
        Instance.Builder instance = Instance.builder("10.0.0.7", 1);
        network.answer(client.registerInstanceAsync("orders", instance.weight(1).build()));
        server.answers = message -> message.hasRegister() ? null : FakeServer.ok();
        var unused = client.registerInstanceAsync("orders", instance.weight(2).build());
        network.run();
    }

    private List<Double> registeredWeights() {
        return server.stream().received(BodyCase.REGISTER).stream()
                .flatMap(message -> message.getRegister().getInstancesList().stream())
                .map(io.roster.proto.v1.Instance::getWeight)
                .toList();
    }

    @Test
    void aRepeatedRegistrationThatIsRefusedIsDeregistered() {
        server.answers = message -> message.hasRegister() ? null : FakeServer.ok();
        var waiting = client.registerInstanceAsync("orders", "10.0.0.7", 1);
        network.run();
        server.answers = message -> message.hasRegister()
                ? Reply.newBuilder().setCode(Reply.Code.CODE_RESOURCE_EXHAUSTED)
                : FakeServer.ok();
        reconnect(true);
        network.failure(waiting);
        assertThat(server.stream().received(BodyCase.DEREGISTER)).hasSize(1);
        reconnect(true);
        assertThat(server.stream().received(BodyCase.DEREGISTER))
                .as("deregistrations after the first")
                .isEmpty();
    }

    @Test
    void aNewSessionNeedsNoDeregistration() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        disconnect();
        network.failureOf(client.deregisterInstanceAsync("orders", "10.0.0.7", 1), TestNetwork.TIMEOUT_MS);
        restartServer(false);
        assertThat(server.stream().received(BodyCase.DEREGISTER)).isEmpty();
    }

    @Test
    void anInstanceWithHeartbeatsIsDeregisteredEvenInANewSession() {
        RosterClient beating = network.client(RosterClientBuilder::heartbeats, "a:1");
        network.answer(beating.registerInstanceAsync("orders", "10.0.0.7", 1));
        disconnect();
        network.failureOf(beating.deregisterInstanceAsync("orders", "10.0.0.7", 1), TestNetwork.TIMEOUT_MS);
        restartServer(false);
        assertThat(server.streams.stream().flatMap(stream -> stream.received(BodyCase.DEREGISTER).stream()))
                .hasSize(1);
    }

    @Test
    void anInstanceRegisteredAgainIsNotDeregistered() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        server.answers = message -> message.hasDeregister() ? null : FakeServer.ok();
        network.failureOf(client.deregisterInstanceAsync("orders", "10.0.0.7", 1), TestNetwork.TIMEOUT_MS);
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        server.answers = message -> FakeServer.ok();
        reconnect(true);
        assertThat(server.stream().received(BodyCase.DEREGISTER)).isEmpty();
        assertThat(server.stream().received(BodyCase.REGISTER)).hasSize(1);
    }

    private Hello hello() {
        return server.stream().received.get(0).getHello();
    }

    private void reconnect(boolean resumed) {
        disconnect();
        restartServer(resumed);
    }

    private void disconnect() {
        network.stop("a:1");
        network.run();
    }

    private void restartServer(boolean resumed) {
        server.welcome = server.welcome.toBuilder().setResumed(resumed).build();
        network.start("a:1", server);
        network.advance(2 * Connector.RECONNECT_MAX_MS);
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CONNECTED);
    }
}
