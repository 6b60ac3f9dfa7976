// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Leaves the data directory of a killed server, in which the journals and the Raft log have changes that no snapshot has.
 * {@code ReleasedJournalsTest} opens it. Used by one thread.
 */
final class CrashRecorder {
    static final String ARCHIVE = "crash.zip";
    static final Duration GRACE_PERIOD = Duration.ofSeconds(42);
    static final String HISTORY = "roster.v1.Config/History {key:{dataId:'budgeted.txt'}}";

    /** The response of the released server to {@link #HISTORY}. */
    static final String HISTORY_FILE = "crash-history.json";

    private static final int VERSIONS = 10;

    /** The recent changes get their first snapshot after five minutes, and a journal entry only after that. */
    private static final Duration FIRST_SNAPSHOT_OF_CHANGES = Duration.ofMinutes(7);

    private final ReleasedState state;
    private final Path data;
    private final int port = RosterProcess.freePorts();

    CrashRecorder(ReleasedState state, Path data) {
        this.state = state;
        this.data = data;
    }

    /** A request that registers an instance of the service {@code journaled} for an hour. */
    static String registration(String ip, int weight) {
        return "roster.v1.Registry/RegisterInstance {service:{name:'journaled'},instance:{ip:'" + ip
                + "',port:8080,weight:" + weight + ",metadata:{'preserved.heart.beat.timeout':'3600000',"
                + "'preserved.ip.delete.timeout':'3600000'}}}";
    }

    static String deregistration(String ip) {
        return "DELETE /nacos/v1/ns/instance?serviceName=journaled&ip=" + ip + "&port=8080";
    }

    static boolean isIn(String text, Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1).contains(text);
    }

    void record() throws Exception {
        runUntilStopped();
        runUntilKilled();
    }

    private void runUntilStopped() throws Exception {
        try (RosterProcess server = RosterProcess.startOn(port, "--data-dir=" + data);
                TextClient client = client()) {
            client.require(registration("127.0.0.91", 1));
            client.require(registration("127.0.0.92", 1));
            await().atMost(FIRST_SNAPSHOT_OF_CHANGES).until(() -> Files.exists(data.resolve("registry.changes")));
            client.require(registration("127.0.0.93", 1));
            server.stop();
        }
    }

    private void runUntilKilled() throws Exception {
        try (RosterProcess server = RosterProcess.startOn(port, "--data-dir=" + data, "--config-history-bytes=16000");
                TextClient client = client();
                ServerSocket provider = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.95"));
                RosterClient sdk = server.client().gracePeriod(GRACE_PERIOD).build()) {
            exceedTheHistoryBudget(client);
            // The first change after a start is saved in a new snapshot.
            client.require(registration("127.0.0.91", 2));
            RosterProcess.awaitSavedState(data);

            client.require(registration("127.0.0.91", 3));
            client.require(deregistration("127.0.0.92"));
            client.require(registration("127.0.0.94", 1));
            sdk.registerInstance("connected", "127.0.0.95", provider.getLocalPort());
            await("the server has probed the port")
                    .atMost(Timeouts.PROCESS)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> ReleasedJournalsTest.journaledClients(data).stream()
                            .anyMatch(saved -> saved.getPortsCount() > 0));
            RosterProcess.awaitSavedState(data);
            server.kill();
        }
    }

    private void exceedTheHistoryBudget(TextClient client) throws Exception {
        for (int version = 0; version < VERSIONS; version++) {
            client.require("roster.v1.Config/Publish {key:{dataId:'budgeted.txt'},content:'"
                    + Integer.toString(version).repeat(4_000) + "'}");
        }
        JsonNode history = client.require(HISTORY);
        assertThat(history.required("versions")).hasSizeBetween(2, VERSIONS - 1);
        Files.writeString(state.folder().resolve(HISTORY_FILE), history.toPrettyString() + '\n');
    }

    private TextClient client() throws IOException {
        return new TextClient(port, port + 1_000, state.messages());
    }
}
