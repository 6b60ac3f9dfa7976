// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The file of {@code config get --to} never gets ciphertext as a value. */
@Tag("commands")
class SealedFileTest {

    private static final String GET = "config get db.yaml --to ";

    private final List<Process> followers = new ArrayList<>();
    private ConfigServer server;
    private Path folder;
    private Path file;
    private String sealed;

    @BeforeEach
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        file = Files.writeString(folder.resolve("file"), "password: old");
        server = new ConfigServer(folder);
        sealed = server.run(0, "call Secrets/Seal {\"config\":\"DEFAULT_GROUP/db.yaml\",\"value\":\"hunter2\"}")
                .replaceFirst("(?s).*\"(roster-sealed[^\"]+).*", "$1");
    }

    @AfterEach
    void stop() {
        followers.forEach(each -> each.destroyForcibly().onExit().join());
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --follow"})
    void sealedContentNeedsDecryptAndTheGrant(String options) throws IOException {
        server.put("db.yaml", "password: " + sealed);

        assertThat(server.run(1, GET + file + options)).contains("Add --decrypt");
        assertThat(server.run("reader", 1, GET + file + " --decrypt" + options))
                .contains("permission denied", "secrets grant");
        assertThat(file).hasContent("password: old");
        assertThat(server.run("reader", 0, "config get db.yaml")).contains(sealed);
    }

    @Test
    void aSealedValueInACommentDeniesNothing() throws IOException {
        server.put("db.yaml", "a: 1 # " + sealed);

        server.run("reader", 0, GET + file);
        server.run("reader", 0, GET + file + " --decrypt");

        assertThat(file).hasContent("a: 1 # " + sealed);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFollowerKeepsItsFileUntilItHasTheGrant(boolean hasCommand) throws IOException {
        follow("--decrypt", hasCommand);

        server.put("db.yaml --force", "password: " + sealed);
        eventually(() -> assertThat(listeners()).contains("STATE_REJECTED", "secrets grant"));
        // The server knows the outcome before the follower has handled the version.
        eventually(() -> assertThat(folder.resolve("err")).content().contains("is rejected: permission denied"));
        assertThat(file).hasContent("password: plain");

        server.grantReader("read * +secrets");
        eventually(() -> assertThat(file).hasContent("password: \"hunter2\""));
        eventually(() -> assertThat(listeners()).contains("\"current\":true").doesNotContain("STATE_REJECTED"));
        assertThat(folder.resolve("err")).content().containsOnlyOnce("is rejected: permission denied");
        if (hasCommand) {
            eventually(() -> assertThat(folder.resolve("runs")).hasContent("xx"));
        }
    }

    @Test
    void aFollowerWithoutDecryptRollsASealedCanaryBack() throws IOException {
        follow("", false);

        server.run(3, "rollout start db.yaml --force --steps 100%:1m " + server.file("password: " + sealed));

        assertThat(file).hasContent("password: plain");
        server.put("db.yaml", "password: next");
        eventually(() -> assertThat(file).hasContent("password: next"));
    }

    @Test
    void aFollowerWithoutDecryptCountsAsLackingTheGrant() throws IOException {
        server.grantReader("read * +secrets");
        follow("", false);
        String put = "config put db.yaml " + server.file("password: " + sealed);

        assertThat(server.run(1, put)).contains("cannot get its first sealed value");
        assertThat(server.run(3, put + " --force --wait")).contains("rejected");

        assertThat(file).hasContent("password: plain");
    }

    private void follow(String options, boolean hasCommand) throws IOException {
        server.put("db.yaml", "password: plain");
        List<String> words = server.arguments("reader", GET + "file --follow " + options);
        if (hasCommand) {
            words.add("--exec=printf x >> runs");
        }
        followers.add(ConfigServer.launch(folder, words));
        eventually(() -> assertThat(file).hasContent("password: plain"));
    }

    private String listeners() {
        return server.run(0, "config listeners db.yaml --json");
    }
}
