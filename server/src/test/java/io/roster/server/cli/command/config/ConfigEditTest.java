// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigEditTest {

    @Test
    void anEditStartsFromTheInheritedContent(@TempDir Path folder) throws IOException {
        try (ConfigServer server = new ConfigServer(folder)) {
            server.put("e.yaml", "a: 1\n");
            server.run(0, "namespace create kid --parent public");

            Process edit = ConfigServer.launch(
                    folder, server.arguments("admin", "config edit e.yaml -n kid"), Map.of("VISUAL", "echo 'c: 3' >>"));

            assertThat(edit.onExit().join().exitValue()).isZero();
            assertThat(Files.readString(folder.resolve("err")))
                    .contains("no longer inherits changes from namespace public")
                    .doesNotContain("Did you mean");
            assertThat(server.run(0, "config get e.yaml -n kid")).isEqualTo("a: 1\nc: 3\n");
            assertThat(server.run(0, "config get e.yaml")).isEqualTo("a: 1\n");
        }
    }
}
