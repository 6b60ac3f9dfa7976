// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.server.TestServer;
import java.io.File;
import java.io.FileNotFoundException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The starter on the oldest Spring Boot that it supports, and on older ones. */
@Tag("spring")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class OldBootIT {

    @ParameterizedTest
    @ValueSource(strings = {"2.7", "3.1"})
    void anOlderBootFailsWithTheVersionThatItNeeds(String boot) throws Exception {
        try (ExternalProgram application = start(boot, "--roster.server=127.0.0.1:1")) {
            assertThat(application.awaitEnd(Timeouts.PROCESS))
                    .as("%s", application)
                    .isTrue();

            assertThat(application.exitCode()).isEqualTo(1);
            assertThat(String.join("\n", application.output()))
                    .contains("needs Spring Boot 3.2 or newer, but this is " + boot, "Alibaba", "Eureka")
                    .contains("APPLICATION FAILED TO START")
                    .doesNotContain("NoClassDefFoundError");
        }
    }

    @Test
    void aGatewayOnTheOldestBootIsHealthyAndAppliesItsRoutes() throws Exception {
        int port = TestServer.freePorts();
        try (TestServer server = TestServer.start("--startup-grace=0");
                RosterClient operator = server.client().build()) {
            operator.configs().publish("gateway.yaml", "a: 1");
            try (ExternalProgram gateway =
                    start("3.2", "--roster.server=127.0.0.1:" + server.port(), "--server.port=" + port)) {
                await().atMost(Timeouts.PROCESS).until(() -> gateway.hasPrinted("STARTED"));
                await().atMost(Timeouts.EVENT)
                        .untilAsserted(() -> assertThat(Packages.get(port, "/actuator/health"))
                                .contains("\"UP\"", "\"services\":[\"gateway\"]"));

                long revision = operator.configs().publish("gateway.yaml", """
                        spring.cloud.gateway:
                          default-filters: [StripPrefix=1]
                          routes: [{id: self, uri: 'lb://gateway', predicates: [Path=/self/**]}]
                        """);

                await().atMost(Timeouts.EVENT)
                        .until(() -> gateway.hasPrinted(line -> line.contains("applied revision " + revision)));
                await().atMost(Timeouts.EVENT)
                        .ignoreException(FileNotFoundException.class)
                        .until(() -> Packages.get(port, "/self/actuator/health").contains("\"UP\""));
            }
        }
    }

    private static ExternalProgram start(String boot, String... properties) {
        Path program = ProgramHome.PROGRAMS.resolve("boot-" + boot + "-program");
        String classPath = Stream.of(
                        program.resolve("classes").toString(),
                        program.resolve("libs") + File.separator + '*',
                        jar("spring-boot-starter", "spring-boot-starter"),
                        jar("shaded", "client-shaded"))
                .collect(Collectors.joining(File.pathSeparator));
        List<String> common = List.of(
                "--spring.application.name=gateway",
                "--spring.config.import=roster:gateway.yaml",
                "--server.address=127.0.0.1",
                "--roster.timeout=1m",
                "--roster.cache.enabled=false",
                "--management.endpoint.health.show-details=always");
        return ExternalProgram.onClassPath(
                ExternalProgram.UNVERIFIED,
                classPath,
                "io.roster.it.oldboot.EmptyProgram",
                Stream.concat(common.stream(), Stream.of(properties)).toArray(String[]::new));
    }

    private static String jar(String module, String name) {
        return Document.ROOT
                .resolve("client-sdk/%s/target/roster-%s-%s.jar".formatted(module, name, Packages.VERSION))
                .toString();
    }
}
