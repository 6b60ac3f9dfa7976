// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ClientMessage.BodyCase;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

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
                .containsExactly(BodyCase.HELLO, BodyCase.DEREGISTER);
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
}
