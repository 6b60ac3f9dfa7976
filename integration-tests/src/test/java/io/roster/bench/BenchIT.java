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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs every workload of the packaged harness once with small numbers. The figures themselves are not checked. */
@Tag("bench")
@Isolated
class BenchIT {

    private static final List<String> SMALL = List.of(
            "--clients=5",
            "--depth=2",
            "--services=3",
            "--instances=6",
            "--subscribers=2",
            "--rounds=1",
            "--warmup=0",
            "--seconds=0.1");

    @TempDir
    Path directory;

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void everyWorkloadRunsAgainstServerAndCeiling() throws IOException, InterruptedException {
        Path report = directory.resolve("report.html");
        List<String> arguments = new ArrayList<>(List.of("all", "--vs=ceiling", "--report=" + report));
        arguments.addAll(SMALL);

        List<JsonNode> results = BenchProgram.run(directory.resolve("output"), arguments);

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
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void theComparisonRunsWithoutOtherRegistries() throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        List<String> arguments = new ArrayList<>(List.of(
                "peers",
                "--work=register,fanout,durable,cluster",
                "--without=nacos,r-nacos,etcd,consul,zookeeper,eureka"));
        arguments.addAll(SMALL);

        List<JsonNode> results = BenchProgram.run(output, arguments);

        assertThat(output)
                .content()
                .contains("|  | roster | roster-nacos |", "| register: new instances, 1/s | ")
                .contains("| durable: configurations, 64 at a time, 1/s | ", "| cluster: no writes after a kill")
                .doesNotContain("| - |");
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
        Path output = directory.resolve("output");
        Path broken = Files.writeString(directory.resolve("etcd"), "#!/bin/sh\nexit 1\n");
        assertThat(broken.toFile().setExecutable(true)).isTrue();
        List<String> arguments = new ArrayList<>(List.of(
                "peers",
                "--work=query",
                "--program=etcd=" + broken,
                "--without=roster-nacos,nacos,r-nacos,consul,zookeeper,eureka"));
        arguments.addAll(SMALL);

        BenchProgram.run(output, arguments, 1);

        assertThat(output)
                .content()
                .contains("|  | roster | etcd |")
                .containsPattern("\\| query: lists of 100 instances, 1/s \\| [1-9][^|]* \\| - \\|");
    }
}
