// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the packaged harness with small numbers. The figures must fit what was asked; no test asserts a speed. Each
 * workload starts its own servers, so all of them run only before a release.
 */
@Tag("bench")
@Isolated
class BenchIT {

    private static final int INSTANCES = 6;
    private static final int ROUNDS = 2;

    /** The options of each run. A result repeats those that its workload has used. */
    private static final Map<String, String> SMALL = Map.of(
            "clients", "5",
            "depth", "2",
            "services", "3",
            "instances", Integer.toString(INSTANCES),
            "subscribers", "2",
            "rounds", Integer.toString(ROUNDS),
            "warmup", "0",
            "seconds", "0.1");

    /** Each instance of a list has an address at least. */
    private static final int LEAST_BYTES_PER_INSTANCE = "10.0.0.1".length();

    @TempDir
    Path directory;

    @Test
    void aComparisonWithTheCeilingHasBothSeriesAndAReport() throws IOException, InterruptedException {
        Path report = directory.resolve("report.html");
        JsonNode result = runOne("query", "--vs=ceiling", "--report=" + report);

        for (String series : List.of("server", "baseline")) {
            assertThat(rounds(result.path(series), "RATE")).hasSize(ROUNDS);
            assertThat(rounds(result.path(series), "RECEIVED_PER_OPERATION"))
                    .hasSize(ROUNDS)
                    .allMatch(bytes -> bytes > INSTANCES * LEAST_BYTES_PER_INSTANCE);
        }
        assertThat(result.at("/ratio/RATE/median").asDouble()).isPositive();
        assertThat(report).content().contains("query over native");
    }

    @Test
    void bothClientLibrariesChooseAndGetChanges() throws IOException, InterruptedException {
        JsonNode result = runOne("sdk");

        for (String series : List.of("server", "baseline")) {
            for (String figure : List.of(
                    "TIME",
                    "CHOICE_UNSUBSCRIBED",
                    "CHOICE_1000_CONCURRENT",
                    "CHOICE_BY_METADATA",
                    "PUSH_CPU",
                    "JOIN_CPU")) {
                assertThat(rounds(result.path(series), figure)).hasSize(ROUNDS).allMatch(value -> value > 0);
            }
        }
    }

    @Test
    void subscribersSeeChangesAndNoneIsIncorrect() throws IOException, InterruptedException {
        JsonNode server = runOne("churn").path("server");

        assertThat(rounds(server, "VIOLATIONS")).hasSize(ROUNDS).containsOnly(0.0);
        assertThat(rounds(server, "CHANGES_SEEN")).hasSize(ROUNDS).allMatch(changes -> changes > 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"register", "fanout", "fanout-views", "durable"})
    void eachRoundHasOperations(String workload) throws IOException, InterruptedException {
        assertThat(rounds(runOne(workload).path("server"), "RATE")).hasSize(ROUNDS);
    }

    @Test
    void onlyTheTableHidesTheP99OfFewSamples() throws IOException, InterruptedException {
        JsonNode server = runOne("fanout", "--rate=20").path("server");

        assertThat(server.fieldNames())
                .toIterable()
                .contains("P50", "LAST_P50", "P99", "P999", "LAST_P99", "ANSWER_P99");
        assertThat(output()).content().contains("latency p50").doesNotContain("p99");
    }

    @Test
    void configurationsAreReadOverTheNacosProtocol() throws IOException, InterruptedException {
        JsonNode server = runOne("config-reads", "--wire=nacos").path("server");

        assertThat(rounds(server, "RECEIVED_PER_OPERATION")).hasSize(ROUNDS).allMatch(bytes -> bytes > 100);
    }

    /** Each subscription gets its first list, and a client that returns with the same instance causes no further push. */
    @ParameterizedTest
    @ValueSource(strings = {"outage", "outage-warm"})
    void allClientsReturnAfterEachOutage(String workload) throws IOException, InterruptedException {
        JsonNode result = run(0, workload, "--wire=nacos", "--vs=ceiling").get(0);

        for (String series : List.of("server", "baseline")) {
            assertThat(rounds(result.path(series), "TIME_AFTER_START"))
                    .hasSize(ROUNDS)
                    .allMatch(ms -> ms > 0);
            assertThat(rounds(result.path(series), "PUSHES_PER_CLIENT"))
                    .hasSize(ROUNDS)
                    .allMatch(pushes -> pushes > 0 && pushes <= 3);
        }
    }

    /** Without a warm-up, the first pushes wait for classes to load. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void eachSlowPushIsListedWithItsCause() throws IOException, InterruptedException {
        Path file = directory.resolve("slow.csv");

        runOne("churn", "--slow-pushes=" + file);

        List<String> lines = Files.readAllLines(file);
        assertThat(lines).first().isEqualTo("due_s,latency_ms,cause");
        assertThat(lines.subList(1, lines.size())).allMatch(line -> line.matches("[0-9.]+,[0-9.]+,[a-z][^,]+"));
        assertThat(output()).content().contains(String.format(Locale.ROOT, "%n%,d of ", lines.size() - 1));
    }

    /** Beside a Eureka server if the profile {@code peers} has fetched it. */
    @Test
    @Timeout(value = 4, unit = TimeUnit.MINUTES)
    void eurekaClientsGetListsWithoutFailures() throws IOException, InterruptedException {
        JsonNode result = runOne("eureka");

        for (String series : result.has("baseline") ? List.of("server", "baseline") : List.of("server")) {
            assertThat(rounds(result.path(series), "REFUSED")).containsExactly(0.0, 0.0);
            assertThat(rounds(result.path(series), "WHOLE_LIST").get(ROUNDS - 1))
                    .isPositive();
        }
    }

    @Test
    @Tag("pre-release")
    @Timeout(value = 12, unit = TimeUnit.MINUTES)
    void everyWorkloadRunsAgainstServerAndCeiling() throws IOException, InterruptedException {
        Path report = directory.resolve("report.html");
        List<JsonNode> results = run(0, "all", "--vs=ceiling", "--report=" + report);

        assertThat(results)
                .extracting(result -> result.path("workload").asText())
                .containsExactly(
                        "register",
                        "heartbeat",
                        "query",
                        "fanout",
                        "churn",
                        "deregister",
                        "fresh",
                        "fresh-register",
                        "idle",
                        "kill",
                        "freeze",
                        "reconnect",
                        "rolling",
                        "startup",
                        "restart",
                        "restart-durable",
                        "restart-configs",
                        "durable",
                        "configs",
                        "config-reads",
                        "config-publishes",
                        "checks",
                        "million",
                        "growth of services",
                        "growth of services",
                        "growth of instances",
                        "growth of instances",
                        "growth of subscribers",
                        "growth of subscribers");
        assertThat(results.get(0).path("ratio").path("RATE").path("median").asDouble())
                .isPositive();
        assertThat(report).content().contains("register over native");
    }

    @Test
    @Tag("pre-release")
    @Timeout(value = 4, unit = TimeUnit.MINUTES)
    void theComparisonRunsWithoutOtherRegistries() throws IOException, InterruptedException {
        List<JsonNode> results = run(
                0,
                "peers",
                "--work=register,fanout,durable,cluster",
                "--without=nacos,r-nacos,etcd,consul,zookeeper,eureka");

        assertThat(output())
                .content()
                .contains("|  | roster | roster-nacos |", "| register: new instances, 1/s | ")
                .contains("| durable: configurations, 64 at a time, 1/s | ", "| cluster: no writes after a kill");
        // A short round may have too few samples for a p99.
        assertThat(Files.readAllLines(output()))
                .filteredOn(row -> !row.contains("latency p99"))
                .noneMatch(row -> row.contains("| - |"));
        assertThat(results)
                .extracting(result -> result.path("workload").asText())
                .containsOnly(
                        "peers register",
                        "peers fanout",
                        "peers durable",
                        "peers config-publishes",
                        "peers durable-failover");
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void theComparisonGoesOnWithoutARegistryThatDoesNotStart() throws IOException, InterruptedException {
        Path broken = Files.writeString(directory.resolve("etcd"), "#!/bin/sh\nexit 1\n");
        assertThat(broken.toFile().setExecutable(true)).isTrue();

        run(
                1,
                "peers",
                "--work=query",
                "--program=etcd=" + broken,
                "--without=roster-nacos,nacos,r-nacos,consul,zookeeper,eureka");

        assertThat(output())
                .content()
                .contains("|  | roster | etcd |")
                .containsPattern("\\| query: lists of 100 instances, 1/s \\| [1-9][^|]* \\| - \\|");
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void theComparisonShowsTheRowsOfAWorkBeforeTheNextOneBegins() throws IOException, InterruptedException {
        run(0, "peers", "--work=register,query", "--without=roster-nacos,nacos,r-nacos,etcd");

        assertThat(BenchProgram.progress(output()))
                .content()
                .containsSubsequence("\n| register: new instances, 1/s | ", "\nquery roster ", "\n| query: lists");
    }

    @ParameterizedTest
    @CsvSource({"outage, native, nacos", "fanout, http, native or nacos"})
    void aWorkloadNamesTheProtocolsThatItNeeds(String workload, String wire, String expected)
            throws IOException, InterruptedException {
        BenchProgram.run(output(), List.of(workload, "--wire=" + wire), 1);

        assertThat(BenchProgram.progress(output()))
                .content()
                .contains("--wire: " + wire + " with " + workload + " (expected: " + expected + ')');
    }

    /** Runs one workload, which must have used the numbers that it was given. */
    private JsonNode runOne(String... arguments) throws IOException, InterruptedException {
        List<JsonNode> results = run(0, arguments);
        assertThat(results)
                .extracting(result -> result.path("workload").asText())
                .containsExactly(arguments[0]);
        JsonNode parameters = results.get(0).path("parameters");
        assertThat(parameters.fieldNames()).toIterable().contains("rounds", "seconds");
        SMALL.forEach((name, asked) ->
                assertThat(parameters.path(name).asText(asked)).as(name).isEqualTo(asked));
        return results.get(0);
    }

    private List<JsonNode> run(int status, String... first) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of(first));
        SMALL.forEach((name, value) -> arguments.add("--" + name + '=' + value));
        List<JsonNode> results = BenchProgram.run(output(), arguments, status);
        assertThat(results).isNotEmpty().allSatisfy(result -> {
            assertPlausible(result.path("server"));
            if (result.has("baseline")) {
                assertPlausible(result.path("baseline"));
            }
        });
        return results;
    }

    private Path output() {
        return directory.resolve("output");
    }

    private static void assertPlausible(JsonNode series) {
        assertThat(series.findValues("rounds")).as("figures").isNotEmpty();
        assertThat(rounds(series, "REFUSED")).as("rejected requests").allMatch(count -> count == 0);
        assertThat(rounds(series, "VIOLATIONS")).as("incorrect lists").allMatch(count -> count == 0);
        assertThat(rounds(series, "RATE")).as("rates").allMatch(rate -> rate > 0 && Double.isFinite(rate));
        assertThat(Stream.of("P50", "P90", "P99", "P999", "MAX")
                        .filter(series::has)
                        .map(figure -> series.path(figure).path("max").asDouble()))
                .as("percentiles")
                .isSorted();
    }

    /** The values of a figure in each round; empty if the workload does not measure it. */
    private static List<Double> rounds(JsonNode series, String figure) {
        return series.path(figure)
                .path("rounds")
                .valueStream()
                .map(JsonNode::asDouble)
                .toList();
    }
}
