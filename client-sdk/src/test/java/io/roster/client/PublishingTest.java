// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.RosterException.Code;
import io.roster.client.internal.registration.Registrations;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ClientMessage.BodyCase;
import io.roster.proto.v1.Reply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PublishingTest {
    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = network.server("a:1");
    private final RosterClient client = network.client("a:1");

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void registersAnInstance() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 8080));

        ClientMessage register = server.stream().received(BodyCase.REGISTER).get(0);
        assertThat(register.getRegister().getService().getNamespace()).isEqualTo("public");
        assertThat(register.getRegister().getService().getName()).isEqualTo("orders");
        assertThat(instancesOf(register)).containsExactly(Instance.of("10.0.0.7", 8080));
    }

    @Test
    void registersABatchInOneMessage() {
        List<Instance> batch = List.of(Instance.of("10.0.0.7", 1), Instance.of("10.0.0.7", 2));

        network.answer(client.registerInstancesAsync(ServiceName.of("orders"), batch));

        assertThat(server.stream().received(BodyCase.REGISTER)).hasSize(1);
        assertThat(instancesOf(server.stream().received(BodyCase.REGISTER).get(0)))
                .isEqualTo(batch);
    }

    @Test
    void aReconnectedClientRegistersItsInstancesAgainButNotDeregisteredOnes() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 2));
        network.answer(client.registerInstanceAsync(
                "orders", Instance.builder("10.0.0.7", 1).weight(3).build()));
        network.answer(client.deregisterInstanceAsync("orders", "10.0.0.7", 2));

        reconnect();

        assertThat(server.streams).hasSize(2);
        assertThat(server.stream().received(BodyCase.REGISTER)).hasSize(1);
        assertThat(instancesOf(server.stream().received(BodyCase.REGISTER).get(0)))
                .containsExactly(Instance.builder("10.0.0.7", 1).weight(3).build());
    }

    @Test
    void deregistersItsInstanceInAnySpellingOfTheAddress() {
        List<String> registered = List.of("2001:db8::7", "10.0.0.7", "db-1.example");
        registered.forEach(ip -> network.answer(client.registerInstanceAsync("orders", ip, 1)));

        for (String ip : List.of("[2001:DB8:0::7%eth0]", "::ffff:10.0.0.7", "DB-1.example")) {
            network.answer(client.deregisterInstanceAsync("orders", ip, 1));
        }

        assertThat(server.stream().received(BodyCase.DEREGISTER))
                .map(each -> each.getDeregister().getInstances(0).getIp())
                .isEqualTo(registered);
        reconnect();
        assertThat(server.stream().received(BodyCase.REGISTER)).isEmpty();
    }

    @Test
    void aRefusedRegistrationFailsAndIsNotRepeated() {
        server.answers = message -> message.hasRegister()
                ? FakeServer.refused(Reply.Code.CODE_INVALID_ARGUMENT, "register.instances[0].port")
                : FakeServer.ok();

        RosterException failure = network.failure(client.registerInstanceAsync("orders", "10.0.0.7", -1));

        assertThat(failure.code()).isEqualTo(Code.INVALID_ARGUMENT);
        assertThat(failure.field()).isEqualTo("register.instances[0].port");
        assertThat(failure).hasMessageContaining("orders").hasMessageContaining("refused");
        reconnect();
        assertThat(server.stream().received(BodyCase.REGISTER)).isEmpty();
    }

    @Test
    void anUnansweredRegistrationIsSentAgainAfterAReconnect() {
        server.answers = message -> message.hasRegister() ? null : FakeServer.ok();
        CompletableFuture<Void> registered = client.registerInstanceAsync("orders", "10.0.0.7", 1);
        network.run();
        server.answers = message -> FakeServer.ok();

        reconnect();

        network.answer(registered);
        assertThat(server.stream().received(BodyCase.REGISTER)).hasSize(1);
    }

    @Test
    void aRegistrationThatTimesOutFailsAndIsRepeated() {
        server.answers = message -> message.hasRegister() ? null : FakeServer.ok();
        CompletableFuture<Void> registered = client.registerInstanceAsync("orders", "10.0.0.7", 1);
        network.advance(TestNetwork.TIMEOUT_MS);

        RosterException failure = network.failure(registered);

        assertThat(failure.code()).isEqualTo(Code.TIMEOUT);
        assertThat(failure)
                .hasMessageContaining("registerInstances public/DEFAULT_GROUP/orders")
                .hasMessageContaining("5000 ms")
                .hasMessageContaining("CONNECTED to a:1");
        reconnect();
        assertThat(server.stream().received(BodyCase.REGISTER)).hasSize(1);
    }

    @Test
    void aResumedSessionIsCompleteWhenAllIsRepeated() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        server.welcome =
                server.welcome.toBuilder().setResumed(true).setSessionNumber(2).build();
        server.answers = message ->
                message.hasRegister() ? FakeServer.refused(Reply.Code.CODE_RESOURCE_EXHAUSTED, "") : FakeServer.ok();

        reconnect();
        assertThat(server.stream().received.get(0).getHello().getSessionNumber())
                .isEqualTo(2);
        assertThat(server.stream().received(BodyCase.REGISTRATIONS_COMPLETE)).isEmpty();

        server.answers = message -> FakeServer.ok();
        network.advance(Registrations.RETRY_MAX_MS);
        assertThat(server.stream().received(BodyCase.REGISTRATIONS_COMPLETE)).hasSize(1);
    }

    @Test
    void deregisteringAnUnknownInstanceSucceeds() {
        server.answers = message ->
                message.hasDeregister() ? FakeServer.refused(Reply.Code.CODE_NOT_FOUND, "") : FakeServer.ok();

        network.answer(client.deregisterInstanceAsync("orders", "10.0.0.7", 1));
    }

    @Test
    void aCallRefusedByAStoppingServerIsRepeatedAfterAReconnect() {
        server.answers = message ->
                message.hasRegister() ? FakeServer.refused(Reply.Code.CODE_UNAVAILABLE, "") : FakeServer.ok();
        CompletableFuture<Void> registered = client.registerInstanceAsync("orders", "10.0.0.7", 1);
        network.run();
        server.answers = message -> FakeServer.ok();

        reconnect();

        network.answer(registered);
    }

    @Test
    void anInstanceRefusedAfterAReconnectIsRetriedLaterWithoutBlockingOthers() {
        List<Instance> batch = IntStream.range(0, 150)
                .mapToObj(port -> Instance.of("10.0.0.7", port))
                .toList();
        network.answer(client.registerInstancesAsync(ServiceName.of("orders"), batch));
        Instance bad = Instance.of("10.0.0.7", 120);
        server.answers = message -> instancesOf(message).contains(bad)
                ? FakeServer.refused(Reply.Code.CODE_INVALID_ARGUMENT, "")
                : FakeServer.ok();

        reconnect();
        FakeServer.Stream stream = server.stream();
        int refusals = stream.received(BodyCase.REGISTER).size();
        server.answers = message -> FakeServer.ok();
        network.advance(Registrations.RETRY_MAX_MS);

        assertThat(stream.received(BodyCase.REGISTER)).hasSize(refusals + 1);
        assertThat(instancesOf(stream.received(BodyCase.REGISTER).get(refusals)))
                .containsExactly(bad);
        assertThat(stream.received(BodyCase.REGISTER).stream()
                        .filter(message -> instancesOf(message).contains(Instance.of("10.0.0.7", 121))))
                .as("once in the refused batch and once alone")
                .hasSize(2);
        network.advance(10 * Registrations.RETRY_MAX_MS);
        assertThat(stream.received(BodyCase.REGISTER)).hasSize(refusals + 1);
    }

    @Test
    void refusesAMessageThatIsTooLongForTheStream() {
        Instance huge = Instance.builder("10.0.0.7", 1)
                .metadata("text", "x".repeat(Session.MAX_OUTBOUND_BYTES))
                .build();

        RosterException failure = network.failure(client.registerInstanceAsync("orders", huge));

        assertThat(failure.code()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertThat(failure).hasMessageContaining("the limit is 4194304");
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        assertThat(server.streams).hasSize(1);
    }

    @Test
    void refusesInstancesOverItsLimit() {
        List<Instance> batch = IntStream.range(0, Registrations.MAX_INSTANCES + 1)
                .mapToObj(port -> Instance.of("10.0.0.7", port))
                .toList();

        RosterException failure = network.failure(client.registerInstancesAsync(ServiceName.of("orders"), batch));

        assertThat(failure.code()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertThat(server.stream().received(BodyCase.REGISTER)).isEmpty();
    }

    private void reconnect() {
        server.stream().drop();
        network.run();
        network.advanceToReconnect();
    }

    private static List<Instance> instancesOf(ClientMessage message) {
        return message.getRegister().getInstancesList().stream()
                .map(ProtoMapper::instance)
                .toList();
    }
}
