// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.Instance;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.ClusterLoadAssignment;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.proto.xds.HealthStatus;
import io.roster.proto.xds.Locality;
import io.roster.proto.xds.LocalityLbEndpoints;
import io.roster.proto.xds.Node;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which instances xDS and DNS leave out, and what {@code explain} says about them. */
class LoadBalancersTest extends Sites {

    private static final String CONSUMER = "127.0.0.31";

    private Site site;

    @BeforeEach
    void start() throws IOException {
        site = site("one", Map.of(Setting.DURABLE, false, Setting.DNS_PORT, 0));
    }

    private void register(String zone, Instance.Builder instance) {
        site.register("orders", instance.putMetadata("zone", zone));
    }

    /** The first list of a new xDS client in zone a. The client stays subscribed. */
    private List<LocalityLbEndpoints> localities() throws Exception {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", site.port())
                .usePlaintext()
                .build();
        AutoCloseable unused = opened(channel::shutdownNow);
        ReceivedStream<DiscoveryResponse> responses = new ReceivedStream<>();
        AggregatedDiscoveryServiceGrpc.newStub(channel)
                .streamAggregatedResources(responses)
                .onNext(DiscoveryRequest.newBuilder()
                        .setNode(Node.newBuilder()
                                .setId(CONSUMER)
                                .setLocality(Locality.newBuilder().setZone("a")))
                        .setTypeUrl("type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment")
                        .addResourceNames("orders")
                        .build());
        return responses
                .next()
                .getResources(0)
                .unpack(ClusterLoadAssignment.class)
                .getEndpointsList();
    }

    private List<String> endpoints() throws Exception {
        return localities().stream()
                .flatMap(locality -> locality.getLbEndpointsList().stream())
                .map(each -> {
                    assertThat(each.getHealthStatus()).isEqualTo(HealthStatus.HEALTHY);
                    return each.getEndpoint().getAddress().getSocketAddress();
                })
                .map(address -> Text.address(address.getAddress(), address.getPortValue()))
                .toList();
    }

    private List<Integer> weightsOfLocalities() throws Exception {
        return localities().stream()
                .map(locality -> locality.getLoadBalancingWeight().getValue())
                .toList();
    }

    @Test
    void unhealthyInstancesDoNotCountForTheirZone() throws Exception {
        for (int port = 1; port <= 4; port++) {
            register("a", Site.instance(port).setHealthy(port == 1));
            register("b", Site.instance(10 + port));
        }

        assertThat(endpoints()).hasSize(5);
        assertThat(weightsOfLocalities()).containsExactly(1_000_000, 4_000_000);
        assertThat(site.roster("explain", "orders", "127.0.0.9:2", "--for", CONSUMER))
                .contains("do not receive it", "! it is registered as unhealthy");
    }

    @Test
    void smallWeightsKeepTheirRatio() throws Exception {
        register("a", Site.instance(1).setWeight(0.001));
        register("a", Site.instance(2).setWeight(0.004));

        assertThat(weightsOfLocalities()).containsExactly(250_000, 1_000_000);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.9, 0, its port is 0",
        "db.example.com, 80, it has a host name instead of an IP address",
        "fe80::1%lo, 80, its IPv6 address is link-local"
    })
    void anInstanceThatXdsCannotRepresentDoesNotKeepAConsumerInItsZone(String ip, int port, String reason)
            throws Exception {
        site.rule("orders", "roster.same-zone", "1");
        register("a", Site.instance(port).setIp(ip));
        register("b", Site.instance(1));

        assertThat(endpoints()).containsExactly("127.0.0.9:1");
        assertThat(site.roster("explain", "orders", Text.address(ip, port)))
                .contains("Consumers receive it", "- xDS leaves it out: " + reason);
        assertThat(site.roster("explain", "orders", Text.address(ip, port), "--for", CONSUMER))
                .contains("do not receive it", "! xDS leaves it out: " + reason, "healthy there: 0");
        assertThat(site.roster("explain", "orders", "127.0.0.9:1")).doesNotContain("leaves it out");
    }

    @Test
    void theProtectionThresholdCountsOnlyWhatTheConsumerCanCall() throws Exception {
        register("a", Site.instance(0));
        register("a", Site.instance(1).setHealthy(false));

        assertThat(endpoints()).containsExactly("127.0.0.9:1");
    }

    /** Envoy rejects the whole list if it cannot parse one address. */
    @Test
    void anEndpointHasTheUsualSpellingOfItsAddress() throws Exception {
        register("a", Site.instance(1).setIp("127.0.0.09"));
        register("a", Site.instance(2).setIp("::1%lo"));

        assertThat(endpoints()).containsExactlyInAnyOrder("127.0.0.9:1", "[::1]:2");
    }

    @Test
    void explainNamesTheDnsRecordsThatLackAnInstance() {
        register("a", Site.instance(0));
        register("a", Site.instance(80).setIp("db.example.com"));

        assertThat(site.roster("explain", "orders", "127.0.0.9:0"))
                .contains("DNS leaves it out of SRV records: its port is 0")
                .doesNotContain("address records");
        assertThat(site.roster("explain", "orders", "db.example.com:80"))
                .contains("DNS leaves it out of address records: it has a host name")
                .doesNotContain("SRV");
    }
}
