// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.proto.xds.Node;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.EurekaRequests;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that cannot serve its clients asks them to try another one, on each protocol. */
@Tag("cluster")
class MovingClientsTest extends Sites {

    private static final Map<Setting, Object> SETTINGS =
            Map.of(Setting.LEAVE_GRACE, 0, Setting.EUREKA_NAMESPACE, "public");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());

    @Test
    void aMemberThatCannotApplyTheLogSendsItsClientsToTheOthers() throws Exception {
        List<Site> members = cluster(ports, SETTINGS);
        Site sound = members.get(0);
        Site broken = members.get(2);
        eventually(() -> sound.roster("call", "TransferLeader", "{\"member\": \"127.0.0.1:" + ports.get(0) + "\"}"));
        ReceivedStream<DiscoveryResponse> xds = discover(broken);

        // Up to 64 MiB of contents wait in memory for their files.
        Files.createFile(folder.resolve("member-" + ports.get(2) + "/configs"));
        for (int i = 0; i < 20; i++) {
            String content = i + "x".repeat(4 << 20);
            String name = "c" + i;
            eventually(() -> sound.publish(name, content));
        }

        eventually(() -> assertThat(xds.isOpen()).isFalse());
        assertThat(xds.end().getDescription()).isEqualTo("this server cannot apply the Raft log");
        var nacos =
                new NacosPeer(opened(Peer.at("127.0.0.2").grpc(broken.port())).channel(), "127.0.0.2");
        eventually(() -> assertThat(nacos.pushes().unread()).isNotEmpty());
        assertThat(nacos.awaitPush("ConnectResetRequest")).doesNotContain("serverIp");
    }

    @Test
    void aLoneSurvivorAsksItsClientsToMoveAndThenServesThem() throws Exception {
        List<Site> members = cluster(ports, SETTINGS);
        Site survivor = members.get(0);
        EurekaRequests eureka = EurekaRequests.to(survivor);
        eureka.register(EurekaRequests.instance("orders", "a", 1));
        // The long interval keeps a slow test from looking like a client that has skipped a heartbeat.
        String instance = "serviceName=stock&ip=127.0.0.9&port=2";
        String times = "preserved.heart.beat.interval%3D600000,preserved.heart.beat.timeout%3D1800000,"
                + "preserved.ip.delete.timeout%3D1800000";
        assertThat(status(request(survivor, "POST", "ns/instance?" + instance + "&metadata=" + times)))
                .isEqualTo(200);
        ReceivedStream<DiscoveryResponse> xds = discover(survivor);

        members.get(1).close();
        members.get(2).close();

        eventually(() -> assertThat(xds.isOpen()).isFalse());
        assertThat(xds.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        ReceivedStream<DiscoveryResponse> returned = discover(survivor);
        assertThat(Stream.generate(() -> eureka.status("PUT /apps/ORDERS/a")).limit(4))
                .containsExactly(503, 503, 200, 200);
        assertThat(Stream.generate(() -> eureka.status("GET /apps/delta")).limit(3))
                .containsExactly(503, 200, 200);
        List<Integer> heartbeats = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            heartbeats.add(status(request(survivor, "PUT", "ns/instance/beat?" + instance)));
        }
        assertThat(heartbeats).startsWith(503).endsWith(503, 200, 200);
        HttpRequest.Builder poll = request(survivor, "POST", "cs/configs/listener?Listening-Configs=a%02g%02%01")
                .header("Long-Pulling-Timeout", "1000");
        assertThat(List.of(status(poll), status(poll))).containsExactly(503, 200);
        assertThat(returned.isOpen()).isTrue();
        assertThat(survivor.ports("orders")).containsExactly(1);
        assertThat(survivor.ports("stock")).containsExactly(2);
    }

    private ReceivedStream<DiscoveryResponse> discover(Site member) throws IOException, InterruptedException {
        ReceivedStream<DiscoveryResponse> responses = new ReceivedStream<>();
        StreamObserver<DiscoveryRequest> requests = AggregatedDiscoveryServiceGrpc.newStub(
                        opened(Peer.at("127.0.0.3").grpc(member.port())).channel())
                .streamAggregatedResources(responses);
        requests.onNext(DiscoveryRequest.newBuilder()
                .setNode(Node.newBuilder().setId("proxy"))
                .setTypeUrl("type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment")
                .addResourceNames("orders")
                .build());
        responses.next();
        return responses;
    }

    private static HttpRequest.Builder request(Site member, String method, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.port() + "/nacos/v1/" + path))
                .header("User-Agent", "Nacos-Java-Client:v1.4.6")
                .method(method, HttpRequest.BodyPublishers.noBody());
    }

    private int status(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
