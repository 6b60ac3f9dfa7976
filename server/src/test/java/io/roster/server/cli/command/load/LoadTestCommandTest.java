// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.roster.server.cli.CommandProcess;
import io.roster.server.cli.CommandProcess.Result;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.fixture.server.Site;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command {@code load-test} against a real server. {@code LoadTestIT} has a cluster, and signals. */
@Tag("commands")
class LoadTestCommandTest {

    /** The limit of the latency is so high that a busy machine meets it. */
    private static final String LOAD =
            "load-test --clients 40 --services 5 --subscriptions 3 --changes 20 --duration 2s --max-latency 1m";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"roster", "nacos"})
    void aCarriedLoadIsMeasuredAndLeavesNothing(String protocol) throws IOException {
        try (Site site = site(Map.of());
                CommandProcess shell = shell(site)) {
            site.roster("register", "service-1", "127.0.0.9:1", "--metadata", "roster.check=none");
            String before = contents(site);

            Result result = shell.run(LOAD + " --json --protocol " + protocol);

            assertThat(result.exitCode()).as("%s", result).isZero();
            assertThat(result.out()).startsWith("{").hasLineCount(1);
            JsonNode report = new JsonMapper().readTree(result.out());
            assertThat(report.get("verdict").asText()).isEqualTo("CARRIED");
            assertThat(report.at("/achieved/clients").asInt()).isEqualTo(40);
            assertThat(report.at("/achieved/replies/samples").asInt()).isBetween(30, 40);
            // Each service has 24 subscribers. They miss an instance only if it comes and goes between two pushes.
            assertThat(report.at("/achieved/pushes/samples").asInt())
                    .isCloseTo(24 * report.at("/achieved/replies/samples").asInt(), withinPercentage(10));
            assertThat(report.at("/achieved/members/0/cpuCores").asDouble()).isPositive();
            assertThat(report.at("/achieved/members/0/heapMib").asDouble()).isPositive();
            assertThat(contents(site)).isEqualTo(before);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"roster", "nacos"})
    void theFirstRejectionEndsTheTest(String protocol) throws IOException {
        try (Site site = site(Map.of(Setting.MAX_INSTANCES, 10));
                CommandProcess shell = shell(site)) {
            String before = contents(site);

            Result result = shell.run(LOAD.replace("40", "500") + " --protocol " + protocol);

            assertThat(result.exitCode()).as("%s", result).isEqualTo(3);
            assertThat(result.out())
                    .contains("Load test of 127.0.0.1:" + site.port(), "NOT CARRIED", "max-instances")
                    .containsPattern("clients +500 +(\\d|10)\\R");
            assertThat(result.err()).doesNotContain("Raising");
            assertThat(contents(site)).isEqualTo(before);
        }
    }

    @Test
    void aLimitForOneAddressIsNoVerdictOnTheServer() throws IOException {
        try (Site site = site(Map.of(Setting.STREAMS_PER_ADDRESS, 20));
                CommandProcess shell = shell(site)) {
            Result result = shell.run(LOAD);

            assertThat(result.exitCode()).as("%s", result).isEqualTo(4);
            assertThat(result.out()).contains("INCONCLUSIVE", "limited to 20 clients");
        }
    }

    @Test
    void aLoadThatTheGeneratorCannotHoldDoesNotReachTheServer() throws IOException {
        try (Site site = site(Map.of());
                CommandProcess shell = shell(site)) {
            Result result = shell.run("load-test --clients 500 --services 2000 --subscriptions 2000 --changes 1");

            assertThat(result.exitCode()).as("%s", result).isEqualTo(4);
            assertThat(result.out()).contains("INCONCLUSIVE: The generator needs a larger heap");
            assertThat(result.err()).doesNotContain("Connecting");
        }
    }

    @Test
    void aRevokedTokenIsNoVerdictOnTheServer() throws IOException {
        try (SecuredServer server = new SecuredServer(folder);
                CommandProcess shell = new CommandProcess(folder, Map.of("ROSTER_TOKEN", server.operator.secret()))) {
            String line = LOAD.replace("2s", "2m") + " --server 127.0.0.1:" + server.port();
            CompletableFuture<Result> test = CompletableFuture.supplyAsync(() -> shell.run(line));
            Site.eventually(() ->
                    assertThat(server.internals().registry().stats().claims()).isPositive());

            server.replaceUsers(new UsersText());

            assertThat(test.join().exitCode()).as("%s", test.join()).isEqualTo(1);
            assertThat(test.join().err()).contains("the credentials have expired");
        }
    }

    @Test
    void twoRegistriesAreNoCluster() throws IOException {
        try (Site site = site(Map.of());
                Site other = new Site(folder.resolve("other"), Map.of());
                CommandProcess shell = shell(site)) {
            Result result = shell.run(LOAD + " --server 127.0.0.1:" + site.port() + ",127.0.0.1:" + other.port());

            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err()).contains("do not belong to the same cluster");
        }
    }

    @Test
    void aPairedSiteGetsNothing() throws IOException {
        try (Site site = site(Map.of());
                Site other = new Site(folder.resolve("other"), Map.of());
                CommandProcess shell = shell(site)) {
            site.roster("migrate", "check", Site.Api.ROSTER.at(other.port()));
            site.roster("migrate", "start", "--reserve");
            String before = contents(site) + contents(other);

            for (Site tested : List.of(site, other)) {
                Result result = shell.run(LOAD.replace("2s", "8s") + " --server 127.0.0.1:" + tested.port());

                assertThat(result.exitCode()).as("%s", result).isZero();
                assertThat(contents(site) + contents(other)).isEqualTo(before);
            }
        }
    }

    @Test
    void wrongOptionsChangeNothing() throws IOException {
        try (Site site = site(Map.of());
                CommandProcess shell = shell(site)) {
            String before = contents(site);
            Map.of(
                            " --subscriptions 6", "--subscriptions: 6 (expected: 0 to 5)",
                            " --clients 0", "--clients: 0",
                            " --changes 4001", "--changes: 4001 (expected: 1 to 4000)",
                            " --duration 1s", "--duration: 1s",
                            " --max-latency 0s", "--max-latency: 0s")
                    .forEach((option, error) -> {
                        Result result = shell.run(LOAD + option);
                        assertThat(result.exitCode()).as(option).isEqualTo(1);
                        assertThat(result.err()).contains(error);
                    });
            String down = "127.0.0.1:" + Ports.free();
            Result result = shell.run(LOAD + " --server 127.0.0.1:" + site.port() + ',' + down);
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err()).contains(down + " cannot be used");
            assertThat(contents(site)).isEqualTo(before);
        }
    }

    private Site site(Map<Setting, Object> settings) throws IOException {
        return new Site(folder.resolve("data"), settings);
    }

    private CommandProcess shell(Site site) throws IOException {
        return new CommandProcess(folder, Map.of("ROSTER_SERVER", "127.0.0.1:" + site.port()));
    }

    private static String contents(Site site) {
        return site.roster("namespace", "list") + site.roster("services") + site.roster("config", "list");
    }
}
