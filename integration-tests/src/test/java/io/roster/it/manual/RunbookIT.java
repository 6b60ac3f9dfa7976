// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Seed;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Runbook;
import io.roster.it.fixture.manual.RunbookServers;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.fixture.workload.DurableWriters;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Causes each failure of the disaster recovery page, follows the page, and checks the data on every server. */
@Tag("storage")
@Execution(ExecutionMode.CONCURRENT)
class RunbookIT {

    private static final String BACKUP = "Take a backup";
    private static final String DELETION = "Undo a deletion";
    private static final String LOST_DISK = "Replace a member's disk";
    private static final String LOST_QUORUM = "Recover from lost quorum";
    private static final String DAMAGED_LOG = "Repair a damaged log";
    private static final String RESTORE = "Restore a backup";

    private static final String CONFIGS = "/nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=";
    private static final String ORDERS = CONFIGS + "orders.yaml";
    private static final String INHERITED = ORDERS + "&tenant=preview";
    private static final String OPERATOR = "/roster.v1.Operator/";
    private static final String READY = "/health/ready";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path folder;

    /** RollingUpgradeIT follows the downgrade, with released servers. */
    @Test
    void everyProcedureHasATest() {
        assertThat(Runbook.procedures())
                .containsExactlyInAnyOrder(BACKUP, DELETION, LOST_DISK, LOST_QUORUM, DAMAGED_LOG, RESTORE, "Downgrade");
    }

    /** The failures share one cluster, because starting servers takes most of the time. */
    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void aClusterKeepsItsDataThroughEachFailure() throws Exception {
        try (RunbookServers cluster = new RunbookServers(folder, 3);
                DurableWriters writers = new DurableWriters(cluster.ports(), new Random(Seed.VALUE), 0)) {
            cluster.start(List.of(0, 1, 2));
            createData(cluster);
            deleteByMistake(cluster);
            loseEachDisk(cluster, writers);
            loseADiskWithoutAQuorum(cluster);
            loseADiskWhileAllAreDown(cluster);
            loseTheQuorum(cluster);
            follow(BACKUP, cluster, 1);
        }
        try (RunbookServers fresh = new RunbookServers(folder, 3)) {
            follow(RESTORE, fresh, 1);
            assertThatAllHaveTheData(fresh, "restored");
        }
    }

    @Test
    void aStandaloneServerKeepsTheChangesBeforeTheDamage() throws Exception {
        try (RunbookServers server = new RunbookServers(folder, 1)) {
            server.start(List.of(0));
            createData(server);
            write(server, CONFIGS + "late&content=to-be-damaged");
            write(server, CONFIGS + "later&content=after-the-damage");
            server.kill(0);
            Path damaged = damageLog(server.data(0), "to-be-damaged");
            assertThatThrownBy(() -> server.start(List.of(0)))
                    .hasMessageContainingAll(damaged.getFileName().toString(), "recover");

            follow(DAMAGED_LOG, server, 0);

            assertThatAllHaveTheData(server, "recovered");
            assertThat(get(server, 0, CONFIGS + "late")).startsWith("404");
            assertThat(get(server, 0, CONFIGS + "later")).startsWith("404");
        }
    }

    private void deleteByMistake(RunbookServers cluster) throws Exception {
        assertThat(send(cluster, 0, "DELETE", ORDERS, "")).isEqualTo("200 true");
        assertThat(send(cluster, 0, "DELETE", "/nacos/v1/console/namespaces?namespaceId=preview", ""))
                .isEqualTo("200 true");
        assertThat(get(cluster, 0, INHERITED)).startsWith("404");

        assertThat(follow(DELETION, cluster, 0)).contains("orders.yaml");

        assertThatAllHaveTheData(cluster, "undeleted");
    }

    /** Leaves server 2 stopped. */
    private void loseEachDisk(RunbookServers cluster, DurableWriters writers) throws Exception {
        writers.put(1, "orders", 1);
        for (int lost : List.of(2, 1, 0)) {
            cluster.loseDisk(lost);
            follow(LOST_DISK, cluster, lost);
            writers.reconnect();
            assertThat(writers.calls(lost, "orders").all()).containsOnlyKeys(1);
        }
        // All copies are new ones now. They still decide together.
        writers.calls(1, "orders").put(1, 2);
        assertThatAllHaveTheData(cluster, "replaced");
        cluster.kill(2);
        writers.put(1, "orders", 3);
        await().atMost(Timeouts.EVENT)
                .until(() -> writers.calls(0, "orders").all().equals(Map.of(1, 3)));
    }

    private void loseADiskWithoutAQuorum(RunbookServers cluster) throws Exception {
        cluster.loseDisk(0);
        // A leader needs some seconds to notice that it has no quorum, and hands out copies until then.
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(get(cluster, 1, READY)).contains("has not heard from a Raft leader"));
        CompletableFuture<Void> started = cluster.startAsync(0);
        try {
            // Longer than one attempt to get a copy.
            await().atMost(Timeouts.PROCESS)
                    .during(Duration.ofSeconds(20))
                    .pollInterval(Duration.ofSeconds(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        assertThat(get(cluster, 0, READY)).startsWith("503").contains("waiting to replicate");
                        assertThat(get(cluster, 0, ORDERS)).startsWith("503");
                    });
        } finally {
            cluster.start(List.of(2));
            started.join();
        }
        assertThat(get(cluster, 0, ORDERS)).isEqualTo("200 one");
    }

    private void loseADiskWhileAllAreDown(RunbookServers cluster) throws Exception {
        cluster.loseDisk(0);
        cluster.kill(1);
        cluster.kill(2);

        follow(LOST_DISK, cluster, 0);

        assertThat(get(cluster, 0, READY)).as("before it reaches the others").startsWith("503");
        assertThat(get(cluster, 0, ORDERS)).startsWith("503");
        cluster.start(List.of(1));
        await().atMost(Timeouts.EVENT).until(() -> get(cluster, 0, READY).contains("waiting to replicate"));
        assertThat(get(cluster, 0, ORDERS)).startsWith("503");
        cluster.start(List.of(2));
        assertThatAllHaveTheData(cluster, "before-the-quorum-is-lost");
    }

    /** One member has no log any more, and another a damaged one. */
    private void loseTheQuorum(RunbookServers cluster) throws Exception {
        cluster.loseDisk(0);
        cluster.kill(1);
        damageLog(cluster.data(1), "before-the-quorum-is-lost");

        follow(LOST_QUORUM, cluster, 2);

        assertThatAllHaveTheData(cluster, "recovered");
    }

    private String follow(String procedure, RunbookServers servers, int one) throws Exception {
        return new Runbook(servers, ServerProgram.JAR, folder).follow(Runbook.steps(procedure), one);
    }

    private void createData(RunbookServers servers) throws Exception {
        write(servers, ORDERS + "&content=one&desc=limits");
        write(
                servers,
                "/nacos/v1/ns/instance?serviceName=db&ip=127.0.0.9&port=1&ephemeral=false&metadata=roster.check%3Dnone");
        operate(servers, "SetOverride", "{'service':{'name':'db'},'instance':{'ip':'127.0.0.9','port':1},'weight':5}");
        operate(servers, "SetNamespace", "{'namespace':{'id':'preview','parent':'public'}}");
    }

    /** Each server has what {@link #createData} wrote, and gets a new change. */
    private void assertThatAllHaveTheData(RunbookServers servers, String change) throws Exception {
        write(servers, CONFIGS + "latest&content=" + change);
        for (int i = 0; i < servers.ports().size(); i++) {
            int server = i;
            await().atMost(Timeouts.PROCESS).untilAsserted(() -> {
                assertThat(get(servers, server, READY)).startsWith("200");
                assertThat(get(servers, server, CONFIGS + "latest")).isEqualTo("200 " + change);
                assertThat(get(servers, server, ORDERS)).isEqualTo("200 one");
                assertThat(get(servers, server, ORDERS + "&show=all")).contains("limits");
                assertThat(get(servers, server, INHERITED)).isEqualTo("200 one");
                assertThat(get(servers, server, "/nacos/v1/ns/instance/list?serviceName=db"))
                        .contains("127.0.0.9", "\"weight\":5");
            });
        }
    }

    /** Overwrites a string in the Raft log, and returns its file. */
    private static Path damageLog(Path data, String text) throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve("durable"))) {
            for (Path file : files.filter(each -> each.getFileName().toString().startsWith("log_"))
                    .toList()) {
                String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
                if (bytes.contains(text)) {
                    return Files.writeString(
                            file, bytes.replace(text, "?".repeat(text.length())), StandardCharsets.ISO_8859_1);
                }
            }
        }
        throw new AssertionError("the log in " + data + " lacks " + text);
    }

    /** Servers reject a change until they have a leader. */
    private void write(RunbookServers servers, String path) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(
                        () -> assertThat(send(servers, 0, "POST", path, "")).startsWith("200"));
    }

    private void operate(RunbookServers servers, String call, String json) throws Exception {
        assertThat(send(servers, 0, "POST", OPERATOR + call, json.replace('\'', '"')))
                .startsWith("200");
    }

    private String get(RunbookServers servers, int server, String path) throws Exception {
        return send(servers, server, "GET", path, "");
    }

    private String send(RunbookServers servers, int server, String method, String path, String json) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + servers.ports().get(server) + path))
                .header("Content-Type", "application/json")
                .timeout(Timeouts.PROCESS)
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
