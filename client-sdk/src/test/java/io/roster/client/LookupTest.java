// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ClientMessage.BodyCase;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LookupTest {
    private static final Instance A = Instance.of("10.0.0.1", 80);
    private static final Instance SICK =
            Instance.builder("10.0.0.2", 80).healthy(false).build();
    private static final Instance IDLE =
            Instance.builder("10.0.0.3", 80).weight(0).build();

    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = network.server("a:1");
    private final RosterClient client = network.client("a:1");

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void queriesTheServerForAServiceWithoutASubscription() {
        server.list("orders", 1, A, SICK, IDLE);
        server.answers = message -> message.hasQuery()
                ? FakeServer.ok()
                        .setSnapshot(server.snapshotOf(
                                message.getQuery().getService().getName(), View.ALL))
                : FakeServer.ok();

        assertThat(network.answer(client.getAllInstancesAsync("orders"))).containsExactly(A, SICK, IDLE);
        assertThat(network.answer(client.selectInstancesAsync("orders", true))).containsExactly(A);
        assertThat(network.answer(client.selectInstancesAsync("orders", false))).containsExactly(SICK);
        assertThat(network.answer(client.selectOneHealthyInstanceAsync("orders")))
                .contains(A);
        assertThat(network.answer(client.selectOneHealthyInstanceAsync("no-such-service")))
                .isEmpty();
        assertThat(server.stream().received(BodyCase.QUERY)).hasSize(5);
    }

    @Test
    void listsTheServicesOfAllPages() {
        IntStream.range(0, 2_500).forEach(i -> server.list("orders-%04d".formatted(i), 1));
        server.list("payments", 1);

        List<ServiceName> services = network.answer(client.getServicesAsync("orders-"));

        assertThat(services).hasSize(2_500).contains(ServiceName.of("public", "g", "orders-2499"));
    }

    @Test
    void listsTheServicesOfOnePage() {
        IntStream.range(0, 5).forEach(i -> server.list("orders-" + i, 1));

        ServicePage first = network.answer(client.getServicesAsync("", 3, ""));
        ServicePage second = network.answer(client.getServicesAsync("", 3, String.valueOf(first.nextPageToken())));

        assertThat(first.services()).hasSize(3);
        assertThat(second.services()).hasSize(2);
        assertThat(second.nextPageToken()).isNull();
    }

    @Test
    void repeatsACallThatTheServerCannotAnswerNow() {
        server.list("orders", 1);
        server.isUnavailable = true;
        CompletableFuture<List<ServiceName>> services = client.getServicesAsync("");
        network.run();

        server.isUnavailable = false;
        network.advance(2_000);

        assertThat(network.answer(services)).hasSize(1);
    }

    @Test
    void aTimeoutSaysWhyTheLastAttemptFailed() {
        server.isUnavailable = true;

        assertThat(network.failureOf(client.getServicesAsync(""), 60_000))
                .hasMessageEndingWith("the last attempt failed: not now");
    }
}
