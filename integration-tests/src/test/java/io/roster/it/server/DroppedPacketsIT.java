// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.roster.it.fixture.TestNetwork;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.ServerProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A health check over a network that loses all packets: a network namespace of its own, which only the server is in. */
@Tag("server")
@Execution(ExecutionMode.CONCURRENT)
class DroppedPacketsIT {

    /** Creates a network interface that loses all packets to the target: nothing at its other end has that address. */
    private static final String NETWORK = "ip link set lo up && ip link add cable type veth peer name end"
            + " && ip addr add 10.9.0.1/24 dev cable && ip link set cable up && ip link set end up"
            + " && ip neigh add 10.9.0.2 lladdr 02:00:00:00:00:02 dev cable";

    private static final String TARGET = "10.9.0.2";
    private static final String INSTANCE = "serviceName=db&ip=" + TARGET + "&port=8848&ephemeral=false";

    @TempDir
    private Path folder;

    private Process server;

    private static String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS);
        return process.exitValue() == 0 ? output : "failed: " + output;
    }

    /** Runs a command in the namespaces of the server. */
    private String inNetwork(String... command) throws IOException, InterruptedException {
        return run(TestNetwork.inside(Long.toString(server.pid()), List.of(command)));
    }

    private String request(String method, String path) throws IOException, InterruptedException {
        return inNetwork("curl", "-sS", "-X", method, "http://127.0.0.1:8848" + path);
    }

    @BeforeEach
    void start() throws Exception {
        assumeTrue(isPossible(), "this system allows no network namespaces");
        List<String> command =
                new ArrayList<>(List.of("unshare", "-rn", "sh", "-c", NETWORK + " && exec \"$@\"", "sh"));
        command.addAll(ServerProgram.with("--bind=0.0.0.0", "--insecure=true").command());
        server = ServerProgram.process(command, Map.of("ROSTER_CHECKED_NETWORKS", TARGET))
                .directory(folder.toFile())
                .redirectOutput(folder.resolve("server.log").toFile())
                .start();
        await().atMost(Timeouts.PROCESS)
                .until(() -> request("GET", "/health/ready").contains("ready"));
    }

    private static boolean isPossible() throws InterruptedException {
        try {
            return run(List.of("unshare", "-rn", "sh", "-c", NETWORK + " && nsenter --version && curl --version"))
                    .contains("nsenter");
        } catch (IOException missing) {
            return false;
        }
    }

    @AfterEach
    void stop() throws Exception {
        if (server != null) {
            server.destroyForcibly().waitFor();
            assertThat(Files.readString(folder.resolve("server.log"))).doesNotContain("ERROR");
        }
    }

    private void awaitHealth(boolean isHealthy) {
        await().atMost(Timeouts.EVENT)
                .until(() -> request("GET", "/nacos/v1/ns/instance?" + INSTANCE).contains("\"healthy\":" + isHealthy));
    }

    @Test
    void anInstanceBehindADeadLinkIsUnhealthyUntilTheLinkWorksAgain() throws Exception {
        // The server itself answers at this address.
        assertThat(inNetwork("ip", "addr", "add", TARGET + "/32", "dev", "lo")).isEmpty();
        assertThat(request(
                        "POST",
                        "/nacos/v1/ns/instance?" + INSTANCE
                                + "&metadata=%7B%22roster.check%22%3A%22tcp%3Binterval%3D1s%3Btimeout%3D500ms%22%7D"))
                .isEqualTo("ok");
        awaitHealth(true);
        assertThat(inNetwork("ip", "addr", "del", TARGET + "/32", "dev", "lo")).isEmpty();
        awaitHealth(false);
        assertThat(request("GET", "/v1/roster/explain?" + INSTANCE)).contains("timed out after 500 ms");
        assertThat(inNetwork("ip", "addr", "add", TARGET + "/32", "dev", "lo")).isEmpty();
        awaitHealth(true);
    }
}
