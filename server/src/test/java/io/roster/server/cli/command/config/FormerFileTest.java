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
import org.junit.jupiter.params.provider.CsvSource;

/** A process of {@code config get --follow} gets a canary as its first version, and the rollout is aborted. */
@Tag("commands")
class FormerFileTest {

    private final List<Process> processes = new ArrayList<>();
    private ConfigServer server;
    private Path folder;
    private Path file;

    @BeforeEach
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        file = folder.resolve("file");
        server = new ConfigServer(folder);
    }

    @AfterEach
    void stop() {
        processes.forEach(each -> each.destroyForcibly().onExit().join());
        server.close();
    }

    @Test
    void theFormerBytesComeBackAndAreReloadedAfterEachAbort() throws IOException {
        byte[] former = {(byte) 0xff, 0, '\r', '\n'};
        Files.write(file, former);
        follow("--exec=printf x >> runs");

        for (String runs : List.of("xx", "xxxx")) {
            rollOutAndAbort("1 applied it");
            eventually(() -> assertThat(server.run(3, "rollout status site")).doesNotContain("127.0.0.1"));
            assertThat(file).hasBinaryContent(former);
            assertThat(folder.resolve("runs")).hasContent(runs);
        }
    }

    @Test
    void aFileThatWasCreatedForTheCanaryIsDeleted() throws IOException {
        follow();
        rollOutAndAbort("1 of 1");

        eventually(() -> assertThat(file).doesNotExist());
    }

    @ParameterizedTest
    @CsvSource({"canary, no earlier content is known", "former, but the command exited with 1"})
    void aCanaryThatStaysInUseIsAProblem(String former, String warning) throws IOException {
        Files.writeString(file, former);
        follow("--exec=grep -q canary file");
        rollOutAndAbort("1 applied it");
        eventually(() -> assertThat(folder.resolve("err")).content().contains(warning));

        server.restart();
        eventually(() -> assertThat(server.run(0, "status")).contains("current values of site"));
        assertThat(file).hasContent(former);
    }

    private void follow(String... options) throws IOException {
        List<String> words = server.arguments("reader", "config get site --follow --to file");
        words.addAll(List.of(options));
        processes.add(ConfigServer.launch(folder, words));
        eventually(() -> assertThat(folder.resolve("err")).content().contains("waiting for it"));
    }

    private void rollOutAndAbort(String progress) throws IOException {
        server.run(0, "rollout start site --detach --steps 100%:1h " + server.file("canary"));
        eventually(() -> assertThat(server.run(0, "rollout status site")).contains(progress));
        eventually(() -> assertThat(file).hasContent("canary"));
        server.run(0, "rollout abort site");
    }
}
