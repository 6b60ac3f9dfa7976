// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.RosterException.Code;
import io.roster.client.internal.session.Connector;
import io.roster.proto.v1.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An application subscribes before its server has started. */
final class SubscribeOfflineTest {
    private static final Instance A = Instance.of("10.0.0.1", 80);

    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = new FakeServer();
    private final FakeConfigs configs = new FakeConfigs();
    private final List<Instance> instances = new ArrayList<>();
    private final List<String> contents = new ArrayList<>();

    @AfterEach
    void end() {
        network.close();
    }

    @Test
    void aSubscriptionThatHasThrownHasNoEffect() {
        RosterClient client = network.client(RosterClientBuilder::startOffline, "a:1");
        var service = subscribe(client);
        var config = watch(client);
        network.advance(TestNetwork.TIMEOUT_MS);
        assertThat(network.failure(service).code()).isEqualTo(Code.TIMEOUT);
        assertThat(network.failure(config).code()).isEqualTo(Code.TIMEOUT);

        startServer();

        assertThat(instances).isEmpty();
        assertThat(contents).isEmpty();
    }

    @Test
    void subscriptionsDeliverWhenAServerAppears() {
        RosterClient client = network.client(RosterClientBuilder::subscribeOffline, "a:1");
        var service = subscribe(client);
        var config = watch(client);
        network.advance(TestNetwork.TIMEOUT_MS);
        network.answer(service);
        network.answer(config);

        startServer();

        assertThat(instances).containsExactly(A);
        assertThat(contents).containsExactly("1");
    }

    @Test
    void aClientThatStartsOfflineDoesNotWait() {
        RosterClient client =
                network.client(builder -> builder.subscribeOffline().startOffline(), "a:1");
        network.answer(subscribe(client));
        network.answer(watch(client));

        startServer();

        assertThat(instances).containsExactly(A);
        assertThat(contents).containsExactly("1");
    }

    @Test
    void aSubscriptionIsRepeatedAtAServerThatWasUnavailable() {
        startServer();
        RosterClient client = network.client(RosterClientBuilder::subscribeOffline, "a:1");
        server.answers = message -> FakeServer.refused(Reply.Code.CODE_UNAVAILABLE, "");
        var service = subscribe(client);
        network.advance(TestNetwork.TIMEOUT_MS);
        network.answer(service);

        server.answers = message -> FakeServer.ok();
        network.advance(TestNetwork.TIMEOUT_MS);

        assertThat(instances).containsExactly(A);
    }

    @Test
    void rejectedCredentialsStillFailTheCall() {
        server.answers = message -> FakeServer.refused(Reply.Code.CODE_UNAUTHENTICATED, "");
        startServer();
        RosterClient client = network.client(RosterClientBuilder::subscribeOffline, "a:1");
        var service = subscribe(client);
        var config = watch(client);
        network.advance(TestNetwork.TIMEOUT_MS);

        assertThat(network.failure(service).code()).isEqualTo(Code.TIMEOUT);
        assertThat(network.failure(config).code()).isEqualTo(Code.TIMEOUT);
    }

    private CompletableFuture<Void> subscribe(RosterClient client) {
        return client.subscribeAsync("pay", event -> instances.addAll(event.instances()));
    }

    private CompletableFuture<Void> watch(RosterClient client) {
        return client.asyncConfigs()
                .subscribeAsync(
                        "limits", config -> contents.add(config.orElseThrow().content()));
    }

    private void startServer() {
        server.list("pay", 1, A);
        network.start("a:1", server.bindService(), configs.bindService());
        network.advance(2 * Connector.RECONNECT_MAX_MS);
    }
}
