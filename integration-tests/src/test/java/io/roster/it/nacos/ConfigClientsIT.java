// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.client.Config;
import io.roster.client.ConfigName;
import io.roster.client.Configs;
import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.TestServer;
import io.roster.it.fixture.witness.ConfigClient;
import io.roster.it.fixture.workload.ConfigCalls;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What only some clients can do with configurations; {@link ConfigClusterClientsIT} checks what all of them do. */
@Tag("clients")
@Execution(ExecutionMode.CONCURRENT)
class ConfigClientsIT {

    @Test
    void theMaintainerClientManagesConfigurations() {
        TestTools.assumeJavaPrograms("maintainer-program");
        try (TestServer server = TestServer.start().openLog();
                ExternalProgram program = ExternalProgram.java(
                        List.of(),
                        "maintainer-program/classes",
                        "maintainer-program/libs",
                        "io.roster.it.maintainer.ConfigProgram",
                        "127.0.0.1:" + server.port())) {
            await().atMost(Timeouts.PROCESS).until(() -> program.hasPrinted("PASSED"));
        }
    }

    @Test
    void theSdkPublishesReadsAndWatches() {
        try (TestServer server = TestServer.start().openLog();
                RosterClient client = server.client().build();
                RosterClient other = server.client().build()) {
            Configs configs = client.configs();
            List<Optional<String>> received = new CopyOnWriteArrayList<>();
            configs.subscribe("limits", config -> received.add(config.map(Config::content)));
            await().atMost(Timeouts.EVENT).until(() -> received.equals(List.of(Optional.empty())));

            long first = configs.publish(ConfigName.of("limits"), "one", 0);
            String longText = "x".repeat(200_000);
            other.configs().publish(ConfigName.of("limits"), longText, first);
            awaitLast(received, Optional.of(longText));
            assertThat(catchCode(() -> configs.publish(ConfigName.of("limits"), "three", first)))
                    .isEqualTo(RosterException.Code.ABORTED);
            assertThat(catchCode(() -> configs.publish("not allowed", "x")))
                    .isEqualTo(RosterException.Code.INVALID_ARGUMENT);

            configs.delete(ConfigName.of("limits"));
            awaitLast(received, Optional.empty());
            assertThat(configs.get("limits")).isEmpty();
        }
    }

    @Test
    void aRestartedServerWithUsersRejectsAnonymousClients(@TempDir Path folder) throws Exception {
        Secured secured = new Secured(folder);
        String[] options = secured.optionsInTheClear(folder.resolve("data"));
        int port = TestServer.freePorts();
        try (TestServer first = TestServer.startOn(port, options);
                RosterClient deployer =
                        first.client().credentials("deployer", Secured.PASSWORD).build()) {
            deployer.configs().publish("limits", "one");
            first.stop();
        }
        try (TestServer second = TestServer.startOn(port, options)) {
            ConfigClient anonymous = new ConfigCalls.HttpV3(second.port());
            assertThat(anonymous.get("limits")).isEqualTo("null");
            assertThatThrownBy(() -> anonymous.publish("limits", "two")).hasMessageContaining("403");
        }
    }

    private static void awaitLast(List<Optional<String>> received, Optional<String> last) {
        await().atMost(Timeouts.PROCESS)
                .until(() -> received.get(received.size() - 1).equals(last));
    }

    private static RosterException.Code catchCode(Runnable call) {
        try {
            call.run();
        } catch (RosterException refusal) {
            return refusal.code();
        }
        throw new AssertionError("the call was accepted");
    }
}
