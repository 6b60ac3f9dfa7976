// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.roster.proto.v1.ClientMessage.BodyCase;
import io.roster.proto.v1.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads that a server rejects with a delay for the next attempt. */
final class BusyServerTest {

    private static final Instance A = Instance.of("10.0.0.1", 80);

    private final TestNetwork network = new TestNetwork();
    private final FakeServer server = new FakeServer();
    private final FakeConfigs configs = new FakeConfigs();
    private RosterClient client;

    @BeforeEach
    void start() {
        server.list("orders", 1, A);
        network.start("a:1", server.bindService(), configs.bindService());
        client = network.client("a:1");
    }

    @AfterEach
    void end() {
        network.close();
    }

    private static Exception busy(long retryAfterMs) {
        Metadata trailers = new Metadata();
        trailers.put(
                Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER),
                Long.toString(retryAfterMs));
        return Status.RESOURCE_EXHAUSTED.withDescription("max-unread-bytes").asException(trailers);
    }

    private void rejectAll(long retryAfterMs) {
        server.answers = message ->
                FakeServer.refused(Reply.Code.CODE_RESOURCE_EXHAUSTED, "").setRetryAfterMs(retryAfterMs);
    }

    @Test
    void aConfigurationIsReadAgainAfterTheDelay() {
        CompletableFuture<Optional<Config>> read = client.asyncConfigs().getAsync("a.yaml");
        network.run();
        configs.reads.removeLast().onError(busy(1_000));
        network.advance(999);
        assertThat(configs.reads).isEmpty();

        network.advance(501);
        configs.answerRead(7);
        assertThat(network.answer(read)).map(Config::content).contains("7");
    }

    @Test
    void aLookupAndASubscriptionAreSentAgain() {
        rejectAll(1_000);
        CompletableFuture<InstanceList> lookup = client.getAllInstancesAsync("orders");
        CompletableFuture<Void> subscription = client.subscribeAsync("payments", event -> {});
        network.run();
        server.answers = message -> FakeServer.ok().setSnapshot(server.snapshotOf("orders", View.ALL));
        network.advance(1_500);

        assertThat(network.answer(lookup)).containsExactly(A);
        network.answer(subscription);
        assertThat(client.getSubscribedServices()).hasSize(1);
    }

    @Test
    void aSubscriptionWaitsForALargeContent() {
        configs.sendsContent = false;
        List<String> contents = new ArrayList<>();
        CompletableFuture<Void> subscription = client.asyncConfigs()
                .subscribeAsync(
                        "a.yaml", config -> contents.add(config.orElseThrow().content()));
        network.run();
        configs.reads.removeLast().onError(busy(1_000));
        network.advance(1_500);
        configs.answerRead(1);

        network.answer(subscription);
        assertThat(contents).containsExactly("1");
    }

    @Test
    void atTheTimeoutTheReadFailsWithTheRejection() {
        rejectAll(1_000);

        assertThat(network.failureOf(client.getAllInstancesAsync("orders"), TestNetwork.TIMEOUT_MS)
                        .code())
                .isEqualTo(RosterException.Code.RESOURCE_EXHAUSTED);
        assertThat(server.stream().received(BodyCase.QUERY)).hasSizeBetween(4, 6);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, TestNetwork.TIMEOUT_MS})
    void withoutAUsableDelayTheReadFailsAtOnce(long retryAfterMs) {
        rejectAll(retryAfterMs);

        assertThat(network.failure(client.getAllInstancesAsync("orders")).code())
                .isEqualTo(RosterException.Code.RESOURCE_EXHAUSTED);
    }
}
