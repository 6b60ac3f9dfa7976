// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosConfigCalls;
import io.roster.it.fixture.nacos.NacosConfigProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.witness.ConfigClient;
import io.roster.it.fixture.witness.ConfigClients;
import io.roster.it.fixture.workload.ConfigCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The longest contents, the longest lists of listeners, and malformed requests, on each protocol for configurations.
 */
@Tag("limits")
@Execution(ExecutionMode.CONCURRENT)
class ConfigLimitsIT {

    private static final int MAX_CONTENT = 10 << 20;

    /** Nacos clients accept messages of 10 MiB, which have other fields, too. */
    private static final int MAX_IN_NACOS_MESSAGE = MAX_CONTENT - (64 << 10);

    /** One more than a Nacos client listens to with one connection. */
    private static final int LISTENERS = 3_001;

    private static final int CHANGES = 20;

    private static RosterProcess server;
    private static NacosConfigCalls nacos;
    private static ConfigCalls.RosterGrpc grpc;
    private static RosterClient sdk;
    private static ConfigCalls.HttpV1 http;

    @BeforeAll
    static void start() {
        server = RosterProcess.start().openLog();
        nacos = new NacosConfigCalls(server.grpcPort());
        grpc = new ConfigCalls.RosterGrpc(server.grpcPort());
        sdk = server.client().build();
        http = new ConfigCalls.HttpV1(server.port());
    }

    @AfterAll
    static void stop() {
        server.close();
        sdk.close();
        grpc.close();
        nacos.close();
    }

    private static ConfigClient client(String protocol) {
        return switch (protocol) {
            case "nacos-grpc" -> nacos;
            case "http-v1" -> http;
            case "http-v3" -> new ConfigCalls.HttpV3(server.port());
            case "grpc" -> grpc;
            case "sdk" -> new ConfigClient.Sdk(sdk.configs());
            default -> throw new IllegalArgumentException(protocol);
        };
    }

    @Execution(ExecutionMode.SAME_THREAD)
    @ParameterizedTest
    @ValueSource(strings = {"nacos-grpc", "http-v1", "http-v3", "grpc", "sdk"})
    void aContentHasAtMostTenMebibytes(String protocol) {
        ConfigClient client = client(protocol);
        int most = protocol.equals("nacos-grpc") ? MAX_IN_NACOS_MESSAGE : MAX_CONTENT;
        for (int length : new int[] {most - 1, most}) {
            client.publish(protocol, "x".repeat(length));
            assertThat(client.get(protocol)).hasSize(length);
        }
        assertThatThrownBy(() -> client.publish(protocol, "x".repeat(most + 1)))
                .hasMessageContaining(Integer.toString(most));
        assertThat(client.get(protocol)).hasSize(most);
    }

    @Execution(ExecutionMode.SAME_THREAD)
    @Test
    void oneRequestListensToThousandsOfConfigurations() {
        grpc.publish("many-" + (LISTENERS - 1), "x");
        Map<String, String> md5s = IntStream.range(0, LISTENERS)
                .boxed()
                .collect(Collectors.toMap(i -> "many-" + i, i -> "", (one, other) -> one, TreeMap::new));
        assertThat(nacos.listen(md5s)).containsExactly("many-3000");
        String listened =
                md5s.keySet().stream().map(id -> id + "%02DEFAULT_GROUP%02%01").collect(Collectors.joining());
        assertThat(http.listen(listened)).isEqualTo("many-3000%02DEFAULT_GROUP%01");
    }

    /** The client then reads the content again, which is always right. */
    @Execution(ExecutionMode.SAME_THREAD)
    @Test
    void anMd5OfTheWrongLengthDiffersFromEachContent() {
        grpc.publish("md5", "x");
        String right = "9dd4e461268c8034f5c8564e155c67a6";
        assertThat(nacos.listen(Map.of("md5", right))).isEmpty();
        assertThat(http.listen("md5%02DEFAULT_GROUP%02" + right + "%01")).isEmpty();
        for (String wrong : new String[] {"9dd4", right + "00", " "}) {
            assertThat(nacos.listen(Map.of("md5", wrong))).containsExactly("md5");
            assertThat(http.listen("md5%02DEFAULT_GROUP%02" + wrong.replace(' ', '+') + "%01"))
                    .isEqualTo("md5%02DEFAULT_GROUP%01");
        }
    }

    /** After an error, a client would send the same request again and again. */
    @Execution(ExecutionMode.SAME_THREAD)
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "%01%01%02%02%02%01",
                "broken%02DEFAULT_GROUP%01",
                "broken%01DEFAULT_GROUP%01x%02",
                "broken%03DEFAULT_GROUP%02%01",
                "not allowed%02DEFAULT_GROUP%02%01"
            })
    void brokenEntriesOfAListenerDoNotHideTheOthers(String broken) {
        grpc.publish("broken", "x");
        assertThat(http.listen(broken)).isEmpty();
        assertThat(http.listen(broken + "%01broken%02DEFAULT_GROUP%02%01")).isEqualTo("broken%02DEFAULT_GROUP%01");
    }

    /** The npm client, and a request that declares another character set than it uses. */
    @Execution(ExecutionMode.SAME_THREAD)
    @Test
    void chineseTextsAreReadAsTheyWerePublished() {
        try (ExternalProgram program =
                ExternalProgram.node(ConfigClients.PROGRAM, "npm", "127.0.0.1:" + server.port())) {
            ConfigClient npm = new ConfigClient.Program(program);
            npm.publish("chinese", "配置=中文");
            assertThat(grpc.get("chinese")).isEqualTo("配置=中文");
            assertThat(http.get("chinese")).isEqualTo("配置=中文");
            http.publish("chinese", "名称=简体");
            assertThat(npm.get("chinese")).isEqualTo("名称=简体");
            assertThat(grpc.get("chinese")).isEqualTo("名称=简体");
        }
    }

    /**
     * Clients of Nacos accept messages of 10 MiB, and the answer is longer than its content. A listener that cannot
     * receive it must not request it again each time that it compares its MD5s with the server's. Each change of another
     * configuration makes it compare them.
     */
    @Execution(ExecutionMode.SAME_THREAD)
    @Test
    void aContentThatANacosClientCannotReceiveIsNotSentAgainAndAgain() {
        http.publish("longest", "x".repeat(MAX_CONTENT));
        try (ExternalProgram program = ExternalProgram.java(
                List.of(),
                "test-classes",
                NacosVersion.V3_2_1.jars(),
                NacosConfigProgram.class.getName(),
                "127.0.0.1:" + server.port())) {
            double atStart = reads();
            program.ask("listen longest", "listening longest");
            await().atMost(Timeouts.EVENT).until(() -> reads() > atStart);
            program.ask("listen other", "listening other");
            for (int change = 0; change < CHANGES; change++) {
                grpc.publish("other", "change-" + change);
                String received = "received other=change-" + change;
                await().atMost(Timeouts.EVENT).until(() -> program.hasPrinted(received));
            }
            assertThat(reads() - atStart)
                    .as("one read for each change, and a few of the longest content")
                    .isBetween(CHANGES + 1.0, CHANGES * 1.5);
        }
    }

    /** How many contents the server has read for clients. */
    private static double reads() {
        try (InputStream metrics = URI.create("http://127.0.0.1:" + server.port() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("roster_config_reads_total "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("the metric roster_config_reads_total is missing"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Execution(ExecutionMode.SAME_THREAD)
    @Test
    void allContentsTogetherMayBeLargerThanTheHeap() throws Exception {
        int port = RosterProcess.freePorts();
        String filler = "x".repeat(4 << 20);
        // Only the optimizing compiler has fast digests. This variable overrides the command line.
        Map<String, String> optimized = Map.of("_JAVA_OPTIONS", "-XX:TieredStopAtLevel=4");
        try (RosterProcess first = RosterProcess.startOn(port, optimized).openLog();
                RosterClient client = first.client().build()) {
            for (int i = 0; i < 80; i++) {
                client.configs().publish("large-" + i % 2, i + filler);
            }
            try (RosterProcess backup = RosterProcess.run(
                    optimized,
                    "backup",
                    "all.backup",
                    "--data-dir=" + first.directory().resolve("roster-data"))) {
                assertThat(backup.exitCode()).as("%s", backup.output()).isZero();
            }
        }

        try (RosterProcess again = RosterProcess.startOn(port, optimized);
                RosterClient client = again.client().build()) {
            assertThat(client.configs().get("large-1").orElseThrow().content()).startsWith("79x");
        }
    }
}
