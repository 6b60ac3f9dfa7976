// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.grpc.RosterNameResolverProvider;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.grpc.HealthServer;
import io.roster.it.fixture.security.SelfSignedCertificate;
import io.roster.it.fixture.server.TestServer;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Scanner;

/** Runs the scenarios of {@link HostNamesIT} that its input names, in a JVM that has a hosts file. */
public final class HostNamesProgram {
    private static final Path HOSTS = Path.of(System.getProperty("jdk.net.hosts.file"));

    private HostNamesProgram() {}

    public static void main(String[] args) {
        Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
        while (input.hasNextLine()) {
            try {
                run(input.nextLine());
                System.out.println("result: passed");
            } catch (Exception | AssertionError failure) {
                System.out.println("result: " + failure.toString().replace('\n', ' '));
            }
        }
    }

    private static void run(String scenario) throws Exception {
        switch (scenario) {
            case "resolver" -> resolver();
            case "sdk" -> sdk();
            case "tls" -> tls();
            case "members" -> members("shop_member");
            case "proxy" -> {
                // Nothing listens there.
                System.setProperty("https.proxyPort", Integer.toString(TestServer.freePorts()));
                System.setProperty("https.proxyHost", "127.0.0.1");
                try {
                    members("member.test");
                } finally {
                    System.clearProperty("https.proxyHost");
                }
            }
            default -> throw new IllegalArgumentException(scenario);
        }
    }

    private static void resolver() throws Exception {
        Files.writeString(HOSTS, "");
        int port = TestServer.freePorts();
        List<ManagedChannel> channels = new ArrayList<>();
        try (TestServer server = TestServer.start("--startup-grace=0");
                RosterClient client = server.client().build()) {
            RosterNameResolverProvider.register(client);
            for (String policy : List.of("roster_weighted", "round_robin", "pick_first")) {
                String config = "{\"loadBalancingConfig\": [{\"" + policy + "\": {}}]}";
                client.registerInstance(
                        policy,
                        Instance.builder("shop_pay", port)
                                .metadata(Map.of("grpc.service-config", config))
                                .build());
                ManagedChannel channel = HealthServer.channel("roster:///" + policy);
                channels.add(channel);
                assertThatThrownBy(() -> HealthServer.call(channel)).hasMessageContainingAll("UNAVAILABLE", "shop_pay");
            }
            for (String ip : List.of("127.0.0.2", "127.0.0.3")) {
                try (HealthServer provider = new HealthServer(new InetSocketAddress(ip, port))) {
                    Files.writeString(HOSTS, ip + " shop_pay\n");
                    await().atMost(Timeouts.EVENT)
                            .ignoreExceptions()
                            .untilAsserted(() -> channels.forEach(HealthServer::call));
                    provider.stop();
                }
            }
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    private static void sdk() throws Exception {
        Files.writeString(HOSTS, "127.0.0.2 shop_roster\n127.0.0.3 shop_roster\n127.0.0.4 shop_roster\n");
        int port = TestServer.freePorts();
        try (TestServer one = TestServer.startOn(port, "--bind=127.0.0.3", "--startup-grace=0");
                TestServer two =
                        TestServer.startOn(one.port(), "--bind=127.0.0.4", "--data-dir=two", "--startup-grace=0");
                RosterClient provider = RosterClient.connect("127.0.0.4:" + two.port())) {
            provider.registerInstance("pay", "127.0.0.4", port);
            // Only one of the two servers has the instance, so the result tells which one a client has reached.
            for (int instances : List.of(0, 1)) {
                await().atMost(Timeouts.EVENT).until(() -> {
                    try (RosterClient client = RosterClient.connect("shop_roster:" + port)) {
                        return client.getAllInstances("pay").size() == instances;
                    }
                });
            }
        }
    }

    private static void tls() throws Exception {
        Files.writeString(HOSTS, "127.0.0.1 shop_tls\n127.0.0.1 roster.1a\n");
        SelfSignedCertificate tls = SelfSignedCertificate.make(HOSTS.resolveSibling("."), "server");
        try (TestServer server = TestServer.start("--tls-cert=" + tls.certificate(), "--tls-key=" + tls.key())) {
            Map.of("shop_tls", "host name with an underscore", "roster.1a", "matching roster.1a found")
                    .forEach((host, error) -> {
                        try (RosterClient client = RosterClient.builder()
                                .servers(host + ":" + server.port())
                                .tls(tls.certificate())
                                .timeout(Duration.ofMillis(200))
                                .build()) {
                            await().atMost(Timeouts.EVENT)
                                    .untilAsserted(() -> assertThatThrownBy(() -> client.getAllInstances("pay"))
                                            .hasMessageContaining(error));
                        }
                    });
        }
    }

    private static void members(String host) throws Exception {
        Files.writeString(HOSTS, "127.0.0.1 " + host + "\n");
        List<Integer> ports = TestCluster.freePorts(2);
        String members = TestCluster.addresses(ports).replace("127.0.0.1", host);
        try (TestCluster cluster =
                        new TestCluster(ports, members, (member, port, options) -> TestServer.startOn(port, options));
                RosterClient client =
                        cluster.server(0).client().timeout(Timeouts.EVENT).build()) {
            // This needs a quorum.
            client.registerInstance(
                    "pay",
                    Instance.builder("127.0.0.1", cluster.server(0).port())
                            .ephemeral(false)
                            .build());
        }
    }
}
