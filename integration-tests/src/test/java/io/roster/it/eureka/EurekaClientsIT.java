// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.eureka.EurekaApplication;
import io.roster.it.fixture.eureka.EurekaProgram;
import io.roster.it.fixture.eureka.EurekaProgram.Client;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.TestServer;
import io.roster.server.security.authentication.ApiToken;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real Eureka clients against Roster. Unless a test says otherwise, they log in with a token as their password. */
@Tag("eureka")
class EurekaClientsIT extends EurekaContract {

    private final ApiToken token = ApiToken.random();
    private final int port = TestServer.freePorts();

    private @Nullable TestServer server;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        EurekaProgram.assumeBuilt();
        Path users =
                Files.writeString(folder.resolve("users.json"), """
                {"users": [{"name": "deployer", "password": "%s", "grants": [{"role": "write", "namespace": "*"}]}],
                 "tokens": [{"name": "shop", "sha256": "%s", "grants": [{"role": "write", "namespace": "*"}]}]}
                """.formatted(Secured.passwordHash(), token.sha256()));
        server = TestServer.startOn(
                port,
                "--eureka-namespace=public",
                "--users=" + users,
                "--startup-grace=0",
                "--health-check-period=500");
        startClients(url("any", token.secret()));
    }

    @AfterAll
    void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    <T> T expected(T ofEureka, T ofRoster) {
        return ofRoster;
    }

    @Override
    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(EurekaProgram.url(port) + path))
                .header("Authorization", "Bearer " + token.secret());
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "NODE")
    void onlyAClientWithTheRightPasswordRegisters(Client client) {
        EurekaApplication orders = application(client);
        orders.start('a', "url=" + EurekaProgram.url(port));
        orders.start('b', "url=" + url("deployer", "wrong"));
        orders.start('c', "url=" + url("deployer", Secured.PASSWORD));

        orders.awaitCached("#c=UP");
        orders.stop('c');
        orders.awaitCached("");
    }

    @Test
    void springLogsTheStatusCodeOfARejectedHeartbeat() {
        EurekaProgram spring = program(Client.SPRING);
        EurekaApplication orders = application(Client.SPRING);
        orders.start('a', "url=" + EurekaProgram.url(port));

        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(spring.output())
                        .anyMatch(line -> line.contains(orders.expand("#a - was unable to send heartbeat"))));
        assertThat(spring.output())
                .anyMatch(line -> line.contains("failure with status code 401"))
                .noneMatch(line -> line.contains("HttpMessageConverter"));
    }

    @ParameterizedTest
    @EnumSource
    void aConsumerCallsAnInstanceOfAnotherProtocol(Client client) {
        EurekaApplication orders = application(client);
        try (RosterClient sdk = sdk()) {
            sdk.registerInstance(orders.name, orders.ip, 8080);

            orders.awaitAnswer("calls orders", "http://" + orders.ip + ":8080");
        }
        orders.awaitCached("");
    }

    @Test
    void springsFieldsLeaveTheMetadataLimitToTheApplication() {
        EurekaApplication orders = application(Client.SPRING);
        String notes = "x".repeat(950);
        orders.start('a', "host=orders-7d9f8c6b5d-x2k4q notes=" + notes);

        assertThat(orders.fields('a')).containsEntry("metadata.notes", notes);
    }

    private RosterClient sdk() {
        return RosterClient.builder()
                .servers("127.0.0.1:" + port)
                .timeout(Timeouts.EVENT)
                .credentials("deployer", Secured.PASSWORD)
                .build();
    }

    private String url(String user, String password) {
        return EurekaProgram.url(port).replace("://", "://" + user + ':' + password + '@');
    }
}
