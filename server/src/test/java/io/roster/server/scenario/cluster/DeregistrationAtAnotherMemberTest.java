// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.InstanceState;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.EurekaRequests;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One member has a registration and replicates it late. The other one gets the deregistration, in each protocol. */
@Tag("cluster")
class DeregistrationAtAnotherMemberTest extends Sites {

    private static final int PORT = 80;

    /** Its registration makes the next one wait; see {@link LaggingLoop}. */
    private static final int OTHER_PORT = 81;

    private static final Map<Setting, Object> SETTINGS =
            Map.of(Setting.EUREKA_NAMESPACE, "public", Setting.DEREGISTRATION_WAIT, 30_000);

    private final HttpClient http = HttpClient.newHttpClient();
    private final SoftAssertions softly = new SoftAssertions();
    private Site owner;
    private Site other;

    private enum Way {
        NATIVE_CALL,
        /** The console makes this call. */
        NATIVE_HTTP,
        NACOS_1,
        NACOS_2,
        NACOS_3,
        NACOS_GRPC,
        EUREKA,
        COMMAND;

        String service() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    @BeforeEach
    void start() {
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        var lagging = CompletableFuture.supplyAsync(
                () -> member(ports.get(0), ports, SETTINGS, LaggingLoop::new), Threads.oneEach("start"));
        other = opened(member(ports.get(1), ports, SETTINGS));
        owner = opened(lagging.join());
        owner.awaitMembers(2);
        other.awaitMembers(2);
    }

    /** A connection of Nacos cannot deregister a lease. */
    @Test
    void aLeaseIsGoneOnBothMembersWithTheResponse() throws Exception {
        for (Way way : EnumSet.complementOf(EnumSet.of(Way.NACOS_GRPC))) {
            owner.register(way.service(), OTHER_PORT);
            if (way == Way.EUREKA) {
                EurekaRequests.to(owner).register(EurekaRequests.instance(way.service(), "a", PORT));
            } else {
                owner.register(way.service(), PORT);
            }

            deregister(way, other);

            assertGone(way);
        }
        softly.assertAll();
    }

    /** Eureka names an instance by an ID that only its own clients have. */
    @Test
    void theInstanceOfAMissingClientCanBeDeregisteredAtItsMember() throws Exception {
        for (Way way : EnumSet.complementOf(EnumSet.of(Way.EUREKA))) {
            registerAndLoseStream(way.service());

            deregister(way, owner);

            assertGone(way);
        }
        softly.assertAll();
    }

    @Test
    void eurekaEndsTheOlderRegistrationOfAMissingClient() throws Exception {
        registerAndLoseStream(Way.EUREKA.service());
        EurekaRequests.to(owner).register(EurekaRequests.instance(Way.EUREKA.service(), "a", PORT));

        deregister(Way.EUREKA, other);

        assertGone(Way.EUREKA);
        softly.assertAll();
    }

    private void assertGone(Way way) {
        softly.assertThat(owner.ports(way.service())).as("%s, its member", way).doesNotContain(PORT);
        softly.assertThat(other.ports(way.service()))
                .as("%s, the other member", way)
                .doesNotContain(PORT);
    }

    private void registerAndLoseStream(String service) throws Exception {
        try (Peer.Grpc grpc = Peer.at("127.0.0.1").grpc(owner.port())) {
            var stream = RegistryGrpc.newBlockingV2Stub(grpc.channel())
                    .withDeadlineAfter(1, TimeUnit.MINUTES)
                    .connect();
            Hello.Builder hello = Hello.newBuilder()
                    .setClientKind(ClientKind.CLIENT_KIND_CONNECTION)
                    .setGracePeriodMs(60_000);
            stream.write(
                    ClientMessage.newBuilder().setRequestId(1).setHello(hello).build());
            owner.register(service, OTHER_PORT);
            Register.Builder register =
                    Register.newBuilder().setService(Site.service(service)).addInstances(Site.instance(PORT));
            stream.write(ClientMessage.newBuilder()
                    .setRequestId(2)
                    .setRegister(register)
                    .build());
            Reply reply;
            do {
                reply = stream.read().getReply();
            } while (reply.getRequestId() != 2);
            assertThat(reply.getCode()).isEqualTo(Reply.Code.CODE_OK);
        }
        ListClaimsRequest claims = ListClaimsRequest.newBuilder()
                .setService(Site.service(service))
                .setWithStates(true)
                .build();
        Site.eventually(() -> assertThat(owner.operator().listClaims(claims).getClaimsList())
                .flatExtracting(claim -> claim.getStatesList())
                .extracting(InstanceState::getKind)
                .contains(InstanceState.Kind.KIND_DISCONNECTED));
    }

    private void deregister(Way way, Site member) throws Exception {
        String service = way.service();
        String query = "/ns/instance?ip=127.0.0.9&port=" + PORT + "&serviceName=" + service;
        String instance = "'instance':{'ip':'127.0.0.9','port':" + PORT + '}';
        switch (way) {
            case NATIVE_CALL -> member.deregister(service, PORT, true);
            case NATIVE_HTTP ->
                send(
                        member,
                        "POST",
                        "/roster.v1.Registry/DeregisterInstance",
                        "{'service':{'name':'" + service + "'}," + instance + '}');
            case NACOS_1 -> send(member, "DELETE", "/nacos/v1" + query, "");
            case NACOS_2 -> send(member, "DELETE", "/nacos/v2" + query, "");
            case NACOS_3 -> send(member, "DELETE", "/nacos/v3/client" + query, "");
            case NACOS_GRPC -> {
                try (Peer.Grpc grpc = Peer.at("127.0.0.1").grpc(member.port())) {
                    String request = "{'type':'deregisterInstance','serviceName':'" + service + "'," + instance + '}';
                    assertThat(new NacosPeer(grpc.channel(), "127.0.0.9").ask("InstanceRequest", request))
                            .contains("\"success\":true");
                }
            }
            case EUREKA -> send(member, "DELETE", "/eureka/apps/" + service + "/a", "");
            case COMMAND -> member.roster("deregister", service, "127.0.0.9:" + PORT);
        }
    }

    /** The body is JSON with single quotes. */
    private void send(Site member, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + member.port() + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        softly.assertThat(response.statusCode())
                .as("%s: %s", path, response.body())
                .isEqualTo(200);
    }
}
