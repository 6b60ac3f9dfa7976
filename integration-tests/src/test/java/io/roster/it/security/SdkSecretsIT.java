// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.roster.client.AcknowledgingConfigListener;
import io.roster.client.CiphertextPolicy;
import io.roster.client.Config;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.SecretServer;
import io.roster.server.config.secret.SecretKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The SDK gives secrets to the application, and to no file or log. */
@Tag("security")
class SdkSecretsIT {
    private static final int TOO_LARGE_FOR_AN_EVENT = 70_000;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.roster.client");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    private Path users;
    private Path cache;
    private SecretServer server;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        users = folder.resolve("users.json");
        cache = folder.resolve("cache");
        server = new SecretServer(folder);
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.setLevel(Level.DEBUG);
        logger.addAppender(log);
    }

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        logger.setLevel(null);
        server.close();
    }

    @Test
    void theCacheHasPlainTextOnlyWhileAllowedAndNeverCiphertext() throws IOException {
        server.put("db", "hunter2");
        read(cached("orders"));
        assertThat(SecretServer.allFiles(cache)).contains("hunter2");

        String sealed = server.seal("hunter2");
        server.put("db", sealed);
        assertThat(read(cached("orders"))).isEqualTo("hunter2");
        assertThat(read(cached("operator").ciphertext(CiphertextPolicy.IGNORE).cacheSecrets(true)))
                .isEqualTo(sealed);
        assertThat(SecretServer.allFiles(cache)).isEmpty();

        read(cached("orders").cacheSecrets(true));
        server.close();
        RosterClientBuilder offline = cached("orders").timeout(Duration.ofMillis(30));
        assertThat(read(offline.cacheSecrets(true))).isEqualTo("hunter2");
        assertThatThrownBy(() -> read(offline.cacheSecrets(false))).hasMessageStartingWith("TIMEOUT");
        assertThat(SecretServer.allFiles(cache)).isEmpty();
    }

    @Test
    void aRejectedCiphertextDeletesTheEarlierVersion() throws IOException {
        server.put("db", "hunter2");
        read(cached("operator"));
        server.put("db", server.seal("hunter2"));
        try (RosterClient client =
                cached("operator").ciphertext(CiphertextPolicy.IGNORE).build()) {
            AcknowledgingConfigListener rejecting = (config, report) -> report.rejected("ciphertext");
            client.configs().subscribe("db", rejecting);

            await().atMost(Timeouts.EVENT)
                    .ignoreExceptions()
                    .until(() -> SecretServer.allFiles(cache).isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, TOO_LARGE_FOR_AN_EVENT})
    void aReadAndANewListenerWithoutTheGrantAreDenied(int padding) throws IOException {
        server.put("db", "hunter2");
        read(cached("operator"));
        server.put("db", server.seal("hunter2") + " ".repeat(padding));
        List<String> received = new CopyOnWriteArrayList<>();
        try (RosterClient client = cached("operator").build()) {
            assertDenied(() -> client.configs().get("db"));
            assertDenied(() -> listen(client, "db", received));
        }
        assertThat(received).isEmpty();
        assertThat(SecretServer.allFiles(cache)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, TOO_LARGE_FOR_AN_EVENT})
    void aListenerKeepsItsContentUntilItHasTheGrant(int padding) throws IOException {
        List<String> received = new CopyOnWriteArrayList<>();
        List<String> others = new CopyOnWriteArrayList<>();
        server.put("db", server.seal("first") + " ".repeat(padding));
        server.put("other", "1");
        try (RosterClient client = server.client("orders").build()) {
            listen(client, "db", received);
            listen(client, "other", others);
            awaitReport("STATE_APPLIED");

            replaceInUsers("\"secrets\": true", "\"secrets\": false");
            awaitReport("STATE_REJECTED", "secrets grant");
            server.put("db", server.seal("second") + " ".repeat(padding));
            server.put("other", "2");
            await().atMost(Timeouts.EVENT).until(() -> others.contains("2"));
            assertThat(received).containsExactly("first");

            replaceInUsers("\"secrets\": false", "\"secrets\": true");
            awaitReport("STATE_APPLIED");
            assertThat(received).containsExactly("first", "second");
        }
    }

    @Test
    void aListenerWithoutTheGrantCannotPassARollout() throws IOException {
        List<String> received = new CopyOnWriteArrayList<>();
        server.put("db", "old");
        try (RosterClient client = server.client("operator").build()) {
            listen(client, "db", received);
            awaitReport("STATE_APPLIED");

            String key = "\"key\":{\"dataId\":\"db\"}";
            server.run(
                    "operator",
                    0,
                    "call StartRollout {\"steps\":\"100%%:10m\",\"publish\":{%s,\"content\":\"%s\"}}"
                            .formatted(key, server.seal("new")));

            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(server.run("operator", 0, "call GetRollout {" + key + "}"))
                            .contains("WITHDRAWN", "secrets grant"));
            awaitReport("STATE_APPLIED");
            assertThat(received).containsExactly("old");
        }
    }

    @Test
    void aSealedValueInACommentNeedsNoGrant() throws IOException {
        String content = "# " + server.seal("hunter2") + "\na: 1";
        server.put("db.yaml", content);
        try (RosterClient client = server.client("operator").build()) {
            assertThat(client.configs().get("db.yaml").orElseThrow().content()).isEqualTo(content);
        }
    }

    @Test
    void aClientThatIgnoresCiphertextCanEditAroundASealedValue() throws IOException {
        server.put("db", server.seal("hunter2"));
        try (RosterClient client =
                server.client("operator").ciphertext(CiphertextPolicy.IGNORE).build()) {
            listen(client, "db", new CopyOnWriteArrayList<>());
            awaitReport("STATE_APPLIED");

            Config config = client.configs().get("db").orElseThrow();
            client.configs().publish("db", config.content() + " edited", config.revision());
        }
        assertThat(read(server.client("orders"))).isEqualTo("hunter2 edited");
    }

    @Test
    void aListenerKeepsItsContentWhileTheKeyIsMissing() throws IOException {
        List<String> received = new CopyOnWriteArrayList<>();
        server.put("db", server.seal("first"));
        try (RosterClient running = server.client("orders").build();
                RosterClient starting = server.client("orders").build()) {
            running.configs()
                    .subscribe(
                            "db",
                            config -> received.add(config.map(Config::content).orElse("deleted")));

            server.restartWith(SecretKeys.newKey());
            await().atMost(Timeouts.EVENT).until(() -> logged().contains("keep the last content"));
            assertThatThrownBy(() -> starting.configs().get("db")).hasMessageStartingWith("FAILED_PRECONDITION");
            assertThatThrownBy(() -> starting.configs().subscribe("db", config -> received.add("unexpected")))
                    .hasMessageStartingWith("FAILED_PRECONDITION");

            server.useKeys(server.key);
            server.put("db", server.seal("second") + " ".repeat(TOO_LARGE_FOR_AN_EVENT));
            await().atMost(Timeouts.EVENT).until(() -> received.size() > 1);
            assertThat(received).map(String::strip).containsExactly("first", "second");
        }
    }

    @Test
    void aRejectionDoesNotQuoteTheSecret() throws IOException {
        server.put("db", server.seal("hunter2"));
        try (RosterClient client = server.client("orders").build()) {
            client.configs().subscribe("db", config -> {
                throw new IllegalStateException(new IOException(config.toString()));
            });

            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(logged() + server.run("operator", 0, "config listeners db --json"))
                            .contains("IllegalStateException", "STATE_REJECTED")
                            .doesNotContain("hunter2"));
        }
    }

    private static void listen(RosterClient client, String name, List<String> received) {
        client.configs()
                .subscribe(
                        name,
                        config -> received.add(
                                config.map(Config::content).orElse("deleted").strip()));
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageStartingWith("PERMISSION_DENIED")
                .hasMessageContainingAll("DEFAULT_GROUP/db", "\"secrets\": true");
    }

    private void awaitReport(String... parts) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(
                        () -> assertThat(server.run("operator", 0, "call ListListeners {\"key\":{\"dataId\":\"db\"}}"))
                                .contains(parts));
    }

    private void replaceInUsers(String text, String replacement) throws IOException {
        Path draft = Files.writeString(
                users.resolveSibling("users.draft"), Files.readString(users).replace(text, replacement));
        Files.move(draft, users, StandardCopyOption.ATOMIC_MOVE);
    }

    private RosterClientBuilder cached(String token) throws IOException {
        return server.client(token).localCache(cache);
    }

    private static String read(RosterClientBuilder builder) {
        try (RosterClient client = builder.build()) {
            return client.configs().get("db").orElseThrow().content();
        }
    }

    private String logged() {
        return log.list.stream()
                .map(each -> each.getFormattedMessage() + ThrowableProxyUtil.asString(each.getThrowableProxy()))
                .toList()
                .toString();
    }
}
