// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import at.favre.lib.crypto.bcrypt.BCrypt;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.hash.Hashing;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.security.SecretServer;
import io.roster.server.config.secret.SealedValues;
import io.roster.server.security.audit.AuditLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Real Nacos clients never get ciphertext, and outlast the time without the secrets grant. */
@Tag("security")
class NacosSecretsIT {

    private final Logger auditLogger = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
    private final Level formerLevel = auditLogger.getLevel();
    private final ListAppender<ILoggingEvent> audit = new ListAppender<>();

    /** One hash for all versions of the users file, because a new one would end the client's login. */
    private final String passwordHash =
            BCrypt.withDefaults().hashToString(4, NacosSecretsProgram.PASSWORD.toCharArray());

    private Path folder;
    private SecretServer server;

    @BeforeEach
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        server = new SecretServer(folder);
        writeUsers(true);
        server.restartWith(server.key);
        server.put("plain", "old");
        server.put("secret", server.seal("old secret"));
        audit.list = new CopyOnWriteArrayList<>();
        audit.start();
        auditLogger.addAppender(audit);
        auditLogger.setLevel(Level.WARN);
    }

    @AfterEach
    void stop() {
        auditLogger.setLevel(formerLevel);
        auditLogger.detachAppender(audit);
        server.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"V1_4_8", "V2_5_1"})
    void aListenerKeepsItsContentUntilTheGrantIsBack(NacosVersion version) throws IOException {
        Path snapshots = folder.resolve("snapshots");
        try (ExternalProgram client = ExternalProgram.java(
                "test-classes",
                version.jars(),
                NacosSecretsProgram.class.getName(),
                "127.0.0.1:" + server.port,
                snapshots.toString())) {
            awaitPrinted(client, "plain: old");
            awaitPrinted(client, "secret: old secret");

            writeUsers(false);
            await().atMost(Timeouts.PROCESS)
                    .until(() -> server.run("operator", 0, "secret status").contains("DEFAULT_GROUP/secret"));
            server.put("secret", server.seal("new secret"));
            for (String content : List.of("second", "third")) {
                server.put("plain", content);
                awaitPrinted(client, "plain: " + content);
            }
            assertThat(audit.list).as("the listener has tried no read").noneMatch(NacosSecretsIT::isDenial);

            assertThat(client.ask("secret", "read ")).startsWith("error 403: ").contains("the secrets grant");
            assertThat(audit.list).anyMatch(NacosSecretsIT::isDenial);
            assertThat(SecretServer.allFiles(snapshots)).contains("old secret").doesNotContain(SealedValues.PREFIX);

            writeUsers(true);
            awaitPrinted(client, "secret: new secret");
            assertThat(client.output())
                    .filteredOn(line -> line.startsWith("secret: "))
                    .containsExactly("secret: old secret", "secret: new secret");
        }
    }

    private void writeUsers(boolean hasGrant) throws IOException {
        String users = """
                {"tokens": [{"name": "operator", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}],
                 "users": [{"name": "%s", "password": "%s",
                            "grants": [{"role": "read", "namespace": "public", "secrets": %s}]}]}
                """.formatted(
                        Hashing.sha256().hashString(server.token("operator"), UTF_8),
                        NacosSecretsProgram.USER,
                        passwordHash,
                        hasGrant);
        Files.move(
                Files.writeString(folder.resolve("draft"), users),
                folder.resolve("users.json"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private static boolean isDenial(ILoggingEvent event) {
        return event.getFormattedMessage().contains(NacosSecretsProgram.USER + " does not have the secrets grant");
    }

    private static void awaitPrinted(ExternalProgram client, String line) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(client.output()).contains(line));
    }
}
