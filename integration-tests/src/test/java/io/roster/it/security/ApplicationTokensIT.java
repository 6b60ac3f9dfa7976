// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.security.OidcProvider;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Client libraries that send the JWTs of a real provider instead of a password. */
@Tag("security")
class ApplicationTokensIT {

    private static final String USERS = """
            {"issuers": [{"name": "company", "issuer": "%s", "audience": "roster-api", "rules": [
              {"claim": "client_id", "value": "orders", "grants": [{"role": "write", "namespace": "public"}]}]}]}
            """;

    @AutoClose
    private final OidcProvider provider = new OidcProvider();

    private final int port = RosterProcess.freePorts();

    private final Path directory;
    private final Path file;

    private RosterServer server;

    ApplicationTokensIT(@TempDir Path directory) {
        this.directory = directory;
        file = directory.resolve("token");
    }

    @BeforeEach
    void start() throws IOException {
        Files.writeString(file, provider.applicationToken());
        Path users = Files.writeString(directory.resolve("users.json"), USERS.formatted(provider.issuer()));
        server = RosterServer.builder()
                .port(port)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.USERS, users)
                .set(Setting.DATA_DIR, directory.resolve("data"))
                .start();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void theNacosClientFetchesItsOwnToken() throws Exception {
        List<String> options = List.of(
                "-Dnacos.client.auth.oidc.issuer-uri=" + provider.issuer(),
                "-Dnacos.client.auth.oidc.client-id=orders",
                "-Dnacos.client.auth.oidc.client-secret=secret");
        try (RosterClient client = client()) {
            // The first write opens the Raft log, which can take longer than the Nacos client waits.
            client.configs().publish("first", "1");
        }
        try (NacosProgram program =
                NacosProgram.start(NacosVersion.V3_2_1, options, "127.0.0.1:" + port, "subscribing", "configs-cas")) {
            assertThat(program.passes()).as("%s", program.output()).isTrue();
        }
    }

    @Test
    void theSdkReadsItsTokenFileForEachCallAndEachConnection() throws IOException {
        try (RosterClient client = client()) {
            assertThat(client.getServices("")).isEmpty();
            Files.writeString(file, "revoked");
            assertThatThrownBy(() -> client.getServices("")).hasMessageContaining("token");

            // The next server does not know the key of the first token.
            stop();
            provider.rotateKey();
            start();
            assertThat(client.getServices("")).isEmpty();
        }
    }

    private RosterClient client() {
        return RosterClient.builder()
                .servers("127.0.0.1:" + port)
                .timeout(Timeouts.EVENT)
                .tokenFile(file)
                .build();
    }
}
