// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.storage.raft.ratis.ConnectedLogs.append;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.files.Leftovers;
import io.roster.server.fixture.server.DataFiles;
import io.roster.server.outcome.Problem;
import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.MD5FileUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The transfer of a snapshot breaks, or the snapshot is damaged. The third member is the one that needs it. */
@Tag("storage")
@Execution(ExecutionMode.CONCURRENT)
@SuppressWarnings("NullAway.Init") // Each test calls fallBehind first.
class SnapshotTransferTest {

    private static final String LARGE = "x".repeat(1 << 20);

    @TempDir
    private Path folder;

    private ConnectedLogs logs;
    private Member first;
    private Member second;
    private Member third;

    enum Damage {
        ONE_BYTE,
        TRUNCATED,
        DELETED
    }

    @AfterEach
    void stop() throws IOException {
        logs.close();
    }

    @Test
    @Tag("gate")
    void aMemberThatDiesWhileItJoinsCanJoinAgainUnderTheSameLeader() throws Exception {
        fallBehind(3, 3);
        long term = first.log().view().term();
        dieWhileJoining(id -> {});

        Leftovers.delete(third.directory());
        ConnectedLogs.openPatiently(third);

        assertThat(third.applied()).isEqualTo(first.applied());
        eventually(() ->
                first.log().view().servers().size() == 3 && third.log().group().isMember());
        assertThat(first.log().view().term()).isEqualTo(term);
    }

    /** Ratis never marks a non-voter as caught up if it has joined under the present leader. */
    @Test
    void aMemberThatDiesWhileItJoinsCanBeRemovedAndANonVoterStillGetsEntries() throws Exception {
        fallBehind(6, 3);
        // The third member may have stopped before it got a vote, and it is the one that is removed.
        Member nonVoter = logs.members().stream()
                .filter(each -> each != third && !first.log().view().voters().contains(each.self()))
                .findAny()
                .orElse(logs.members().get(5));
        nonVoter.closeLog();
        Leftovers.delete(nonVoter.directory());
        ConnectedLogs.openPatiently(nonVoter);

        try (SlowAppenderStop stop = new SlowAppenderStop()) {
            dieWhileJoining(stop::watch);
            logs.retire(third);

            eventually(() -> !first.log().view().servers().contains(third.self()));
            assertThat(stop.hasStalled()).isTrue();
        }
        append(first, "afterwards");
        eventually(() -> {
            if (!nonVoter.log().isUsable()) {
                nonVoter.reopen();
            }
            return nonVoter.applied().contains("afterwards");
        });
    }

    @Test
    void brokenTransfersLeaveNoFiles() throws Exception {
        fallBehind(3, 3);
        AtomicInteger attempts = new AtomicInteger();
        AtomicInteger mostFiles = new AtomicInteger();
        logs.use((from, to, call, deliver) -> {
            if (call.hasSnapshot() && part(call).getSnapshotChunk().getRequestIndex() == 2) {
                mostFiles.accumulateAndGet(received(third).size(), Math::max);
                if (attempts.incrementAndGet() < 4) {
                    return CompletableFuture.failedFuture(new IOException("the connection was reset"));
                }
            }
            return deliver.apply(call);
        });

        third.open();

        eventually(
                () -> third.applied().equals(first.applied()) && received(third).isEmpty());
        assertThat(attempts).hasValueGreaterThanOrEqualTo(4);
        assertThat(mostFiles).hasValue(1);
    }

    @Test
    void aMemberThatIsKilledDuringATransferKeepsItsLog() throws Exception {
        fallBehind(3, 3);
        // The leader's group is then newer than all entries of the third member.
        ConnectedLogs.lead(second);
        compact(second);
        Path image = folder.resolve("killed");
        CompletableFuture<Void> isKilled = new CompletableFuture<>();
        logs.use((from, to, call, deliver) -> {
            if (call.hasSnapshot() && part(call).getSnapshotChunk().getRequestIndex() == 2 && !isKilled.isDone()) {
                copy(third.directory(), image);
                isKilled.complete(null);
            }
            return deliver.apply(call);
        });
        third.open();
        isKilled.get(60, TimeUnit.SECONDS);
        third.closeLog();
        Leftovers.delete(third.directory());
        Files.move(image, third.directory());

        third.open();

        eventually(() ->
                third.applied().equals(second.applied()) && received(third).isEmpty());
        assertThat(folder.toFile().list()).containsOnly("server-1", "server-2", "server-3");
    }

    @Test
    void aCrashBetweenTheRenamesOfAnInstallationKeepsTheOldSnapshot() throws Exception {
        fallBehind(3, 1);
        Path snapshots = newestSnapshot(third).resolveSibling(".").normalize();
        Files.move(snapshots, snapshots.resolveSibling("sm.tmp20270101-000000_000"));
        logs.disconnect(third);

        third.open();

        assertThat(third.commands().isLoaded()).isTrue();
        assertThat(third.applied()).containsOnly("before");
        assertThat(LogFiles.groupIn(third.directory()).toFile().list()).noneMatch(name -> name.startsWith("sm.tmp"));
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderReplacesItsDamagedSnapshotAndReportsIt(Damage damage) throws Exception {
        fallBehind(3, 3);
        Path snapshot = newestSnapshot(first);
        byte[] bytes = Files.readAllBytes(snapshot);
        switch (damage) {
            case ONE_BYTE -> {
                bytes[bytes.length / 2] ^= 1;
                Files.write(snapshot, bytes);
            }
            case TRUNCATED -> Files.write(snapshot, new byte[0]);
            case DELETED -> Files.delete(snapshot);
        }

        third.open();

        eventually(
                () -> third.applied().equals(first.applied()) && received(third).isEmpty());
        assertThat(first.log().problems().filter(each -> each.kind() == Problem.Kind.RAFT_SNAPSHOT))
                .singleElement()
                .asString()
                .contains(snapshot + " was damaged", "check its disk");
        assertThat(third.log().problems()).noneMatch(each -> each.kind() == Problem.Kind.RAFT_SNAPSHOT);
    }

    @Test
    void aLeaderThatCannotReplaceItsDamagedSnapshotHandsOverAndAdvisesARestart() throws Exception {
        fallBehind(3, 3);
        Files.write(newestSnapshot(first), new byte[0]);
        first.commands().breakSnapshots();

        ConnectedLogs.openPatiently(third);

        append(third, "after");
        eventually(() -> third.applied().equals(second.applied()));
        assertThat(first.log().problems())
                .filteredOn(each -> each.reason().contains("a content is damaged"))
                .singleElement()
                .satisfies(problem -> assertThat(problem.remedy()).contains("restart this member"));
    }

    @Test
    void oneSoundMemberIsEnoughToTakeOverFromALeaderWhoseSnapshotsFail() throws Exception {
        fallBehind(3, 0);

        failSnapshot(first);

        eventually(() -> second.log().view().leader().equals(second.self()));
        append(first, "after");
    }

    @Test
    void aLeaderStaysIfTheSnapshotsOfAllMembersFail() throws Exception {
        fallBehind(3, 0);
        failSnapshot(second);
        AtomicInteger questions = new AtomicInteger();
        logs.use((from, to, call, deliver) -> {
            questions.addAndGet(from == first && to == second && call.hasStatus() ? 1 : 0);
            return deliver.apply(call);
        });
        long term = first.log().view().term();

        failSnapshot(first);

        questions.set(0);
        eventually(() -> questions.get() >= 5);
        assertThat(first.log().view().term()).isEqualTo(term);
    }

    /** A leader of 0.8 can send a damaged file with the checksum of that damaged file. */
    @Test
    void aDamagedSnapshotReplacesNothing() throws Exception {
        fallBehind(3, 0);
        Path old = newestSnapshot(third);
        AtomicInteger rejected = new AtomicInteger();
        logs.use((from, to, call, deliver) -> call.hasSnapshot()
                ? deliver.apply(damaged(call)).whenComplete((answer, failure) -> rejected.incrementAndGet())
                : deliver.apply(call));
        CompletableFuture<Void> opened =
                CompletableFuture.runAsync(() -> ConnectedLogs.open(List.of(third)), task -> new Thread(task).start());

        eventually(() -> rejected.get() >= 2);
        assertThat(newestSnapshot(third)).isEqualTo(old);
        assertThat(third.applied()).containsOnly("before");

        logs.reconnect();
        opened.get(60, TimeUnit.SECONDS);
        eventually(() -> third.applied().equals(first.applied()));
    }

    /** Afterwards the third member is closed, and the first leads and has only a snapshot of the entries that it lacks. */
    private void fallBehind(int members, int megabytes) throws Exception {
        logs = new ConnectedLogs(folder, members);
        first = logs.members().get(0);
        second = logs.members().get(1);
        third = logs.members().get(2);
        logs.openAll();
        append(third, "before");
        eventually(() -> third.applied().contains("before"));
        third.closeLog();
        for (int i = 0; i < megabytes; i++) {
            append(first, i + LARGE);
        }
        // Each new leader closes the log's open file, which could not be deleted.
        for (Member next : List.of(second, first)) {
            ConnectedLogs.lead(next);
            append(next, "led by " + next.self());
        }
        compact(first);
    }

    private static void failSnapshot(Member member) throws Exception {
        member.commands().breakSnapshots();
        append(member, "needs a snapshot");
        eventually(() -> member.applied().contains("needs a snapshot"));
        member.log().takeSnapshot();
        eventually(() -> member.log().problems().anyMatch(each -> each.kind() == Problem.Kind.RAFT_SNAPSHOT));
    }

    private static void compact(Member member) throws IOException {
        member.log().takeSnapshot();
        member.log().dropReplacedFiles();
    }

    /**
     * The third member starts with an empty directory, and stops responding after the first part of the snapshot.
     *
     * @param beforeDeath gets the id with which it tries to join
     */
    private void dieWhileJoining(Consumer<RaftPeerId> beforeDeath) throws Exception {
        Leftovers.delete(third.directory());
        CompletableFuture<Void> isDead = new CompletableFuture<>();
        logs.use((from, to, call, deliver) -> {
            if (to == third && call.hasSnapshot()) {
                beforeDeath.accept(
                        RaftPeerId.valueOf(part(call).getServerRequest().getReplyId()));
                logs.disconnect(third);
                isDead.complete(null);
            }
            return deliver.apply(call);
        });
        Thread opening = new Thread(() -> {
            try {
                ConnectedLogs.openPatiently(third);
            } catch (IOException interrupted) {
                isDead.completeExceptionally(interrupted);
            }
        });
        opening.start();
        isDead.get(60, TimeUnit.SECONDS);
        opening.interrupt();
        opening.join();
        logs.reconnect();
    }

    private static List<Path> received(Member member) {
        Path directory = LogFiles.receivedIn(member.directory());
        return Files.isDirectory(directory) ? DataFiles.in(directory) : List.of();
    }

    private static Path newestSnapshot(Member member) {
        Path snapshots = LogFiles.groupIn(member.directory()).resolve(LogFiles.SNAPSHOTS);
        return DataFiles.in(snapshots).stream()
                .map(snapshots::resolve)
                .filter(LogFiles::isSnapshot)
                .max(Comparator.comparingLong(
                        file -> Long.parseLong(file.toString().replaceAll(".*_", ""))))
                .orElseThrow();
    }

    private static void copy(Path from, Path to) {
        try {
            DataFiles.copy(from, to);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static InstallSnapshotRequestProto part(LogCall call) {
        try {
            return InstallSnapshotRequestProto.parseFrom(call.getSnapshot().toByteArray());
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    /** Changes one bit of a snapshot that has only one part. */
    private static LogCall damaged(LogCall call) {
        InstallSnapshotRequestProto.Builder request = part(call).toBuilder();
        FileChunkProto.Builder file = request.getSnapshotChunkBuilder().getFileChunksBuilder(0);
        byte[] bytes = file.getData().toByteArray();
        bytes[bytes.length - 1] ^= 1;
        file.setData(UnsafeByteOperations.unsafeWrap(bytes))
                .setFileDigest(
                        UnsafeByteOperations.unsafeWrap(MD5FileUtil.newMD5().digest(bytes)));
        return call.toBuilder()
                .setSnapshot(ByteString.copyFrom(request.build().toByteArray()))
                .build();
    }
}
