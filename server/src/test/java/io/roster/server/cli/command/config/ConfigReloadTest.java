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

/** What {@code config get --exec} leaves behind when its command fails or is interrupted. */
@Tag("commands")
class ConfigReloadTest {

    private static ConfigServer server;

    private final List<Process> followers = new ArrayList<>();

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
        for (Process follower : followers) {
            follower.descendants().forEach(ProcessHandle::destroyForcibly);
            follower.destroyForcibly().onExit().join();
        }
    }

    @Test
    void aRejectedVersionLeavesTheAcceptedContentInTheFile() throws IOException {
        server.put("site", "good\n");
        follow("grep -q good file");
        eventually(() -> listeners().contains("STATE_APPLIED"));

        for (String content : List.of("bad\n", "worse\n")) {
            String revision = server.put("site", content);
            eventually(() -> text("err").contains("revision " + revision + " is rejected"));
            eventually(() -> text("file").equals("good\n"));
        }
        eventually(() -> listeners().contains("STATE_REJECTED"));
        assertThat(text("out")).contains("file has its previous content again");
    }

    @Test
    void aCommandThatFailsUntilItsApplicationRunsIsRetriedAndTheApplicationFindsItsFile() throws IOException {
        server.put("site", "1\n");
        follow("test -e ok");
        eventually(() -> listeners().contains("STATE_REJECTED"));
        String revision = server.put("site", "2\n");
        eventually(() -> text("err").contains("revision " + revision + " is rejected"));
        assertThat(text("file")).isEqualTo("2\n");

        Files.createFile(folder.resolve("ok"));

        eventually(() -> listeners().contains("STATE_APPLIED"));
        assertThat(text("file")).isEqualTo("2\n");
    }

    @Test
    void withoutFollowAFailedCommandPutsTheOldFileBack() throws IOException {
        Path file = Files.writeString(folder.resolve("file"), "old\n");
        server.put("site", "new\n");

        assertThat(server.run(1, "config get site --exec false --to " + file)).contains("previous content again");

        assertThat(text("file")).isEqualTo("old\n");
    }

    @Test
    void withoutFollowAFailedCommandLeavesNoNewFile() throws IOException {
        server.put("site", "new\n");

        assertThat(server.run(1, "config get site --exec false --to " + folder.resolve("file")))
                .contains("is deleted again");

        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void sigtermEndsTheCommandWithItsChildrenAndRejectsNothing() throws Exception {
        Files.writeString(folder.resolve("file"), "old\n");
        server.put("site", "new\n");
        Process follower = follow("sh -c 'trap \"\" TERM; touch started; while sleep 1; do :; done'; true");
        eventually(() -> Files.exists(folder.resolve("started")));
        List<ProcessHandle> command = follower.descendants().toList();
        try {
            follower.destroy();

            assertThat(follower.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(follower.exitValue()).isEqualTo(143);
            assertThat(text("file")).isEqualTo("old\n");
            assertThat(text("err")).doesNotContain("rejected");
            // An orphan may stay a zombie, which has no command.
            eventually(() ->
                    command.stream().allMatch(each -> each.info().command().isEmpty()));
        } finally {
            command.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private Process follow(String command) throws IOException {
        List<String> words = server.arguments("reader", "config get site --follow --to file");
        words.add("--exec=" + command);
        Process follower = ConfigServer.launch(folder, words);
        followers.add(follower);
        return follower;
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
