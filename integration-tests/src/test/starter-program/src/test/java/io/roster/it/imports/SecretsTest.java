// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.jayway.jsonpath.JsonPath;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.junit.RosterExtension;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;

/** Applications with and without the grants that they need. The token of each is its name. */
@ExtendWith(OutputCaptureExtension.class)
class SecretsTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String GRANT = """
        {"role": "read", "namespace": "public", "config": "DEFAULT_GROUP/%s", "secrets": true}""";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path folder;

    @Order(2)
    @RegisterExtension
    static final RosterExtension roster = new RosterExtension();

    /** Runs when the folder exists, and before the server starts. */
    @Order(1)
    @RegisterExtension
    static final BeforeAllCallback files = SecretsTest::secure;

    @Order(3)
    @RegisterExtension
    static final BeforeAllCallback restore = SecretsTest::restoreWithoutUsers;

    @Order(4)
    @RegisterExtension
    static final RosterExtension withoutUsers = new RosterExtension();

    private static RosterClient operator;
    private static String sealed;

    private static void secure(ExtensionContext unused) throws Exception {
        String users = """
            {"tokens": [
              {"name": "operator", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]},
              {"name": "reader", "sha256": "%s", "grants": [{"role": "read", "namespace": "public"}]},
              {"name": "stranger", "sha256": "%s", "grants": [{"role": "read", "namespace": "other"}]},
              {"name": "late", "sha256": "%s", "grants": [{"role": "read", "namespace": "public", "secrets": false}]},
              {"name": "shop", "sha256": "%s", "grants": [
                {"role": "write", "namespace": "public", "service": "shop"}, %s]}]}
            """.formatted(
                        hash("operator"),
                        hash("reader"),
                        hash("stranger"),
                        hash("late"),
                        hash("shop"),
                        GRANT.formatted("db.yaml"));
        roster.with("users", Files.writeString(folder.resolve("users.json"), users))
                .with(
                        "secret-keys",
                        Files.writeString(
                                folder.resolve("keys"), Base64.getEncoder().encodeToString(digest("key"))));
    }

    /** A server without users accepts no sealed value, so it gets the data of one that had users. */
    private static void restoreWithoutUsers(ExtensionContext context) throws Exception {
        Path data = folder.resolve("restored");
        RosterExtension former = new RosterExtension()
                .with("data-dir", data)
                .with("users", folder.resolve("users.json"))
                .with("secret-keys", folder.resolve("keys"));
        former.beforeAll(context);
        try (RosterClient client = client(former).token(token("operator")).build()) {
            client.configs().publish("open.yaml", "db.password: " + seal("hunter2"));
        } finally {
            former.afterAll(context);
        }
        withoutUsers.with("data-dir", data);
    }

    private static RosterClientBuilder client(RosterExtension server) {
        return RosterClient.builder().servers(server.address()).timeout(PATIENCE);
    }

    private static String seal(String value) throws Exception {
        return JsonPath.read(call("Secrets/Seal", "{'prefix': '*', 'value': '" + value + "'}"), "$.sealed");
    }

    private static String token(String name) {
        return "roster_" + name;
    }

    private static String hash(String name) throws Exception {
        return HexFormat.of().formatHex(digest(token(name)));
    }

    private static byte[] digest(String text) throws Exception {
        return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
    }

    @BeforeAll
    static void connect() throws Exception {
        operator = client(roster).token(token("operator")).build();
        operator.configs().publish("empty.yaml", "{}");
        operator.configs().publish("broken.yaml", "a: [1");
        sealed = seal("hunter2");
        operator.configs().publish("db.yaml", "db.password: " + sealed);
    }

    @AfterAll
    static void disconnect() {
        operator.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ciphertextIsLoggedAndReportedUntilItIsGone(boolean refreshes, CapturedOutput output) {
        String name = "warn-" + refreshes + ".yaml";
        operator.configs().publish(name, "db.url: jdbc:x?password=" + sealed);
        try (var context = start(
                "reader", name, "--roster.config.ciphertext=warn", "--spring.cloud.refresh.enabled=" + refreshes)) {
            assertThat(context.getEnvironment().getProperty("db.url")).endsWith(sealed);
            assertThat(output).contains("has ciphertext in db.url", GRANT.formatted(name));
            awaitReport(name, "REJECTED", "ciphertext in db.url", "secrets grant");

            operator.configs().publish(name, "db.url: plain");
            awaitReport(name, refreshes ? "APPLIED" : "NEEDS_RESTART");
            operator.configs().publish(name, "db.passwords: [" + sealed + "]");
            awaitReport(name, "REJECTED", "ciphertext in db.passwords[0]");
        }
    }

    @Test
    void aCanaryWithCiphertextIsRolledBack() throws Exception {
        operator.configs().publish("canary.properties", "db.password=old");
        try (var context = start("reader", "canary.properties")) {
            String key = "'key': {'dataId': 'canary.properties'}";
            call(
                    "Config/StartRollout",
                    "{'steps': '100%:10m', 'publish': {" + key + ", 'content': 'db.password=" + sealed + "'}}");

            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(call("Config/GetRollout", "{" + key + "}"))
                            .contains("WITHDRAWN", "ciphertext in db.password"));
            await().atMost(PATIENCE).until(() -> password(context).equals("old"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "fail"})
    void anApplicationWithoutTheGrantNeverGetsCiphertext(String policy, CapturedOutput output) {
        String strict = "--roster.config.ciphertext=" + policy;
        assertThatThrownBy(() -> start("reader", "db.yaml", strict))
                .hasMessageContainingAll("PERMISSION_DENIED", "db.yaml", "db.password", "\"secrets\": true");
        assertThat(output).contains("APPLICATION FAILED TO START", GRANT.formatted("db.yaml"));

        operator.configs().publish("strict.yaml", "db.password: old");
        try (var context = start("reader", "strict.yaml", strict)) {
            operator.configs().publish("strict.yaml", "db.password: " + sealed);

            awaitReport("strict.yaml", "REJECTED", "ciphertext in db.password");
            assertThat(password(context)).isEqualTo("old");
        }
    }

    @Test
    void anApplicationGetsTheNewValuesOnceItHasTheGrant() throws Exception {
        operator.configs().publish("late.yaml", "db.password: old");
        operator.configs().publish("beside.yaml", "db.size: 1");
        try (var context = start("late", "late.yaml,roster:beside.yaml")) {
            operator.configs().publish("late.yaml", "db.password: " + sealed);
            awaitReport("late.yaml", "REJECTED", "secrets grant");
            operator.configs().publish("beside.yaml", "db.size: 2");
            await().atMost(PATIENCE).until(() -> "2".equals(context.getEnvironment().getProperty("db.size")));
            assertThat(password(context)).isEqualTo("old");

            Path users = folder.resolve("users.json");
            String granted = Files.readString(users).replace("\"secrets\": false", "\"secrets\": true");
            Files.move(Files.writeString(folder.resolve("draft"), granted), users, StandardCopyOption.ATOMIC_MOVE);

            awaitReport("late.yaml", "APPLIED");
            assertThat(password(context)).isEqualTo("hunter2");
        }
    }

    @Test
    void aChangeThatImportsCiphertextIsRejected() {
        operator.configs().publish("outer.yaml", "db.password: old");
        try (var context = start("reader", "outer.yaml")) {
            operator.configs().publish("outer.yaml", "spring.config.import: roster:db.yaml");

            awaitReport("outer.yaml", "REJECTED", "ciphertext in db.password");
            assertThat(password(context)).isEqualTo("old");
        }
    }

    @Test
    void anImportWithoutAnApplicationGetsNoCiphertext() {
        StandardEnvironment environment = new StandardEnvironment();
        TestPropertyValues.of(
                        "roster.server=" + roster.address(),
                        "roster.token=" + token("reader"),
                        "roster.timeout=1m",
                        "spring.config.import=roster:db.yaml")
                .applyTo(environment);

        assertThatThrownBy(() -> ConfigDataEnvironmentPostProcessor.applyTo(environment))
                .hasMessageContainingAll("PERMISSION_DENIED", "db.yaml");
    }

    @Test
    void aServerWithoutUsersDeniesNothing(CapturedOutput output) {
        try (RosterClient client = client(withoutUsers).build()) {
            assertThat(client.configs().get("open.yaml").orElseThrow().content()).contains("roster-sealed");
        }
        String server = "--roster.server=" + withoutUsers.address();
        String imports = "--spring.config.import=roster:open.yaml";
        try (var context = application().run(server, imports)) {
            assertThat(password(context)).startsWith("roster-sealed");
            assertThat(output).contains("has ciphertext in db.password");
        }
        assertThatThrownBy(() -> application().run(server, imports, "--roster.config.ciphertext=fail"))
                .hasMessageContaining("ciphertext in db.password");
    }

    @Test
    void theClientBeanIsDeniedToo() {
        operator.configs().publish("plain.yaml", "a: 1");
        try (var context = start("reader", "plain.yaml")) {
            assertThatThrownBy(() -> context.getBean(RosterClient.class).configs().get("db.yaml"))
                    .hasMessageStartingWith("PERMISSION_DENIED");
        }
    }

    @Test
    void noLogLevelShowsTheToken(CapturedOutput output) {
        String libraries = "io.roster.client.shaded";
        try (var context = start(
                "shop", "db.yaml", "--logging.level.io.roster=trace", "--logging.level." + libraries + "=trace")) {
            assertThat(LoggerFactory.getLogger(libraries).isTraceEnabled()).isTrue();
            assertThat(context.getBean(RosterClient.class).configs().get("db.yaml")).isPresent();
        } finally {
            LoggingSystem system = LoggingSystem.get(getClass().getClassLoader());
            system.setLogLevel("io.roster", null);
            system.setLogLevel(libraries, null);
        }
        assertThat(output).doesNotContain(token("shop"), "hunter2", "BOUND DATA");
    }

    @Test
    void ciphertextThatTheApplicationDoesNotGetIsNoProblem() {
        operator.configs().publish("unused.yaml", """
            # before: SEALED
            db.admin-password: SEALED
            ---
            spring.config.activate.on-profile: prod
            db.password: SEALED
            """.replace("SEALED", sealed));
        try (var context = start("reader", "unused.yaml", "--db.adminPassword=x")) {
            awaitReport("unused.yaml", "APPLIED");
            assertThat(password(context)).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"deny", "fail", "warn"})
    void aChangeThatUncoversTheCiphertextOfAnotherImportIsRejected(String policy) {
        String name = "override-" + policy + ".yaml";
        operator.configs().publish(name, "db.password: plain");
        try (var context = start("reader", "db.yaml,roster:" + name, "--roster.config.ciphertext=" + policy)) {
            awaitReport(name, "APPLIED");

            operator.configs().publish(name, "other: 1");

            awaitReport(name, "REJECTED", "ciphertext in db.password");
            assertThat(password(context)).isEqualTo(policy.equals("warn") ? sealed : "plain");
        }
    }

    @Test
    void ciphertextCanBeIgnored() {
        operator.configs().publish("ignored.yaml", "db.password: " + sealed);
        try (var context = start("reader", "ignored.yaml", "--roster.config.ciphertext=ignore")) {
            awaitReport("ignored.yaml", "APPLIED");
            assertThat(password(context)).isEqualTo(sealed);
            assertThat(context.getBean(RosterClient.class).configs().get("ignored.yaml")).isPresent();
        }
    }

    @Test
    void aProfileThatTurnsTheStarterOnTooLateFailsTheStart(@TempDir Path files) throws Exception {
        assertThatThrownBy(() -> startWithProfile(files, false))
                .hasMessageContaining("db.yaml was skipped, because roster.enabled=true was set only after");
    }

    @Test
    void aProfileThatTurnsTheStarterOffTooLateGetsAWarning(@TempDir Path files, CapturedOutput output)
            throws Exception {
        startWithProfile(files, true).close();

        assertThat(output).contains("was imported, because roster.enabled=false was set only after");
    }

    /** The file of the profile turns the starter the other way, and nothing reads it ahead. */
    private static ConfigurableApplicationContext startWithProfile(Path files, boolean isEnabled) throws Exception {
        Files.writeString(
                files.resolve("application.properties"),
                "spring.config.import=roster:db.yaml\nroster.enabled=" + isEnabled);
        Files.writeString(files.resolve("application-prod.properties"), "roster.enabled=" + !isEnabled);
        return application()
                .run(
                        "--roster.server=" + roster.address(),
                        "--roster.token=" + token("shop"),
                        "--spring.profiles.active=prod",
                        "--roster.config.use-final-environment=false",
                        "--spring.config.location=" + files.toUri());
    }

    @Test
    void theAdvisedGrantsSufficeToRegisterAndToReadASecret() {
        try (var context = start("shop", "db.yaml", "--roster.instance.port=80")) {
            assertThat(password(context)).isEqualTo("hunter2");
            assertThat(operator.getAllInstances("shop")).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                reader   | empty.yaml   | {"role": "write", "namespace": "public", "service": "shop"}
                reader   | empty.yaml   | roster.instance.register=false
                stranger | db.yaml      | {"role": "read", "namespace": "public", "config": "DEFAULT_GROUP/db.yaml"}
                reader   | missing.yaml | Check roster.namespace and roster.group
                reader   | broken.yaml  | roster config rollback
                """)
    void aFailedStartNamesWhatHelps(String user, String name, String action, CapturedOutput output) {
        assertThatThrownBy(() -> start(user, name, "--roster.instance.port=80"));

        assertThat(output).containsSubsequence("APPLICATION FAILED TO START", "Action:", action);
    }

    @ParameterizedTest
    @CsvSource({"true, only if roster.cache.secrets=true", "false, set roster.cache.enabled=true"})
    void aStartWithoutAServerNamesTheSettingOfTheCache(boolean caches, String action, CapturedOutput output) {
        assertThatThrownBy(() -> application()
                .run(
                        "--roster.server=127.0.0.1:1",
                        "--roster.timeout=50ms",
                        "--roster.cache.enabled=" + caches,
                        "--roster.cache.directory=" + folder.resolve("cache"),
                        "--spring.config.import=roster:db.yaml"));

        assertThat(output).containsSubsequence("Action:", "roster.server", "roster.token", action);
    }

    private static SpringApplicationBuilder application() {
        return new SpringApplicationBuilder(ImportsTest.Application.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "roster.timeout=1m",
                        "roster.instance.stop-delay=0",
                        "spring.main.banner-mode=off",
                        "spring.application.name=shop",
                        "roster.instance.ip=127.0.0.1");
    }

    private static ConfigurableApplicationContext start(String user, String name, String... more) {
        Stream<String> arguments = Stream.of(
                "--roster.server=" + roster.address(),
                "--roster.token=" + token(user),
                "--spring.config.import=roster:" + name);
        return application().run(Stream.concat(arguments, Stream.of(more)).toArray(String[]::new));
    }

    private static String password(ConfigurableApplicationContext context) {
        return context.getEnvironment().getProperty("db.password");
    }

    private static void awaitReport(String name, String... parts) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(call("Config/ListListeners", "{'key': {'dataId': '" + name + "'}}"))
                        .contains(parts));
    }

    private static String call(String method, String json) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + roster.address() + "/roster.v1." + method))
                .header("Content-Type", "application/json")
                .header("Authorization", "Bearer " + token("operator"))
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
}
