// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.SecretServer;
import io.roster.server.config.secret.SecretKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that seal, decrypt and rotate. */
@Tag("security")
class SecretCommandsIT {
    private Path folder;
    private SecretServer server;

    @BeforeEach
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        server = new SecretServer(folder);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aSealedInputIsDecryptedOnlyOnRequestAndIntoAPrivateFile() throws IOException {
        Path errors = folder.resolve("errors");
        Process seal = server.process("operator", "secret seal db-*")
                .redirectInput(Files.writeString(folder.resolve("input"), "\uFEFF密\n${a}\r\n")
                        .toFile())
                .redirectError(errors.toFile())
                .start();
        String sealed = new String(seal.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(errors).content().contains("placeholder").doesNotContain("${a}");
        server.put("db-1", sealed);
        assertThatThrownBy(() -> server.put("other", sealed)).hasMessageContaining("is sealed for");
        assertThat(server.run("orders", 0, "config get db-1")).contains(sealed);

        Path file = Files.writeString(folder.resolve("file"), "working");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        String get = "config get db-1 --decrypt --json --to " + file;
        assertThat(server.run("operator", 1, get)).contains("the secrets grant");
        assertThat(file).hasContent("working");
        assertThat(server.run("orders", 0, get)).doesNotContain("md5", "密");
        assertThat(Files.readString(file)).isEqualTo("密\n${a}");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aFollowedFileOutlastsAMissingKeyAndARotation() throws IOException {
        Path git = Files.createDirectory(folder.resolve("git"));
        String before = "a: " + server.seal("applied") + "\r\n";
        Path applied = Files.writeString(git.resolve("a.yaml"), before);
        server.run("operator", 0, "config apply --owner git " + git);
        server.put("db", server.seal("first"));
        Path file = folder.resolve("file");
        Path errors = folder.resolve("errors");
        String newKey = SecretKeys.newKey();
        Process follower = server.process("orders", "config get db --decrypt --follow --to " + file)
                .redirectError(errors.toFile())
                .start();
        try {
            awaitText(file, "first");
            server.restartWith(newKey);
            awaitText(errors, "keeping the last content");
            assertThat(file).hasContent("first");
            assertThat(server.run("operator", 1, "secret status")).contains("DEFAULT_GROUP/db");
            assertThat(server.run("operator", 1, "secret reseal " + applied)).contains("a.yaml", "is missing");

            server.useKeys(newKey, server.key);
            server.put("db", server.seal("second"));
            awaitText(file, "second");
        } finally {
            follower.destroyForcibly().onExit().join();
        }

        assertThat(server.run("operator", 1, "secret reseal --dry-run")).contains("Would reseal 1 ");
        assertThat(server.run("operator", 1, "secret reseal"))
                .contains("Resealed 1 ", "skipped public/DEFAULT_GROUP/a.yaml");
        server.run("operator", 0, "secret reseal --dry-run " + applied);
        assertThat(applied).hasContent(before);
        server.run("operator", 0, "secret reseal " + applied);
        server.run("operator", 0, "config apply --owner git " + git);
        assertThat(server.run("operator", 0, "secret status")).containsPattern(SecretKeys.idOf(server.key) + " +0 ");
        assertThat(server.run("orders", 0, "config get a.yaml --decrypt")).contains("a: \"applied\"");
    }

    @Test
    void aResealRejectsAWrappedValueAndAnUnknownNamespace() throws IOException {
        String value = server.seal("first");
        for (int at : new int[] {9, 60}) {
            Path file = Files.writeString(
                    folder.resolve("a.yaml"), "a: \"" + value.substring(0, at) + "\\\n  " + value.substring(at) + '"');
            assertThat(server.run("operator", 1, "secret reseal " + file))
                    .contains("line 1: a sealed value is wrapped");
        }
        assertThat(server.run("operator", 1, "secret reseal -n nope")).contains("one that has configurations");
    }

    private static void awaitText(Path file, String text) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(file).content().contains(text));
    }
}
