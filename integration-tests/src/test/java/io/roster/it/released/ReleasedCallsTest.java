// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.released.ReleasedState.Call;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A server answers the requests that were made to a released one, and has the data that the released one has written. */
@Tag("upgrade")
@Tag("gate")
class ReleasedCallsTest {

    @TempDir
    private Path data;

    static List<ReleasedState> states() throws IOException {
        return ReleasedState.all();
    }

    @Test
    void answersHaveTheSameStatusAndFields() throws Exception {
        checkAnswers(ReleasedState.newest(), "calls.txt");
    }

    @Test
    void anOverrideDoesNotNeedAnInstance() throws Exception {
        checkAnswers(ReleasedState.of("0.1"), "overrides.txt");
    }

    private void checkAnswers(ReleasedState state, String file) throws Exception {
        try (TodaysServer server = new TodaysServer(data, state.messages())) {
            state.check(file, request -> server.client().call(request).form());
        }
    }

    @ParameterizedTest
    @MethodSource("states")
    void savedDataIsWhole(ReleasedState state) throws Exception {
        state.copyData(data);
        assertThatDataIsWhole(state);
        if (state.hasBackup()) {
            // It brings the released version back; see upgrading.md.
            state.checkBackup(data.resolve("before-upgrade.backup"));
        }
    }

    static List<ReleasedState> withBackups() throws IOException {
        return ReleasedState.with("backup");
    }

    @ParameterizedTest
    @MethodSource("withBackups")
    void aBackupIsWhole(ReleasedState state) throws Exception {
        // Only ephemeral instances come from the data directory.
        state.copyData(data);
        Files.move(data.resolve("durable"), data.resolve("former-durable"));
        Files.move(data.resolve("configs"), data.resolve("former-configs"));
        new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock).restore(state.backup(), data);
        assertThatDataIsWhole(state);
    }

    private void assertThatDataIsWhole(ReleasedState state) throws Exception {
        try (TodaysServer server = new TodaysServer(data, state.messages())) {
            for (Call call : state.calls("data.txt")) {
                String[] expected = call.answer().split(" ", 2);
                Answer answer = server.client().call(call.request());
                assertThat(answer.status()).as(call.request()).isEqualTo(expected[0]);

                assertThat(answer.values())
                        .as(call.request())
                        .containsAllEntriesOf(
                                Answer.of(expected[0], expected[1]).storedValues());
            }
        }
    }
}
