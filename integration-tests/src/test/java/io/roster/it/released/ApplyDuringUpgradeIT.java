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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Release 0.4 would ignore {@code config apply --rollout}, and publish for all. */
@Tag("upgrade")
class ApplyDuringUpgradeIT {

    @TempDir
    private Path folder;

    @Test
    void anApplyWithRolloutsChangesNothingUntilAllMembersAreUpgraded() throws Exception {
        Path released = ReleasedState.of("0.4").server();
        assumeTrue(Files.exists(released), "the released server is not built");
        Map<String, String> today = Map.of(RosterProcess.SERVER_JAR, ServerProgram.JAR.toString());
        try (ClusterProcesses cluster =
                new ClusterProcesses(2, false, Map.of(RosterProcess.SERVER_JAR, released.toString()))) {
            cluster.server(1).stop();
            cluster.restart(1, today);
            Files.writeString(folder.resolve("a.yaml"), "a: 1");

            awaitApply(cluster, 0, "--rollout=100%:1s", "the server is too old for --rollout");
            awaitApply(cluster, 1, "--rollout=100%:1s", "nothing was");
            awaitApply(cluster, 1, "--dry-run", "1 change to apply");
            awaitApply(cluster, 1, "--json", "EFFECT_UNCHANGED");
            // The members' versions are known since the first write.
            awaitApply(cluster, 1, "--rollout=100%:1s", "a member may be too old");

            cluster.server(0).stop();
            cluster.restart(0, today);
            awaitApply(cluster, 1, "--rollout=100%:1s", "No changes.");
        }
    }

    /** A member that has just started may have no leader yet. */
    private void awaitApply(ClusterProcesses cluster, int member, String option, String expected) {
        String server = "--server=127.0.0.1:" + cluster.ports().get(member);
        await().atMost(Timeouts.PROCESS).untilAsserted(() -> {
            StringWriter printed = new StringWriter();
            PrintWriter out = new PrintWriter(printed);
            ClientCommands.run("config apply", List.of("config", "apply", folder.toString(), option, server), out, out);
            assertThat(printed.toString()).contains(expected);
        });
    }
}
