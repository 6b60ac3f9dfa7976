// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.security.Secured;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.config.secret.SecretKeys;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** A secured cluster of three members, and an instance of {@code orders} that responds with the site's name. */
final class Datacenter implements AutoCloseable {
    static final String USER = "orders";

    private final Path folder;
    private final TestCluster cluster;
    private final ExternalProgram provider;

    /** @param folder has the files users.json, secret.keys and token */
    Datacenter(String name, Path folder) throws IOException {
        this.folder = folder;
        Path tokenKey = Files.writeString(folder.resolve(name + ".key"), SecretKeys.newKey());
        this.cluster = TestCluster.start(
                3,
                "--users=" + folder.resolve("users.json"),
                "--token-key=" + tokenKey,
                "--secret-keys=" + folder.resolve("secret.keys"));
        this.provider = ExternalProgram.onClassPath(
                List.of(),
                System.getProperty("java.class.path"),
                ProviderProgram.class.getName(),
                addresses(),
                USER,
                Secured.PASSWORD,
                name);
    }

    String addresses() {
        return TestCluster.addresses(cluster.ports());
    }

    int port() {
        return cluster.ports().get(0);
    }

    RosterClientBuilder client() {
        return RosterClient.builder()
                .servers(addresses())
                .credentials(USER, Secured.PASSWORD)
                .timeout(Timeouts.EVENT);
    }

    /** Runs a command as the operator. Returns its exit code, a space and its output. */
    String roster(String line) {
        List<String> words = List.of(
                (line + " --server=" + addresses() + " --token-file=" + folder.resolve("token")).split(" ", -1));
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        return ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(words)), words, out, out) + " "
                + printed;
    }

    /** Waits until the instance is registered, and returns its address. */
    String instance() {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() ->
                        assertThat(provider.output()).anyMatch(line -> line.startsWith(ProviderProgram.REGISTERED)));
        return provider.output().stream()
                .filter(line -> line.startsWith(ProviderProgram.REGISTERED))
                .findFirst()
                .orElseThrow()
                .substring(ProviderProgram.REGISTERED.length());
    }

    void killInstance() {
        provider.kill();
    }

    /** Loses the site. */
    @Override
    public void close() {
        try (provider) {
            cluster.close();
        }
    }
}
