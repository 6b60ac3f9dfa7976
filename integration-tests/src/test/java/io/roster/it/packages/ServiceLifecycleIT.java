// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a service manager learns about the start and the end of a server. */
@Tag("packages")
class ServiceLifecycleIT {

    private static final String RECEIVER = """
        import socket, sys
        receiver = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        receiver.bind(sys.argv[1])
        print(receiver.recv(100).decode(), flush=True)
        """;

    @TempDir
    private Path folder;

    private final int port = RosterProcess.freePorts();

    @Test
    void systemdIsNotifiedWhenTheServerIsReady() throws Exception {
        Path socket = folder.resolve("notify");
        try (ExternalProgram manager =
                ExternalProgram.start(List.of(DebianProgram.find("python3"), "-c", RECEIVER, socket.toString()))) {
            await().atMost(Timeouts.PROCESS).until(() -> Files.exists(socket));
            try (RosterProcess server = RosterProcess.run(
                    Map.of("NOTIFY_SOCKET", socket.toString()),
                    "--port=" + port,
                    "--data-dir=" + folder.resolve("data"))) {
                await().atMost(Timeouts.PROCESS).until(() -> manager.hasPrinted("READY=1"));
                assertThat(Packages.get(port, "/health/ready"))
                        .as("%s", server.output())
                        .isNotEmpty();
            }
        }
    }

    @Test
    void aShutdownThatTimesOutSaysSo() throws Exception {
        try (RosterProcess server = RosterProcess.run(
                Map.of(), "--port=" + port, "--data-dir=" + folder, "--shutdown-grace=5s", "--startup-grace=0")) {
            server.awaitLine(line -> line.contains(" serves on "));
            await().atMost(Timeouts.PROCESS)
                    .until(() -> Files.exists(folder.resolve("registry.snapshot"))
                            && Files.notExists(folder.resolve("registry.snapshot.outdated")));
            // A pipe without a reader blocks like a hung disk.
            Packages.run(
                            folder,
                            "mkfifo registry.snapshot.outdated; curl -fsS --noproxy '*' -d 'serviceName=a&ip=127.0.0.1&port=1' 127.0.0.1:"
                                    + port + "/nacos/v1/ns/instance")
                    .succeeded();

            assertThat(server.stop()).isEqualTo(143);
            assertThat(server.output())
                    .anyMatch(line -> line.contains("did not finish") && line.contains("--shutdown-grace"));
        }
    }
}
