// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import com.sun.net.httpserver.HttpServer;
import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.eureka.EurekaProgram;
import io.roster.it.fixture.server.TestServer;
import io.roster.it.reference.Api;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Spring copies an application's status in the registry into {@code /actuator/health}, which Roster checks. That loop must not
 * keep an instance down. The service has two Spring instances, which are also its consumers, and a spare one that stays healthy.
 */
@Tag("eureka")
class EurekaHealthIT {

    private static final String SPRING_IP = "127.0.0.1";
    private static final String SPARE_IP = "127.0.0.2";
    private static final String SPARE = "spare";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port = TestServer.freePorts();
    private final Api api = new Api(port);
    private final int plainPort = TestServer.freePorts();

    /** This instance also reports its health itself, with {@code eureka.client.healthcheck.enabled}. */
    private final int reportingPort = TestServer.freePorts();

    private final Set<String> all = Set.of(SPARE, Integer.toString(plainPort), Integer.toString(reportingPort));

    @ParameterizedTest
    @ValueSource(strings = {"eureka-actuator-program", "eureka-hoxton-actuator-program"})
    void callsStopForAFailedCheckOrADrainAndComeBack(String program, @TempDir Path folder) throws IOException {
        TestTools.assumeJavaPrograms(program);
        // Actuator's indicator for disk space is DOWN while this directory is missing.
        Path disk = Files.createDirectory(folder.resolve("disk"));
        HttpServer spare = startSpare();
        try (TestServer server = TestServer.startOn(port, "--eureka-namespace=public", "--startup-grace=0")
                        .openLog();
                RosterClient sdk = server.client().build();
                ExternalProgram plain = start(program, plainPort, disk);
                ExternalProgram reporting = start(program, reportingPort, disk)) {
            sdk.registerInstance("orders", SPARE_IP, spare.getAddress().getPort());
            await().atMost(Timeouts.PROCESS)
                    .until(() -> plain.hasPrinted("STARTED") && reporting.hasPrinted("STARTED"));
            awaitCalls("after the start", all);

            failAndRecover(disk);
            drainAndUndrain();
            recoverDuringADrain(disk);
        } finally {
            spare.stop(0);
        }
    }

    private void failAndRecover(Path disk) throws IOException {
        Files.delete(disk);
        awaitCalls("during the failure", Set.of(SPARE));
        awaitOwnStatus(plainPort, "UNKNOWN");
        awaitOwnStatus(reportingPort, "DOWN");

        Files.createDirectory(disk);
        awaitCalls("after the failure", all);
    }

    private void drainAndUndrain() {
        drain();
        awaitCalls("during the drain", Set.of(SPARE));
        // The status OUT_OF_SERVICE makes Actuator respond with 503.
        await().atMost(Timeouts.EVENT)
                .untilAsserted(
                        () -> assertThat(api.list("Operator/ListHealthChecks", "{service: {name: 'orders'}}", "checks"))
                                .filteredOn(each -> !each.path("healthy").asBoolean())
                                .hasSize(2));

        undrain();
        awaitCalls("after the drain", all);
    }

    private void recoverDuringADrain(Path disk) throws IOException {
        Files.delete(disk);
        awaitOwnStatus(plainPort, "UNKNOWN");
        awaitOwnStatus(reportingPort, "DOWN");
        drain();
        awaitOwnStatus(plainPort, "OUT_OF_SERVICE");

        Files.createDirectory(disk);
        awaitOwnStatus(reportingPort, "OUT_OF_SERVICE");
        awaitCalls("after a recovery during the drain", Set.of(SPARE));

        undrain();
        awaitCalls("after the failure and the drain", all);
    }

    private void drain() {
        api.call("Drains/Drain", "{selector: {ip: '%s'}, timeoutMs: 1}".formatted(SPRING_IP));
    }

    private void undrain() {
        api.call("Drains/Undrain", "{selector: {ip: '%s'}}".formatted(SPRING_IP));
    }

    /** Waits until the load balancer of each consumer calls exactly these instances. */
    private void awaitCalls(String when, Set<String> expected) {
        for (int consumer : List.of(plainPort, reportingPort)) {
            await("the calls " + when)
                    .atMost(Timeouts.EVENT)
                    .pollInterval(Duration.ofMillis(300))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> assertThat(calledBy(consumer)).isEqualTo(expected));
        }
    }

    /** Both load balancers use round robin. */
    private Set<String> calledBy(int consumer) throws IOException {
        Set<String> called = new HashSet<>();
        for (int i = 0; i < 2 * all.size(); i++) {
            called.add(Packages.get(consumer, "/call/orders").replace(consumer + ">", ""));
        }
        return called;
    }

    /** Waits until Eureka's health indicator in an application has this status. */
    private void awaitOwnStatus(int application, String status) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + application + "/actuator/health/discoveryComposite/eureka"))
                .timeout(Timeouts.EVENT)
                .build();
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(http.send(request, HttpResponse.BodyHandlers.ofString())
                                .body())
                        .contains("\"status\":\"" + status + '"'));
    }

    private static HttpServer startSpare() throws IOException {
        HttpServer spare = HttpServer.create(new InetSocketAddress(InetAddresses.forString(SPARE_IP), 0), 0);
        spare.createContext("/port", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, SPARE.length());
                exchange.getResponseBody().write(SPARE.getBytes(StandardCharsets.UTF_8));
            }
        });
        spare.start();
        return spare;
    }

    private ExternalProgram start(String program, int ownPort, Path disk) {
        return ExternalProgram.java(
                program + "/classes",
                program + "/libs",
                "io.roster.it.moving.ServiceProgram",
                "--spring.application.name=orders",
                "--server.address=" + SPRING_IP,
                "--server.port=" + ownPort,
                "--management.health.diskspace.path=" + disk,
                "--management.endpoint.health.show-components=always",
                "--eureka.instance.hostname=" + SPRING_IP,
                "--eureka.instance.ip-address=" + SPRING_IP,
                "--eureka.instance.metadata-map[roster.check]=http:/actuator/health;interval=1s;fall=2;rise=2",
                "--eureka.instance.lease-renewal-interval-in-seconds=1",
                "--eureka.client.service-url.defaultZone=" + EurekaProgram.url(port),
                "--eureka.client.healthcheck.enabled=" + (ownPort == reportingPort),
                "--eureka.client.initial-instance-info-replication-interval-seconds=1",
                "--eureka.client.instance-info-replication-interval-seconds=1",
                "--eureka.client.registry-fetch-interval-seconds=1",
                "--spring.cloud.loadbalancer.cache.enabled=false",
                "--ribbon.ServerListRefreshInterval=200");
    }
}
