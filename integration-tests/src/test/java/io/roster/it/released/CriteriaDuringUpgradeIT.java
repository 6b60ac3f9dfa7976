// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.roster.it.ClusterProcesses;
import io.roster.it.RosterProcess;
import io.roster.it.ServerProgram;
import io.roster.it.Timeouts;
import io.roster.server.cli.client.ClientCommands;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Release 0.4 would start a rollout without its query and its deadline. */
@Tag("upgrade")
class CriteriaDuringUpgradeIT {

    @TempDir
    private Path folder;

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void noRolloutWithThemStartsUntilAllMembersAreUpgraded() throws Exception {
        Path released = ReleasedState.of("0.4").server();
        assumeTrue(Files.exists(released), "the released server is not built");
        Map<String, String> today = Map.of(RosterProcess.SERVER_JAR, ServerProgram.JAR.toString());
        try (ClusterProcesses cluster =
                new ClusterProcesses(2, false, Map.of(RosterProcess.SERVER_JAR, released.toString()))) {
            cluster.server(1).stop();
            cluster.restart(1, today);
            Files.writeString(folder.resolve("a.yaml"), "a: 1");
            // The first change opens the Raft log, which knows the versions of the members.
            awaitStart(cluster, 1, "--steps=5%:1h", "other.yaml", "Started at 5 %");

            awaitStart(cluster, 0, "--fail-if=up == 0", "a.yaml", "a server may be too old for --fail-if");
            awaitStart(cluster, 1, "--deadline=1h", "a.yaml", "a server may be too old for --fail-if");
            awaitRejectedCall(cluster.ports().get(1));

            cluster.server(0).stop();
            cluster.restart(0, today);
            awaitStart(cluster, 1, "--deadline=1h", "a.yaml", "Started at 5 %");
        }
    }

    /** A member that has just started may have no leader yet. */
    private void awaitStart(ClusterProcesses cluster, int member, String option, String name, String expected) {
        String server = "--server=127.0.0.1:" + cluster.ports().get(member);
        List<String> words =
                List.of("rollout", "start", name, folder.resolve("a.yaml").toString(), "--detach", option, server);
        await().atMost(Timeouts.PROCESS).untilAsserted(() -> {
            StringWriter printed = new StringWriter();
            PrintWriter out = new PrintWriter(printed);
            ClientCommands.run("rollout start", words, out, out);
            assertThat(printed.toString()).contains(expected);
        });
    }

    private void awaitRejectedCall(int port) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port + "/roster.v1.Config/StartRollout"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("""
                    {"publish": {"key": {"dataId": "a.yaml"}, "content": "a: 1"}, "deadlineMs": 3600000}
                    """))
                .build();
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(http.send(request, HttpResponse.BodyHandlers.ofString())
                                .body())
                        .contains("not started: a member may be too old"));
    }
}
