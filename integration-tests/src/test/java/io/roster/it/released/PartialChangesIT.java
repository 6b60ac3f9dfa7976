// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Today's commands do not let a server of 0.9 empty the fields that they omit, and say what it cannot do. */
@Tag("upgrade")
class PartialChangesIT {

    private final ApiToken token = ApiToken.random();

    @TempDir
    private Path folder;

    @Test
    void aChangeThatWouldLoseAValueIsNotSent() throws Exception {
        Path users = Files.writeString(folder.resolve("operators.json"), """
                {"tokens": [{"name": "admin", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}]}
                """.formatted(token.sha256()));
        try (UpgradedServers old = new UpgradedServers(folder, "--users=" + users, "--startup-grace=0")) {
            old.start(ReleasedState.of("0.9"), 1);
            int port = old.port(0);
            run(port, 0, "user set ann --grant read:prod");
            run(port, 0, "namespace create dev --description trials");

            assertThat(run(port, 1, "user set ann")).contains("would remove the permissions of user ann");
            assertThat(run(port, 1, "namespace create dev --parent public")).contains("would remove the name or");

            assertThat(run(port, 0, "user list")).contains("read:prod");
            assertThat(run(port, 0, "namespace list")).contains("trials");

            run(port, 0, "user set ann --clear-permissions");
            run(port, 0, "namespace create dev --description=");

            assertThat(run(port, 0, "user list")).doesNotContain("read:prod");
            assertThat(run(port, 0, "namespace list")).doesNotContain("trials");
        }
    }

    @Test
    void aLogoutSaysThatTheTokenRemainsValid() throws Exception {
        Path users = Files.writeString(folder.resolve("operators.json"), """
                {"tokens": [{"name": "admin", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}]}
                """.formatted(token.sha256()));
        try (UpgradedServers old = new UpgradedServers(folder, "--users=" + users, "--startup-grace=0")) {
            old.start(ReleasedState.of("0.9"), 1);
            int port = old.port(0);
            Path saved = Files.createDirectories(folder.resolve("roster")).resolve("login");
            Files.writeString(saved, "token=of-a-login\nserver=http://127.0.0.1:" + port);

            assertThat(run(port, 0, "logout")).contains("remains valid");

            assertThat(saved).doesNotExist();
        }
    }

    /** Runs a command with a password as its input, and returns what it has printed. */
    private String run(int port, int exitCode, String line) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-jar",
                ServerProgram.JAR.toString()));
        command.addAll(List.of(line.split(" ")));
        command.add("--server=127.0.0.1:" + port);
        Path output = folder.resolve("output");
        Process process = ServerProgram.process(
                        command, Map.of("XDG_CONFIG_HOME", folder.toString(), "ROSTER_TOKEN", token.secret()))
                .redirectInput(
                        Files.writeString(folder.resolve("input"), "secret\n").toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS))
                    .as("%s has ended", line)
                    .isTrue();
            String printed = Files.readString(output);
            assertThat(process.exitValue()).as("%s: %s", line, printed).isEqualTo(exitCode);
            return printed;
        } finally {
            process.destroyForcibly();
        }
    }
}
