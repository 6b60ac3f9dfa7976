// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One user that listens to very much is refused, and the others are not. */
@Timeout(60)
class ListeningMemoryTest {

    private static final String LISTENERS = "type.googleapis.com/envoy.config.listener.v3.Listener";

    /** Half of it is for all clients that listen, and a quarter for one user. */
    private static final int HELD_BYTES = 400_000;

    /** Enough to use a quarter up. */
    private static final int MANY = 500;

    private final SecuredServer server;
    private final HttpClient http = HttpClient.newHttpClient();

    ListeningMemoryTest(@TempDir Path folder) throws IOException {
        server = new SecuredServer(folder, Map.of(Setting.MAX_HELD_BYTES, HELD_BYTES, Setting.DURABLE, true));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void longPolls() throws Exception {
        var first = poll(server.reader, "a", 100);
        HttpResponse<String> refused = poll(server.reader, "b", MANY).get();

        assertThat(refused.statusCode()).isEqualTo(503);
        assertThat(refused.headers().firstValue("Retry-After")).contains("1");
        assertThat(refused.body()).contains("bytes of names that clients listen to of reader", "raise max-held-bytes");
        var other = poll(server.operator, "a", 50);
        publish("a7");
        assertThat(first.get().body()).isEqualTo("a7%02DEFAULT_GROUP%01");
        assertThat(other.get().body()).isEqualTo("a7%02DEFAULT_GROUP%01");
    }

    @Test
    void operatorsSeeWhoUsesTheMemory() {
        publish("a7");

        ServerSummary shown = OperatorGrpc.newBlockingStub(server.as(server.operator))
                .getServer(GetServerRequest.getDefaultInstance());

        assertThat(shown.getConfigBytes()).isBetween(100L, 1_000L);
        assertThat(shown.getListeningBytes()).isZero();
        assertThat(shown.getLimitsMap()).containsEntry("max-held-bytes", String.valueOf(HELD_BYTES));
        assertThat(shown.getPrincipalsList()).anySatisfy(principal -> {
            assertThat(principal.getName()).isEqualTo("operator");
            assertThat(principal.getHeldBytes()).isEqualTo(shown.getConfigBytes());
        });
    }

    @Test
    void pollsThatHaveEndedLeaveRoomForOthers() throws Exception {
        for (int i = 0; i < 10; i++) {
            var poll = poll(server.reader, "round" + i + '-', 100);
            publish("round" + i + "-1");
            assertThat(poll.get().statusCode()).isEqualTo(200);
        }
    }

    @Test
    void anAccountAtItsLimitLeavesTheEndedPollsOfOthersAlone() throws Exception {
        var ended = poll(server.operator, "a", 1);
        eventually(() -> listeningBytes() > 0);
        publish("a0");
        assertThat(ended.get().statusCode()).isEqualTo(200);
        long before = listeningBytes();

        assertThat(poll(server.reader, "b", MANY).get().statusCode()).isEqualTo(503);

        assertThat(listeningBytes()).isEqualTo(before).isPositive();
    }

    private long listeningBytes() {
        return OperatorGrpc.newBlockingStub(server.as(server.operator))
                .getServer(GetServerRequest.getDefaultInstance())
                .getListeningBytes();
    }

    @Test
    void resourcesOfXds() throws Exception {
        assertThat(discover(server.reader, MANY).end().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);

        assertThat(discover(server.reader, 10).next().getTypeUrl()).isEqualTo(LISTENERS);
        assertThat(discover(server.operator, 100).next().getTypeUrl()).isEqualTo(LISTENERS);
    }

    private ReceivedStream<DiscoveryResponse> discover(ApiToken token, int names) {
        ReceivedStream<DiscoveryResponse> responses = new ReceivedStream<>();
        StreamObserver<DiscoveryRequest> stream =
                AggregatedDiscoveryServiceGrpc.newStub(server.as(token)).streamAggregatedResources(responses);
        DiscoveryRequest.Builder request = DiscoveryRequest.newBuilder().setTypeUrl(LISTENERS);
        IntStream.range(0, names).forEach(i -> request.addResourceNames("service-" + i + "x".repeat(100)));
        stream.onNext(request.build());
        return responses;
    }

    @Test
    void watches() throws Exception {
        assertThat(watch(server.reader, MANY).end().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);

        assertThat(watch(server.reader, 10).next()).isNotNull();
        assertThat(watch(server.operator, 100).next()).isNotNull();
    }

    private ReceivedStream<ConfigEvent> watch(ApiToken token, int names) {
        ReceivedStream<ConfigEvent> events = new ReceivedStream<>();
        WatchConfigsRequest.Builder request = WatchConfigsRequest.newBuilder();
        IntStream.range(0, names)
                .forEach(i -> request.addSelectors(ConfigSelector.newBuilder().setDataId("c" + i + "x".repeat(100))));
        ConfigGrpc.newStub(server.as(token)).watch(request.build(), events);
        return events;
    }

    private void publish(String dataId) {
        var unused = ConfigGrpc.newBlockingStub(server.as(server.operator))
                .publish(PublishConfigRequest.newBuilder()
                        .setKey(ConfigKey.newBuilder().setDataId(dataId))
                        .setContent("any")
                        .build());
    }

    @Test
    void headersOfPolls() {
        CompletableFuture<?>[] polls = IntStream.range(0, 12)
                .mapToObj(i -> poll(server.reader, "a", 1, "x".repeat(8_000))
                        .thenAccept(answer -> assertThat(answer.statusCode()).isEqualTo(503)))
                .toArray(CompletableFuture<?>[]::new);

        assertThat(CompletableFuture.anyOf(polls)).succeedsWithin(Duration.ofSeconds(20));
    }

    private CompletableFuture<HttpResponse<String>> poll(ApiToken token, String prefix, int configs) {
        return poll(token, prefix, configs, "none");
    }

    private CompletableFuture<HttpResponse<String>> poll(ApiToken token, String prefix, int configs, String header) {
        String names = IntStream.range(0, configs)
                .mapToObj(i -> prefix + i + "%02DEFAULT_GROUP%02%01")
                .collect(Collectors.joining());
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.port() + "/nacos/v1/cs/configs/listener"))
                .header("Authorization", "Bearer " + token.secret())
                .header("Content-Type", "application/x-www-form-urlencoded")
                .header("Long-Pulling-Timeout", "30000")
                .header("X-Other", header)
                .POST(HttpRequest.BodyPublishers.ofString("Listening-Configs=" + names))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }
}
