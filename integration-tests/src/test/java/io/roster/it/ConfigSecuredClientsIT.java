// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Clients of all kinds work with the configurations of a server that requires a password, also after it was killed. */
@Tag("clients")
@Execution(ExecutionMode.CONCURRENT)
class ConfigSecuredClientsIT {

    @TempDir
    private Path folder;

    @Test
    void clientsWithTlsContinueAfterAKillOfTheServer() throws Exception {
        Secured secured = new Secured(folder);
        RosterProcess server = RosterProcess.start(secured.options());
        try {
            secured.openLog(server, true);
            try (ConfigClients clients = ConfigClients.overTls(server.port(), secured)) {
                clients.publish("limit=before");
                clients.awaitContent("limit=before");
                server.kill();
                server = RosterProcess.startOn(server.port(), secured.options());
                checkAll(clients);
            }
        } finally {
            server.close();
        }
    }

    /** These clients do not support TLS. */
    @Test
    void clientsInTheClearContinueAfterAKillOfTheServer() throws Exception {
        String[] options = new Secured(folder).optionsInTheClear(folder.resolve("data"));
        RosterProcess server = RosterProcess.start(options);
        try {
            try (ConfigClients clients = ConfigClients.inTheClear(server.port())) {
                server.kill();
                server = RosterProcess.startOn(server.port(), options);
                checkAll(clients);
            }
            ConfigClient stranger = new ConfigCalls.HttpV3(server.port());
            assertThat(stranger.get(ConfigClients.SHARED)).isEqualTo("null");
            assertThatThrownBy(() -> stranger.publish(ConfigClients.SHARED, "limit=stranger"))
                    .hasMessageContaining("403");
        } finally {
            server.close();
        }
    }

    private static void checkAll(ConfigClients clients) {
        clients.awaitWritable();
        clients.publish("limit=after");
        clients.awaitContent("limit=after");
        clients.clients()
                .forEach((name, client) ->
                        assertThat(client.get(ConfigClients.SHARED)).as(name).isEqualTo("limit=after"));
    }
}
