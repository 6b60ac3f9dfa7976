// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drains of one port beside release 0.8, whose servers and commands know only drains of whole hosts. */
@Tag("upgrade")
class PortDrainUpgradeIT {

    private static final ReleasedState RELEASED = ReleasedState.of("0.8");
    private static final Map<String, String> OLD_COMMAND =
            Map.of(RosterProcess.SERVER_JAR, RELEASED.server().toString());

    private static final String PORT = " --ip 127.0.0.9:1";
    private static final String OLD_SERVER = "nothing was changed: this server is too old for --ip with a port";
    private static final String OLD_MEMBER = "cannot apply this change: upgrade that server first";

    @Test
    void thePortIsNeverIgnoredDuringAnUpgrade(@TempDir Path folder) throws Exception {
        try (UpgradedServers servers = new UpgradedServers(folder, "--startup-grace=0")) {
            servers.start(RELEASED, 2);
            for (int port : List.of(1, 2)) {
                awaitSuccess(servers, """
                    Registry/RegisterInstance {service:{name:'shop'},instance:{ip:'127.0.0.9',port:%d,ephemeral:false,
                    metadata:{'roster.check':'none'}}}""".formatted(port));
            }
            servers.upgrade(0);
            awaitSuccess(servers, "Drains/Rehearse {selector:{ip:'127.0.0.9'}}");
            awaitRejection(servers.client(0));
            int upgraded = servers.port(0);
            int old = servers.port(1);

            // A command sends protobuf over HTTP to the main port, and gRPC to the other.
            assertThat(run(old, "drain --force --hold" + PORT, 1)).contains(OLD_SERVER);
            assertThat(run(old + 1_000, "drain --force -n public" + PORT, 1)).contains(OLD_SERVER);
            assertThat(run(old, "drain --dry-run" + PORT, 1)).contains(OLD_SERVER);
            assertThat(run(upgraded, "drain --force --hold" + PORT, 1)).contains(OLD_MEMBER);
            assertThat(run(upgraded, "drain --dry-run" + PORT, 1)).contains("a member may be too old");
            assertThat(run(upgraded, "undrain" + PORT, 1)).contains(OLD_MEMBER);
            awaitPorts(servers, 1, 2);

            run(upgraded, "drain --force --hold --ip 127.0.0.9", 0);
            assertThat(run(old, "undrain --ignore-not-found" + PORT, 1)).contains(OLD_SERVER);
            assertThat(run(upgraded, "undrain" + PORT, 1)).endsWith("roster undrain --ip 127.0.0.9");
            awaitPorts(servers);

            servers.upgrade(1);
            awaitSuccess(servers, "Drains/Rehearse {selector:{address:'127.0.0.9:1'}}");
            run(upgraded, "drain --force --hold" + PORT, 0);
            run(upgraded, "undrain --ip 127.0.0.9", 0);
            awaitPorts(servers, 2);

            // The old command would drop the port of anything that it lists as --ip.
            assertThat(run(OLD_COMMAND, upgraded, "undrain", 0)).hasLineCount(2).doesNotContain("--ip");
            assertThat(run(OLD_COMMAND, upgraded, "undrain" + PORT, 1)).contains("only of single ports");
            run(servers.port(1), "undrain" + PORT, 0);
            awaitPorts(servers, 1, 2);
        }
    }

    private static String run(int port, String line, int exitCode) throws InterruptedException {
        return run(Map.of(), port, line, exitCode);
    }

    private static String run(Map<String, String> environment, int port, String line, int exitCode)
            throws InterruptedException {
        try (RosterProcess command =
                RosterProcess.run(environment, (line + " --server=127.0.0.1:" + port).split(" ", -1))) {
            assertThat(command.exitCode()).as("%s: %s", line, command.output()).isEqualTo(exitCode);
            return String.join("\n", command.output());
        }
    }

    /** Waits until each member accepts a call, which needs a quorum. */
    private static void awaitSuccess(UpgradedServers servers, String call) {
        for (int i = 0; i < servers.size(); i++) {
            TextClient member = servers.client(i);
            await().atMost(Timeouts.PROCESS)
                    .until(() -> member.call("roster.v1." + call).isSuccess());
        }
    }

    /** Until a member has the version of the other, it rejects the port with another message. */
    private static void awaitRejection(TextClient upgraded) {
        await().atMost(Timeouts.PROCESS)
                .until(() -> upgraded.call("roster.v1.Drains/Undrain {selector:{address:'127.0.0.9:1'}}")
                        .toString()
                        .contains(OLD_MEMBER));
    }

    private static void awaitPorts(UpgradedServers servers, Integer... ports) {
        for (int i = 0; i < servers.size(); i++) {
            TextClient member = servers.client(i);
            await().atMost(Timeouts.PROCESS)
                    .untilAsserted(
                            () -> assertThat(member.require("roster.v1.Registry/ListInstances {service:{name:'shop'}}")
                                            .findValues("port"))
                                    .map(port -> port.asInt())
                                    .containsExactly(ports));
        }
    }
}
