// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceEvent;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.cluster.MemberCalls;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.proto.v1.Member;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Three servers with real clients. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
class ClusterIT {

    private static final int SIZE = 3;

    /** Clients of a lost member have returned long before it ends; it must not be short on a busy machine. */
    private static final String LOSS_GRACE = "--node-loss-grace=30000";

    private static RosterClient client(List<Integer> ports, @Nullable Integer first) {
        List<String> addresses = new ArrayList<>();
        if (first != null) {
            addresses.add("127.0.0.1:" + (ports.get(first) + 1_000));
        } else {
            ports.forEach(port -> addresses.add("127.0.0.1:" + (port + 1_000)));
        }
        return RosterClient.builder()
                .servers(addresses.toArray(new String[0]))
                .timeout(Timeouts.EVENT)
                .build();
    }

    private static Set<String> addresses(List<Instance> instances) {
        return instances.stream().map(Instance::ip).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Registers an instance for each of several new clients; returns the addresses of the instances. */
    private static Set<String> register(
            List<Integer> ports, List<RosterClient> providers, int count, @Nullable Integer first) {
        Set<String> all = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            RosterClient provider = client(ports, first);
            providers.add(provider);
            provider.registerInstance("orders", "10.0.0." + i, 80);
            all.add("10.0.0." + i);
        }
        return all;
    }

    /** Subscribes and waits until the list is complete. Further events are added to the result. */
    private static List<ServiceEvent> subscribe(RosterClient consumer, Set<String> all) {
        List<ServiceEvent> events = new CopyOnWriteArrayList<>();
        consumer.subscribe("orders", events::add);
        await().atMost(Timeouts.EVENT)
                .until(() -> !events.isEmpty()
                        && addresses(events.get(events.size() - 1).instances()).equals(all));
        return events;
    }

    /** The ids that the servers have given to clients; "null" while a client is not connected. */
    private static List<String> ids(List<RosterClient> clients) {
        return clients.stream()
                .map(client -> String.valueOf(client.serverStatus().clientId()))
                .toList();
    }

    private static void assertHas(ServiceEvent event, Set<String> all) {
        assertThat(addresses(event.instances())).isEqualTo(all);
    }

    /** The servers that can be used, as Nacos clients read them. */
    private static List<String> addressesOfServers(List<Integer> ports) throws Exception {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(0) + "/nacos/serverlist"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .toList();
    }

    /**
     * All clients are given the address of the first server only. This server sends them the addresses of the others, and
     * asks some clients to connect there.
     */
    @Test
    void clientsSpreadOverTheMembersAndStayListed() throws Exception {
        List<RosterClient> providers = new ArrayList<>();
        try (TestCluster cluster = TestCluster.start(SIZE, LOSS_GRACE);
                RosterClient consumer = client(cluster.ports(), 2)) {
            Set<String> all = register(cluster.ports(), providers, 40, 0);
            List<ServiceEvent> events = subscribe(consumer, all);
            int complete = events.size();
            List<String> ids = ids(providers);
            String first = "127.0.0.1:" + (cluster.ports().get(0) + 1_000);
            await().atMost(Timeouts.PROCESS)
                    .until(() -> providers.stream()
                                    .filter(provider -> !first.equals(
                                            provider.serverStatus().address()))
                                    .count()
                            >= 5);
            assertThat(ids(providers)).as("clients that have moved").isEqualTo(ids);
            assertThat(events.subList(complete - 1, events.size())).allSatisfy(event -> assertHas(event, all));
        } finally {
            providers.forEach(RosterClient::close);
        }
    }

    /** As in Kubernetes: the servers have one name, and each has an address of its own. */
    @Test
    void serversFindEachOtherByDns() throws Exception {
        int port = RosterProcess.freePorts();
        int clusterPort = RosterProcess.freePorts();
        Path folder = Files.createTempDirectory("roster-dns-");
        Path hosts = Files.write(
                folder.resolve("hosts"),
                List.of(
                        "127.0.0.1 localhost " + InetAddress.getLocalHost().getHostName(),
                        "127.2.0.1 roster.test",
                        "127.2.0.2 roster.test",
                        "127.2.0.3 roster.test"));
        List<RosterProcess> servers = new ArrayList<>();
        try {
            for (int i = 1; i <= SIZE; i++) {
                servers.add(RosterProcess.startWithHosts(
                        hosts,
                        port,
                        "--bind=127.2.0." + i,
                        "--cluster-port=" + clusterPort,
                        "--cluster-members=dns:roster.test:" + clusterPort,
                        "--data-dir=" + folder.resolve("data-" + i)));
            }
            await().atMost(Timeouts.PROCESS)
                    .until(() -> servers.stream().allMatch(ClusterProcesses.connectedTo(SIZE - 1)));
            try (RosterClient one = dnsClient(1, port);
                    RosterClient other = dnsClient(3, port)) {
                one.registerInstance("orders", "10.0.0.1", 80);
                await().atMost(Timeouts.EVENT)
                        .until(() -> other.getAllInstances("orders").size() == 1);
            }
        } finally {
            servers.forEach(RosterProcess::close);
        }
    }

    private static RosterClient dnsClient(int server, int port) {
        return RosterClient.builder()
                .servers("127.2.0." + server + ':' + (port + 1_000))
                .timeout(Timeouts.EVENT)
                .build();
    }

    @Test
    void aKilledMemberRemovesNoLivingInstanceAndReturnsWithCompleteLists() throws Exception {
        List<RosterClient> providers = new ArrayList<>();
        try (ClusterProcesses cluster = new ClusterProcesses(SIZE, LOSS_GRACE);
                RosterClient consumer = client(cluster.ports(), 0)) {
            Set<String> all = register(cluster.ports(), providers, 12, null);
            List<ServiceEvent> events = subscribe(consumer, all);
            int complete = events.size();

            List<String> ids = ids(providers);
            // The state is saved half a second after a change.
            TimeUnit.SECONDS.sleep(1);
            cluster.kill(1);
            cluster.restart(1);
            try (RosterClient late = client(cluster.ports(), 1)) {
                assertThat(addresses(late.getAllInstances("orders"))).isEqualTo(all);
            }
            await().atMost(Timeouts.EVENT)
                    .until(() -> addressesOfServers(cluster.ports()).size() == SIZE);

            await().atMost(Timeouts.EVENT).until(() -> ids(providers).equals(ids));
            assertThat(events.subList(complete - 1, events.size())).allSatisfy(event -> assertHas(event, all));
            providers.get(0).close();
            await().atMost(Timeouts.EVENT)
                    .until(() -> events.get(events.size() - 1).instances().size() == all.size() - 1);
        } finally {
            providers.forEach(RosterClient::close);
        }
    }

    /** Otherwise, the other members would list instances that this one would refuse. */
    @Test
    void aMemberWithOtherLimitsIsReported() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(SIZE, LOSS_GRACE);
                MemberCalls calls = new MemberCalls(cluster.server(0).grpcPort())) {
            assertThat(calls.members()).allMatch(member -> member.getDifferentSettingsCount() == 0);
            cluster.kill(1);
            cluster.restart(1, Map.of(), "--max-metadata-length=2000");
            await().atMost(Timeouts.EVENT)
                    .until(() -> calls.members().stream()
                            .map(Member::getDifferentSettingsList)
                            .anyMatch(List.of("max-metadata-length")::equals));
            assertThat(calls.members())
                    .filteredOn(member -> member.getDifferentSettingsCount() > 0)
                    .singleElement()
                    .extracting(Member::getName)
                    .isEqualTo("127.0.0.1:" + cluster.clusterPort(1));
            cluster.server(0)
                    .awaitLine(line -> line.contains("WARN")
                            && line.contains("member 127.0.0.1:" + cluster.clusterPort(1)
                                    + " has different values for these settings: max-metadata-length"));
        }
    }
}
