// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands about configurations that need a process of their own. */
@Tag("commands")
class ConfigFollowTest {

    private final List<Process> processes = new ArrayList<>();

    private static ConfigServer server;

    private Path folder;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        server = new ConfigServer(data);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void isolate(@TempDir Path temporary) {
        folder = temporary;
        server.nextNamespace();
    }

    @AfterEach
    void kill() {
        for (Process process : processes) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }

    @Test
    void theFileSurvivesARestartAndADeletionFollowsARestoreAndCommandsNeverOverlap() throws IOException {
        Path hold = Files.createFile(folder.resolve("hold"));
        follow("head -1 file >> runs; while [ -e hold ]; do sleep 0.05; done");
        eventually(() -> text("err").contains("waiting for it"));
        assertThat(folder.resolve("file")).doesNotExist();
        server.put("site", "1\n");
        eventually(() -> text("runs").equals("1\n"));
        server.backUp();
        server.put("site", "2\n");
        server.put("site", "3\n");
        Files.delete(hold);
        eventually(() -> listeners().contains("STATE_APPLIED"));

        server.restart();
        eventually(() -> listeners().contains("STATE_APPLIED"));
        server.run(0, "config delete site");
        eventually(() -> text("err").contains("keeping its last content"));
        assertThat(text("file")).isEqualTo("3\n");

        String large = "4\n" + "限".repeat(70_000);
        server.put("site", large);
        eventually(() -> text("runs").endsWith("4\n"));
        assertThat(text("file")).isEqualTo(large);
        assertThat(text("runs")).isEqualTo("1\n3\n4\n");

        server.restore();
        eventually(() -> text("runs").endsWith("4\n1\n"));
        eventually(() -> listeners().contains("STATE_APPLIED"));
    }

    @Test
    void aNewRevisionWithTheSameContentRepairsTheFile() throws IOException {
        server.put("site", "1\n");
        follow("cat file >> runs");
        eventually(() -> text("runs").equals("1\n"));

        Files.delete(folder.resolve("file"));
        server.put("site", "1\n");
        eventually(() -> text("runs").equals("1\n1\n"));

        Files.writeString(folder.resolve("file"), "edited\n");
        server.put("site", "1\n");
        eventually(() -> text("runs").equals("1\n1\n1\n"));
    }

    @Test
    void aFailingCommandRollsARolloutBack() throws IOException {
        server.put("site", "good\n");
        follow("cat file >> runs; grep -q good file");
        eventually(() -> listeners().contains("STATE_APPLIED"));

        assertThat(server.run(3, "rollout start site --steps 100%:1m " + server.file("bad\n")))
                .contains("the command exited with 1");
        eventually(() -> text("runs").matches("good\n(bad\n)+good\n"));

        server.run(0, "config delete site");
        eventually(() -> text("err").contains("keeping its last content"));
        server.run(3, "rollout start site --steps 100%:1m " + server.file("worse\n"));
        eventually(() -> text("runs").endsWith("worse\ngood\n"));
    }

    @Test
    void aDeniedFollowerEnds() throws Exception {
        assertThat(exitCode(launch(server.arguments("pay", "config get site --follow"))))
                .isEqualTo(1);
        assertThat(text("err")).contains("permission denied");
    }

    @Test
    void anExportGoesToStandardOutput() throws Exception {
        server.put("site", "限\n");
        assertThat(exitCode(launch(server.arguments("reader", "config export -"))))
                .isZero();
        assertThat(folder.resolve("-")).doesNotExist();
        server.nextNamespace();
        server.run(0, "config import " + folder.resolve("out"));
        assertThat(server.run(0, "config get site")).isEqualTo("限\n");
    }

    private void follow(String command) throws IOException {
        List<String> words = server.arguments("reader", "config get site --follow --to file");
        words.add("--exec=" + command);
        launch(words);
    }

    private Process launch(List<String> words) throws IOException {
        Process process = ConfigServer.launch(folder, words);
        processes.add(process);
        return process;
    }

    private static int exitCode(Process process) throws Exception {
        return process.onExit().get(1, TimeUnit.MINUTES).exitValue();
    }

    private static String listeners() {
        return server.run(0, "config listeners site --json");
    }

    private String text(String name) {
        try {
            return Files.exists(folder.resolve(name)) ? Files.readString(folder.resolve(name)) : "";
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
