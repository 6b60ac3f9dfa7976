// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.examples.Greeter.Language;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.reference.Api;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.Passwords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The example clients call each other 50 times a second, without retries, while providers and servers stop. */
@Tag("clients")
class ExampleClientsIT {

    private static final ApiToken ADMIN = ApiToken.random();

    private final List<Greeter> greeters = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        greeters.forEach(Greeter::close);
    }

    @ParameterizedTest
    @EnumSource
    void noCallFailsInASecuredClusterAndABadCanaryIsRolledBack(Language language) throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(3, "--users=" + writeUsers(false), "--startup-grace=2s")) {
            String servers = "ROSTER_SERVER=" + TestCluster.addresses(cluster.ports());
            Greeter stranger = start(language, servers, "ROSTER_USER=app", "ROSTER_PASSWORD=wrong");
            assertThat(stranger.exitCode()).isOne();
            assertThat(stranger.linesWith("cannot log in")).isNotEmpty();

            String[] login = {servers, "ROSTER_USER=app", "ROSTER_PASSWORD=secret"};
            Greeter first = startRegistered(language, login);
            Greeter second = startRegistered(language, login);
            first.awaitGreetings("Hello", first.address(), second.address());

            int operated = cluster.ports().get(2);
            List<String> commands = configurationCommands();
            roster(operated, commands.get(0)).succeeded();
            first.awaitGreetings("Good morning", first.address(), second.address());
            Packages.Result canary = roster(operated, commands.get(1));
            assertThat(canary.output()).contains("Rolled back", "the greeting has 291 characters");
            assertThat(canary.exitCode()).isEqualTo(3);
            assertThat(List.of(first, second))
                    .filteredOn(each -> !each.linesWith("rejected greeting.txt").isEmpty())
                    .hasSize(1);

            Greeter third = startRegistered(language, login);
            second.stopGracefully();
            first.awaitGreetings("Good morning", first.address(), third.address());

            cluster.kill(0);
            first.awaitRegistrations(2);
            third.awaitRegistrations(2);
            cluster.restart(0);
            await().atMost(Timeouts.PROCESS).until(new Api(cluster.ports().get(0))::isReady);
            cluster.server(1).stop();
            first.awaitRegistrations(3);
            third.awaitRegistrations(3);

            // The event of such a large version has no content.
            roster(operated, "printf '%70000s' 'Good evening' | roster config put greeting.txt")
                    .succeeded();
            first.awaitGreetings("Good evening", first.address(), third.address());
            roster(operated, "roster config delete greeting.txt").succeeded();
            first.awaitGreetings("Hello", first.address(), third.address());
            assertThat(greeters).flatMap(Greeter::faults).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aListKeepsItsInstancesWhileAServerWithoutItsDataStarts(Language language) throws Exception {
        int port = RosterProcess.freePorts();
        Api api = new Api(port);
        Greeter consumer;
        Greeter provider;
        try (RosterProcess server = RosterProcess.startOn(port)) {
            consumer = startRegistered(language, "ROSTER_SERVER=127.0.0.1:" + port);
            provider = startRegistered(language, "ROSTER_SERVER=127.0.0.1:" + port);
            consumer.awaitGreetings("Hello", consumer.address(), provider.address());
            // No client registers this second address again. Its digest covers a weight and metadata.
            api.call("Registry/RegisterInstance", """
                    {service: {name: 'greeter'}, instance: {ip: 'localhost', port: %s, weight: 1.5,
                     metadata: {'zone': '东区', 'preserved.heart.beat.check': 'false'}}}""".formatted(portOf(provider)));
            consumer.awaitGreetings("Hello", consumer.address(), provider.address(), "localhost:" + portOf(provider));
            server.kill();
        }
        RosterProcess empty = RosterProcess.startOn(port, "--startup-grace=5m", "--data-dir=" + folder);
        try (empty) {
            consumer.awaitRegistrations(2);
            provider.awaitRegistrations(2);
            consumer.awaitGreetings("Hello", consumer.address(), provider.address(), "localhost:" + portOf(provider));

            api.call("Operator/EndStartupGrace", "{}");
            consumer.awaitGreetings("Hello", consumer.address(), provider.address());
            provider.awaitGreetings("Hello", consumer.address(), provider.address());
            provider.stopGracefully();
            consumer.awaitGreetings("Hello", consumer.address());
            assertThat(consumer.faults()).isEmpty();

            // A stream that only breaks would keep this deregistration waiting for its subscriber.
            consumer.stopGracefully();
            assertThat(empty.output()).noneMatch(line -> line.contains("its stream broke"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSecretArrivesAfterTheLoginHasExpired(Language language) throws Exception {
        Packages.run(folder, ServerProgram.JAR.resolveSibling("roster") + " secret new-key >secret.keys")
                .succeeded();
        int port = RosterProcess.freePorts();
        Api api = new Api(port).as(ADMIN.secret());
        RosterProcess server = RosterProcess.startOn(
                port,
                "--users=" + writeUsers(true),
                "--secret-keys=" + folder.resolve("secret.keys"),
                "--token-lifetime=10s");
        try (server) {
            Greeter greeter = startRegistered(
                    language, "ROSTER_SERVER=127.0.0.1:" + port, "ROSTER_USER=app", "ROSTER_PASSWORD=secret");
            await().atMost(Timeouts.EVENT).until(() -> api.metric("roster_outdated_streams{login=\"expired\"}") == 2);

            roster(port, "echo Secret | roster secret seal greeting.txt | roster config put greeting.txt")
                    .succeeded();

            greeter.awaitGreetings("Secret", greeter.address());
            greeter.stopGracefully();
            await().atMost(Timeouts.EVENT)
                    .until(() -> api.list("Config/ListListeners", "{key: {dataId: 'greeting.txt'}}", "listeners")
                            .isEmpty());
        }
    }

    private static String portOf(Greeter greeter) {
        return greeter.address().substring("127.0.0.1:".length());
    }

    private Greeter start(Language language, String... variables) {
        Greeter greeter = new Greeter(language, variables);
        greeters.add(greeter);
        return greeter;
    }

    private Greeter startRegistered(Language language, String... variables) {
        Greeter greeter = start(language, variables);
        greeter.awaitRegistrations(1);
        return greeter;
    }

    /** The server withholds the reasons for the rejections of a user with the secrets grant. */
    private Path writeUsers(boolean hasSecretsGrant) throws IOException {
        return Files.writeString(
                folder.resolve("users.json"), """
                {"users": [{"name": "app", "password": "%s",
                            "grants": [{"role": "write", "namespace": "public", "secrets": %s}]}],
                 "tokens": [{"name": "admin", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}]}
                """.formatted(Passwords.hash("secret"), hasSecretsGrant, ADMIN.sha256()));
    }

    private static List<String> configurationCommands() {
        return Document.read(Document.MANUAL.resolve("writing-a-client.md")).blocks().stream()
                .flatMap(block -> block.text().lines())
                .filter(line -> line.contains("| roster "))
                .toList();
    }

    private Packages.Result roster(int port, String command) throws Exception {
        return Packages.run(
                folder,
                "export PATH=%s:$PATH ROSTER_SERVER=127.0.0.1:%d ROSTER_TOKEN=%s; %s"
                        .formatted(ServerProgram.JAR.getParent(), port, ADMIN.secret(), command));
    }
}
