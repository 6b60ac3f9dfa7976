// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.storage.raft.ratis.ConnectedLogs.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.files.Leftovers;
import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ratis's write of a vote or of the group fails, or is undone. {@code FullDiskStartIT} has really full disks. */
@Tag("storage")
@Execution(ExecutionMode.CONCURRENT)
class VoteGuardTest {

    private static final long LATER_TERM = 1_000;

    @TempDir
    private Path folder;

    private ConnectedLogs logs;
    private Member first;
    private Member second;
    private Member third;

    @BeforeEach
    void start() throws InterruptedException {
        logs = new ConnectedLogs(folder, 3);
        first = logs.members().get(0);
        second = logs.members().get(1);
        third = logs.members().get(2);
        logs.openAll();
        // A member that has only received a snapshot has no entry from which it could rebuild the group.
        eventually(() -> logs.members().stream()
                .allMatch(each -> each.log().view().voters().size() == 3));
        append(first, "acknowledged");
        eventually(() -> logs.members().stream().allMatch(each -> each.applied().contains("acknowledged")));
    }

    @AfterEach
    void stop() throws IOException {
        logs.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft-meta", "raft-meta.conf"})
    @Tag("gate")
    void aClusterStartsAfterFailedWritesHaveEmptiedAFileOnAllMembers(String name) throws Exception {
        logs.close();
        for (Member member : logs.members()) {
            Files.write(file(member, name), new byte[0]);
        }

        logs.openAll();

        append(second, "afterwards");
        eventually(() -> third.applied().containsAll(List.of("acknowledged", "afterwards")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberDoesNotVoteTwiceAfterItsFileWasEmptiedOrItsRenameUndone(boolean isEmptied) throws Exception {
        isolateThird();
        byte[] before = Files.readAllBytes(file(third, "raft-meta"));
        assertThat(thirdVotesFor(first)).isTrue();
        third.closeLog();
        Files.write(file(third, "raft-meta"), isEmptied ? new byte[0] : before);

        third.open();

        assertThat(thirdVotesFor(second)).isFalse();
        assertThat(thirdVotesFor(first)).isTrue();
    }

    @Test
    void aMemberThatCannotSaveANewTermNeitherVotesNorAcceptsEntriesInIt() throws Exception {
        // Ratis cannot create its draft where a directory has that name.
        Path obstacle = Files.createDirectories(file(third, "raft-meta.tmp").resolve("file"));
        Member next = logs.leader() == first ? second : first;

        ConnectedLogs.lead(next);
        append(next, "in the new term");

        eventually(() -> !third.log().isUsable());
        assertThat(third.log().view().problem()).contains("is not saved");
        assertThat(third.applied()).containsOnly("acknowledged");
        assertThatThrownBy(() -> thirdVotesFor(first)).isInstanceOf(ExecutionException.class);

        Leftovers.delete(obstacle.resolveSibling(".").normalize());
        third.reopen();
        eventually(() -> third.applied().contains("in the new term"));
    }

    @Test
    void anEmptyFileOfAnEarlierReleaseNeedsARecoveryAndTheErrorSaysSo() throws IOException {
        logs.close();
        Files.write(file(first, "raft-meta"), new byte[0]);
        Files.delete(first.directory().resolve(VoteGuard.FILE));

        assertThatThrownBy(first::open)
                .hasMessageContainingAll("raft-meta is empty", "If most members report this", "roster recover");
    }

    private static Path file(Member member, String name) {
        return LogFiles.groupIn(member.directory()).resolve("current").resolve(name);
    }

    /** From now on, the third member gets only the test's requests for votes. It votes only if it has no leader. */
    private void isolateThird() throws IOException {
        first.closeLog();
        second.closeLog();
        eventually(() -> third.log().view().leader().isEmpty());
    }

    private boolean thirdVotesFor(Member candidate) throws Exception {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(id(candidate))
                        .setReplyId(id(third))
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(RatisLog.GROUP.toByteString())))
                .setCandidateTerm(LATER_TERM)
                .setCandidateLastEntry(
                        TermIndexProto.newBuilder().setTerm(LATER_TERM - 1).setIndex(1))
                .build();
        LogCall call = LogCall.newBuilder()
                .setVote(com.google.protobuf.ByteString.copyFrom(request.toByteArray()))
                .build();
        byte[] reply =
                candidate.call(third.self(), call, 60_000).get().getRaft().toByteArray();
        return RequestVoteReplyProto.parseFrom(reply).getServerReply().getSuccess();
    }

    private static ByteString id(Member member) throws IOException {
        return ByteString.copyFromUtf8(DirectoryUse.read(member.directory().resolve(DirectoryUse.ID_FILE)));
    }
}
