// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.Packages;
import io.roster.it.fixture.manual.Runbook;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's recovery with Docker. The commands run in the layout of the image, without a container engine. */
@Tag("packages")
class DockerRunbookIT {

    private static final String PAGE = "recovery-docker.md";

    private final int port = RosterProcess.freePorts();
    private final Path folder;
    private Path jar = ServerProgram.JAR;
    private String password = PackagedServer.PASSWORD;

    DockerRunbookIT(@TempDir Path folder) {
        this.folder = folder;
        Packages.assumeRoot();
    }

    @Test
    void restoreRecoveryAndDowngradeKeepTheDataAndTheUsers() throws Exception {
        jar = Packages.previousJar();
        try (PackagedServer server = start()) {
            server.publish("before the upgrade");
            jar = ServerProgram.JAR;
            password = "only for a new users file";
            server.restart();
            server.publish("saved");
            follow(server, "Take a backup");
            server.publish("a mistake");

            follow(server, "Restore a backup");
            server.assertServes("saved");

            server.publish("latest");
            follow(server, "Recover from lost quorum");
            server.assertServes("latest");

            jar = Packages.previousJar();
            follow(server, "Downgrade");
            server.restart();
            server.assertServes("before the upgrade");
        }
    }

    @Test
    void aRestoreReachesTheVolumeOrFails() throws Exception {
        try (PackagedServer server = start()) {
            server.publish("saved");
            Packages.run(
                            folder,
                            container(
                                    "ROSTER_SERVER=127.0.0.1:" + port
                                            + " sh -ec 'roster login --user admin >&2; unset ROSTER_PASSWORD; roster download-backup -' >roster.backup"))
                    .succeeded();
            server.stop(List.of(0));
            Files.move(folder.resolve("volume"), folder.resolve("lost"));
            server.restart();
            String restore = container("entrypoint restore - <roster.backup");

            Packages.Result beside = Packages.run(folder, restore);
            assertThat(beside.exitCode()).isEqualTo(2);
            assertThat(beside.output()).contains("/data is in use");

            server.stop(List.of(0));
            assertThat(Packages.run(folder, restore).succeeded()).endsWith(" in /data\n");
            server.restart();
            server.assertServes("saved");
        }
    }

    @Test
    void theHealthCheckFindsThePortAndFailsForAFrozenServer() throws Exception {
        try (PackagedServer server = start()) {
            // As in a container, it sees no other server's process.
            String check =
                    "mkdir -p proc/1; unshare -m sh -ec 'mount --bind /proc/%d proc/1; mount --rbind proc /proc; sh %s --health-check'"
                            .formatted(server.pid(), EntryPointIT.SCRIPT);
            assertThat(Packages.run(folder, check).succeeded()).isNotEmpty();
            assertThat(Packages.run(folder, "kill -STOP " + server.pid() + "; " + check)
                            .exitCode())
                    .isOne();
        }
    }

    private PackagedServer start() throws InterruptedException {
        PackagedServer server = new PackagedServer(
                folder,
                folder.resolve("volume"),
                port,
                () -> "exec " + container("JAVA_OPTS=-Xmx256m entrypoint --port " + port));
        server.restart();
        return server;
    }

    private String container(String command) {
        return "%s $PWD/volume %s 'ROSTER_PASSWORD=%s' %s".formatted(Packages.LIKE_IMAGE, jar, password, command);
    }

    private void follow(PackagedServer server, String procedure) throws Exception {
        String functions = Runbook.steps(PAGE, "Prepare the shell")
                .get(0)
                .replace("docker run --rm -i --volumes-from roster --entrypoint sh \"$IMAGE\"", container("sh"));
        assertThat(functions).doesNotContain("docker ");
        new Runbook(
                        server,
                        (line, only) ->
                                Packages.run(folder, functions + '\n' + line).succeeded())
                .follow(Runbook.steps(PAGE, procedure), 0);
    }
}
