// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.security.SecretServer;
import io.roster.it.fixture.server.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds an application with Spring AOT, as Spring Boot's plugins do, and runs it on the JVM. */
@Tag("spring")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class StarterAotIT {

    private static final String PROGRAM = "io.roster.it.starter.StarterProgram";
    private static final List<String> PROPERTIES = List.of(
            "--spring.application.name=orders",
            "--spring.config.import=roster:app.yaml",
            "--spring.cloud.loadbalancer.eager-load.clients=orders",
            "--spring.cloud.refresh.enabled=false",
            "--management.endpoints.web.exposure.include=*",
            "--management.endpoint.env.show-values=always",
            "--management.endpoint.health.show-details=always",
            "--server.address=127.0.0.1");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void anApplicationIsBuiltWithoutAServerAndRunsWithOne(int boot) throws Exception {
        int port = TestServer.freePorts();
        String classPath = build(boot, "--roster.server=127.0.0.1:1");
        assertThat(SecretServer.allFiles(folder.resolve("resources")))
                .as("the hints for a native image")
                .contains(
                        "io.roster.spring.internal.setup.RosterProperties$Cache",
                        "io.roster.spring.internal.registration.NetworkChoice",
                        "stopDelay");

        try (TestServer server = TestServer.start("--startup-grace=0");
                RosterClient operator = server.client().build()) {
            operator.configs().publish("app.yaml", "greeting: hello");
            try (ExternalProgram orders = run(classPath, server, "--server.port=" + port)) {
                await().atMost(Timeouts.PROCESS).until(() -> orders.hasPrinted("STARTED"));

                assertThat(orders.output()).anyMatch(line -> line.contains("Starting AOT-processed"));
                assertThat(Packages.get(port, "/actuator/env/greeting")).contains("hello");
                assertThat(Packages.get(port, "/orders")).isEqualTo("" + port);

                operator.configs().publish("app.yaml", "greeting: hi");
                await().atMost(Timeouts.EVENT)
                        .until(() ->
                                Packages.get(port, "/actuator/health").contains("may need a restart for greeting"));
            }
            try (ExternalProgram disabled = run(classPath, server, "--roster.enabled=false")) {
                assertThat(disabled.awaitEnd(Timeouts.PROCESS)).isTrue();
                assertThat(disabled.output()).anyMatch(line -> line.contains("Build it with roster.enabled=false"));
            }
        }
    }

    @Test
    void anApplicationThatWasBuiltWithoutAnAddressSaysThatItDoesNotRegister() throws Exception {
        String classPath = build(4, "--roster.server=");
        try (TestServer server = TestServer.start();
                RosterClient operator = server.client().build()) {
            operator.configs().publish("app.yaml", "greeting: hello");
            try (ExternalProgram orders = run(classPath, server, "--server.port=0")) {
                await().atMost(Timeouts.PROCESS)
                        .until(() -> orders.hasPrinted(line -> line.contains("when Spring AOT built it")));
            }
        }
    }

    /** Returns the class path of the result. */
    private String build(int boot, String server) throws Exception {
        Path built = Document.ROOT.resolve("integration-tests/src/test/starter-program/" + boot + "/target");
        Path sources = folder.resolve("sources");
        Path resources = folder.resolve("resources");
        Path classes = Files.createDirectories(folder.resolve("classes"));
        String plain = classPath(
                Stream.concat(Stream.of(built.resolve("classes")), files(built.resolve("dependency"), ".jar")));

        List<String> arguments =
                new ArrayList<>(List.of(PROGRAM, "" + sources, "" + resources, "" + classes, "shop", "orders"));
        arguments.addAll(PROPERTIES);
        arguments.addAll(List.of(server, "--roster.timeout=100ms"));
        try (ExternalProgram processor = ExternalProgram.onClassPath(
                ExternalProgram.UNVERIFIED,
                plain,
                "org.springframework.boot.SpringApplicationAotProcessor",
                arguments.toArray(String[]::new))) {
            assertThat(processor.awaitEnd(Timeouts.PROCESS)).as("%s", processor).isTrue();
            assertThat(processor.exitCode()).as("%s", processor).isZero();
        }

        String all = classPath(Stream.of(classes, resources)) + File.pathSeparator + plain;
        String[] options = Stream.concat(
                        Stream.of("-proc:none", "-parameters", "-nowarn", "-cp", all, "-d", "" + classes),
                        files(sources, ".java").map(Path::toString))
                .toArray(String[]::new);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, options);
        assertThat(status).as("%s", errors.toString(StandardCharsets.UTF_8)).isZero();
        return all;
    }

    private static ExternalProgram run(String classPath, TestServer server, String more) {
        List<String> arguments = new ArrayList<>(PROPERTIES);
        arguments.addAll(List.of("--roster.server=127.0.0.1:" + server.port(), "--roster.timeout=1m", more));
        return ExternalProgram.onClassPath(
                List.of("-Dspring.aot.enabled=true"), classPath, PROGRAM, arguments.toArray(String[]::new));
    }

    private static String classPath(Stream<Path> entries) {
        return entries.map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private static Stream<Path> files(Path directory, String extension) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> file.toString().endsWith(extension)).toList().stream();
        }
    }
}
