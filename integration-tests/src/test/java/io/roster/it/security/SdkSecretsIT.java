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
import io.roster.client.Config;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.SecretServer;
import io.roster.server.config.secret.SecretKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The SDK gives secrets to the application, and to no file or log. */
@Tag("security")
class SdkSecretsIT {
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.roster.client");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    private Path cache;
    private SecretServer server;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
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
        assertThat(read(cached("operator").cacheSecrets(true))).isEqualTo(sealed);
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
        try (RosterClient client = cached("operator").build()) {
            AcknowledgingConfigListener rejecting = (config, report) -> report.rejected("ciphertext");
            client.configs().subscribe("db", rejecting);

            await().atMost(Timeouts.EVENT)
                    .ignoreExceptions()
                    .until(() -> SecretServer.allFiles(cache).isEmpty());
        }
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
            String tooLargeForAnEvent = " ".repeat(70_000);
            server.put("db", server.seal("second") + tooLargeForAnEvent);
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
