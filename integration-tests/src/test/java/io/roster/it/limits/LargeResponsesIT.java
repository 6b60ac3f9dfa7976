// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import io.grpc.Status;
import io.roster.it.fixture.Timeouts;
import io.roster.proto.nacos.Payload;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ExportConfigsResponse;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.security.authentication.ApiToken;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Readers of a large configuration get it or a retryable rejection, and a server with 256 MB stays up. Each call and route that
 * returns a small content is tried with a large one.
 */
@Tag("memory")
class LargeResponsesIT {

    private static final String SMALL = "a small content";

    /** A Nacos client can just receive it. The random part makes its archive large enough to be streamed. */
    private static final String LARGE =
            new Random(1).longs(5_000).boxed().toList() + "<item id=\"1\" name=\"中文\">😀</item>\n".repeat(230_000);

    private static final String QUERY = "?dataId=orders&group=DEFAULT_GROUP&groupName=DEFAULT_GROUP";
    private static final String NACOS = "Request/request";

    /** A copy of the content for each would not fit into the heap. */
    private static final int READERS = 32;

    private static final JsonMapper JSON = new JsonMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static ServedApis apis;
    private static SmallServer server;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        Path users = SmallServer.users(folder);
        apis = ServedApis.find(users, folder.resolve("data"));
        server = new SmallServer(users, 1);
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
    }

    @AfterEach
    void theServerHasNoErrorsAndHoldsNoResponses() {
        assertThat(server.errors()).isEmpty();
        awaitNothingUnread();
    }

    @Test
    void eachRouteThatReturnsAContent() throws IOException {
        publish(SMALL);
        List<HttpRequest> readers = httpReaders();
        assertThat(readers)
                .map(each -> each.uri().getPath())
                .contains(
                        "/roster.v1.Config/Get",
                        "/roster.v1.Config/Export",
                        "/nacos/v2/cs/history",
                        "/nacos/v3/admin/cs/config/beta");
        assertThat(readers).map(each -> each.uri().toString()).anyMatch(uri -> uri.contains("&search="));
        publish(LARGE);
        readAloneAndTogether(readers, LARGE);
    }

    @Test
    void aContentThatIsSixTimesAsLargeInJson() throws IOException {
        String content = '€' + "\u0001".repeat(10_000_000);
        publish(content);
        readAloneAndTogether(
                List.of(
                        post(SmallServer.READER, "roster.v1.Config/Get", "{\"key\":{\"dataId\":\"orders\"}}"),
                        get("/nacos/v1/cs/configs" + QUERY + "&search=blur&config_detail=%E2%82%AC")),
                content);
    }

    @Test
    void eachGrpcCallThatReturnsAContent() throws IOException {
        publish(SMALL);
        try (GrpcPort grpc = server.connect()) {
            var unusedSession = new NacosRequests(grpc);
            List<GrpcRequest> readers = new ArrayList<>();
            for (GrpcRequest request : grpcRequests()) {
                if (contains(request.read(request.start(grpc)), SMALL)) {
                    readers.add(request);
                }
            }
            assertThat(readers)
                    .map(GrpcRequest::method)
                    .contains("roster.v1.Config/Get", "roster.v1.Config/Export", NACOS);
            publish(LARGE);
            for (GrpcRequest reader : readers) {
                awaitNothingUnread();
                assertThat(contains(reader.read(reader.start(grpc)), LARGE))
                        .as(reader.method())
                        .isTrue();
                for (GrpcPort.Started call : reader.start(grpc, READERS)) {
                    if (!contains(reader.read(call), LARGE)) {
                        assertThat(call.end.join().getCode())
                                .as(reader.method())
                                .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                    }
                }
            }
        }
    }

    /** A watch includes contents of up to 64 KiB, and one connection may leave 5 MiB unread. */
    @Test
    void watchesWaitUntilEarlierContentsAreRead() throws IOException {
        String content = "a".repeat(64 << 10);
        publish(content);
        GrpcRequest watch = new GrpcRequest(
                "roster.v1.Config/Watch",
                ValidValues.message(WatchConfigsRequest.getDescriptor()).toByteString());
        try (GrpcPort grpc = new GrpcPort(server.http().port() + 1_000, 32 << 10)) {
            List<GrpcPort.Started> calls = watch.start(grpc, 400);
            await().atMost(Timeouts.EVENT).until(() -> unreadBytes() > 5 << 20);
            assertThat(unreadBytes()).isLessThan(6 << 20);
            calls.forEach(each -> each.call.request(1));
            for (GrpcPort.Started call : calls) {
                assertThat(ConfigEvent.parseFrom(call.first.join()).getConfig().getContent())
                        .isEqualTo(content);
            }
        }
    }

    private record GrpcRequest(String method, ByteString message) {

        GrpcPort.Started start(GrpcPort grpc) {
            GrpcPort.Started started =
                    grpc.startWithoutReading(SmallServer.READER, method, Duration.ofMinutes(2), List.of(message));
            started.call.halfClose();
            return started;
        }

        /** Returns when all responses have begun. */
        List<GrpcPort.Started> start(GrpcPort grpc, int count) {
            List<GrpcPort.Started> calls =
                    Stream.generate(() -> start(grpc)).limit(count).toList();
            calls.forEach(each -> each.begun.join());
            return calls;
        }

        /** The response without its envelope; empty after an error. */
        byte[] read(GrpcPort.Started started) throws IOException {
            started.call.request(1);
            ByteString response =
                    started.first.exceptionally(failure -> ByteString.EMPTY).join();
            if (method.equals(NACOS)) {
                response = Payload.parseFrom(response).getBody().getValue();
            } else if (method.endsWith("Config/Export")) {
                response = ExportConfigsResponse.parseFrom(response).getArchive();
            }
            return response.toByteArray();
        }
    }

    private static List<GrpcRequest> grpcRequests() throws IOException {
        List<GrpcRequest> requests = new ArrayList<>();
        for (Descriptors.MethodDescriptor method : apis.methods()) {
            if (!method.isServerStreaming()) {
                requests.add(new GrpcRequest(
                        GrpcPort.name(method),
                        ValidValues.message(method.getInputType()).toByteString()));
            }
        }
        for (String type : NacosRequests.types()) {
            Payload.Builder payload = Payload.newBuilder();
            payload.getMetadataBuilder().setType(type);
            payload.getBodyBuilder().setValue(copyFromUtf8(JSON.writeValueAsString(ValidValues.BY_NAME)));
            requests.add(new GrpcRequest(NACOS, payload.build().toByteString()));
        }
        return requests;
    }

    private static List<HttpRequest> httpReaders() throws IOException {
        List<HttpRequest> readers = new ArrayList<>();
        for (Descriptors.MethodDescriptor method : apis.methods()) {
            if (!apis.routes().containsKey("POST /" + GrpcPort.name(method))) {
                continue;
            }
            HttpRequest request = post(
                    SmallServer.READER,
                    GrpcPort.name(method),
                    MessageSlots.json(ValidValues.message(method.getInputType())));
            if (contains(read(request), SMALL)) {
                readers.add(request);
            }
        }
        for (var route : apis.routes().entrySet()) {
            if (route.getKey().startsWith("GET ")) {
                readers.addAll(readersOf(
                        route.getKey().substring("GET ".length()).replaceAll("[{}]", "") + QUERY, route.getValue()));
            }
        }
        return readers;
    }

    /** A parameter can select another call of the same route, which shows in the size of the response. */
    private static List<HttpRequest> readersOf(String target, Iterable<String> parameters) throws IOException {
        if (!contains(read(get(target)), SMALL)) {
            return List.of();
        }
        List<String> variants = new ArrayList<>(List.of(target));
        parameters.forEach(
                name -> variants.addAll(List.of(target + '&' + name + "=true", target + '&' + name + "=all")));

        Map<Integer, HttpRequest> bySize = new TreeMap<>();
        for (String variant : variants) {
            byte[] response = read(get(variant));
            if (contains(response, SMALL)) {
                bySize.putIfAbsent(response.length, get(variant));
            }
        }
        return List.copyOf(bySize.values());
    }

    /** The concurrent readers leave their bodies unread until each has its status. */
    private static void readAloneAndTogether(List<HttpRequest> requests, String content) throws IOException {
        for (HttpRequest request : requests) {
            awaitNothingUnread();
            assertThat(contains(read(request), content)).as("%s", request).isTrue();
        }
        var sent = Stream.generate(() -> requests)
                .limit(1 + READERS / requests.size())
                .flatMap(List::stream)
                .map(LargeResponsesIT::send)
                .toList();
        for (var response : sent.stream().map(CompletableFuture::join).toList()) {
            response.body().close();
            // The Connect protocol maps RESOURCE_EXHAUSTED to 429.
            assertThat(response.statusCode()).as("%s", response).isIn(200, 429, 503);
        }
    }

    /** Whether a response has the content: as it is, in JSON or in an archive. */
    private static boolean contains(byte[] response, String content) throws IOException {
        String start = new String(response, 0, Math.min(2, response.length), UTF_8);
        if (start.equals("PK")) {
            // An export of another namespace is empty.
            try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(response))) {
                while (zip.getNextEntry() != null) {
                    if (new String(zip.readAllBytes(), UTF_8).equals(content)) {
                        return true;
                    }
                }
            }
            return false;
        }
        return start.equals("{\"")
                ? contains(JSON.readTree(response), content)
                : new String(response, UTF_8).contains(content);
    }

    private static boolean contains(JsonNode json, String content) throws IOException {
        for (JsonNode child : json) {
            if (contains(child, content)) {
                return true;
            }
        }
        return json.has("archive")
                ? contains(Base64.getDecoder().decode(json.path("archive").asText()), content)
                : content.equals(json.textValue());
    }

    /** Makes a content the only one that the configuration, its beta version and its latest change show. */
    private static void publish(String content) throws IOException {
        read(post(SmallServer.OPERATOR, "roster.v1.Config/Delete", "{\"key\":{\"dataId\":\"orders\"}}"));
        PublishConfigRequest.Builder request =
                PublishConfigRequest.newBuilder().setContent(content).setForce(true);
        request.getKeyBuilder().setDataId("orders");
        PublishConfigRequest main = request.build();
        request.setGray("beta").getRuleBuilder().setAddresses("127.0.0.2");
        for (PublishConfigRequest each : List.of(main, request.build())) {
            Response response = server.http()
                    .send(
                            SmallServer.OPERATOR,
                            "POST /roster.v1.Config/Publish",
                            "application/proto",
                            each.toByteString());
            assertThat(response.kind()).as(response.text()).isEqualTo(Response.Kind.ACCEPTED);
        }
    }

    private static void awaitNothingUnread() {
        await().pollDelay(Duration.ZERO).atMost(Timeouts.EVENT).until(() -> unreadBytes() == 0);
    }

    private static long unreadBytes() throws IOException {
        JsonNode summary = JSON.readTree(read(post(SmallServer.OPERATOR, "roster.v1.Operator/GetServer", "{}")));
        // This response, too, can be rejected while the memory is used up.
        return summary.has("code")
                ? Long.MAX_VALUE
                : summary.path("unreadBytes").asLong();
    }

    private static HttpRequest get(String target) {
        return request(SmallServer.READER, target).build();
    }

    private static HttpRequest post(ApiToken token, String method, String json) {
        return request(token, '/' + method)
                .header("Content-Type", HttpPort.JSON)
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
    }

    private static HttpRequest.Builder request(ApiToken token, String target) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.http().port() + target))
                .timeout(Duration.ofMinutes(2))
                .header("Authorization", "Bearer " + token.secret());
    }

    private static CompletableFuture<HttpResponse<InputStream>> send(HttpRequest request) {
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream());
    }

    /** The body of the response; empty for an endless stream of events. */
    private static byte[] read(HttpRequest request) throws IOException {
        HttpResponse<InputStream> response = send(request).join();
        try (InputStream body = response.body()) {
            return response.headers().firstValue("Content-Length").isPresent() ? body.readAllBytes() : new byte[0];
        }
    }
}
