// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.eureka.EurekaProgram;
import io.roster.it.fixture.eureka.EurekaServerProcess;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.TestServer;
import io.roster.it.fixture.workload.SteadyCalls;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** A gateway and two services take the steps of the manual's page eureka.md. No application retries a call. */
@Tag("eureka")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class EurekaMoveIT {

    private static final String SERVICE = "eureka-program";
    private static final String GATEWAY = "eureka-gateway-program";
    private static final int SERVERS = 3;

    /** Also the grace after the loss of a server: an instance that did not fail over is removed after this time. */
    private static final Duration LEASE = Duration.ofSeconds(12);

    private final int gateway = TestServer.freePorts();
    private final int orders = TestServer.freePorts();
    private final int stock = TestServer.freePorts();
    private final int newStock = TestServer.freePorts();
    private final List<ExternalProgram> applications = new ArrayList<>();

    @AfterEach
    void killApplications() throws InterruptedException {
        applications.forEach(ExternalProgram::kill);
        for (ExternalProgram each : applications) {
            assertThat(each.awaitEnd(Timeouts.PROCESS)).isTrue();
        }
        applications.clear();
    }

    @Test
    void applicationsMoveByTheirUrlAndNoCallFailsWhileOneSwitchesToTheStarterAndServersCrash() throws Exception {
        TestTools.assumeJavaPrograms(SERVICE, GATEWAY);
        try (EurekaServerProcess eureka = new EurekaServerProcess()) {
            eureka.awaitStart();
            startShop(EurekaProgram.url(eureka.port));
            killApplications();
        }

        try (ClusterProcesses cluster = new ClusterProcesses(
                SERVERS,
                "--eureka-namespace=public",
                "--health-check-period=500",
                "--node-loss-grace=" + LEASE.toMillis())) {
            createRaftLog(cluster);
            ExternalProgram oldStock =
                    startShop(cluster.ports().stream().map(EurekaProgram::url).collect(Collectors.joining(",")));
            try (SteadyCalls calls = new SteadyCalls(gateway, "/orders/call/stock", "/stock/call/orders")) {
                switchStock(cluster, oldStock, calls);
                // Eureka's client shuffles its servers, and stays with one until that fails. So each crashes in turn.
                for (int i = 0; i < SERVERS; i++) {
                    crash(cluster, i, calls);
                }

                System.out.println(calls.count() + " calls, " + calls.failures().size() + " failed");
                assertThat(calls.failures()).isEmpty();
                assertThat(calls.latest(2)).containsExactlyInAnyOrder(orders + ">" + newStock, newStock + ">" + orders);
            }
        }
    }

    /** The first durable write creates the log, which can take longer than a write waits. The drain must find it. */
    private static void createRaftLog(ClusterProcesses cluster) {
        try (RosterClient sdk = cluster.server(0).client().build()) {
            await().atMost(Timeouts.PROCESS)
                    .ignoreExceptionsInstanceOf(RosterException.class)
                    .untilAsserted(() -> sdk.configs().publish("first", "write"));
        }
    }

    /** Returns the service stock, when calls work in both directions. */
    private ExternalProgram startShop(String defaultZone) throws IOException {
        List<String> eureka = List.of(
                "--eureka.client.service-url.defaultZone=" + defaultZone,
                "--eureka.instance.hostname=localhost",
                "--eureka.instance.ip-address=127.0.0.1",
                "--eureka.instance.lease-renewal-interval-in-seconds=2",
                "--eureka.instance.lease-expiration-duration-in-seconds=" + LEASE.toSeconds(),
                "--eureka.client.registry-fetch-interval-seconds=2",
                "--eureka.client.heartbeat-executor-exponential-back-off-bound=1",
                "--eureka.client.cache-refresh-executor-exponential-back-off-bound=1",
                "--spring.cloud.loadbalancer.cache.ttl=1s",
                "--spring.cloud.gateway.server.webflux.discovery.locator.enabled=true",
                "--spring.cloud.gateway.server.webflux.discovery.locator.lower-case-service-id=true");
        start(GATEWAY, libraries(GATEWAY), "gateway", gateway, eureka);
        start(SERVICE, libraries(SERVICE), "orders", orders, eureka);
        ExternalProgram started = start(SERVICE, libraries(SERVICE), "stock", stock, eureka);
        awaitStart();
        awaitResponse("/orders/call/stock", orders + ">" + stock);
        awaitResponse("/stock/call/orders", stock + ">" + orders);
        return started;
    }

    /** Starts the same classes with Roster's starter instead of Eureka's, then drains and stops the old instance. */
    private void switchStock(ClusterProcesses cluster, ExternalProgram old, SteadyCalls calls) throws Exception {
        List<Path> libraries = new ArrayList<>(libraries(SERVICE));
        assertThat(libraries.removeIf(jar -> jar.getFileName().toString().contains("eureka")))
                .isTrue();
        libraries.add(Document.ROOT.resolve(
                "client-sdk/spring-boot-starter/target/roster-spring-boot-starter-" + Packages.VERSION + ".jar"));
        libraries.add(
                Document.ROOT.resolve("client-sdk/shaded/target/roster-client-shaded-" + Packages.VERSION + ".jar"));
        String servers = TestCluster.addresses(cluster.ports());
        start(
                SERVICE,
                libraries,
                "stock",
                newStock,
                List.of("--roster.server=" + servers, "--roster.instance.ip=127.0.0.1", "--roster.timeout=60000"));
        awaitStart();
        awaitResponse("/orders/call/stock", orders + ">" + newStock);
        awaitResponse("/stock/call/orders", newStock + ">" + orders);

        try (RosterProcess drain = RosterProcess.run(
                Map.of(),
                "drain",
                "stock",
                "127.0.0.1:" + stock,
                "--timeout=15s",
                "--server=127.0.0.1:" + cluster.ports().get(0))) {
            assertThat(drain.exitCode()).as("%s", drain.output()).isEqualTo(1);
            assertThat(drain.output()).anyMatch(line -> line.contains("Eureka clients poll"));
        }
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(calls.latest(20))
                        .hasSize(20)
                        .noneMatch(each -> each.contains(Integer.toString(stock))));
        old.stop();
        assertThat(old.awaitEnd(Timeouts.PROCESS)).isTrue();
    }

    /** Kills a server, and starts it again when the applications have shown that they do without it. */
    private void crash(ClusterProcesses cluster, int server, SteadyCalls calls) throws InterruptedException {
        cluster.kill(server);
        long removalNanos = System.nanoTime() + LEASE.plusSeconds(4).toNanos();
        try (RosterClient sdk = cluster.server((server + 1) % SERVERS).client().build()) {
            // Each application still learns of changes, and does not merely call from its cache.
            String late = "late" + server;
            sdk.registerInstance(late, "127.0.0.1", orders);
            awaitResponse('/' + late + "/port", Integer.toString(orders));
            awaitResponse("/orders/call/" + late, orders + ">" + orders);
            awaitResponse("/stock/call/" + late, newStock + ">" + orders);
        }
        await().atMost(Timeouts.EVENT).until(() -> System.nanoTime() - removalNanos > 0);
        int before = calls.count();
        await().atMost(Timeouts.EVENT).until(() -> calls.count() > before + 2);
        if (server < SERVERS - 1) {
            cluster.restart(server);
            await().atMost(Timeouts.PROCESS).until(() -> cluster.server(server).isConnectedTo(SERVERS - 1));
        }
    }

    private static List<Path> libraries(String program) throws IOException {
        try (Stream<Path> jars = Files.list(ProgramHome.PROGRAMS.resolve(program + "/libs"))) {
            return jars.toList();
        }
    }

    private ExternalProgram start(String program, List<Path> libraries, String name, int port, List<String> registry) {
        String classPath = Stream.concat(
                        Stream.of(ProgramHome.PROGRAMS.resolve(program + "/classes")), libraries.stream())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        List<String> arguments = new ArrayList<>(registry);
        arguments.addAll(List.of(
                "--spring.application.name=" + name,
                "--server.port=" + port,
                "--server.address=127.0.0.1",
                "--spring.cloud.loadbalancer.retry.enabled=false"));
        ExternalProgram application = ExternalProgram.onClassPath(
                ExternalProgram.UNVERIFIED,
                classPath,
                "io.roster.it.moving." + (program.equals(GATEWAY) ? "GatewayProgram" : "ServiceProgram"),
                arguments.toArray(String[]::new));
        applications.add(application);
        return application;
    }

    private void awaitStart() {
        applications.forEach(each -> await().atMost(Timeouts.PROCESS).until(() -> each.hasPrinted("STARTED")));
    }

    private void awaitResponse(String path, String expected) {
        await(path)
                .atMost(Timeouts.EVENT)
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Packages.get(gateway, path), expected::equals);
    }
}
