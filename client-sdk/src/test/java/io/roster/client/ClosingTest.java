// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ClientMessage.BodyCase;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The steps and the time limits of a graceful shutdown. */
final class ClosingTest {
    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = network.server("a:1");
    private final RosterClient client = network.client("a:1");

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void allServicesAreDeregisteredTogetherAndLookupsWorkMeanwhile() {
        for (int port = 1; port <= 6; port++) {
            network.answer(client.registerInstanceAsync("service-" + port % 2, "10.0.0.7", port));
        }
        server.answers = message -> message.hasDeregister() ? null : FakeServer.ok();

        CompletableFuture<Void> closed = client.disconnect();
        network.advance(GracefulShutdown.DEREGISTRATION_TIMEOUT_MS - 1);

        assertThat(server.stream().received(BodyCase.DEREGISTER)).hasSize(2);
        assertThat(network.answer(client.getAllInstancesAsync("payments"))).isEmpty();
        assertThat(network.failure(client.registerInstanceAsync("late", "10.0.0.7", 1))
                        .code())
                .isEqualTo(RosterException.Code.CLOSED);
        assertThat(closed).isNotDone();
        network.advance(1);
        assertThat(closed).isDone();
    }

    @Test
    void aClientThatIsReconnectingDeregistersOnItsNextStream() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        network.stop("a:1");
        CompletableFuture<Void> closed = client.disconnect();
        network.advance(200);

        server.welcome = server.welcome.toBuilder().setResumed(true).build();
        network.start("a:1", server);
        network.advance(2_000);

        assertThat(closed).isDone();
        assertThat(server.stream().received)
                .map(ClientMessage::getBodyCase)
                .containsExactly(BodyCase.HELLO, BodyCase.DEREGISTER, BodyCase.REGISTRATIONS_COMPLETE);
    }

    @Test
    void anOfflineClientDoesNotWait() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        network.stop("a:1");
        network.advance(TestNetwork.TIMEOUT_MS);

        CompletableFuture<Void> closed = client.disconnect();
        network.advance(0);

        assertThat(closed).isDone();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOfflineClientDeregistersAtOnceAtALearnedMemberThatHasLostItsSession(boolean closes) {
        server.welcome =
                server.welcome.toBuilder().addServers("b:1").addServers("c:1").build();
        server.stream().drop();
        network.advanceToReconnect();
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        network.stop("a:1");
        network.advance(60_000);
        FakeServer other = network.server("c:1");

        CompletableFuture<Void> done = stop(closes);
        network.advance(0);

        assertThat(other.streams).hasSize(1);
        assertThat(other.stream().received(BodyCase.DEREGISTER)).hasSize(1);
        network.answer(done);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeregistrationIsRepeatedAtOnceIfItsStreamBreaks(boolean closes) {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        server.answers = message -> message.hasDeregister() ? null : FakeServer.ok();
        CompletableFuture<Void> done = stop(closes);
        network.advance(100);

        server.stream().drop();
        network.advance(0);

        assertThat(server.streams).hasSize(2);
        assertThat(server.stream().received(BodyCase.DEREGISTER)).hasSize(1);
        assertThat(done).isNotDone();
    }

    @Test
    void theDeregistrationOfAnOfflineClientHasItsWholeTimeout() {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        network.stop("a:1");
        network.advance(60_000);

        CompletableFuture<Void> done = stop(false);
        network.advance(TestNetwork.TIMEOUT_MS - 1);
        assertThat(done).isNotDone();
        assertThat(network.failureOf(done, 1).code()).isEqualTo(RosterException.Code.TIMEOUT);

        network.tried.clear();
        network.advance(5_000);
        assertThat(network.tried).as("the client backs off again").hasSizeLessThan(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnconfirmedDeregistrationIsLogged(boolean closes) {
        network.answer(client.registerInstanceAsync("orders", "10.0.0.7", 1));
        server.answers = message -> FakeServer.ok().setUnconfirmed(true);
        Logger log = (Logger) LoggerFactory.getLogger("io.roster.client");
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        log.addAppender(events);
        Level level = log.getLevel();
        log.setLevel(Level.WARN);
        try {
            network.answer(stop(closes));
        } finally {
            log.setLevel(level);
            log.detachAppender(events);
        }

        assertThat(events.list).anyMatch(event -> event.toString().startsWith("[WARN] deregistered from orders"));
    }

    private CompletableFuture<Void> stop(boolean closes) {
        return closes ? client.disconnect() : client.deregisterInstanceAsync("orders", "10.0.0.7", 1);
    }
}
