// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.server.RosterProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One user imports 2,000 configurations again and again, as Dubbo does with its metadata. {@code
 * -Droster.history.rounds} sets the number of rounds.
 */
@Tag("faults")
class HistoryBudgetIT {

    private static final int CONFIGS = 2_000;
    private static final long MIB = 1 << 20;
    private static final String ORDERS = "{\"key\":{\"dataId\":\"orders.yaml\"}";

    @TempDir
    private Path folder;

    @Test
    void historyDoesNotUseUpTheQuotaOfASmallHeap() throws Exception {
        try (RosterProcess server = start(Map.of())) {
            importRounds(server, server, Integer.getInteger("roster.history.rounds", 70), 3);
            assertOtherChangesWork(server);
        }
    }

    @Test
    void historyDoesNotFillASmallDisk() throws Exception {
        assumeTrue(RosterProcess.canHaveDisk());
        try (RosterProcess server = start(RosterProcess.withDisk(512 * MIB))) {
            importRounds(server, server, Integer.getInteger("roster.history.rounds", 35), 4_096);
            assertOtherChangesWork(server);
        }
    }

    @Test
    void historyFitsTheMemberWithTheSmallestDisk() throws Exception {
        assumeTrue(RosterProcess.canHaveDisk());
        try (ClusterProcesses cluster =
                new ClusterProcesses(3, false, member -> member == 2 ? RosterProcess.withDisk(96 * MIB) : Map.of())) {
            importRounds(cluster.server(0).openLog(), cluster.server(2), 14, 1_024);
            call(cluster.server(2), "Config/Publish", ORDERS + ",\"content\":\"a: 4\"}");
        }
    }

    @Test
    void drainsRevocationsAndDeletionsWorkWhenPublishesNoLongerFit() throws Exception {
        assumeTrue(RosterProcess.canHaveDisk());
        try (RosterProcess server = start(RosterProcess.withDisk(64 * MIB))) {
            call(server, "Config/Publish", ORDERS + ",\"content\":\"a: 1\"}");
            for (int length : List.of(1 << 20, 1 << 16, 1 << 12)) {
                assertThatThrownBy(() -> {
                            for (int i = 0; i < 1_000; i++) {
                                call(
                                        server,
                                        "Config/Publish",
                                        "{\"key\":{\"dataId\":\"c%d-%d\"},\"content\":\"%s\"}"
                                                .formatted(length, i, i + "x".repeat(length)));
                            }
                        })
                        .hasMessageContaining("is full");
            }
            assertOtherChangesWork(server);
            assertThat(server.output()).noneMatch(line -> line.contains(" ERROR "));
        }
    }

    private RosterProcess start(Map<String, String> environment) throws IOException {
        Map<String, String> variables = new HashMap<>(environment);
        // Without the optimizing compiler, hashing the contents takes most of the time.
        variables.put("_JAVA_OPTIONS", "-XX:TieredStopAtLevel=4");
        return RosterProcess.startOn(
                RosterProcess.freePorts(),
                variables,
                "--users",
                SmallServer.users(folder).toString(),
                "--startup-grace",
                "0");
    }

    private static void importRounds(RosterProcess server, RosterProcess watched, int rounds, int length)
            throws IOException {
        call(server, "Config/Publish", ORDERS + ",\"content\":\"a: 1\"}");
        call(server, "Config/Publish", ORDERS + ",\"content\":\"a: 2\"}");
        long leastFree = Long.MAX_VALUE;
        LongSummaryStatistics times = new LongSummaryStatistics();
        for (int round = 1; round <= rounds; round++) {
            String request = "{\"namespace\":\"dubbo\",\"existing\":\"EXISTING_CONFIGS_REPLACE\",\"archive\":\""
                    + archive(round, length) + "\"}";
            long startNs = System.nanoTime();
            Response response = send(server, "Config/Import", request);
            assertThat(response.kind()).as("round %d: %s", round, response).isEqualTo(Response.Kind.ACCEPTED);
            times.accept(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
            leastFree = Math.min(leastFree, watched.data().toFile().getUsableSpace());
        }
        System.out.printf(
                "%d rounds of %d bytes: %.0f ms each, at most %d ms; at least %d MiB free%n",
                rounds, length, times.getAverage(), times.getMax(), leastFree / MIB);
        call(server, "Config/Publish", ORDERS + ",\"content\":\"a: 3\"}");
        call(server, "Config/Rollback", ORDERS + ",\"toRevision\":1}");
        assertThat(watched.output()).noneMatch(line -> line.contains(" ERROR ") || line.contains("OutOfMemory"));
    }

    private static String archive(int round, int length) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (int i = 0; i < CONFIGS; i++) {
                zip.putNextEntry(new ZipEntry("dubbo/service-" + i));
                zip.write((round + " " + i + "x".repeat(length)).getBytes(UTF_8), 0, length);
            }
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static void assertOtherChangesWork(RosterProcess server) throws IOException {
        call(server, "Drains/Drain", "{\"selector\":{\"ip\":\"127.0.0.9\"},\"hold\":true,\"force\":true}");
        call(server, "Operator/CreateToken", "{\"name\":\"leaked\"}");
        call(server, "Operator/DeleteToken", "{\"name\":\"leaked\"}");
        call(server, "Config/Delete", ORDERS + "}");
    }

    private static void call(RosterProcess server, String method, String json) throws IOException {
        Response response = send(server, method, json);
        assertThat(response.kind()).as("%s: %s", method, response).isEqualTo(Response.Kind.ACCEPTED);
    }

    private static Response send(RosterProcess server, String method, String json) throws IOException {
        return new HttpPort(server.port())
                .send(SmallServer.OPERATOR, "POST /roster.v1." + method, HttpPort.JSON, ByteString.copyFromUtf8(json));
    }
}
