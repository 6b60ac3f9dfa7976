// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.storage.raft.ratis.ConnectedLogs.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.storage.raft.CommandLog;
import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A member that is new, has lost its files or is far behind gets a copy of the log. */
@Tag("storage")
@Execution(ExecutionMode.CONCURRENT)
class LogJoinTest {

    /** Together more than the bytes after which a snapshot is taken, and more than two files of the log. */
    private static final int COMMANDS = 130;

    private static final int COMMAND_BYTES = 200_000;

    @TempDir
    private Path folder;

    private ConnectedLogs logs;
    private Member first;
    private Member second;
    private Member third;

    @BeforeEach
    void start() {
        logs = new ConnectedLogs(folder, 3);
        first = logs.members().get(0);
        second = logs.members().get(1);
        third = logs.members().get(2);
    }

    @AfterEach
    void stop() throws IOException {
        logs.close();
    }

    /** The others have removed the commands that the member misses, because they have a snapshot. */
    @Test
    void aMemberThatWasAwayForLongReceivesASnapshot() throws Exception {
        logs.openAll();
        append(third, "before");
        third.closeLog();
        String text = "x".repeat(COMMAND_BYTES);
        for (int i = 0; i < COMMANDS; i++) {
            append(first, i + text);
        }
        third.open();
        // More, if a command had no answer in time and was repeated.
        eventually(() -> third.applied().size() > COMMANDS && third.applied().equals(first.applied()));
        assertThat(third.commands().isLoaded()).isTrue();
        append(third, "after");
        eventually(() -> first.applied().contains("after"));
    }

    @Test
    void aMemberWithoutItsFormerFilesDoesNotDecideUntilItHasACopy() throws Exception {
        logs.openAll();
        append(first, "acknowledged");
        eventually(() -> !second.applied().isEmpty());
        third.closeLog();
        // As if it had been killed: it cannot let another one lead the group.
        logs.disconnect(first);
        first.closeLog();
        logs.reconnect();
        Files.move(third.directory(), folder.resolve("lost"));
        eventually(() -> second.log().view().leader().isEmpty());
        // Neither the empty third nor the second one alone is a majority of those that had the log.
        assertThatThrownBy(third::open).isInstanceOf(CommandLog.UnreachableException.class);
        assertThat(third.applied()).isEmpty();
        first.open();
        third.open();
        assertThat(third.applied()).containsOnly("acknowledged");
    }

    /** Only heartbeats then tell the leader of an idle log how far the member is. */
    @Test
    void aMemberJoinsAlthoughAnAcknowledgementIsLost() throws Exception {
        logs.openAll();
        String command = "x".repeat(1_000);
        append(first, command);
        third.closeLog();
        Files.move(third.directory(), folder.resolve("lost"));
        AtomicBoolean wasLost = new AtomicBoolean();
        logs.use((from, to, call, deliver) ->
                to == third && call.getAppend().size() > command.length() && !wasLost.getAndSet(true)
                        ? deliver.apply(call)
                                .thenCompose(lost -> CompletableFuture.failedFuture(new IOException("timed out")))
                        : deliver.apply(call));

        ConnectedLogs.openPatiently(third);

        assertThat(third.applied()).containsOnly(command);
        assertThat(wasLost).isTrue();
    }

    /** The copy takes longer than a member waits for its first part. */
    @Test
    void aSlowCopyGoesOnWhileItMakesProgress() throws Exception {
        logs.openAll();
        String text = "x".repeat(COMMAND_BYTES);
        for (int i = 0; i < COMMANDS; i++) {
            append(first, i + text);
        }
        third.closeLog();
        Files.move(third.directory(), folder.resolve("lost"));
        logs.use((from, to, call, deliver) -> call.hasSnapshot()
                ? CompletableFuture.supplyAsync(() -> call, CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS))
                        .thenCompose(deliver)
                : deliver.apply(call));

        ConnectedLogs.openPatiently(third);

        assertThat(third.commands().isLoaded()).isTrue();
        assertThat(third.applied()).hasSizeGreaterThanOrEqualTo(COMMANDS);
    }

    @Test
    void aMemberWithoutItsFormerFilesWaitsForABusyLeader() throws Exception {
        logs.openAll();
        append(first, "acknowledged");
        third.closeLog();
        Files.move(third.directory(), folder.resolve("lost"));
        long busyUntil = System.nanoTime() + TimeUnit.SECONDS.toNanos(6);
        logs.use((from, to, call, deliver) -> call.hasJoin() && System.nanoTime() - busyUntil < 0
                ? CompletableFuture.failedFuture(new IOException("the leader is busy"))
                : deliver.apply(call));
        third.open();
        assertThat(third.applied()).containsOnly("acknowledged");
    }

    /** Otherwise the first server could have no majority any more if the second one lost its copy. */
    @Test
    void aNewLogHasASecondCopyOnlyWhenAllServersCanHaveOne() throws Exception {
        AtomicInteger joins = new AtomicInteger();
        AtomicBoolean isThirdReady = new AtomicBoolean();
        logs.use((from, to, call, deliver) -> {
            if (from == third && call.hasJoin() && !isThirdReady.get()) {
                return CompletableFuture.failedFuture(new IOException("the third server joins later"));
            }
            joins.addAndGet(from == second && call.hasJoin() ? 1 : 0);
            return deliver.apply(call);
        });
        CompletableFuture<Void> opened =
                CompletableFuture.runAsync(logs::openAll, task -> new Thread(task, "opening").start());
        eventually(() -> first.isOpen() && joins.get() > 0);
        assertThat(first.log().view().servers()).hasSize(1);
        isThirdReady.set(true);
        opened.get(60, TimeUnit.SECONDS);
        append(third, "first command");
    }

    /** Otherwise an empty copy could help a server to lead that lacks acknowledged commands. */
    @Test
    void aCopyDoesNotVoteForALostOne() throws Exception {
        logs.openAll();
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8("second"))
                        .setReplyId(ByteString.copyFromUtf8("lost copy")))
                .build();
        LogCall call = LogCall.newBuilder()
                .setVote(com.google.protobuf.ByteString.copyFrom(request.toByteArray()))
                .build();
        assertThatThrownBy(() -> second.call(third.self(), call, 60_000).get())
                .hasRootCauseInstanceOf(IOException.class)
                .hasMessageContaining("this server has no replica lost copy of the Raft log");
    }
}
