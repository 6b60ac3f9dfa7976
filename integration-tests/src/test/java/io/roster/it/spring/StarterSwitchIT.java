// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.client.ConfigName;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceName;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.server.TestServer;
import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The same compiled applications run with Spring Cloud Alibaba's starters, and then with Roster's in their place. */
@Tag("frameworks")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class StarterSwitchIT {

    private static final String ALIBABA_JARS = ".*(alibaba|nacos|logback-adapter).*";
    private static final String GATEWAY = "--spring.cloud.gateway.server.webflux.";

    /** All that differs between the two runs: jars and properties. */
    private enum Starter {
        ALIBABA,
        ROSTER;

        List<Path> libraries(String program) throws IOException {
            try (Stream<Path> jars = Files.list(ProgramHome.PROGRAMS.resolve(program + "/libs"))) {
                if (this == ALIBABA) {
                    return jars.toList();
                }
                return Stream.concat(
                                jars.filter(jar -> !jar.getFileName().toString().matches(ALIBABA_JARS)),
                                Stream.of(
                                        jar("spring-boot-starter", "spring-boot-starter"),
                                        jar("shaded", "client-shaded")))
                        .toList();
            }
        }

        List<String> properties(int registry) {
            return switch (this) {
                case ALIBABA ->
                    List.of(
                            "--spring.cloud.nacos.server-addr=127.0.0.1:" + registry,
                            "--spring.cloud.nacos.discovery.group=SHOP",
                            "--spring.cloud.nacos.discovery.ip=127.0.0.1",
                            "--spring.cloud.nacos.discovery.fail-fast=false",
                            "--spring.cloud.nacos.discovery.heart-beat.enabled=true",
                            "--spring.cloud.nacos.discovery.watch-delay=1000",
                            "--spring.cloud.nacos.config.timeout=60000",
                            "--spring.cloud.loadbalancer.cache.enabled=false",
                            "--spring.config.import=nacos:shop.yaml?group=SHARED");
                case ROSTER ->
                    List.of(
                            "--roster.server=127.0.0.1:" + registry,
                            "--roster.group=SHOP",
                            "--roster.instance.ip=127.0.0.1",
                            "--roster.timeout=60000",
                            "--spring.config.import=roster:SHARED/shop.yaml");
            };
        }

        private static Path jar(String module, String name) {
            return Document.ROOT.resolve(
                    "client-sdk/%s/target/roster-%s-%s.jar".formatted(module, name, Packages.VERSION));
        }
    }

    @ParameterizedTest
    @CsvSource({"spring-3-program, gateway-3-program", "spring-program, gateway-program"})
    void aGatewayAndTwoServicesChangeOnlyTheDependencyAndProperties(String service, String gateway) throws Exception {
        runShop(Starter.ROSTER, service, gateway);
    }

    /** Shows that the applications are written for Alibaba's starters. */
    @Tag("pre-release")
    @ParameterizedTest
    @CsvSource({"spring-3-program, gateway-3-program", "spring-program, gateway-program"})
    void theSameApplicationsRunWithAlibabasStarters(String service, String gateway) throws Exception {
        runShop(Starter.ALIBABA, service, gateway);
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring-3-program", "spring-program"})
    void theStarterWorksWithoutSpringCloud(String program) throws Exception {
        TestTools.assumeJavaPrograms(program);
        List<Path> libraries = new ArrayList<>(Starter.ROSTER.libraries(program));
        libraries.removeIf(jar -> jar.getFileName().toString().matches("(spring-cloud|react).*"));
        int port = TestServer.freePorts();
        try (TestServer server = TestServer.start("--startup-grace=0");
                RosterClient operator = server.client().build()) {
            publish(operator, "spring.application.name: imported");
            try (ExternalProgram plain = start(
                    program,
                    libraries,
                    "BareProgram",
                    Starter.ROSTER.properties(server.port()),
                    "--server.port=" + port)) {
                awaitStart(plain);

                assertThat(operator.getAllInstances(ServiceName.of("SHOP", "imported")))
                        .containsExactly(Instance.of("127.0.0.1", port));

                publish(operator, "spring.application.name: renamed");
                await().atMost(Timeouts.PROCESS)
                        .untilAsserted(() -> assertThat(plain.output())
                                .anyMatch(line -> line.contains("may need a restart for spring.application.name")));
            }
        }
    }

    private static void runShop(Starter starter, String service, String gateway) throws IOException {
        TestTools.assumeJavaPrograms(service, gateway);
        try (TestServer server = TestServer.start("--startup-grace=0");
                RosterClient operator = server.client().build()) {
            runShop(starter, service, gateway, server.port(), operator);
        }
    }

    private static void runShop(Starter starter, String service, String gateway, int registry, RosterClient operator)
            throws IOException {
        int port = TestServer.freePorts();
        int stockPort = TestServer.freePorts();
        List<String> properties = starter.properties(registry);
        publish(operator, "greeting: hello");
        try (ExternalProgram orders = start(
                        service,
                        starter.libraries(service),
                        "ShopProgram",
                        properties,
                        "--spring.application.name=orders",
                        "--server.port=0");
                ExternalProgram stock = start(
                        service,
                        starter.libraries(service),
                        "ShopProgram",
                        properties,
                        "--spring.application.name=stock",
                        "--server.port=" + stockPort);
                ExternalProgram front = start(
                        gateway,
                        starter.libraries(gateway),
                        "BareProgram",
                        properties,
                        "--spring.application.name=gateway",
                        "--server.port=" + port,
                        GATEWAY + "discovery.locator.enabled=true",
                        GATEWAY + "routes[0].id=static",
                        GATEWAY + "routes[0].uri=lb://legacy",
                        GATEWAY + "routes[0].predicates[0]=Path=/greeting",
                        "--spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://127.0.0.1:" + stockPort,
                        // One of the two gateways has Spring's own chain of suppliers.
                        "--spring.cloud.loadbalancer.configurations="
                                + (gateway.contains("3") ? "zone-preference" : "default"))) {
            awaitStart(orders, stock, front);
            awaitResponse(starter, port, "/orders/order", "hello from orders, hello from stock");
            awaitResponse(starter, port, "/greeting", "hello from stock");

            ServiceName late = ServiceName.of("SHOP", "late");
            operator.registerInstance(late, Instance.of("127.0.0.1", stockPort));
            awaitResponse(starter, port, "/late/greeting", "hello from stock");
            operator.deregisterInstance(late, Instance.of("127.0.0.1", stockPort));
            await(starter + " removes the route")
                    .atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThatThrownBy(() -> Packages.get(port, "/late/greeting"))
                            .isInstanceOf(FileNotFoundException.class));

            publish(operator, "greeting: hi");
            awaitResponse(starter, stockPort, "/greeting", "hi from stock");
            // In Spring Cloud 5, a refresh erases the locator's predicates. Only Roster's starter prevents that.
            if (starter == Starter.ROSTER) {
                awaitLog(front, "applied revision \\d+ of \\S*shop.yaml");
                publish(operator, "greeting: hi\nspring.cloud.gateway.server.webflux.default-filters: [Unknown]");
                awaitLog(front, "rejected revision \\d+ of \\S*shop.yaml");

                // A new route shows that all were built after the refreshes.
                operator.registerInstance(late, Instance.of("127.0.0.1", stockPort));
                awaitResponse(starter, port, "/late/greeting", "hi from stock");
                awaitResponse(starter, port, "/orders/order", "hi from orders, hi from stock");
            }
        }
    }

    private static void publish(RosterClient operator, String content) {
        operator.configs().publish(ConfigName.of("SHARED", "shop.yaml"), content);
    }

    private static ExternalProgram start(
            String program, List<Path> libraries, String main, List<String> properties, String... more) {
        String classPath = Stream.concat(
                        Stream.of(ProgramHome.PROGRAMS.resolve(program + "/classes")), libraries.stream())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        return ExternalProgram.onClassPath(
                Stream.concat(ExternalProgram.UNVERIFIED.stream(), Stream.of("-Dserver.address=127.0.0.1"))
                        .toList(),
                classPath,
                "io.roster.it.shop." + main,
                Stream.concat(properties.stream(), Stream.of(more)).toArray(String[]::new));
    }

    private static void awaitStart(ExternalProgram... applications) {
        for (ExternalProgram each : applications) {
            await().atMost(Timeouts.PROCESS).until(() -> each.hasPrinted("STARTED"));
        }
    }

    private static void awaitLog(ExternalProgram application, String pattern) {
        await(pattern)
                .atMost(Timeouts.EVENT)
                .until(() -> application.hasPrinted(line -> line.matches(".*" + pattern + ".*")));
    }

    private static void awaitResponse(Starter starter, int port, String path, String expected) {
        await(starter + " " + path)
                .atMost(Timeouts.EVENT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Packages.get(port, path), expected::equals);
    }
}
