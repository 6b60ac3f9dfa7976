// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceEvent;
import io.roster.client.ServiceName;
import io.roster.client.View;
import io.roster.it.fixture.Timeouts;
import io.roster.it.model.Oracle.Listed;
import io.roster.proto.xds.HealthStatus;
import io.roster.proto.xds.LbEndpoint;
import io.roster.proto.xds.SocketAddress;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** One consumer on every protocol of one server. Used by one thread; the SDK calls its listener on another. */
final class Readers implements AutoCloseable {
    private static final int LARGEST_IN_DNS = 51_200;
    private static final int LARGEST_IN_XDS = 1_000_000;

    private static final Pattern EUREKA_UP =
            Pattern.compile("<ipAddr>([^<]+)</ipAddr><status>UP<.*?<port [^>]+>(\\d+)");

    final Server server;
    final Consumer consumer;
    private final RosterClient sdk;

    /** Built from the changes in the events alone. */
    private final Map<String, Instance> followed = new ConcurrentHashMap<>();

    private volatile @Nullable ServiceEvent lastEvent;
    private Streams streams;

    private record Streams(ManagedChannel channel, NacosSubscriber nacos, XdsSubscriber xds) {
        static Streams open(Server server, Consumer consumer) {
            ManagedChannel channel = server.connect();
            return new Streams(
                    channel,
                    new NacosSubscriber(channel, consumer.overNacos(false)),
                    new XdsSubscriber(channel, consumer));
        }
    }

    Readers(Server server, Consumer consumer) {
        this.server = server;
        this.consumer = consumer;
        streams = Streams.open(server, consumer);
        sdk = RosterClient.builder()
                .servers(server.address())
                .namespace(consumer.namespace())
                .app(consumer.app())
                .label("zone", consumer.zone())
                .timeout(Timeouts.EVENT)
                .build();
        sdk.subscribe(ServiceName.of("orders"), new View(consumer.clusters(), consumer.healthyOnly()), this::onEvent);
    }

    ManagedChannel channel() {
        return streams.channel();
    }

    NacosSubscriber nacos() {
        return streams.nacos();
    }

    /** After a restart of the server. The SDK reconnects by itself. */
    void reconnect() {
        channel().shutdownNow();
        streams = Streams.open(server, consumer);
    }

    void assertPushed(Oracle oracle) throws IOException {
        ServiceEvent event = lastEvent;
        assertThat(event).isNotNull();
        assertThat(event.isStale()).as("the SDK of %s is stale", consumer).isFalse();
        List<Listed> own = oracle.list(consumer);
        for (Collection<Instance> list : List.of(event.instances(), followed.values())) {
            assertSame(
                    "SDK",
                    list.stream().map(each -> text(each.ip(), each.port(), 100 * each.weight(), each.healthy())),
                    own.stream().map(each -> text(each, each.healthy())));
        }
        assertThat(event.instances().isProtected())
                .as("protection in the SDK of %s", consumer)
                .isEqualTo(own.stream().anyMatch(Listed::isProtected));
        assertNacos("Nacos push", nacos().latest(), oracle.list(consumer.overNacos(false)));
        double unit = largestWeight(oracle) / LARGEST_IN_XDS;
        assertSame(
                "xDS",
                streams.xds().endpoints().stream().map(each -> text(each, unit)),
                inZone(oracle).map(each -> text(each, true)));
    }

    void assertPolled(Oracle oracle) throws IOException {
        assertNacos("Nacos query", nacos().queryHealthy(), oracle.list(consumer.overNacos(true)));
        String service = "?serviceName=orders&namespaceId=" + consumer.namespace();
        String view = "&clusters=" + consumer.cluster() + "&healthyOnly=" + consumer.healthyOnly();
        assertNacos(
                "Nacos HTTP",
                get("/nacos/v1/ns/instance/list" + service + view),
                oracle.list(consumer.overNacos(consumer.healthyOnly())));
        assertSame(
                "DNS",
                resolve()
                        .map(each -> text(
                                each.getTarget().getLabelString(0).replace('-', '.'),
                                each.getPort(),
                                each.getWeight() * largestWeight(oracle) / LARGEST_IN_DNS,
                                true)),
                inZone(oracle).map(each -> text(each, true)));
        if (consumer.namespace().equals(Server.EUREKA_NAMESPACE)) {
            assertEureka(oracle);
        }
        // Prometheus scrapes all zones and disabled instances, and a label that changes would begin new time series.
        JsonNode targets = get(
                consumer.healthyOnly()
                        ? "/v1/roster/targets" + service
                        : "/nacos/prometheus/namespaceId/" + consumer.namespace());
        assertSame(
                "Prometheus",
                targets.findValues("targets").stream().map(each -> each.get(0).asText()),
                oracle
                        .where(each -> List.of(consumer.namespace(), oracle.source(consumer.namespace()))
                                .contains(each.namespace()))
                        .stream()
                        .map(each -> oracle.ip(each) + ':' + each.port()));
        assertThat(targets.findValues("roster_starting"))
                .as("labels of Prometheus")
                .isEmpty();
    }

    @Override
    public void close() {
        sdk.close();
        channel().shutdownNow();
    }

    private void onEvent(ServiceEvent event) {
        event.removed().forEach(each -> followed.remove(each.ip() + ':' + each.port()));
        Stream.concat(event.added().stream(), event.changed().stream())
                .forEach(each -> followed.put(each.ip() + ':' + each.port(), each));
        lastEvent = event;
    }

    /** DNS and xDS have no views, and only instances that get calls. */
    private Stream<Listed> inZone(Oracle oracle) {
        return oracle.list(Consumer.plain(consumer.namespace(), consumer.zone())).stream()
                .filter(Listed::getsCalls);
    }

    private double largestWeight(Oracle oracle) {
        return inZone(oracle).mapToDouble(Listed::weight).max().orElse(0);
    }

    /** Eureka has no views and no weights. Like Nacos's clients, its clients have no flag for a protected list. */
    private void assertEureka(Oracle oracle) {
        Server.Response response = server.http(consumer.host(), "GET /eureka/apps", "");
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        assertSame(
                "Eureka",
                EUREKA_UP.matcher(response.body()).results().map(each -> each.group(1) + ':' + each.group(2)),
                oracle
                        .list(Consumer.plain(consumer.namespace(), consumer.zone())
                                .overNacos(false))
                        .stream()
                        .filter(Listed::getsCalls)
                        .map(each -> each.ip() + ':' + each.provider().port()));
    }

    private void assertNacos(String reader, JsonNode list, List<Listed> expected) {
        assertSame(
                reader,
                list.get("hosts")
                        .valueStream()
                        .map(each -> text(
                                each.get("ip").asText(),
                                each.get("port").asInt(),
                                100 * each.get("weight").asDouble(),
                                each.get("healthy").asBoolean())),
                expected.stream().map(each -> text(each, each.healthy() || each.isProtected())));
    }

    private void assertSame(String reader, Stream<String> actual, Stream<String> expected) {
        assertThat(actual.sorted().toList())
                .as("%s of %s", reader, consumer)
                .isEqualTo(expected.sorted().toList());
    }

    private JsonNode get(String path) {
        return server.http(consumer.host(), "GET " + path, "").json();
    }

    private Stream<SRVRecord> resolve() throws IOException {
        Name name = Name.fromString("_orders._tcp.default_group." + consumer.namespace() + ".svc.roster.");
        byte[] query = Message.newQuery(org.xbill.DNS.Record.newRecord(name, Type.SRV, DClass.IN))
                .toWire();
        byte[] bytes = new byte[512];
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(consumer.host(), 0))) {
            socket.setSoTimeout((int) Timeouts.EVENT.toMillis());
            socket.send(new DatagramPacket(query, query.length, InetAddress.getLoopbackAddress(), server.dnsPort()));
            socket.receive(new DatagramPacket(bytes, bytes.length));
        }
        Message response = new Message(bytes);
        assertThat(response.getRcode()).as("the code of DNS").isIn(Rcode.NOERROR, Rcode.NXDOMAIN);
        return response.getSection(Section.ANSWER).stream().map(SRVRecord.class::cast);
    }

    private static String text(LbEndpoint endpoint, double unit) {
        SocketAddress address = endpoint.getEndpoint().getAddress().getSocketAddress();
        return text(
                address.getAddress(),
                address.getPortValue(),
                endpoint.getLoadBalancingWeight().getValue() * unit,
                endpoint.getHealthStatus() == HealthStatus.HEALTHY);
    }

    private static String text(Listed listed, boolean healthy) {
        return text(listed.ip(), listed.provider().port(), listed.weight(), healthy);
    }

    private static String text(String ip, int port, double hundredths, boolean healthy) {
        return ip + ':' + port + '*' + Math.round(hundredths) / 100.0 + (healthy ? "" : " unhealthy");
    }
}
