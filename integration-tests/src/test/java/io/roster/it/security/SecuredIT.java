// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.client.RosterException;
import io.roster.client.ServerStatus;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.RosterProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The SDK against the real jar with TLS and authentication. */
@Tag("security")
@Tag("gate")
class SecuredIT {

    @TempDir
    static Path folder;

    private static Secured secured;
    private static RosterProcess server;

    @BeforeAll
    static void start() throws Exception {
        secured = new Secured(folder);
        server = RosterProcess.start(secured.options());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static RosterClientBuilder over(RosterProcess to) {
        return to.client();
    }

    @Test
    void aUserRegistersAndQueriesOverTls() throws Exception {
        try (RosterClient client = over(server)
                .tls(secured.authority())
                .credentials("deployer", Secured.PASSWORD)
                .build()) {
            client.registerInstance("orders", "10.0.0.1", 8080);
            assertThat(client.getAllInstances("orders")).hasSize(1);
            assertThat(client.getServices("ord")).hasSize(1);
        }
    }

    @Test
    void aClientCertificateAuthenticatesAClient() {
        try (RosterClient client = over(server)
                .tls(secured.gateway().certificate(), secured.gateway().key(), secured.authority())
                .build()) {
            client.registerInstance("behind-the-gateway", "10.0.0.1", 8080);
            assertThat(client.getAllInstances("behind-the-gateway")).hasSize(1);
        }
    }

    @Test
    void aForbiddenCallNamesTheMissingPermission() {
        try (RosterClient client = over(server)
                .tls(secured.authority())
                .credentials("developer", Secured.PASSWORD)
                .build()) {
            assertThat(client.getAllInstances("public-orders")).isEmpty();
            assertThatExceptionOfType(RosterException.class)
                    .isThrownBy(() -> client.registerInstance("public-orders", "10.0.0.1", 8080))
                    .satisfies(refusal -> assertThat(refusal.code()).isEqualTo(RosterException.Code.PERMISSION_DENIED));
            assertThatExceptionOfType(RosterException.class)
                    .isThrownBy(() -> client.getAllInstances("orders"))
                    .withMessageContaining("developer does not have the read permission");
            server.awaitLine(line -> line.contains("audit")
                    && line.contains("REFUSED caller=developer from=127.0.0.1:")
                    && line.contains("action=RegisterInstances"));
        }
    }

    @Test
    void unauthenticatedClientsSeeTheReason() {
        try (RosterClient nobody = over(server).tls(secured.authority()).build();
                RosterClient wrong = over(server)
                        .tls(secured.authority())
                        .credentials("deployer", "wrong")
                        .build();
                RosterClient plain = over(server).build()) {
            await().atMost(Timeouts.EVENT).untilAsserted(() -> {
                assertThat(nobody.serverStatus().lastError()).contains("UNAUTHENTICATED");
                assertThat(wrong.serverStatus().lastError()).contains("login of user deployer was rejected");
                assertThat(plain.serverStatus().lastError()).contains("UNAVAILABLE");
            });
            assertThat(List.of(nobody, wrong, plain))
                    .noneMatch(client -> client.serverStatus().state() == ServerStatus.State.CONNECTED);
        }
    }

    @Test
    void aTokenIsValidAfterARestartAndALoginIsRenewed() throws Exception {
        List<String> options = new ArrayList<>(List.of(secured.options(folder.resolve("restarted"))));
        options.addAll(List.of("--token-lifetime", "2000"));
        RosterProcess first = RosterProcess.start(options.toArray(new String[0]));
        try (first;
                RosterClient client = over(first)
                        .tls(secured.authority())
                        .credentials("deployer", Secured.PASSWORD)
                        .build()) {
            client.registerInstance("orders", "10.0.0.1", 8080);
            TimeUnit.MILLISECONDS.sleep(2_500);
            assertThat(client.getServices("ord")).as("with a token given later").hasSize(1);
            first.kill();
            try (RosterProcess second = RosterProcess.startOn(first.port(), options.toArray(new String[0]))) {
                await().atMost(Timeouts.EVENT)
                        .ignoreExceptions()
                        .until(() -> client.getServices("ord").size() == 1);
                assertThat(second.output()).isNotEmpty();
            }
        }
    }

    @Test
    void secretsAreNeitherLoggedNorReadableByOthers() throws Exception {
        Path key = folder.resolve("data").resolve("token.key");
        assertThat(Files.getPosixFilePermissions(key)).hasSize(2);
        String secret = Files.readString(key).strip();
        assertThat(String.join("\n", server.output()))
                .doesNotContain(secret, "$2a$", "Bearer ", "\"" + Secured.PASSWORD + "\"", "wrong\"");
    }

    @ParameterizedTest
    @CsvSource({
        "0.0.0.0, '', 'bind: 0.0.0.0 (expected: a loopback address, or --users FILE'",
        "127.0.0.1, missing.json, 'missing.json does not exist'",
        "127.0.0.1, role.json, 'role.json has the unknown role \"admin\" for deployer (expected: read, write or operate), in the entry at line 1'",
        "127.0.0.1, torn.json, 'torn.json is not valid JSON'"
    })
    void anInvalidSecurityConfigurationIsReportedInOneLine(String bind, String users, String said) throws Exception {
        Files.writeString(
                folder.resolve("role.json"),
                "{\"tokens\":[{\"name\":\"deployer\",\"sha256\":\"" + "0".repeat(64)
                        + "\",\"grants\":[{\"role\":\"admin\",\"namespace\":\"*\"}]}]}");
        Files.writeString(folder.resolve("torn.json"), "{\"users\":[");
        List<String> options = new ArrayList<>(List.of("--port", "0", "--bind", bind));
        if (!users.isEmpty()) {
            options.addAll(List.of("--users", folder.resolve(users).toString(), "--data-dir", folder + "/data"));
        }
        try (RosterProcess program =
                RosterProcess.run(Map.of("ROSTER_LOG_LEVEL", "OFF"), options.toArray(new String[0]))) {
            assertThat(program.exitCode()).isEqualTo(2);
            assertThat(program.output()).singleElement().asString().contains(said);
        }
    }

    @Test
    void theInsecureOptionAllowsANonLoopbackAddress() {
        try (RosterProcess open = RosterProcess.start("--bind", "0.0.0.0", "--insecure")) {
            open.awaitLine(line -> line.contains("can reach 0.0.0.0 can read and change everything"));
        }
    }

    @Test
    void everyNewTokenIsDifferent() throws Exception {
        String first = Secured.command("", "new-token");
        assertThat(first).contains("token:  roster_", "sha256: ").isNotEqualTo(Secured.command("", "new-token"));
    }
}
