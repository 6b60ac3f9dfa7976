// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Seed;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosPayload;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.proto.xds.Node;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server with a heap of 256 MB, and two users who make it hold as much as it accepts, in each way that there is. It refuses them,
 * serves everybody else, and starts again with what it has stored.
 */
@Tag("memory")
class HeldMemoryIT {

    private static final JsonMapper JSON = new JsonMapper();
    private static final String LISTENERS = "type.googleapis.com/envoy.config.listener.v3.Listener";
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** How often a user goes on after a refusal. */
    private static final int AFTER_REFUSAL = 20;

    /** More than the server has room for, in each way. */
    private static final int MAX_ATTEMPTS = 2_000;

    private static final String OTHER = "other";

    /** Ways to make the server hold something. */
    private enum Kind {
        ATTRIBUTES,
        RULES,
        POLLS,
        LISTENERS,
        WATCHES,
        RESOURCES
    }

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<CompletableFuture<?>> polls = new ArrayList<>();
    private final Random random;
    private final Path users;
    private RosterProcess server;

    HeldMemoryIT(@TempDir Path folder) throws Exception {
        long seed = Seed.VALUE;
        System.out.println("HeldMemoryIT: -Droster.seed=" + seed);
        random = new Random(seed);
        users = Files.writeString(folder.resolve("users.json"), users());
        server = RosterProcess.start("--users", users.toString());
    }

    @AfterEach
    void stop() {
        hangUp();
        server.close();
    }

    @Test
    void whoeverFillsItIsRefusedAndTheOthersAreServed() throws Exception {
        List<Kind> order = new ArrayList<>(List.of(Kind.values()));
        Collections.shuffle(order, random);
        for (Kind kind : order) {
            for (String user : greedy(kind)) {
                int accepted = fill(user, kind);
                System.out.println(user + ": " + accepted + " accepted");
                assertThat(accepted).as(user).isPositive();
                serveOthers(user);
            }
            hangUp();
        }
        for (int i = 0; i < 15; i++) {
            // The names of these clients are cut.
            assertThat(discoverAs("n".repeat(10 << 20), i)).isTrue();
            assertThat(registerFor("a".repeat(10 << 20), i)).isEqualTo(200);
        }
        serveOthers("names of clients");

        int port = server.port();
        server.kill();
        server = RosterProcess.startOn(port, "--users", users.toString());

        serveOthers("a restart");
        assertThat(attempt(Kind.ATTRIBUTES, greedy(Kind.ATTRIBUTES).get(0), MAX_ATTEMPTS))
                .isFalse();
    }

    /** The users who fill the server in one way. */
    private static List<String> greedy(Kind kind) {
        return List.of(kind + "-1", kind + "-2");
    }

    /** Makes the server hold something; returns whether it has accepted that. */
    private boolean attempt(Kind kind, String user, int number) throws Exception {
        return switch (kind) {
            case ATTRIBUTES -> publishSchema(user, number);
            case RULES -> publishRule(user, number);
            case POLLS -> poll(user, number);
            case LISTENERS -> listen(user, number);
            case WATCHES -> watch(user, number);
            case RESOURCES -> discover(user, number);
        };
    }

    private int fill(String user, Kind kind) throws Exception {
        int accepted = 0;
        int refused = 0;
        for (int i = 0; i < MAX_ATTEMPTS && refused < AFTER_REFUSAL; i++) {
            if (attempt(kind, user, i)) {
                accepted++;
            } else {
                refused++;
            }
        }
        assertThat(refused).as("refusals of %s after %s", user, accepted).isEqualTo(AFTER_REFUSAL);
        return accepted;
    }

    private void serveOthers(String after) {
        try (RosterClient client = server.client().token(token(OTHER)).build()) {
            String text = "after " + after;
            client.registerInstance("orders", "127.0.0.1", 1 + random.nextInt(60_000));
            assertThat(client.getAllInstances("orders")).as(text).isNotEmpty();
            client.configs().publish("other.txt", text);
            assertThat(client.configs().get("other.txt").orElseThrow().content())
                    .isEqualTo(text);
        }
    }

    private static String token(String user) {
        return "roster_" + user;
    }

    /** The users of {@link #greedy}, and another one. */
    private static String users() throws NoSuchAlgorithmException {
        List<String> names = new ArrayList<>(List.of(OTHER));
        for (Kind kind : Kind.values()) {
            names.addAll(greedy(kind));
        }
        List<String> tokens = new ArrayList<>();
        for (String name : names) {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256").digest(token(name).getBytes(US_ASCII));
            tokens.add("""
                {"name": "%s", "sha256": "%s", "grants": [{"role": "write", "namespace": "*"}]}
                """.formatted(name, HexFormat.of().formatHex(digest)));
        }
        return "{\"tokens\": [" + String.join(",", tokens) + "]}";
    }

    /** Ends everything that waits for the server. */
    private void hangUp() {
        polls.forEach(poll -> poll.cancel(true));
        polls.clear();
        channels.forEach(ManagedChannel::shutdownNow);
        channels.clear();
    }

    private Channel as(String user) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .build();
        channels.add(channel);
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, "Bearer " + token(user));
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private HttpRequest.Builder request(String user, String path, String form) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/nacos" + path))
                .timeout(Timeouts.EVENT)
                .header("Authorization", "Bearer " + token(user))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form));
    }

    private int status(HttpRequest request) throws IOException, InterruptedException {
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private String text(int length) {
        return random.ints(length, 'a', 'z' + 1)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private boolean publishSchema(String user, int number) throws Exception {
        String form = "group=G&content=x&dataId=" + user + "-" + number + "&schema=" + text(32_700);
        return status(request(user, "/v1/cs/configs", form).build()) == 200;
    }

    private boolean publishRule(String user, int number) {
        return isAccepted(() -> ConfigGrpc.newBlockingStub(as(user))
                .publish(PublishConfigRequest.newBuilder()
                        .setKey(ConfigKey.newBuilder().setDataId(user + "-rules" + number / 10))
                        .setContent("x")
                        .setGray("gray" + number % 10)
                        .setRule(GrayRule.newBuilder().setAddresses("1.1.1.1,".repeat(4_000)))
                        .build()));
    }

    private static boolean isAccepted(Runnable call) {
        try {
            call.run();
            return true;
        } catch (StatusRuntimeException refusal) {
            assertThat(refusal.getStatus().getCode()).as(refusal.toString()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            return false;
        }
    }

    private boolean poll(String user, int number) throws Exception {
        String names = IntStream.range(0, 3_000)
                .mapToObj(i -> "poll" + number + '-' + i + "%02G%02%01")
                .collect(Collectors.joining());
        HttpRequest request = request(user, "/v1/cs/configs/listener", "Listening-Configs=" + names)
                .header("Long-Pulling-Timeout", "60000")
                .build();
        CompletableFuture<HttpResponse<Void>> answer = http.sendAsync(request, HttpResponse.BodyHandlers.discarding());
        polls.add(answer);
        try {
            // A refusal comes after half a second.
            assertThat(answer.get(2, TimeUnit.SECONDS).statusCode()).isEqualTo(503);
            return false;
        } catch (TimeoutException held) {
            return true;
        }
    }

    private boolean listen(String user, int number) {
        Channel channel = as(user);
        BiRequestStreamGrpc.newStub(channel).requestBiStream(new Beginning<>()).onNext(NacosPayload.setup());
        ObjectNode request = JSON.createObjectNode().put("listen", true);
        ArrayNode contexts = request.putArray("configListenContexts");
        for (int i = 0; i < 3_000; i++) {
            contexts.addObject()
                    .put("dataId", "listener" + number + '-' + i)
                    .put("group", "G")
                    .put("tenant", "")
                    .put("md5", "");
        }
        while (true) {
            Payload.Builder payload = NacosPayload.of("ConfigBatchListenRequest", request).toBuilder();
            payload.getMetadataBuilder().putHeaders("accessToken", token(user));
            Payload answer = RequestGrpc.newBlockingStub(channel).request(payload.build());
            String body = NacosPayload.body(answer).toString();
            // Until the first message on the stream has arrived, the connection is not registered.
            if (!body.contains("\"errorCode\":301")) {
                return body.contains("\"success\":true");
            }
        }
    }

    private boolean watch(String user, int number) throws Exception {
        WatchConfigsRequest.Builder request = WatchConfigsRequest.newBuilder();
        for (int i = 0; i < 1_000; i++) {
            request.addSelectors(ConfigSelector.newBuilder().setDataId("watch" + number + '-' + i + "x".repeat(500)));
        }
        Beginning<ConfigEvent> events = new Beginning<>();
        ConfigGrpc.newStub(as(user)).watch(request.build(), events);
        return events.isAccepted();
    }

    private boolean discover(String user, int number) throws Exception {
        DiscoveryRequest.Builder request = DiscoveryRequest.newBuilder().setTypeUrl(LISTENERS);
        for (int i = 0; i < 5_000; i++) {
            request.addResourceNames("service" + number + '-' + i + "x".repeat(100));
        }
        return discover(user, request.build());
    }

    private boolean discoverAs(String node, int number) throws Exception {
        return discover(
                OTHER,
                DiscoveryRequest.newBuilder()
                        .setNode(Node.newBuilder().setId(node))
                        .setTypeUrl(LISTENERS)
                        .addResourceNames("service" + number)
                        .build());
    }

    private boolean discover(String user, DiscoveryRequest request) throws Exception {
        Beginning<DiscoveryResponse> responses = new Beginning<>();
        AggregatedDiscoveryServiceGrpc.newStub(as(user))
                .streamAggregatedResources(responses)
                .onNext(request);
        return responses.isAccepted();
    }

    private int registerFor(String app, int number) throws Exception {
        String form = "serviceName=apps&ip=127.0.0.1&port=" + (number + 1) + "&app=" + app;
        return status(request(OTHER, "/v1/ns/instance", form).build());
    }

    /** A stream of which only matters whether it begins. */
    private static final class Beginning<T> implements StreamObserver<T> {

        private final CompletableFuture<Boolean> isAccepted = new CompletableFuture<>();

        boolean isAccepted() throws Exception {
            return isAccepted.get(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS);
        }

        @Override
        public void onNext(T message) {
            isAccepted.complete(true);
        }

        @Override
        public void onError(Throwable failure) {
            if (Status.fromThrowable(failure).getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                isAccepted.complete(false);
            } else {
                isAccepted.completeExceptionally(failure);
            }
        }

        @Override
        public void onCompleted() {
            isAccepted.complete(true);
        }
    }
}
