// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.server.fixture.client.EurekaRequests;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients without credentials. {@link RoutePermissionsTest} walks the gRPC calls. */
@Tag("security")
class AnonymousGrantsTest extends Sites {

    private static final ApiToken ADMIN = ApiToken.random();
    private static final String LIST = "GET /nacos/v1/ns/instance/list?serviceName=orders";
    private static final String OK = "HTTP/1.1 200";
    private static final String NACOS_OK = "\"resultCode\":200";

    private static final String CLIENT_ROUTES = String.join(
            "|",
            "\\w+ /eureka(/v2)?/(apps|instances|vips|svips).*",
            "\\w+ /nacos/(v1|v2|v3/client)/ns/(instance|instance/beat|instance/list|service/list)",
            "\\w+ /nacos/(v1|v2|v3/client)/cs/configs?",
            "\\w+ /roster.v1.Config/(Get|Publish|Delete|Acknowledge)",
            "\\w+ /roster.v1.Registry/(RegisterInstance|DeregisterInstance|Heartbeat|GetService|ListServices|ListInstances)");

    private final Peer client = Peer.at("127.0.0.2");

    @Test
    void theyOpenOnlyTheRoutesOfClients() throws IOException {
        Site site = start(Map.of(Setting.EUREKA_NAMESPACE, "public"));
        Set<String> before = rejectedRoutes(site);
        grant(site, "write *");

        assertThat(Sets.difference(before, rejectedRoutes(site)))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(Sets.filter(site.routes(), route -> route.matches(CLIENT_ROUTES)));
        for (String call : List.of(
                "GET show=all",
                "GET beta=true",
                "GET export=true",
                "GET exportV2=true",
                "GET search=blur",
                "POST import=true",
                "POST clone=true",
                "DELETE delType=ids",
                "DELETE beta=true")) {
            assertThat(client.http(site.port(), call.replace(" ", " /nacos/v1/cs/configs?dataId=a&group=G&")))
                    .as(call)
                    .contains("authentication is required");
        }
        assertThat(client.sending("Sec-Fetch-Site", "same-origin").http(site.port(), LIST))
                .contains("authentication is required");
    }

    @Test
    void theyCoverOnlyWhatTheyName() throws Exception {
        Site site = start(Map.of(Setting.EUREKA_NAMESPACE, "public"), "write public *", "read public DEFAULT_GROUP/");
        site.publish("a.txt", "one");
        String config = " /nacos/v1/cs/configs?dataId=a.txt&group=DEFAULT_GROUP";

        EurekaRequests.to(site).register(EurekaRequests.instance("orders", "first", 1));
        assertThat(nacos(site).subscribe("orders")).contains("127.0.0.9");
        assertThat(client.http(site.port(), "GET" + config)).endsWith("one");
        assertThat(client.http(site.port(), "DELETE" + config))
                .contains("anonymous does not have the write permission");
        assertThat(client.http(site.port(), LIST + "&namespaceId=other"))
                .contains("anonymous does not have the read permission");
    }

    @Test
    void onlyThePlaceholderCountsAsNoToken() throws Exception {
        Site site = start(Map.of(), "read *");

        assertThat(client.http(site.port(), LIST + "&accessToken=AUTH_DISABLED"))
                .startsWith(OK);
        assertThat(nacos(site).sending("AUTH_DISABLED").subscribe("orders")).contains(NACOS_OK);
        assertThat(client.http(site.port(), LIST + "&accessToken=wrong")).startsWith("HTTP/1.1 403");
        assertThat(client.http(site.port(), LIST + "&username=app&password=wrong"))
                .startsWith("HTTP/1.1 403");
        assertThat(nacos(site).sending("wrong").subscribe("orders")).contains("\"errorCode\":403");
    }

    @Test
    void theLimitsOfLoginsAndOfOneUserDoNotApply() throws IOException {
        Site site = start(Map.of(Setting.REQUESTS_PER_SECOND, 5), "read *");
        Site.eventually(() -> assertThat(client.http(
                        site.port(), "POST /nacos/v1/auth/login?username=app&password=" + UUID.randomUUID()))
                .startsWith("HTTP/1.1 429"));

        for (int i = 0; i < 100; i++) {
            assertThat(client.http(site.port(), LIST)).startsWith(OK);
        }
    }

    @Test
    void largeRequestsAreAccepted() throws Exception {
        Site site = start(Map.of(), "write *");
        String content = "x".repeat(200_000);

        assertThat(nacos(site).ask("ConfigPublishRequest", "{'dataId':'a','group':'G','content':'" + content + "'}"))
                .contains(NACOS_OK);
        assertThat(post(site, "/nacos/v1/cs/configs", "x-www-form-urlencoded", "dataId=b&group=G&content=" + content))
                .isEqualTo(200);
        assertThat(post(
                        site,
                        "/roster.v1.Config/Publish",
                        "json",
                        "{\"key\":{\"dataId\":\"c\"},\"content\":\"" + content + "\"}"))
                .isEqualTo(200);
    }

    @Test
    void theirRemovalEndsTheStreamsAndPolls() throws Exception {
        Site site = start(Map.of(), "write *");
        ManagedChannel channel = opened(client.grpc(site.port())).channel();
        ReceivedStream<ServerMessage> session = new ReceivedStream<>();
        RegistryGrpc.newStub(channel)
                .connect(session)
                .onNext(ClientMessage.newBuilder()
                        .setRequestId(1)
                        .setHello(Hello.newBuilder().setClientKind(ClientKind.CLIENT_KIND_CONNECTION))
                        .build());
        session.next();
        ReceivedStream<DiscoveryResponse> xds = new ReceivedStream<>();
        AggregatedDiscoveryServiceGrpc.newStub(channel)
                .streamAggregatedResources(xds)
                .onNext(DiscoveryRequest.newBuilder()
                        .setTypeUrl("type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment")
                        .addResourceNames("orders")
                        .build());
        xds.next();
        NacosPeer anonymous = nacos(site);
        anonymous.subscribe("orders");
        NacosPeer known = nacos(site);
        known.ask("HealthCheckRequest", "{}");
        known.sending(ADMIN.secret()).subscribe("orders");
        CompletableFuture<String> poll = CompletableFuture.supplyAsync(
                () -> client.sending("Long-Pulling-Timeout", "50000")
                        .http(site.port(), "POST /nacos/v1/cs/configs/listener?Listening-Configs=a%02G%02%01"),
                Threads.oneEach("poll"));
        Site.eventually(
                () -> assertThat(site.parts().access().openCalls().count()).hasSize(5));

        grant(site);

        for (ReceivedStream<?> stream : List.of(session, xds, anonymous.pushes())) {
            assertThat(stream.end().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        }
        assertThat(poll.get()).contains("authentication is required");
        assertThat(known.subscribe("orders")).contains(NACOS_OK);
        assertThat(status(site)).doesNotContain("Anonymous");
    }

    @Test
    void statusListsTheHostsThatRelyOnThem() throws Exception {
        Site site = start(Map.of(), "read *");
        assertThat(status(site)).containsPattern("Anonymous clients +none");

        Peer.at("127.0.0.3").http(site.port(), LIST);
        Peer.at("127.0.0.4").http(site.port(), LIST + "&accessToken=" + ADMIN.secret());
        nacos(site).sending("AUTH_DISABLED").subscribe("orders");

        assertThat(status(site)).contains(" 127.0.0.2 (placeholder token), 127.0.0.3\n");
    }

    private Site start(Map<Setting, Object> more, String... grants) throws IOException {
        Map<Setting, Object> settings = new HashMap<>(more);
        settings.put(Setting.USERS, users(grants));
        return site("data", settings).as(ADMIN);
    }

    private Path users(String... grants) {
        UsersText users = new UsersText().token(ADMIN, "admin", "operate *").user("app", "write *");
        return (grants.length == 0 ? users : users.anonymous(grants)).in(folder.resolve("users.json"));
    }

    private void grant(Site site, String... grants) {
        users(grants);
        Site.eventually(
                () -> assertThat(site.parts().access().anonymous().haveGrants()).isEqualTo(grants.length > 0));
    }

    private Set<String> rejectedRoutes(Site site) {
        return site.routes().stream()
                .filter(route -> client.http(site.port(), route.replaceAll("[{}*]", "x") + "?serviceName=orders")
                        .matches("(?s)HTTP/1.1 40[13].*authentication is required.*"))
                .collect(Collectors.toSet());
    }

    private NacosPeer nacos(Site site) throws InterruptedException {
        return new NacosPeer(opened(client.grpc(site.port())).channel(), client.host());
    }

    private String status(Site site) throws IOException {
        return site.roster("status", "--token-file=" + Files.writeString(folder.resolve("token"), ADMIN.secret()));
    }

    private static int post(Site site, String path, String type, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + site.port() + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", "application/" + type)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
