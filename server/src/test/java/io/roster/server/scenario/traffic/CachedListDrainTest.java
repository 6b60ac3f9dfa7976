// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.DrainEffect;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.GetPropagationRequest;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.Propagation;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.WaitForPropagationRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Drains of an instance that consumers without a subscription may have cached. */
@Tag("server")
class CachedListDrainTest extends Sites {

    private static final long HOUR_MS = 3_600_000;
    private static final String LIST = "/nacos/v1/ns/instance/list?serviceName=";

    private final ShiftedClocks clocks = new ShiftedClocks();

    @Test
    void aTtlThatDoesNotFitIntoTheCallIsReported() throws IOException {
        Site site = withDns(HOUR_MS);
        resolve(site, "orders.svc.roster.");

        Propagation one = drain(site, request());
        DrainEffect all = site.drains().drain(wholeHost());

        assertThat(one.getComplete()).isFalse();
        assertThat(one.getPollingMs()).isBetween(HOUR_MS - 600_000, HOUR_MS);
        assertThat(one.getProblem()).matches("DNS resolvers may cache the old list for another \\d+ s");
        assertThat(all.getComplete()).isFalse();
        assertThat(all.getPollingClients()).isEqualTo("DNS resolvers");

        clocks.skip(Duration.ofMillis(HOUR_MS));
        assertThat(drain(site, request()).getComplete()).isTrue();
    }

    @Test
    void theDrainOfAnInstanceWaitsForTheTtl() throws IOException {
        Site site = withDns(1_000);
        long beforeMs = System.nanoTime() / 1_000_000;
        resolve(site, "orders.svc.roster.");

        assertThat(drain(site, request()).getComplete()).isTrue();
        assertThat(System.nanoTime() / 1_000_000 - beforeMs).isGreaterThanOrEqualTo(999);
    }

    @Test
    void theDrainOfAHostWaitsForTheTtl() throws IOException {
        Site site = withDns(1_000);
        long beforeMs = System.nanoTime() / 1_000_000;
        resolve(site, "orders.svc.roster.");

        assertThat(site.drains().drain(wholeHost()).getComplete()).isTrue();
        assertThat(System.nanoTime() / 1_000_000 - beforeMs).isGreaterThanOrEqualTo(999);
    }

    @Test
    void aWaitForPropagationWaitsForTheTtl() throws IOException {
        Site site = withDns(1_000);
        long beforeMs = System.nanoTime() / 1_000_000;
        resolve(site, "orders.svc.roster.");
        site.deregister("orders", 1, false);

        Propagation report = site.operator()
                .waitForPropagation(WaitForPropagationRequest.newBuilder()
                        .setService(Site.service("orders"))
                        .build());

        assertThat(report.getComplete()).isTrue();
        assertThat(System.nanoTime() / 1_000_000 - beforeMs).isGreaterThanOrEqualTo(999);
    }

    @Test
    void aDeregistrationDoesNotWaitForTheTtl() throws IOException {
        Site site = withDns(HOUR_MS);
        resolve(site, "orders.svc.roster.");

        site.deregister("orders", 1, false);

        ServerSummary summary = site.operator().getServer(GetServerRequest.getDefaultInstance());
        assertThat(summary.getConfirmedDeregistrations()).isOne();
    }

    @Test
    void aGivenTimeoutIsObeyedAndACallerCanWaitItself() throws IOException {
        Site site = withDns(29_000);
        resolve(site, "orders.svc.roster.");

        assertThat(drain(site, request().setTimeoutMs(1)).getProblem()).contains("DNS resolvers");
        assertThat(drain(site, request().setCallerAwaitsPolls(true)).getPollingMs())
                .isPositive();
    }

    @Test
    void aResponseInANamespaceThatInheritsTheListCounts() throws IOException {
        Site site = withDns(HOUR_MS);
        site.inherit("child", "public");
        Site.eventually(() -> assertThat(site.ports("child/orders")).containsExactly(1));
        resolve(site, "orders.default_group.child.svc.roster.");

        assertThat(drain(site, request()).getPollingClients()).isEqualTo("DNS resolvers");
    }

    @Test
    void plainHttpQueriesCountForNothing() throws IOException {
        Site site = withDns(HOUR_MS);
        assertThat(get(site, LIST + "orders")).contains("127.0.0.9");
        assertThat(get(site, "/nacos/v2/ns/instance/list?serviceName=orders")).contains("127.0.0.9");
        assertThat(site.ports("orders")).containsExactly(1);

        assertThat(drain(site, request().setCallerAwaitsPolls(true)).getComplete())
                .isTrue();
    }

    @Test
    void aNacosPollThatGotNoSubscriptionCounts() throws IOException {
        Site site = site("data", Map.of(Setting.MAX_UDP_SUBSCRIBERS, 1));
        site.register("orders", 1);
        site.awaitLog();
        try (DatagramSocket client = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            String subscribing = "&udpPort=" + client.getLocalPort();
            GetPropagationRequest other = GetPropagationRequest.newBuilder()
                    .setService(Site.service("other"))
                    .build();
            Site.eventually(() -> {
                assertThat(get(site, LIST + "other" + subscribing)).contains("other");
                assertThat(site.operator().getPropagation(other).getSubscribers())
                        .isOne();
            });
            assertThat(get(site, LIST + "orders" + subscribing)).contains("127.0.0.9");
            Site.eventually(() -> assertThat(get(site, "/metrics")).contains("of=\"udp-subscription\"} 1"));

            Propagation report = drain(site, request().setCallerAwaitsPolls(true));

            assertThat(report.getComplete()).isFalse();
            assertThat(report.getPollingMs()).isBetween(1L, 10_000L);
            assertThat(report.getPollingClients()).isEqualTo("Nacos 1.x clients without a subscription");
        }
    }

    @Test
    void aResponseOfAnotherMemberCounts() throws IOException {
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        Site withoutDns = opened(member(ports.get(0), ports, Map.of()));
        Site withDns = opened(member(ports.get(1), ports, dns(HOUR_MS)));
        List.of(withoutDns, withDns).forEach(each -> each.awaitMembers(2));
        withoutDns.awaitLog();
        withoutDns.register("orders", 1);
        withDns.awaitPorts("orders", 1);
        resolve(withDns, "orders.svc.roster.");

        Propagation report = drain(withoutDns, request());

        assertThat(report.getComplete()).isFalse();
        assertThat(report.getPollingMs()).isBetween(HOUR_MS - 600_000, HOUR_MS);
        assertThat(report.getPollingClients()).isEqualTo("DNS resolvers");
    }

    private static Map<Setting, Object> dns(long ttlMs) {
        return Map.of(Setting.DNS_PORT, Ports.free(), Setting.DNS_TTL, ttlMs);
    }

    private Site withDns(long ttlMs) throws IOException {
        Site site = opened(new Site(folder.resolve("data"), dns(ttlMs), clocks::of));
        site.register("orders", Site.persistent(1));
        return site;
    }

    private static DrainRequest.Builder request() {
        return DrainRequest.newBuilder().setService(Site.service("orders")).setInstance(Site.key(1));
    }

    private static Propagation drain(Site site, DrainRequest.Builder request) {
        return site.operator().drain(request.build()).getPropagation();
    }

    private static DrainAllRequest wholeHost() {
        return DrainAllRequest.newBuilder()
                .setSelector(InstanceSelector.newBuilder().setIp("127.0.0.9"))
                .setForce(true)
                .build();
    }

    private static void resolve(Site site, String name) throws IOException {
        SimpleResolver resolver =
                new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), site.dnsPort()));
        resolver.setTCP(true);
        resolver.setTimeout(Duration.ofMinutes(1));
        Message response = resolver.send(Message.newQuery(Record.newRecord(Name.fromString(name), Type.A, DClass.IN)));
        assertThat(response.getSection(Section.ANSWER))
                .extracting(Record::rdataToString)
                .containsExactly("127.0.0.9");
    }

    private static String get(Site site, String path) {
        URI address = URI.create("http://127.0.0.1:" + site.port() + path);
        try (InputStream body = address.toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new AssertionError(failure);
        }
    }
}
