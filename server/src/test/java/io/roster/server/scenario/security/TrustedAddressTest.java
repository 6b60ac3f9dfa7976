// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Payload;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListAuditEventsRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Limits, login throttling, the audit log and address rules use no address that a client could have made up. */
class TrustedAddressTest extends Sites {
    private static final String CLIENT = "127.1.0.7";
    private static final String OTHER = "127.1.0.8";
    private static final Peer PROXY = Peer.at("127.2.0.1");
    private static final String LIVE = "GET /health/live";

    private Site start(Setting setting, Object value) throws IOException {
        return site("server", Map.of(Setting.DURABLE, false, Setting.TRUSTED_PROXIES, PROXY.host(), setting, value));
    }

    private NacosPeer nacos(Site site, Peer peer, String reportedIp) throws InterruptedException {
        return new NacosPeer(opened(peer.grpc(site.port())).channel(), reportedIp);
    }

    @Test
    void connectionsCountForTheClientOfAProxy() throws Exception {
        Site site = start(Setting.CONNECTIONS_PER_ADDRESS, 1);
        try (Socket first = PROXY.proxyV1(CLIENT).connect(site.port())) {
            first.getOutputStream()
                    .write((LIVE + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            assertThat(first.getInputStream().read()).isEqualTo('H');

            assertThat(PROXY.proxyV2(CLIENT).http(site.port(), LIVE)).isEmpty();
            assertThat(Peer.at(CLIENT).forwarding(OTHER).http(site.port(), LIVE))
                    .isEmpty();
            assertThat(PROXY.proxyV1(OTHER).http(site.port(), LIVE)).contains(" 200 ");
        }
        Site.eventually(
                () -> assertThat(PROXY.proxyV1(CLIENT).http(site.port(), LIVE)).contains(" 200 "));
    }

    @Test
    void streamsCountForTheTrustedAddress() throws Exception {
        Site site = start(Setting.STREAMS_PER_ADDRESS, 1);
        nacos(site, PROXY.proxyV2(CLIENT), OTHER);

        for (Peer peer : List.of(PROXY.forwarding(CLIENT), Peer.at(CLIENT).forwarding(OTHER))) {
            ReceivedStream<Payload> rejected = new ReceivedStream<>();
            BiRequestStreamGrpc.newStub(opened(peer.grpc(site.port())).channel())
                    .requestBiStream(rejected);
            assertThat(rejected.end().getDescription()).contains("streams-per-address", CLIENT);
        }
        assertThat(nacos(site, PROXY.proxyV2(OTHER), CLIENT).subscribe("orders"))
                .contains("\"resultCode\":200");
    }

    @Test
    void theConnectionRuleIgnoresTheReportedAddress() throws Exception {
        Site site = start(Setting.ADDRESS_RULES, "127.17.0.0/16=connection");

        nacos(site, PROXY.proxyV1(CLIENT), OTHER)
                .ask(
                        "InstanceRequest",
                        "{'type':'registerInstance','serviceName':'orders','instance':{'ip':'127.17.0.2','port':1}}");
        opened(new Program(site, CLIENT, Hello.newBuilder().setClientIp(OTHER)))
                .registers("orders", Site.instance(2).setIp("127.17.0.2"));
        String register = "POST /nacos/v1/ns/instance?serviceName=orders&ip=127.17.0.2&clientIP=" + OTHER;
        PROXY.forwarding(CLIENT).http(site.port(), register + "&port=3");
        Peer.at(CLIENT).forwarding(OTHER).http(site.port(), register + "&port=4");

        assertThat(site.list("orders")).map(Instance::getIp).hasSize(4).containsOnly(CLIENT);
    }

    @Test
    void loginsAreThrottledAndRejectionsAuditedByTheTrustedAddress() throws Exception {
        SecuredServer server = opened(new SecuredServer(folder, Map.of(Setting.TRUSTED_PROXIES, PROXY.host())));
        String login = "POST /nacos/v1/auth/login?username=deployer&password=";

        new NacosPeer(opened(PROXY.proxyV2(CLIENT).grpc(server.grpcPort())).channel(), OTHER).subscribe("orders");
        assertThat(IntStream.range(0, 12)
                        .mapToObj(i -> PROXY.forwarding("127.3.0." + i + ", " + CLIENT)
                                .http(server.port(), login + "wrong" + i)))
                .anyMatch(response -> response.contains(" 429 "));

        var events = OperatorGrpc.newBlockingStub(server.as(server.operator))
                .listAuditEvents(ListAuditEventsRequest.getDefaultInstance())
                .getEventsList();
        assertThat(events)
                .anyMatch(event -> event.getAction().contains("Subscribe"))
                .allMatch(event -> event.getAddress().startsWith(CLIENT));
        assertThat(PROXY.forwarding(OTHER).http(server.port(), login + "secret"))
                .contains("accessToken");
    }
}
