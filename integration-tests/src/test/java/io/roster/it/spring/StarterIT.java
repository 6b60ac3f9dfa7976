// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.client.ConfigName;
import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.security.SecretServer;
import io.roster.it.fixture.server.TestServer;
import io.roster.server.security.authentication.ApiToken;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real applications with Roster's starter, of Spring Boot 3 and 4. */
@Tag("spring")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class StarterIT {

    static ExternalProgram application(int boot, int registry, String name, int port, String... more) {
        Path built = Document.ROOT.resolve("integration-tests/src/test/starter-program/" + boot + "/target");
        List<String> arguments = new ArrayList<>(List.of(more));
        arguments.addAll(List.of(
                "--roster.server=127.0.0.1:" + registry,
                "--spring.application.name=" + name,
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--management.endpoint.health.show-details=always"));
        return ExternalProgram.onClassPath(
                List.of(),
                built.resolve("classes") + File.pathSeparator + built.resolve("dependency/*"),
                "io.roster.it.starter.StarterProgram",
                arguments.toArray(String[]::new));
    }

    static void awaitStart(ExternalProgram... applications) {
        await().atMost(Timeouts.PROCESS)
                .until(() -> Stream.of(applications).allMatch(each -> each.hasPrinted("STARTED")));
    }

    private static void awaitAnswer(int port, String path, String part) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(Packages.get(port, path)).contains(part));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void noCallFailsWhileInstancesComeAndGo(int boot) throws Exception {
        int shopPort = TestServer.freePorts();
        int oldPort = TestServer.freePorts();
        int newPort = TestServer.freePorts();
        String patient = "--roster.timeout=1m";
        try (TestServer server = TestServer.start("--startup-grace=0");
                ExternalProgram shop = application(boot, server.port(), "shop", shopPort, patient);
                ExternalProgram old = application(
                        boot, server.port(), "orders", oldPort, patient, "--roster.instance.stop-delay=5s")) {
            awaitStart(shop, old);
            assertThat(Packages.get(shopPort, "/services")).isEqualTo("[\"orders=1\",\"shop=1\"]");
            // Each call that fails ends the test.
            assertThat(Packages.get(shopPort, "/orders")).isEqualTo("" + oldPort);

            try (ExternalProgram added =
                    application(boot, server.port(), "orders", newPort, patient, "--roster.instance.weight=3")) {
                callUntil(() -> Packages.get(shopPort, "/orders").equals("" + newPort));
                List<String> answers = new ArrayList<>();
                callUntil(() -> answers.add(Packages.get(shopPort, "/orders")) && answers.size() == 120);
                assertThat(Collections.frequency(answers, "" + newPort))
                        .as("%s", added)
                        .isBetween(86, 94);

                old.stop();
                callUntil(() -> !Packages.get(shopPort, "/orders").isEmpty() && old.awaitEnd(Duration.ZERO));

                answers.clear();
                callUntil(() -> answers.add(Packages.get(shopPort, "/orders")) && answers.size() == 20);
                assertThat(answers).containsOnly("" + newPort);
            }
        }
    }

    @Test
    void aTokenFileAuthenticatesImportsAndTheRegistration(@TempDir Path directory) throws Exception {
        int port = TestServer.freePorts();
        ApiToken token = ApiToken.random();
        Path file = Files.writeString(directory.resolve("token"), token.secret());
        Path users = Files.writeString(directory.resolve("users.json"), """
                {"tokens": [{"name": "shop", "sha256": "%s", "grants": [{"role": "write", "namespace": "public"}]}]}
                """.formatted(token.sha256()));
        try (TestServer server = TestServer.start("--startup-grace=0", "--users=" + users);
                RosterClient publisher = server.client().tokenFile(file).build()) {
            publisher.configs().publish("app.yaml", "greeting: hello");
            try (ExternalProgram shop = application(
                    3,
                    server.port(),
                    "shop",
                    port,
                    "--roster.timeout=1m",
                    "--roster.token-file=" + file,
                    "--spring.config.import=roster:app.yaml")) {
                awaitStart(shop);
                awaitAnswer(port, "/greeting", "hello");
                awaitAnswer(port, "/services", "shop=1");
            }
        }
    }

    private static void callUntil(Callable<Boolean> call) {
        await().atMost(Timeouts.PROCESS).pollInterval(Duration.ofMillis(2)).until(call);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void configurationsAreImportedAndRefreshed(int boot) throws Exception {
        int port = TestServer.freePorts();
        try (TestServer server = TestServer.start();
                RosterClient operator = server.client().build()) {
            operator.configs().publish("app.yaml", "greeting: hello");
            try (ExternalProgram shop = application(
                    boot,
                    server.port(),
                    "shop",
                    port,
                    "--roster.timeout=1m",
                    "--spring.config.import=roster:app.yaml,optional:roster:east/app.properties")) {
                awaitStart(shop);
                assertThat(Packages.get(port, "/greeting")).isEqualTo("hello nobody");

                operator.configs().publish("app.yaml", "greeting: 你好");
                awaitAnswer(port, "/greeting", "你好 nobody");
                operator.configs().publish(ConfigName.of("east", "app.properties"), "name=世界");
                awaitAnswer(port, "/greeting", "你好 世界");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void anApplicationStartsBeforeTheRegistryAndCatchesUp(int boot) throws Exception {
        int port = TestServer.freePorts();
        int registry = TestServer.freePorts();
        try (ExternalProgram orders = application(
                boot,
                registry,
                "orders",
                port,
                "--roster.timeout=2s",
                "--spring.config.import=optional:roster:app.yaml")) {
            awaitStart(orders);
            assertThat(health(port)).isEqualTo("UP, roster UNKNOWN");
            assertThat(orders.output()).anyMatch(line -> line.contains("continuing without the optional roster:"));

            try (TestServer server = TestServer.startOn(registry, "--startup-grace=0");
                    RosterClient operator = server.client().build()) {
                operator.configs().publish("app.yaml", "greeting: hello");

                awaitAnswer(port, "/greeting", "hello");
                await().atMost(Timeouts.EVENT)
                        .until(() -> operator.getAllInstances("orders").size() == 1
                                && health(port).equals("UP, roster UP"));
            }
        }
    }

    @Test
    void anApplicationStartsFromItsCacheUnlessItMustFailFast(@TempDir Path folder) throws Exception {
        int port = TestServer.freePorts();
        int registry = TestServer.freePorts();
        String imports = "--spring.config.import=roster:app.yaml";
        String cache = "--roster.cache.directory=" + folder;
        try (TestServer server = TestServer.startOn(registry, "--startup-grace=0");
                RosterClient operator = server.client().build()) {
            operator.configs().publish("app.yaml", "greeting: hello");
            try (ExternalProgram orders =
                    application(3, registry, "orders", port, imports, cache, "--roster.timeout=1m")) {
                awaitStart(orders);
                awaitAnswer(port, "/services", "orders=1");
                // The configuration, the services and the instances.
                await().atMost(Timeouts.EVENT).ignoreExceptions().until(() -> savedFiles(folder) >= 3);
            }
        }

        String brief = "--roster.timeout=2s";
        try (ExternalProgram orders = application(4, registry, "orders", port, imports, cache, brief);
                ExternalProgram failing =
                        application(4, registry, "orders", 0, imports, cache, brief, "--roster.cache.enabled=false")) {
            awaitStart(orders);

            assertThat(Packages.get(port, "/greeting")).isEqualTo("hello nobody");
            assertThat(Packages.get(port, "/services")).contains("orders=");
            assertThat(Packages.get(port, "/actuator/health")).contains("from the local cache");
            assertThat(orders.output()).anyMatch(line -> line.contains("app.yaml: stale: from the local cache"));
            assertThat(failing.awaitEnd(Timeouts.PROCESS)).isTrue();
            assertThat(failing.output()).anyMatch(line -> line.contains("TIMEOUT") && line.contains("app.yaml"));
        }
    }

    @Test
    void secretsReachBeansButNeitherTheLogNorTheCache(@TempDir Path folder) throws Exception {
        int port = TestServer.freePorts();
        String secret = " =hunter2\\ \"#: 密😀\nä";
        Path cache = folder.resolve("cache");
        try (SecretServer server = new SecretServer(folder)) {
            server.put("app.yaml", "greeting: " + server.seal(secret));
            server.put("app.properties", "name=" + server.seal(secret));
            server.put("plain.properties", "saved=true");
            try (ExternalProgram orders = application(
                    3,
                    server.port,
                    "orders",
                    port,
                    "--spring.config.import=roster:app.yaml,roster:app.properties,roster:plain.properties",
                    "--roster.token=" + server.token("orders"),
                    "--roster.cache.directory=" + cache,
                    "--roster.timeout=1m")) {
                awaitStart(orders);
                assertThat(Packages.get(port, "/greeting")).isEqualTo(secret + ' ' + secret);

                server.put("plain.properties", "spring.main.banner-mode=${name}");
                awaitAnswer(port, "/actuator/health", "spring.main.banner-mode");
                server.put("app.yaml", "greeting: !unknown " + server.seal(secret));
                await().atMost(Timeouts.EVENT)
                        .until(() ->
                                orders.hasPrinted(line -> line.matches(".*rejected revision \\d+ of \\S*app.yaml.*")));
                String health = Packages.get(port, "/actuator/health");
                orders.stop();
                assertThat(orders.awaitEnd(Timeouts.PROCESS)).isTrue();

                assertThat(health + orders.output() + SecretServer.allFiles(cache))
                        .contains("saved=true")
                        .doesNotContain("hunter2");
            }
        }
    }

    private static long savedFiles(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file ->
                            Files.isRegularFile(file) && !file.toString().endsWith(".tmp"))
                    .count();
        }
    }

    private static String health(int port) throws IOException {
        JsonNode health = new ObjectMapper().readTree(Packages.get(port, "/actuator/health"));
        return health.get("status").asText() + ", roster "
                + health.at("/components/roster/status").asText();
    }

    @Test
    void aMissingConfigurationEndsTheStartUnlessItIsOptional() throws Exception {
        try (TestServer server = TestServer.start();
                ExternalProgram shop = application(
                        4, server.port(), "shop", 0, "--roster.timeout=1m", "--spring.config.import=roster:app.yaml")) {
            assertThat(shop.awaitEnd(Timeouts.PROCESS)).isTrue();
            assertThat(shop.output())
                    .anyMatch(line -> line.contains("roster:public/DEFAULT_GROUP/app.yaml does not exist"));
        }
    }
}
