// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.grpc.ChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.roster.proto.v1.AddressProblem;
import io.roster.proto.v1.CheckAddressesRequest;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListClientsRequest;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.proto.xds.Node;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients behind a proxy get their own zones and configurations, and operators can tell them apart. */
@Tag("cluster")
@Tag("gate")
class ProxiedClientsTest extends Sites {
    private static final String CLIENT = "127.1.0.7";
    private static final String OTHER = "127.1.0.8";
    private static final String IN_A = "127.1.0.1";

    /** The host of the proxy also has the instance of zone b. */
    private static final String IN_B = "127.2.0.1";

    private static final Peer PROXY = Peer.at(IN_B);
    private static final String ZONES = "127.1.0.0/16=a,127.2.0.0/16=b";
    private static final String CONFIG = "/nacos/v1/cs/configs?dataId=a&group=DEFAULT_GROUP";
    private static final String LIST = "GET /nacos/v1/ns/instance/list?serviceName=orders";

    private final int grpcPort = Ports.free();

    private Site start(Map<Setting, Object> more) throws IOException {
        Map<Setting, Object> settings = new HashMap<>(more);
        settings.putAll(Map.of(Setting.GRPC_PORT, grpcPort, Setting.ZONE_NETWORKS, ZONES));
        return fill(site("server", settings));
    }

    private static Site fill(Site site) {
        site.publish("a", "formal");
        site.configs()
                .publish(Site.publication("a", "beta")
                        .setGray("beta")
                        .setRule(GrayRule.newBuilder().setAddresses(CLIENT))
                        .build());
        site.register("orders", Site.instance(80).setIp(IN_A));
        site.register("orders", Site.instance(80).setIp(IN_B));
        site.rule("orders", "roster.same-zone", "1");
        return site;
    }

    private static String content(Peer.Grpc connection, String reportedIp) {
        try (connection) {
            return ConfigGrpc.newBlockingStub(connection.channel())
                    .get(GetConfigRequest.newBuilder()
                            .setKey(Site.config("a"))
                            .setClientIp(reportedIp)
                            .build())
                    .getContent();
        }
    }

    private void assertContent(Site site, Peer peer, String expected) throws IOException {
        assertThat(peer.http(site.port(), "GET " + CONFIG)).as("%s", peer).endsWith(expected);
        assertThat(List.of(
                        peer.http2(site.port(), "GET", CONFIG),
                        content(peer.grpc(site.port()), ""),
                        content(peer.grpc(grpcPort), "")))
                .as("%s", peer)
                .containsOnly(expected);
    }

    @Test
    void aTrustedProxyNamesItsClientOnEveryProtocolAndPort() throws Exception {
        Site site = start(Map.of(Setting.TRUSTED_PROXIES, "127.2.0.0/24"));

        for (Peer peer : List.of(
                Peer.at(CLIENT),
                PROXY.forwarding(CLIENT),
                PROXY.sending("x-real-ip", CLIENT),
                PROXY.proxyV1(CLIENT),
                PROXY.proxyV2(CLIENT),
                PROXY.proxyV2("127.2.0.2").forwarding(CLIENT))) {
            assertContent(site, peer, "beta");
            assertThat(peer.http(site.port(), LIST)).contains(IN_A).doesNotContain(IN_B);
        }
        for (Peer peer : List.of(
                PROXY,
                Peer.at(OTHER).forwarding(CLIENT),
                PROXY.forwarding(CLIENT + ", " + OTHER),
                PROXY.proxyV1(OTHER).forwarding(CLIENT))) {
            assertContent(site, peer, "formal");
        }
        Peer twoHeaders = new Peer(
                IN_B, PROXY.proxyV1(OTHER).preamble() + PROXY.proxyV1(CLIENT).preamble(), Map.of());
        for (Peer peer : List.of(Peer.at(OTHER).proxyV1(CLIENT), twoHeaders)) {
            assertThat(peer.http(site.port(), "GET " + CONFIG)).contains(" 400 ");
            assertThatThrownBy(() -> content(peer.grpc(grpcPort), "")).isInstanceOf(StatusRuntimeException.class);
        }
    }

    @Test
    void theProxyHeaderComesBeforeTls() throws Exception {
        TestCertificates authority = new TestCertificates("Roster tests");
        TestCertificates.Issued issued = authority.issue("CN=server");
        Site site = start(Map.of(
                Setting.TRUSTED_PROXIES,
                IN_B,
                Setting.ALLOW_PLAIN_TEXT,
                true,
                Setting.TLS_CERT,
                issued.certificateIn(folder.resolve("server.pem")),
                Setting.TLS_KEY,
                issued.keyIn(folder.resolve("server.key"))));
        ChannelCredentials tls = TlsChannelCredentials.newBuilder()
                .trustManager(authority.certificateIn(folder.resolve("ca.pem")).toFile())
                .build();

        for (Peer peer : List.of(PROXY.proxyV1(CLIENT), PROXY.proxyV2(CLIENT))) {
            assertThat(content(peer.grpc(site.port(), tls), "")).isEqualTo("beta");
            assertThat(content(peer.grpc(grpcPort, tls), "")).isEqualTo("beta");
            Socket secure = opened(authority
                    .clientContext(null)
                    .getSocketFactory()
                    .createSocket(peer.connect(site.port()), "127.0.0.1", site.port(), true));
            assertThat(peer.http(secure, "GET " + CONFIG)).endsWith("beta");
        }
        assertThat(PROXY.proxyV1(OTHER).http(site.port(), "GET /roster.v1.Operator/GetServer"))
                .contains("\"plainTextClients\":[\"127.0.0.1\",\"" + OTHER + "\"]");
    }

    @Test
    void noProxyIsTrustedByDefault() throws Exception {
        Site site = start(Map.of());

        assertContent(site, PROXY.forwarding(CLIENT), "formal");
        assertThat(PROXY.proxyV1(CLIENT).http(site.port(), LIST)).contains(" 400 ");
    }

    @Test
    void theMainPortServesPlainHttp2BesideGrpc() throws Exception {
        Site site = start(Map.of());

        assertThat(Peer.at(CLIENT)
                        .http2(site.port(), "POST", "/nacos/v1/ns/instance?serviceName=mail&ip=127.0.0.9&port=1"))
                .isEqualTo("ok");
        opened(new Program(site, CLIENT, "shop")).subscribes("mail").awaitHosts("mail", "127.0.0.9");
    }

    @Test
    void theReportedAddressDecidesTheZone() throws Exception {
        Site site = start(Map.of());

        assertThat(PROXY.http(site.port(), LIST)).contains(IN_B).doesNotContain(IN_A);
        assertThat(PROXY.http(site.port(), LIST + "&clientIP=" + CLIENT))
                .contains(IN_A)
                .doesNotContain(IN_B);
        assertThat(nacos(site, CLIENT).subscribe("orders")).contains(IN_A).doesNotContain(IN_B);
        assertThat(opened(new Program(site, IN_B, Hello.newBuilder().setClientIp(CLIENT)))
                        .subscribes("orders")
                        .hosts("orders"))
                .containsExactly(IN_A);
        assertThat(xds(site, CLIENT)).contains(IN_A).doesNotContain(IN_B);
        assertThat(nacos(site, "127.17.0.2").subscribe("orders"))
                .as("a container is in the zone of its host")
                .contains(IN_B)
                .doesNotContain(IN_A);
    }

    @Test
    void theReportedAddressDecidesTheBetaAndTheShare() throws Exception {
        Site site = start(Map.of());

        assertThat(content(PROXY.grpc(grpcPort), CLIENT)).isEqualTo("beta");
        assertThat(content(PROXY.grpc(grpcPort), OTHER)).isEqualTo("formal");
        assertThat(content(Peer.at(CLIENT).grpc(grpcPort), "127.17.0.2")).isEqualTo("beta");

        site.configs()
                .publish(Site.publication("a", "half")
                        .setGray("half")
                        .setRule(GrayRule.newBuilder().setPercent(50))
                        .build());
        assertThat(IntStream.range(1, 9).mapToObj(i -> content(PROXY.grpc(grpcPort), "127.1.1." + i)))
                .containsOnly("formal", "half");
        assertThat(IntStream.range(1, 9)
                        .mapToObj(i -> content(Peer.at("127.1.1." + i).grpc(grpcPort), "127.17.0.2")))
                .as("containers with one address on several hosts")
                .containsOnly("formal", "half");
    }

    @Test
    void everyMemberTellsTheClientsOfALoadBalancerApart() throws Exception {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), Map.of());
        Site home = fill(members.get(0));
        NacosPeer nacos = nacos(home, CLIENT);
        nacos.subscribe("orders");
        nacos.ask(
                "ConfigBatchListenRequest",
                "{'listen':true,'configListenContexts':[{'dataId':'a','group':'DEFAULT_GROUP','md5':''}]}");
        opened(new Program(home, IN_B, Hello.newBuilder().setClientIp(OTHER).setProcess("1-a")))
                .subscribes("orders");
        ReceivedStream<ConfigEvent> events = new ReceivedStream<>();
        ConfigGrpc.newStub(opened(PROXY.grpc(home.port())).channel())
                .watch(
                        WatchConfigsRequest.newBuilder()
                                .addSelectors(ConfigSelector.newBuilder().setDataId("a"))
                                .setClientIp(OTHER)
                                .setProcess("1-a")
                                .build(),
                        events);
        events.next();
        xds(home, "127.1.0.9");

        for (Site member : members) {
            assertThat(member.configs()
                            .listListeners(ListConfigListenersRequest.newBuilder()
                                    .setKey(Site.config("a"))
                                    .build())
                            .getListenersList())
                    .map(each -> List.of(each.getAddress(), each.getReportedIp(), each.getProcess(), each.getGray()))
                    .containsExactlyInAnyOrder(List.of(IN_B, CLIENT, "", "beta"), List.of(IN_B, OTHER, "1-a", ""));
            assertThat(member.roster("config", "listeners", "a"))
                    .contains(CLIENT + " via " + IN_B, OTHER + " via " + IN_B);
            assertThat(member.operator()
                            .listClients(ListClientsRequest.newBuilder()
                                    .setAllServers(true)
                                    .build())
                            .getClientsList())
                    .map(each -> each.getReportedIp() + " " + each.getProcess())
                    .contains(CLIENT + " ", OTHER + " 1-a", "127.1.0.9 ");
            assertThat(member.roster("subscribers", "orders")).contains(CLIENT, OTHER, "127.1.0.9");
            assertThat(member.roster("callers", "orders")).contains(CLIENT, OTHER, "127.1.0.9");
            assertThat(member.roster("clients")).contains(CLIENT, OTHER, "127.1.0.9");
            assertThat(PROXY.http(member.port(), "GET /nacos/v1/ns/service/subscribers?serviceName=orders"))
                    .contains(CLIENT, OTHER, "127.1.0.9");
        }
    }

    @Test
    void reachableInstancesBehindAProxyAreOneLineWithoutACorrection() throws Exception {
        Site site = site("server", Map.of(Setting.DURABLE, false));
        for (String ip : List.of(CLIENT, OTHER, IN_A)) {
            int port = opened(new ServerSocket(0, 100, InetAddresses.forString(ip)))
                    .getLocalPort();
            opened(new Program(site, IN_B, "shop"))
                    .registers("orders", Instance.newBuilder().setIp(ip).setPort(port));
        }

        Site.eventually(() -> assertThat(addressProblems(site))
                .map(AddressProblem::getSharedBy)
                .containsExactly(3));
        assertThat(site.roster("addresses"))
                .hasLineCount(2)
                .contains("3 instances", IN_B, "proxy")
                .doesNotContain("=connection");

        // The proxy happens to accept connections on the port of a dead instance.
        int port =
                opened(new ServerSocket(0, 100, InetAddresses.forString(IN_B))).getLocalPort();
        opened(new Program(site, IN_B, "mail"))
                .registers("mail", Instance.newBuilder().setIp("127.1.0.9").setPort(port));
        Site.eventually(() -> assertThat(addressProblems(site))
                .map(AddressProblem::getUnreachable)
                .containsExactly(true, false));
        assertThat(addressProblems(site)).map(AddressProblem::getLikelyIp).containsOnly("");
    }

    private static List<AddressProblem> addressProblems(Site site) {
        return site.diagnosis()
                .checkAddresses(CheckAddressesRequest.getDefaultInstance())
                .getAddressesList();
    }

    private NacosPeer nacos(Site site, String reportedIp) throws InterruptedException {
        return new NacosPeer(opened(PROXY.grpc(site.port())).channel(), reportedIp);
    }

    private String xds(Site site, String reportedIp) throws InterruptedException {
        ReceivedStream<DiscoveryResponse> responses = new ReceivedStream<>();
        AggregatedDiscoveryServiceGrpc.newStub(opened(PROXY.grpc(site.port())).channel())
                .streamAggregatedResources(responses)
                .onNext(DiscoveryRequest.newBuilder()
                        .setNode(Node.newBuilder().setId("sidecar~" + reportedIp + "~shop~local"))
                        .setTypeUrl("type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment")
                        .addResourceNames("orders")
                        .build());
        return responses.next().getResources(0).getValue().toStringUtf8();
    }
}
