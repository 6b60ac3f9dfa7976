// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredClient;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.SnapshotJournal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Today's server opens what a {@link CrashRecorder} has left. */
@ParameterizedClass
@MethodSource("states")
@SuppressWarnings("NullAway.Init") // JUnit sets the fields.
class ReleasedJournalsTest {

    @Parameter
    ReleasedState state;

    @TempDir
    Path data;

    static List<ReleasedState> states() throws IOException {
        return ReleasedState.with(CrashRecorder.ARCHIVE);
    }

    /** The clients in the entries of {@code registry.journal}. */
    static List<StoredClient> journaledClients(Path data) throws IOException {
        List<Record> records = new ArrayList<>();
        new SnapshotJournal(data.resolve("registry.journal"), new RecordFile(data.resolve("registry.snapshot")))
                .open()
                .readOldestFirst(entry -> records.addAll(entry.getRecordsList()));
        return records.stream().filter(Record::hasClient).map(Record::getClient).toList();
    }

    /** The address and weight of each instance of the service {@code journaled}. */
    static List<String> journaledInstances(TextClient client) throws Exception {
        return client.require("roster.v1.Registry/ListInstances {service:{name:'journaled'}}")
                .path("instances")
                .valueStream()
                .map(each -> each.required("ip").asText()
                        + ' '
                        + each.required("weight").asInt())
                .toList();
    }

    @BeforeEach
    void unpack() throws IOException {
        state.unzip(CrashRecorder.ARCHIVE, data);
    }

    @Test
    void registrationsUpdatesAndRemovalsComeFromTheJournal() throws Exception {
        assertThat(CrashRecorder.isIn("127.0.0.92", data.resolve("registry.snapshot")))
                .isTrue();
        assertThat(CrashRecorder.isIn("127.0.0.94", data.resolve("registry.snapshot")))
                .isFalse();

        try (TodaysServer server = new TodaysServer(data, state.messages())) {
            assertThat(journaledInstances(server.client()))
                    .containsExactlyInAnyOrder("127.0.0.91 3", "127.0.0.93 1", "127.0.0.94 1");
        }
    }

    @Test
    void aClientKeepsItsPortAndItsGracePeriod() throws Exception {
        List<StoredClient> released = journaledClients(data).stream()
                .filter(client -> client.getPortsCount() > 0)
                .toList();

        // A probe would find the port closed, and remove the client.
        new TodaysServer(RosterServer.builder().set(Setting.CHECK_LOST_CLIENTS, false), data, state.messages()).close();

        List<Record> saved = new ArrayList<>();
        new RecordFile(data.resolve("registry.snapshot")).read(saved::add);
        assertThat(saved)
                .map(Record::getClient)
                .filteredOn(client -> client.getPortsCount() > 0)
                .singleElement()
                .satisfies(client -> {
                    assertThat(client.getPortsList()).isEqualTo(released.get(0).getPortsList());
                    assertThat(client.getGracePeriodMs()).isEqualTo(CrashRecorder.GRACE_PERIOD.toMillis());
                    assertThat(client.hasChosenGraceMs())
                            .as("a grace period above the default does not end the protection in an outage")
                            .isFalse();
                });
    }

    @Test
    void theRecentChangesIncludeThoseOfTheirJournal() throws Exception {
        assertThat(CrashRecorder.isIn("127.0.0.93", data.resolve("registry.changes")))
                .isFalse();

        try (TodaysServer server = new TodaysServer(data, state.messages())) {
            JsonNode changes = server.client()
                    .require("roster.v1.Operator/ListChanges {service:{name:'journaled'}}")
                    .required("changes");
            assertThat(changes)
                    .filteredOn(change -> change.required("reason").asText().equals("REASON_REGISTERED"))
                    .map(change -> change.findValue("ip").asText())
                    .contains("127.0.0.91", "127.0.0.92", "127.0.0.93");
        }
    }

    /** Today's server has no budget of its own here, so only the replayed commands can drop versions. */
    @Test
    void commandsWithAHistoryBudgetDropTheSameVersions() throws Exception {
        JsonNode released = new ObjectMapper()
                .readTree(state.folder().resolve(CrashRecorder.HISTORY_FILE).toFile());

        try (TodaysServer server = new TodaysServer(data, state.messages())) {
            assertThat(server.client().require(CrashRecorder.HISTORY).findValuesAsText("revision"))
                    .isEqualTo(released.findValuesAsText("revision"))
                    .isNotEmpty();
        }
    }
}
