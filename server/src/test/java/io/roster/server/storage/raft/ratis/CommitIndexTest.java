// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.storage.raft.ratis.ConnectedLogs.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.files.Leftovers;
import io.roster.server.fixture.server.DataFiles;
import io.roster.server.loop.Threads;
import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How members learn and keep the commit index. */
@Tag("storage")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
@SuppressWarnings("NullAway.Init") // JUnit sets the fields.
class CommitIndexTest {

    @TempDir
    private Path folder;

    private ConnectedLogs logs;
    private Member first;
    private Member third;

    /** The entries that the third member has accepted or sent, by index. */
    private final Map<Long, LogEntryProto> received = new ConcurrentSkipListMap<>();

    @BeforeEach
    void start() {
        logs = new ConnectedLogs(folder, 3);
        first = logs.members().get(0);
        third = logs.members().get(2);
        logs.use((from, to, call, deliver) -> deliver.apply(call)
                .thenApply(answer -> to == third || from == third ? observed(call, answer) : answer));
    }

    @AfterEach
    void stop() throws IOException {
        logs.close();
    }

    @Test
    void aWriteIsOneEntryThatNamesItsMember() throws Exception {
        logs.openAll();
        append(third, "one");
        append(first, "two");
        append(third, "three");
        eventually(() -> third.applied().contains("three"));

        RaftPeerId id = RaftPeerId.valueOf(DirectoryUse.read(third.directory().resolve(DirectoryUse.ID_FILE)));
        assertThat(received.values())
                .filteredOn(entry -> !entry.hasConfigurationEntry())
                .hasSizeGreaterThanOrEqualTo(3)
                .allMatch(LogEntryProto::hasStateMachineLogEntry)
                .allMatch(entry -> Writes.isFrom(id, entry) != entry.toString().contains("two"));
    }

    @Test
    void afterACrashALoneMemberAppliesWhatWasCommittedAndNoMore() throws Exception {
        logs.openAll();
        append(first, "committed");
        Member leader = logs.members().stream()
                .filter(member -> member.self().equals(first.log().view().leader()))
                .findFirst()
                .orElse(first);
        eventually(() -> leader.applied().contains("committed"));
        logs.disconnect(leader);
        assertThat(leader.append("without a quorum")).failsWithin(Duration.ofMinutes(1));

        crash(leader);
        leader.open();

        eventually(() -> leader.applied().contains("committed"));
        assertThat(leader.applied()).containsOnly("committed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberThatHasLostItsMarkOrItsTailWaitsForAQuorum(boolean isMarkLost) throws Exception {
        logs.openAll();
        append(third, "one");
        eventually(() -> third.applied().contains("one"));
        logs.disconnect(third);
        crash(third);
        if (isMarkLost) {
            Files.writeString(third.directory().resolve(CommitMark.FILE), "damaged".repeat(4));
        } else {
            // A mark beyond the last entry is what a lost tail leaves.
            try (CommitMark mark = new CommitMark(third.directory())) {
                mark.advance(1, 1_000);
            }
        }

        CompletableFuture<Void> opening = CompletableFuture.runAsync(third::reopen, Threads.oneEach("opening"));

        assertThat(opening)
                .failsWithin(Duration.ofMillis(LogPreparation.JOIN_TIMEOUT_MS + 3_000))
                .withThrowableOfType(TimeoutException.class);
        logs.reconnect();
        assertThat(opening).succeedsWithin(Duration.ofMinutes(1));
        assertThat(third.applied()).contains("one");
    }

    private LogAnswer observed(LogCall call, LogAnswer answer) {
        try {
            AppendEntriesRequestProto.parseFrom(call.getAppend().toByteArray())
                    .getEntriesList()
                    .forEach(entry -> received.put(entry.getIndex(), entry));
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
        return answer;
    }

    /** Stops a member, and takes back the snapshot that this writes. */
    private void crash(Member member) throws IOException {
        Path copy = folder.resolve("crashed");
        DataFiles.copy(member.directory(), copy);
        member.closeLog();
        Leftovers.delete(member.directory());
        Files.move(copy, member.directory());
    }
}
