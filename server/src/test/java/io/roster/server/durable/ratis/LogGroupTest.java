// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.durable.CommandLog;
import io.roster.server.durable.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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

/** Several servers with one durable log. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class LogGroupTest {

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

    /** Appends a command until it is accepted: there may be no leader yet. */
    static void append(Member member, String command) throws InterruptedException {
        while (true) {
            try {
                member.append(command).get(60, TimeUnit.SECONDS);
                return;
            } catch (ExecutionException notWritten) {
                assertThat(notWritten.getCause()).isInstanceOf(IOException.class);
            } catch (TimeoutException late) {
                throw new AssertionError("no answer to " + command, late);
            }
        }
    }

    @Test
    void eachMemberAppliesAllCommandsInTheSameOrder() throws Exception {
        logs.openAll();
        List<CompletableFuture<Void>> written = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            written.add(logs.members().get(i % 3).append("command " + i));
        }
        for (CompletableFuture<Void> each : written) {
            each.get(60, TimeUnit.SECONDS);
        }
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().size() == 300));
        assertThat(second.applied()).isEqualTo(first.applied());
        assertThat(third.applied()).isEqualTo(first.applied());
        // The commands of one member keep their order.
        assertThat(first.applied().stream()
                        .map(command -> Integer.valueOf(command.substring(8)))
                        .filter(number -> number % 3 == 1)
                        .toList())
                .isSorted();
    }

    @Test
    void aLogIsCreatedOnlyWhenAllMembersAreConnected() {
        logs.disconnect(third);
        assertThatThrownBy(first::open)
                .isInstanceOf(CommandLog.UnreachableException.class)
                .hasMessageContaining("server-3:1");
    }

    @Test
    void theMajorityGoesOnWithoutADisconnectedMember() throws Exception {
        logs.openAll();
        append(second, "before");
        eventually(() -> !first.applied().isEmpty());
        logs.disconnect(first);
        append(second, "during");
        assertThatThrownBy(() -> first.append("alone").get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(IOException.class)
                .cause()
                .hasMessageNotContainingAny("Exception", "group-");
        assertThat(first.applied()).containsOnly("before");
        logs.reconnect();
        append(first, "after");
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().contains("after")));
        assertThat(first.applied()).containsSubsequence("before", "during", "after");
        assertThat(first.applied()).isEqualTo(second.applied()).isEqualTo(third.applied());
    }

    @Test
    void anyMemberCanLetAnotherOneLead() throws Exception {
        logs.openAll();
        append(first, "before");
        for (Member next : logs.members()) {
            second.log().transferLead(next.self()).get(60, TimeUnit.SECONDS);
            eventually(() -> logs.members().stream()
                    .allMatch(member -> member.log().view().leader().equals(next.self())));
            append(third, next.self());
        }
        assertThatThrownBy(() -> first.log().transferLead("server-9:1").get(60, TimeUnit.SECONDS))
                .hasMessageContaining("server-9:1 cannot lead the durable log (expected: one of [server-1:1");
    }

    @Test
    void aMemberThatHasRestartedCanTakeTheLeadOfAnIdleLog() throws Exception {
        logs.openAll();
        append(first, "before");
        Member follower = logs.members().stream()
                .filter(member -> !member.self().equals(first.log().view().leader()))
                .findFirst()
                .orElseThrow();
        eventually(() -> follower.applied().contains("before"));
        follower.closeLog();
        follower.open();
        eventually(() -> !follower.log().view().leader().isEmpty());

        follower.log().transferLead(follower.self()).get(60, TimeUnit.SECONDS);

        eventually(() -> follower.log().view().leader().equals(follower.self()));
    }

    /** Otherwise the thread that writes, perhaps an event loop, would call it without end. */
    @Test
    void aLeaderThatCannotBeReachedIsNotCalledAgainAtOnce() throws Exception {
        logs.openAll();
        append(first, "before");
        String leader = first.log().view().leader();
        Member writer = leader.equals(first.self()) ? second : first;
        int before = logs.failedCalls();
        logs.members().stream().filter(member -> member.self().equals(leader)).forEach(logs::disconnect);
        append(writer, "during");
        assertThat(logs.failedCalls() - before).isLessThan(2_000);
    }

    @Test
    void aMembersCommandsKeepTheirOrderWhileLeadersChange() throws Exception {
        logs.openAll();
        append(first, "0");
        List<String> acknowledged = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            String leader = first.log().view().leader();
            Member writer = leader.equals(first.self()) ? second : first;
            List<CompletableFuture<Void>> written = new ArrayList<>();
            for (int i = 1; i <= 400; i++) {
                written.add(writer.append(Integer.toString(round * 400 + i)));
                if (i == 200) {
                    logs.members().stream()
                            .filter(member -> member.self().equals(leader))
                            .forEach(logs::disconnect);
                }
                TimeUnit.MILLISECONDS.sleep(1);
            }
            for (int i = 0; i < written.size(); i++) {
                try {
                    written.get(i).get(60, TimeUnit.SECONDS);
                    acknowledged.add(Integer.toString(round * 400 + i + 1));
                } catch (ExecutionException noLeader) {
                    assertThat(noLeader.getCause()).isInstanceOf(IOException.class);
                }
            }
            logs.reconnect();
        }
        append(third, "9999");
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().contains("9999")));
        assertThat(first.applied()).containsAll(acknowledged).doesNotHaveDuplicates();
        assertThat(first.applied().stream().map(Integer::valueOf).toList()).isSorted();
        assertThat(acknowledged)
                .as("most fail only if there is no leader for long")
                .hasSizeGreaterThan(100);
    }

    @Test
    void aServerAloneBringsItsLogIntoACluster() throws Exception {
        second.openAlone();
        append(second, "alone");
        second.closeLog();
        logs.openAll();
        append(third, "together");
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().equals(List.of("alone", "together"))));
        second.closeLog();
        append(first, "without the founder");
    }

    @Test
    void aServerThatHasLeftTheClusterIsNotNeededForAMajority() throws Exception {
        logs.openAll();
        append(first, "three");
        logs.retire(third);
        third.closeLog();
        append(second, "two");
        eventually(() -> first.log().view().servers().equals(List.of(first.self(), second.self())));
    }

    @Test
    void aServerThatWasRemovedCanComeBackWithItsOldFiles() throws Exception {
        logs.openAll();
        append(first, "three");
        logs.retire(third);
        append(second, "two");
        eventually(() -> first.log().view().servers().equals(List.of(first.self(), second.self())));
        third.closeLog();
        append(first, "without the third");
        logs.addAgain(third);
        third.open();
        append(third, "three again");
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().contains("three again")));
        assertThat(third.applied()).isEqualTo(first.applied());
        assertThat(first.log().view().servers()).hasSize(3);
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
                .hasMessageContaining("this server has no copy lost copy of the log");
    }
}
