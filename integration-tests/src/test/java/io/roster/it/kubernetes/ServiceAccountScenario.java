// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An application authenticates with the tokens of a real API server, which change while it runs. */
record ServiceAccountScenario(JsonApi api, Path folder) {

    private static final String ACCOUNTS = "/api/v1/namespaces/accounts/serviceaccounts";
    private static final String USERS = """
            {"issuers": [{"name": "k8s", "issuer": "%s", "audience": "roster", "keysFile": "keys.json", "rules": [
              {"claim": "sub", "value": "system:serviceaccount:accounts:orders",
               "grants": [{"role": "read", "namespace": "public"}]}]}]}
            """;

    void run() throws IOException, InterruptedException {
        api.call("POST", "/api/v1/namespaces", "{metadata: {name: 'accounts'}}");
        api.call("POST", ACCOUNTS, "{metadata: {name: 'orders'}}");
        api.call("POST", ACCOUNTS, "{metadata: {name: 'billing'}}");
        try (RosterServer server = startServer();
                RosterClient client = RosterClient.builder()
                        .servers("127.0.0.1:" + server.port())
                        .timeout(Timeouts.EVENT)
                        .tokenFile(writeToken("orders", "roster"))
                        .build()) {
            assertThat(client.getServices("")).isEmpty();
            writeToken("billing", "roster");
            assertThatThrownBy(() -> client.getServices("")).hasMessageContaining("no rule matches k8s#");
            // The audience of the token that each pod has by default.
            writeToken("orders", api.url());
            assertThatThrownBy(() -> client.getServices("")).hasMessageContaining("aud:");
            writeToken("orders", "roster");
            assertThat(client.getServices("")).isEmpty();
        }
    }

    private RosterServer startServer() throws IOException, InterruptedException {
        Files.writeString(
                folder.resolve("keys.json"), api.get("/openid/v1/jwks").toString());
        return RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.USERS, Files.writeString(folder.resolve("users.json"), USERS.formatted(api.url())))
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .start();
    }

    private Path writeToken(String account, String audience) throws IOException, InterruptedException {
        String request = "{spec: {audiences: ['" + audience + "']}}";
        String token = api.call("POST", ACCOUNTS + '/' + account + "/token", request)
                .at("/status/token")
                .asText();
        return Files.writeString(folder.resolve("token"), token);
    }
}
