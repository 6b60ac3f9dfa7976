// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.proto.v1.ListSubscribersRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.security.authentication.UsersText;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Permissions of Nacos gRPC clients. They send their token with each request. */
class NacosAccessTest {

    private final SecuredServer server;

    NacosAccessTest(@TempDir Path folder) throws IOException {
        server = new SecuredServer(folder);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void eachRequestIsAuthorizedByTheTokenInItsHeaders() throws InterruptedException {
        String body = "{\"serviceName\":\"orders\",\"type\":\"registerInstance\",\"subscribe\":true,\"pageSize\":10,"
                + "\"groupKeyPattern\":\"public>>DEFAULT_GROUP>>*\",\"watchType\":\"WATCH\"}";
        setUp();
        List<String> all = List.of(
                "InstanceRequest",
                "BatchInstanceRequest",
                "PersistentInstanceRequest",
                "ServiceQueryRequest",
                "ServiceListRequest",
                "SubscribeServiceRequest",
                "NamingFuzzyWatchRequest",
                "ConfigQueryRequest",
                "ConfigPublishRequest",
                "ConfigRemoveRequest",
                "ConfigBatchListenRequest");
        for (String type : all) {
            assertThat(ask(type, "", body)).as(type).contains("\"errorCode\":403");
            assertThat(ask(type, "nonsense", body)).as(type).contains("\"errorCode\":403");
        }
        for (String type : all.subList(0, 4)) {
            assertThat(ask(type, server.outsider.secret(), body)).as(type).contains("\"errorCode\":403");
        }
        for (String type : all.subList(0, 3)) {
            assertThat(ask(type, server.reader.secret(), body)).as(type).contains("\"errorCode\":403");
        }
        assertThat(ask(
                        "InstanceRequest",
                        server.writer.secret(),
                        body.replace("}", ",\"instance\":{\"ip\":\"10.0.0.1\",\"port\":1}}")))
                .contains("\"resultCode\":200");
        assertThat(ask("ServiceQueryRequest", server.reader.secret(), body)).contains("10.0.0.1");
        assertThat(ask("ServiceListRequest", server.reader.secret(), body)).contains("orders");
        assertThat(ask("ServiceListRequest", server.outsider.secret(), body))
                .contains("\"count\":0")
                .doesNotContain("orders");
        assertThat(ask("HealthCheckRequest", "", "{}")).contains("\"resultCode\":200");
    }

    @Test
    void aChangedUsersFileEndsOnlyTheSubscriptionsThatItForbids() throws Exception {
        ReceivedStream<Payload> inbox = setUp();
        for (String service : List.of("orders", "stock")) {
            ask("SubscribeServiceRequest", server.reader.secret(), about(service, "\"subscribe\":true"));
            assertThat(text(inbox.next())).contains("\"hosts\":[]", service);
        }
        server.replaceUsers(new UsersText()
                .token(server.reader, "reader", "read public stock")
                .token(server.writer, "writer", "write *")
                .token(server.operator, "operator", "operate *"));
        eventually(() -> subscribersOf("orders") == 0);
        assertThat(subscribersOf("stock")).isEqualTo(1);
        assertThat(text(inbox.next())).as("the request to connect again").contains("connectionId");
        for (String service : List.of("orders", "stock")) {
            ask(
                    "InstanceRequest",
                    server.writer.secret(),
                    about(service, "\"type\":\"registerInstance\",\"instance\":{\"ip\":\"10.0.0.1\",\"port\":1}"));
        }
        assertThat(text(inbox.next())).contains("10.0.0.1", "\"name\":\"stock\"");
    }

    @Test
    void aLongCompressedRequestIsOnlyInflatedForAKnownCaller() throws InterruptedException {
        setUp();
        String body = "{\"pageSize\":10,\"more\":\"" + "x".repeat(1 << 20) + "\"}";
        CallOptions gzip = CallOptions.DEFAULT.withCompression("gzip");
        assertThat(ask("ServiceListRequest", server.writer.secret(), body, gzip))
                .contains("do not compress it");
        assertThat(ask("ServiceListRequest", server.writer.secret(), "{\"pageSize\":10}"))
                .contains("\"resultCode\":200");
        assertThat(ask("ServiceListRequest", server.writer.secret(), body, gzip))
                .contains("\"resultCode\":200");
    }

    /** The Go client repeats its registrations only on a new connection. */
    @Test
    void aClientWhoseTokenWasRefusedIsAskedToConnectAgainAfterItsNextLogin() throws Exception {
        ReceivedStream<Payload> inbox = setUp();
        String ended = login() + 'x';
        assertThat(ask("InstanceRequest", ended, about("orders", "\"type\":\"registerInstance\"")))
                .contains("\"errorCode\":403");

        login();

        assertThat(inbox.next().getMetadata().getType()).isEqualTo("ConnectResetRequest");
    }

    @Test
    void anOperatorMovesClientsToAnotherServer() throws Exception {
        ReceivedStream<Payload> inbox = setUp();
        String loader = "/v3/admin/core/loader/";
        String token = "accessToken=" + server.operator.secret();
        assertThat(http("GET", loader + "current?" + token).get("data")).hasSize(1);

        http("POST", loader + "reloadCurrent?count=0&redirectAddress=127.0.0.2:8848&" + token);

        assertThat(text(inbox.next())).contains("\"serverIp\":\"127.0.0.2\",\"serverPort\":\"8848\"");
    }

    private String login() throws Exception {
        return http("POST", "/v1/auth/login?username=deployer&password=secret")
                .get("accessToken")
                .asText();
    }

    private JsonNode http(String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/nacos" + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return new ObjectMapper()
                .readTree(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.ofString())
                        .body());
    }

    private int subscribersOf(String service) {
        return ClientCalls.blockingUnaryCall(
                        server.as(server.operator),
                        OperatorGrpc.getListSubscribersMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS),
                        ListSubscribersRequest.newBuilder()
                                .setService(SecuredServer.service(service))
                                .build())
                .getSubscribersCount();
    }

    /** Sends the setup request, which makes the connection a client. */
    private ReceivedStream<Payload> setUp() throws InterruptedException {
        ReceivedStream<Payload> inbox = new ReceivedStream<>();
        StreamObserver<Payload> stream = ClientCalls.asyncBidiStreamingCall(
                server.channel().newCall(BiRequestStreamGrpc.getRequestBiStreamMethod(), CallOptions.DEFAULT), inbox);
        stream.onNext(payload("ConnectionSetupRequest", "", "{\"abilityTable\":{}}"));
        assertThat(text(inbox.next())).contains("abilityTable");
        return inbox;
    }

    private static String about(String service, String more) {
        return "{\"serviceName\":\"" + service + "\"," + more + '}';
    }

    private String ask(String type, String token, String body) {
        return ask(type, token, body, CallOptions.DEFAULT);
    }

    private String ask(String type, String token, String body, CallOptions options) {
        return text(ClientCalls.blockingUnaryCall(
                server.channel(),
                RequestGrpc.getRequestMethod(),
                options.withDeadlineAfter(10, TimeUnit.SECONDS),
                payload(type, token, body)));
    }

    private static Payload payload(String type, String token, String body) {
        io.roster.proto.nacos.Metadata.Builder metadata =
                io.roster.proto.nacos.Metadata.newBuilder().setType(type);
        if (!token.isEmpty()) {
            metadata.putHeaders("accessToken", token);
        }
        Payload.Builder payload = Payload.newBuilder().setMetadata(metadata);
        payload.getBodyBuilder().setValue(ByteString.copyFromUtf8(body));
        return payload.build();
    }

    private static String text(Payload payload) {
        return payload.getBody().getValue().toStringUtf8();
    }
}
