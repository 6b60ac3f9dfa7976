// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Runbook;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The manual's hooks that drain a pod, through a restart of its container. */
@Tag("packages")
class ContainerHooksIT {

    @TempDir
    private Path folder;

    @Test
    void aRestartedContainerGetsTrafficAgain() throws Exception {
        try (RosterProcess server = RosterProcess.start();
                RosterClient client = RosterClient.builder()
                        .servers("127.0.0.1:" + server.port())
                        .timeout(Timeouts.EVENT)
                        .build()) {
            run("postStart", server.port());
            client.registerInstance("orders", "127.0.0.1", server.port());
            String list = "/nacos/v1/ns/instance/list?serviceName=orders";

            run("preStop", server.port());
            assertThat(Packages.get(server.port(), list)).doesNotContain("127.0.0.1");

            run("postStart", server.port());
            assertThat(Packages.get(server.port(), list)).contains("127.0.0.1");
        }
    }

    /** Runs a hook and its background job to their end. The server's port stands in for that of the application. */
    private void run(String hook, int port) throws Exception {
        String yaml = Runbook.steps("kubernetes.md", "Deploy your applications").stream()
                .filter(block -> block.startsWith("lifecycle:"))
                .findAny()
                .orElseThrow();
        JsonNode hooks =
                new ObjectMapper().valueToTree(new Load(LoadSettings.builder().build()).loadFromString(yaml));
        String script =
                hooks.requiredAt("/lifecycle/" + hook + "/exec/command/2").asText();
        Files.writeString(
                folder.resolve("hook"),
                script.replace("/health", "/health/ready").replace(":8080", ":" + port) + "\nwait\n");
        Packages.run(
                        folder,
                        "PATH=%s:$PATH XDG_CONFIG_HOME=$PWD no_proxy=127.0.0.1 POD_IP=127.0.0.1 ROSTER_SERVER=127.0.0.1:%d timeout %d sh -e hook"
                                .formatted(ServerProgram.JAR.getParent(), port, Timeouts.PROCESS.toSeconds()))
                .succeeded();
    }
}
