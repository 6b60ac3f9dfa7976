// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.cli.CommandProcess;
import io.roster.server.cli.CommandProcess.Result;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.Site;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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

    private static final String MARK = "Created by roster load-test, which deletes it again.";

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
            // Each service has 24 subscribers. A deregistration has no version whose age they could measure.
            assertThat(report.at("/achieved/pushes/samples").asInt()).isBetween(5 * 24, 60 * 24);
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
            assertThat(result.err()).doesNotContain("Created");
        }
    }

    @Test
    void onlyItsOwnUnusedNamespacesAreDeleted() throws IOException {
        try (Site site = site(Map.of());
                CommandProcess shell = shell(site)) {
            site.roster("namespace", "create", "load-test-of-a-user", "--description", "Ours");
            for (String id : List.of("load-test-left", "load-test-watched", "load-test-filled", "copied")) {
                site.roster("namespace", "create", id, "--description", MARK);
            }
            site.roster("register", "a", "127.0.0.9:1", "-n", "load-test-filled", "--metadata", "roster.check=none");
            WatchRequest.Builder watch = WatchRequest.newBuilder();
            watch.getServiceBuilder().setNamespace("load-test-watched").setName("a");
            var unused = site.registry().watch(watch.build()).next();

            assertThat(shell.run(LOAD).err()).containsOnlyOnce("of an earlier test");

            assertThat(site.roster("namespace", "list"))
                    .contains("load-test-of-a-user", "load-test-watched", "load-test-filled", "copied")
                    .doesNotContain("load-test-left");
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
                            " --changes 0", "--changes: 0",
                            " --duration 1s", "--duration: 1 s",
                            " --max-latency 0s", "--max-latency: 0 ms")
                    .forEach((option, error) -> {
                        Result result = shell.run(LOAD + option);
                        assertThat(result.exitCode()).as(option).isEqualTo(2);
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
