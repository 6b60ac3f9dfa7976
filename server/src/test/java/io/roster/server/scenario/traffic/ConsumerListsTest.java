// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static io.roster.server.fixture.server.Site.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.ListOverridesRequest;
import io.roster.proto.v1.RemoveOverrideRequest;
import io.roster.proto.v1.UndrainRequest;
import io.roster.server.fixture.Loopback;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Corrected addresses, slow starts, zones and inherited instances on real servers. */
class ConsumerListsTest extends Sites {
    private static final String HOST = "127.0.5.1";
    private static final String OTHER = "127.0.5.2";
    private static final String OPERATOR = "127.0.0.1";
    private static final String WRONG = "127.17.0.2";
    private static final String LEASE =
            "&metadata=preserved.ip.delete.timeout%3D3600000,preserved.heart.beat.timeout%3D3600000";
    private static final String LIST = "GET /nacos/v1/ns/instance/list?serviceName=orders";
    private static final Map<Setting, Object> IN_MEMORY = Map.of(Setting.DURABLE, false);
    private static final Map<Setting, Object> SAVED = Map.of(Setting.WARM_START, true);

    /** The body of the response to a request from a host. */
    private static String http(Site site, String from, String request, String... headers) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), site.port(), Loopback.address(from), 0)) {
            socket.setSoTimeout(60_000);
            List<String> lines =
                    new ArrayList<>(List.of(request + " HTTP/1.1", "Host: 127.0.0.1", "Connection: close"));
            lines.addAll(List.of(headers));
            socket.getOutputStream().write((String.join("\r\n", lines) + "\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2)[1];
        }
    }

    @Test
    void theGoClientGetsAFractionalWeightAsAnIntegerWithTheSameShare() throws IOException {
        Site site = site("one", IN_MEMORY);
        site.register("orders", 1);
        site.register("orders", 2);

        site.roster("override", "orders", "127.0.0.9:2", "--weight", "0.5");

        assertThat(http(site, OPERATOR, LIST, "User-Agent: Nacos-Go-Client:v1.1.4"))
                .contains("\"weight\":10.0", "\"weight\":5.0");
        assertThat(http(site, OPERATOR, LIST)).contains("\"weight\":1.0", "\"weight\":0.5");
    }

    private static String instance(String method, String ip) {
        return method + " /nacos/v1/ns/instance?serviceName=orders&port=80&ip=" + ip;
    }

    private static void ok(Site site, String from, String request) throws IOException {
        assertThat(http(site, from, request)).isEqualTo("ok");
    }

    private static void correct(Site site) {
        site.rule("orders", "roster.addresses", "127.17.0.0/16=connection");
    }

    private static List<String> ips(Site site) {
        return site.list("orders").stream().map(Instance::getIp).toList();
    }

    private static List<Double> weights(Site site, String service) {
        return site.list(service).stream().map(Instance::getWeight).toList();
    }

    @Test
    void requestsMayNameEitherAddress() throws Exception {
        Site site = site("one", IN_MEMORY);
        correct(site);
        ok(site, HOST, instance("POST", WRONG) + LEASE);

        ok(site, HOST, instance("PUT", WRONG) + "&enabled=false");
        assertThat(ips(site)).isEmpty();
        ok(site, OPERATOR, instance("PUT", HOST) + "&enabled=true");
        assertThat(ips(site)).containsExactly(HOST);
        assertThat(http(site, OPERATOR, instance("GET", WRONG))).contains(HOST);
        ok(site, OPERATOR, instance("DELETE", WRONG));
        assertThat(ips(site)).isEmpty();
    }

    @Test
    void aRuleLeavesAnInstanceItsOverrideAndItsClient() throws Exception {
        Site site = site("one", IN_MEMORY);
        ok(site, HOST, instance("POST", WRONG) + LEASE);
        ok(site, OPERATOR, instance("PUT", WRONG) + "&enabled=false");

        correct(site);

        assertThat(ips(site)).isEmpty();
        site.operator()
                .removeOverride(RemoveOverrideRequest.newBuilder()
                        .setService(Site.service("orders"))
                        .setInstance(Site.key(80).toBuilder().setIp(HOST))
                        .build());
        assertThat(ips(site)).containsExactly(HOST);
        assertThat(http(site, HOST, instance("PUT", WRONG).replace("?", "/beat?")))
                .contains("10200");
        ok(site, HOST, instance("POST", WRONG) + LEASE);
        ok(site, HOST, instance("DELETE", WRONG));
        assertThat(ips(site)).isEmpty();
    }

    @Test
    void hostsWithTheSameAddressRemoveOnlyTheirOwnInstance() throws Exception {
        Site site = site("one", IN_MEMORY);
        correct(site);
        ok(site, HOST, instance("POST", WRONG) + LEASE);
        ok(site, OTHER, instance("POST", WRONG) + LEASE);

        assertThat(http(site, OPERATOR, instance("DELETE", WRONG))).contains("several hosts", HOST, OTHER);
        ok(site, HOST, instance("DELETE", WRONG));
        ok(site, HOST, instance("DELETE", WRONG));
        assertThat(ips(site)).containsExactly(OTHER);

        site.rule("orders", "no", "rule");
        assertThat(ips(site)).containsExactly(WRONG);
        ok(site, OTHER, instance("DELETE", WRONG));
        assertThat(ips(site)).isEmpty();
    }

    @Test
    void aSlowStartFollowsADrainAndStaysOutOfLabelsAndOverrides() throws Exception {
        Site site = site("one", IN_MEMORY);
        ok(site, HOST, instance("POST", HOST) + LEASE);
        ok(site, OTHER, instance("POST", OTHER) + LEASE);
        site.rule("orders", "roster.slow-start", "1h");
        InstanceSelector host = InstanceSelector.newBuilder().setIp(OTHER).build();
        site.drains().drain(DrainAllRequest.newBuilder().setSelector(host).build());
        ok(site, OTHER, instance("DELETE", OTHER));
        ok(site, OTHER, instance("POST", OTHER) + LEASE);
        site.drains().undrain(UndrainRequest.newBuilder().setSelector(host).build());

        assertThat(weights(site, "orders")).containsExactly(1.0, 0.2);
        assertThat(http(site, OPERATOR, LIST, "User-Agent: Nacos-Go-Client:v1.1.4"))
                .contains("\"weight\":5.0", "\"weight\":1.0");
        assertThat(http(site, OPERATOR, LIST)).contains("\"weight\":0.2");
        assertThat(http(site, OPERATOR, "GET /nacos/prometheus"))
                .contains(OTHER)
                .doesNotContain("starting");

        ok(site, OPERATOR, instance("PUT", OTHER) + "&weight=0.2&metadata=roster.starting%3D20%25,note%3Dx");
        site.rule("orders", "no", "rule");
        assertThat(weights(site, "orders")).containsExactly(1.0, 1.0);
        assertThat(site.operator()
                        .listOverrides(ListOverridesRequest.getDefaultInstance())
                        .getOverrides(0)
                        .getMetadataMap())
                .containsOnlyKeys("note");
    }

    @Test
    void aChildShowsInheritedInstancesAndRejectsChangesOfThem() throws Exception {
        Site site = site("one");
        site.inherit("test", "");
        site.inherit("pr", "test");
        site.register("test/orders", 80);
        String ip = Site.key(80).getIp();

        assertThat(http(site, OPERATOR, "GET /nacos/v1/ns/service?serviceName=orders&namespaceId=pr"))
                .contains("protectThreshold");
        assertThat(http(site, OPERATOR, instance("GET", ip) + "&namespaceId=pr"))
                .contains("instanceId");
        assertThat(http(site, OPERATOR, "GET /nacos/prometheus/namespaceId/pr")).contains(ip);
        assertThat(http(site, OPERATOR, instance("PUT", ip) + "&namespaceId=pr&enabled=false"))
                .contains("inherited from namespace test");
        assertThatThrownBy(() -> site.operator()
                        .drain(DrainRequest.newBuilder()
                                .setService(Site.service("pr/orders"))
                                .setInstance(Site.key(80))
                                .build()))
                .hasMessageContaining("inherited from namespace test");
        site.rule("pr/orders", "owner", "me");
        assertThat(http(site, OPERATOR, "GET /nacos/prometheus")).containsOnlyOnce(ip);
    }

    @Test
    void aConsumerBehindAProxyGetsItsOwnZone() throws Exception {
        Site site = site(
                "one",
                Map.of(
                        Setting.DURABLE,
                        false,
                        Setting.ZONE_NETWORKS,
                        "127.1.0.0/16=a,127.2.0.0/16=b",
                        Setting.TRUSTED_PROXIES,
                        "127.2.0.1/32"));
        site.rule("orders", "roster.same-zone", "1");
        site.register("orders", Site.instance(80).setIp("127.1.0.1"));
        site.register("orders", Site.instance(80).setIp("127.2.0.1"));

        assertThat(List.of(
                        http(site, "127.2.0.2", LIST + "&clientIP=127.1.0.7"),
                        http(site, "127.2.0.1", LIST, "X-Forwarded-For: 127.1.0.7")))
                .allSatisfy(list -> assertThat(list).contains("127.1.0.1").doesNotContain("127.2.0.1"));
        opened(new Program(site, "127.2.0.2", Hello.newBuilder().setClientIp("127.1.0.7")))
                .subscribes("orders")
                .awaitHosts("orders", "127.1.0.1");
    }

    /** Each service has a starting instance and two warm ones. One instance has an override at an earlier address. */
    private static void arrangeForRestart(Site site) throws IOException {
        for (int port = 82; port >= 80; port--) {
            if (port == 80) {
                site.rule("ephemeral", "roster.slow-start", "1h");
                site.rule("persistent", "roster.slow-start", "1h");
            }
            site.register("ephemeral", port);
            site.register("persistent", Site.persistent(port));
        }
        site.register("ephemeral", Site.instance(81).putMetadata("roster.slow-start", "1h"));
        site.register("persistent", Site.persistent(81).putMetadata("roster.slow-start", "1h"));
        correct(site);
        ok(site, HOST, instance("POST", WRONG) + LEASE);
        ok(site, OPERATOR, instance("PUT", HOST) + "&weight=7");
        site.rule("orders", "no", "rule");
    }

    private static void assertAsArranged(Site site) {
        assertThat(weights(site, "ephemeral")).containsExactly(0.2, 1.0, 1.0);
        assertThat(weights(site, "persistent")).containsExactly(0.2, 1.0, 1.0);
        assertThat(ips(site)).containsExactly(WRONG);
        assertThat(weights(site, "orders")).containsExactly(7.0);
    }

    @Test
    void aPersistentInstanceThatIsCopiedFromAListKeepsItsWeight() throws Exception {
        Site site = site("one");
        site.register("orders", Site.persistent(81));
        site.rule("orders", "roster.slow-start", "1h");
        site.register("orders", Site.persistent(80));

        site.register("orders", site.list("orders").get(0).toBuilder().putMetadata("note", "x"));

        assertThat(weights(site, "orders")).containsExactly(0.2, 1.0);
        site.rule("orders", "no", "rule");
        assertThat(weights(site, "orders")).containsExactly(1.0, 1.0);
    }

    @Test
    void onlyTheServerSetsTheSentAddress() throws Exception {
        String written = LEASE + ",roster.registered-ip%3D127.17.0.9";
        try (Site first = new Site(folder.resolve("one"), SAVED)) {
            ok(first, OTHER, instance("POST", OTHER) + written);
            correct(first);
            ok(first, HOST, instance("POST", WRONG) + written);
            assertThat(ips(first)).containsExactly(HOST, OTHER);
        }
        Site second = site("one", SAVED);

        assertThat(http(second, OPERATOR, instance("GET", "127.17.0.9"))).doesNotContain(HOST, OTHER);
        assertThat(http(second, OPERATOR, instance("GET", WRONG))).contains(HOST);
    }

    @Test
    @Tag("cluster")
    @Tag("gate")
    void aMemberThatWasDownGetsTheSlowStartsOfPersistentInstances() throws Exception {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> members = cluster(ports, Map.of());
        Site site = members.get(0);
        site.register("orders", Site.persistent(80));
        eventually(() -> members.forEach(each -> assertThat(ips(each)).hasSize(1)));
        members.get(2).close();
        eventually(() -> site.register("orders", Site.persistent(81)));
        site.register("orders", Site.persistent(82).setIp(OTHER));
        site.rule("orders", "roster.slow-start", "1h");
        site.register("orders", Site.persistent(83));
        InstanceSelector host = InstanceSelector.newBuilder().setIp(OTHER).build();
        site.drains()
                .drain(DrainAllRequest.newBuilder()
                        .setSelector(host)
                        .setHold(true)
                        .setForce(true)
                        .build());
        site.drains().undrain(UndrainRequest.newBuilder().setSelector(host).build());

        Site late = opened(member(ports.get(2), ports, Map.of()));

        assertThat(weights(site, "orders")).containsExactlyInAnyOrder(1.0, 1.0, 0.2, 0.2);
        eventually(() -> assertThat(late.list("orders")).isEqualTo(site.list("orders")));
    }

    @Test
    void aRestartChangesNoWeight() throws Exception {
        try (Site first = new Site(folder.resolve("one"), SAVED)) {
            arrangeForRestart(first);
            assertAsArranged(first);
        }

        Site second = site("one", SAVED);
        eventually(() -> assertAsArranged(second));
    }

    @Test
    @Tag("cluster")
    @Tag("gate")
    void membersAgreeOnWeightsAfterRestarts() throws Exception {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> members = new ArrayList<>(cluster(ports, SAVED));
        arrangeForRestart(members.get(0));
        eventually(() -> members.forEach(ConsumerListsTest::assertAsArranged));

        for (int i = 1; i >= 0; i--) {
            members.get(i).close();
            members.set(i, opened(member(ports.get(i), ports, SAVED)));
            eventually(() -> members.forEach(ConsumerListsTest::assertAsArranged));
        }
    }
}
