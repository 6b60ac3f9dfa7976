// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListHeldRemovalsRequest;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.Member;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.Node;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One member's response covers all members, and names those that are silent. */
@Tag("cluster")
class AllMembersTest extends Sites {

    private static final String SUBSCRIBERS = "ns/service/subscribers?serviceName=orders";
    private static final String LISTENERS = "cs/configs/listener?dataId=a.txt&group=DEFAULT_GROUP";
    private static final String LISTENED = "cs/listener?ip=127.0.0.21";
    private static final String OF_ORDERS = " {\"service\":{\"name\":\"orders\"}}";

    private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void clientsAndChecksOfOtherMembersAreListed() throws Exception {
        List<Site> all = start();
        Site asked = all.get(0);
        int open = Ports.free();
        opened(new Program(all.get(1), "127.0.0.21", "shop"))
                .listensOn(open)
                .subscribes("orders")
                .watches("a.txt", "never")
                .registers(
                        "orders",
                        Instance.newBuilder()
                                .setIp("127.0.0.21")
                                .setPort(open)
                                .putMetadata("roster.check", "tcp;interval=1s"));
        var xds = ClientCalls.blockingBidiStreamingCall(
                all.get(2).operator().getChannel(),
                AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod(),
                CallOptions.DEFAULT);
        xds.write(DiscoveryRequest.newBuilder()
                .setNode(Node.newBuilder().setId("proxy"))
                .setTypeUrl("type.googleapis.com/envoy.config.listener.v3.Listener")
                .addResourceNames("orders")
                .build());

        Site.eventually(() -> {
            for (String line : List.of("clients", "subscribers orders", "config listeners a.txt")) {
                assertThat(run(asked, line)).contains(name(1)).doesNotContain("incomplete");
            }
            assertThat(run(asked, "call ListHealthChecks" + OF_ORDERS)).contains(name(1), "OUTCOME_PASSED");
            assertThat(run(asked, "call ListDiscoveryClients {\"allServers\":true}"))
                    .contains(name(2), "proxy");
            assertThat(status(asked, true).getProbes()).isPositive();
        });
        assertThat(status(asked, false).getProbes()).isZero();
        assertThat(status(asked, true).getClaims()).isEqualTo(1);
        assertThat(nacos(asked, SUBSCRIBERS).body()).contains("127.0.0.21");
        assertThat(nacos(asked, LISTENERS).body()).contains("127.0.0.21");
        assertThat(nacos(asked, LISTENED).body()).contains("a.txt");
        assertThat(nacos(asked, LISTENED).headers().firstValue("Roster-Incomplete"))
                .isEmpty();
    }

    @Test
    void everyResponseNamesTheSilentMembers() throws Exception {
        List<Site> all = start();
        Site asked = all.get(0);
        asked.register("orders", 1);
        all.get(1).close();
        all.get(2).close();
        awaitLost(asked, 2);

        for (String line : List.of(
                "status",
                "status --json",
                "held",
                "clients",
                "call ListSubscribers" + OF_ORDERS,
                "call ListHealthChecks" + OF_ORDERS,
                "call ListDiscoveryClients {\"allServers\":true}")) {
            assertThat(run(asked, line)).as(line).contains(silent(1, 2)).endsWith("exit 0");
        }
        Site.eventually(() -> assertThat(run(asked, "status --check --json")).endsWith("exit 3"));
        for (String line : List.of("clients unknown", "held orders --decide keep", "config listeners a.txt")) {
            assertThat(run(asked, line)).as(line).contains(silent(1, 2)).endsWith("exit 1");
        }
        for (String path : List.of(SUBSCRIBERS, LISTENERS, LISTENED)) {
            assertThat(nacos(asked, path).headers().firstValue("Roster-Incomplete"))
                    .as(path)
                    .hasValue(silent(1, 2));
        }
    }

    /** A member that refuses connections has no subscribers, but one that hangs may have. */
    @Test
    void theSubscribersOfEachUnreachableMemberAreUnknown() throws Exception {
        for (int port : ports.subList(1, 3)) {
            opened(new ServerSocket(port, 50, InetAddress.getLoopbackAddress()));
        }
        Site asked = opened(member(ports.get(0), ports, Map.of(Setting.DURABLE, false)));
        asked.register("orders", 1);
        assertThat(run(asked, "subscribers orders")).contains(name(1), name(2), "unknown");
    }

    @Test
    void evictionsThatOtherMembersSuspendAreCountedOnceAndResolved() {
        List<Site> all = start();
        Site asked = all.get(0);
        for (int port = 1; port <= 12; port++) {
            all.get(2).register("orders", Site.instance(port).clearMetadata());
        }
        Site.eventually(() -> assertHeld(asked, all.get(2)));
        assertThat(status(asked, false).getHeldRemovals()).isZero();

        // Both remaining members now suspend the evictions of the same instances.
        all.get(2).close();
        awaitLost(asked, 1);
        Site.eventually(() -> {
            assertHeld(asked, asked);
            assertHeld(asked, all.get(1));
        });

        assertThat(run(asked, "held orders --decide remove"))
                .contains("incomplete: " + silent(2))
                .endsWith("exit 0");
        asked.awaitPorts("orders");
        all.get(1).awaitPorts("orders");
        assertThat(run(asked, "call ListAuditEvents")).contains("ResolveHeldRemovals");
    }

    private static void assertHeld(Site asked, Site holder) {
        long held = status(holder, false).getHeldRemovals();
        assertThat(status(asked, true).getHeldRemovals()).isPositive().isEqualTo(held);
        assertThat(asked.operator()
                        .listHeldRemovals(ListHeldRemovalsRequest.getDefaultInstance())
                        .getHeldRemovalsList())
                .singleElement()
                .satisfies(each -> {
                    assertThat(each.getService().getName()).isEqualTo("orders");
                    assertThat(each.getHeld()).isEqualTo(held);
                    assertThat(each.getAlive()).isZero();
                });
    }

    private List<Site> start() {
        List<Site> all = cluster(
                ports,
                Map.of(
                        Setting.CHECKED_NETWORKS,
                        "127.0.0.21/32",
                        Setting.HEALTH_CHECK_PERIOD,
                        500,
                        Setting.HEARTBEAT_INTERVAL,
                        1_000,
                        Setting.HEARTBEAT_TIMEOUT,
                        2_000,
                        Setting.DELETE_TIMEOUT,
                        3_000,
                        Setting.NODE_LOSS_GRACE,
                        1_000,
                        Setting.SELF_PRESERVATION_MIN_INSTANCES,
                        2));
        all.forEach(each -> Site.eventually(
                () -> assertThat(status(each, true).getServers()).isEqualTo(3)));
        return all;
    }

    private static void awaitLost(Site asked, int count) {
        Site.eventually(() -> assertThat(asked.operator()
                        .listMembers(ListMembersRequest.getDefaultInstance())
                        .getMembersList())
                .filteredOn(member -> member.getState() == Member.State.STATE_LOST)
                .hasSize(count));
    }

    private String name(int member) {
        return "127.0.0.1:" + ports.get(member);
    }

    private String silent(int... members) {
        return IntStream.of(members)
                .mapToObj(this::name)
                .sorted()
                .collect(Collectors.joining(", ", "no response from ", ""));
    }

    private static ServerSummary status(Site site, boolean isOfAll) {
        return site.operator()
                .getServer(GetServerRequest.newBuilder().setAllServers(isOfAll).build());
    }

    private HttpResponse<String> nacos(Site site, String path) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + site.port() + "/nacos/v1/" + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** All that a command prints, and then its exit code. */
    private static String run(Site site, String line) {
        List<String> arguments = List.of((line + " --server=127.0.0.1:" + site.port()).split(" ", -1));
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        int exitCode =
                ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(arguments)), arguments, out, out);
        return printed + "exit " + exitCode;
    }
}
