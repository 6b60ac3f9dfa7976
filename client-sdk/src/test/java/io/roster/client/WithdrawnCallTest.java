// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.RosterException.Code;
import io.roster.client.internal.registration.Registrations;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ClientMessage.BodyCase;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A registration that times out goes on. Cancelled calls have no lasting effect, even if the server carries them out later. */
final class WithdrawnCallTest {
    private static final Instance LIGHT = Instance.of("10.0.0.7", 1);
    private static final Instance HEAVY =
            Instance.builder("10.0.0.7", 1).weight(3).build();

    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = network.server("a:1");
    private final RosterClient client = network.client("a:1");
    private final List<ClientMessage> unanswered = new ArrayList<>();

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void aRegistrationThatIsAnsweredAfterItsTimeoutStays() {
        pause();
        RosterException failure = network.failureOf(register(LIGHT), TestNetwork.TIMEOUT_MS);
        assertThat(failure.code()).isEqualTo(Code.TIMEOUT);
        assertThat(failure)
                .hasMessageContaining(
                        "registers as soon as a server responds. To cancel that, call deregisterInstance");

        resume();

        assertThat(registered()).containsExactly(LIGHT);
        assertThat(deregistrations()).isEmpty();
        reconnect();
        assertThat(registered()).containsExactly(LIGHT);
    }

    @Test
    void aDeregistrationWithdrawsARegistrationThatHasTimedOut() {
        pause();
        network.failureOf(register(LIGHT), TestNetwork.TIMEOUT_MS);
        network.failureOf(client.deregisterInstanceAsync("orders", "10.0.0.7", 1), TestNetwork.TIMEOUT_MS);

        resume();
        reconnect();

        assertThat(registered()).isEmpty();
    }

    @Test
    void anAnswerThatArrivesWhileTheClientIsBusyIsInTime() {
        pause();
        CompletableFuture<Void> registered = register(LIGHT);
        network.run();
        network.loop.stall(TestNetwork.TIMEOUT_MS);

        resume();

        network.answer(registered);
        assertThat(deregistrations()).isEmpty();
    }

    @Test
    void aChangeThatIsRefusedAfterItsTimeoutIsReplacedByTheConfirmedInstance() {
        network.answer(register(LIGHT));
        pause();
        network.failureOf(register(HEAVY), TestNetwork.TIMEOUT_MS);
        server.answers = message -> message.getRegister().getInstancesList().contains(ProtoMapper.message(HEAVY))
                ? FakeServer.refused(Reply.Code.CODE_RESOURCE_EXHAUSTED, "")
                : FakeServer.ok();

        reconnect();
        network.advance(10 * Registrations.RETRY_MAX_MS);

        assertThat(registered()).containsExactly(HEAVY, LIGHT);
    }

    @Test
    void theLateAnswerOfATimedOutRegistrationDoesNotUndoTheSecondAttempt() {
        pause();
        network.failureOf(register(LIGHT), TestNetwork.TIMEOUT_MS);
        CompletableFuture<Void> second = register(LIGHT);
        network.run();

        resume();

        network.answer(second);
        assertThat(registered()).containsExactly(LIGHT, LIGHT);
        assertThat(deregistrations()).isEmpty();
    }

    @Test
    void aCancelledRegistrationIsDeregistered() {
        pause();
        CompletableFuture<Void> registered = register(LIGHT);
        network.run();
        registered.cancel(false);
        network.run();

        resume();

        assertThat(deregistrations()).hasSize(1);
        reconnect();
        assertThat(registered()).isEmpty();
    }

    @Test
    void aRegistrationThatIsCancelledWhileItsAnswerArrivesIsUndone() {
        network.answer(register(LIGHT));
        List<CompletableFuture<Void>> cancelled = new ArrayList<>();
        // The loop runs this task before it handles the answer, and the cancellation after it.
        server.answers = message -> {
            network.loop.execute(() -> cancelled.forEach(call -> call.cancel(false)));
            return FakeServer.ok();
        };

        cancelled.add(register(HEAVY));
        cancelled.add(register(Instance.of("10.0.0.7", 2)));
        network.run();

        assertThat(registered()).containsExactly(LIGHT, HEAVY, Instance.of("10.0.0.7", 2), LIGHT);
        assertThat(deregistrations()).hasSize(1);
        reconnect();
        assertThat(registered()).containsExactly(LIGHT);
    }

    @Test
    void theListenerOfACancelledSubscriptionReceivesNoEvents() {
        List<ServiceEvent> events = new ArrayList<>();
        pause();
        CompletableFuture<Void> subscribed = client.subscribeAsync("orders", events::add);
        network.run();
        subscribed.cancel(false);
        network.run();

        resume();

        assertThat(events).isEmpty();
        assertThat(client.getSubscribedServices()).isEmpty();
        assertThat(server.stream().received(BodyCase.UNSUBSCRIBE)).hasSize(1);
    }

    @Test
    void aSubscriptionThatIsCancelledWhileItsAnswerArrivesIsEnded() {
        List<CompletableFuture<Void>> cancelled = new ArrayList<>();
        server.answers = message -> {
            network.loop.execute(() -> cancelled.forEach(call -> call.cancel(false)));
            return FakeServer.ok();
        };

        cancelled.add(client.subscribeAsync("orders", event -> {}));
        network.run();

        assertThat(client.getSubscribedServices()).isEmpty();
        assertThat(server.stream().received(BodyCase.UNSUBSCRIBE)).hasSize(1);
    }

    private CompletableFuture<Void> register(Instance instance) {
        return client.registerInstanceAsync("orders", instance);
    }

    /** Makes the server receive messages without an answer, as a process that is stopped. */
    private void pause() {
        server.answers = message -> {
            unanswered.add(message);
            return null;
        };
    }

    /** Makes the server answer what it has received, and all that follows. */
    private void resume() {
        server.answers = message -> FakeServer.ok();
        for (ClientMessage message : unanswered) {
            server.stream()
                    .send(ServerMessage.newBuilder().setReply(FakeServer.ok().setRequestId(message.getRequestId())));
        }
        network.run();
    }

    private void reconnect() {
        server.stream().drop();
        network.run();
        network.advanceToReconnect();
        assertThat(server.streams).hasSize(2);
    }

    private List<ClientMessage> deregistrations() {
        return server.stream().received(BodyCase.DEREGISTER);
    }

    private List<Instance> registered() {
        return server.stream().received(BodyCase.REGISTER).stream()
                .flatMap(message -> message.getRegister().getInstancesList().stream())
                .map(ProtoMapper::instance)
                .toList();
    }
}
