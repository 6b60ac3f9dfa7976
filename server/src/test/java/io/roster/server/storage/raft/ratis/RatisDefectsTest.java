// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.storage.raft.ratis.PlainRatis.FOLLOWER;
import static io.roster.server.storage.raft.ratis.PlainRatis.LEADER;
import static io.roster.server.storage.raft.ratis.PlainRatis.settings;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * The defects of Ratis that the largest workarounds in this package exist for. Each test passes while Ratis has its
 * defect. If one fails after an upgrade of Ratis, its message names the code that can go, together with the test.
 */
class RatisDefectsTest {
    private static final long TERM = 5;
    private static final long SNAPSHOT_INDEX = 10;
    private static final String SNAPSHOT = "snapshot." + TERM + '_' + SNAPSHOT_INDEX;

    @TempDir
    private Path folder;

    private PlainRatis ratis;

    @BeforeEach
    void create() {
        ratis = new PlainRatis(folder);
    }

    @AfterEach
    void stop() throws IOException {
        ratis.close();
    }

    @Test
    void aFollowerAcknowledgesEntriesInATermThatItCouldNotSave() throws IOException {
        RaftServer.Division follower = ratis.start(FOLLOWER, settings());
        // The draft of the vote cannot be created, as on a full disk.
        Files.createDirectories(current(follower).resolve("raft-meta.tmp/occupied"));
        assertThatThrownBy(() -> append(follower, "first")).hasMessageContaining("raft-meta.tmp");

        String fixed =
                "Ratis no longer goes on in an unsaved term. VoteGuard's checks of room and of the saved term can"
                        + " go, if a failed write also leaves raft-meta intact";
        assertThat(catchThrowable(() -> append(follower, "first"))).as(fixed).isNull();
        assertThat(follower.getRaftLog().loadMetadata().getTerm()).as(fixed).isLessThan(TERM);
    }

    @Test
    void theRenameOfTheVoteFileIsNotSynced() throws Throwable {
        RaftServer.Division follower = ratis.start(FOLLOWER, settings());

        List<String> synced = syncedDuring(() -> append(follower));

        assertThat(synced).contains("raft-meta.tmp");
        assertThat(synced)
                .as("Ratis now syncs the directory of raft-meta. The file vote can go, with VoteGuard.confirm and its"
                        + " use in LogMetadata.repairVote, if a failed write also leaves raft-meta intact")
                .doesNotContain(current(follower).getFileName().toString());
    }

    @Test
    void aReceivedSnapshotIsInstalledWithoutASync() throws Throwable {
        RaftServer.Division follower = ratis.start(FOLLOWER, settings());

        List<String> synced = syncedDuring(() -> sendSnapshot(follower, true));

        assertThat(follower.getRaftStorage()
                        .getStorageDir()
                        .getStateMachineDir()
                        .list())
                .contains(SNAPSHOT);
        assertThat(synced).contains(SNAPSHOT + ".md5.tmp");
        assertThat(synced)
                .as("Ratis now syncs a received snapshot. The syncs in SnapshotReceiver can go, if Ratis syncs the"
                        + " directories too. Its steps then only serve the check of the records")
                .doesNotContain(SNAPSHOT);
    }

    @Test
    void aBrokenTransferLeavesAGroupWhoseEntryTheLogLacks() throws IOException {
        sendSnapshot(ratis.start(FOLLOWER, settings()), false);
        ratis.close();

        RaftServer.Division restarted = ratis.start(FOLLOWER, settings());

        assertThat(restarted.getRaftLog().getNextIndex()).isZero();
        assertThat(restarted.getRaftConf().getLogEntryIndex())
                .as("Ratis no longer saves the group before it has the snapshot. SnapshotReceiver.withoutGroup can go")
                .isEqualTo(SNAPSHOT_INDEX);
    }

    @Test
    void theLeaderCannotCloseTheSnapshotOfABrokenTransfer() throws Exception {
        RaftProperties settings = settings();
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(settings, SizeInBytes.valueOf(1));
        Path file = Files.writeString(folder.resolve(SNAPSHOT), "three");
        Iterable<InstallSnapshotRequestProto> transfer = ratis.startBoth(settings)
                .newInstallSnapshotRequests(
                        "transfer", new SingleFileSnapshotInfo(new FileInfo(file, null), TERM, SNAPSHOT_INDEX));
        Iterator<InstallSnapshotRequestProto> parts = transfer.iterator();
        parts.next();

        // Only a file that has stayed open can be read after this.
        Files.delete(file);

        String fixed = "Ratis's requests can now end without leaving the snapshot open. SnapshotSender can use them"
                + " instead of reading the file, and keep only its check before the last part";
        assertThat(catchThrowable(() -> parts.forEachRemaining(part -> {})))
                .as(fixed)
                .isNull();
        assertThat(List.of(transfer, parts)).as(fixed).noneMatch(AutoCloseable.class::isInstance);
    }

    @Test
    void aTornLastEntryPreventsTheStart() throws IOException {
        Path segment = segmentWith("acknowledged", "torn");
        byte[] bytes = Files.readAllBytes(segment);
        // Ratis fills the file with zeros in advance, so a write that a crash interrupts ends in zeros.
        Arrays.fill(bytes, new String(bytes, ISO_8859_1).indexOf("torn"), bytes.length, (byte) 0);
        Files.write(segment, bytes);

        assertThat(catchThrowable(() -> ratis.start(FOLLOWER, settings())))
                .as("Ratis now opens a log whose last entry is torn. LogSegment.repair and its call in"
                        + " LogFiles.prepare can go")
                .hasRootCauseInstanceOf(ChecksumException.class);
    }

    @Test
    void theLenientPolicyAlsoDropsAcknowledgedEntries() throws IOException {
        Path segment = segmentWith("first", "damaged", "acknowledged");
        Files.writeString(segment, Files.readString(segment, ISO_8859_1).replace("damaged", "DAMAGED"), ISO_8859_1);
        RaftProperties lenient = settings();
        RaftServerConfigKeys.Log.setCorruptionPolicy(lenient, CorruptionPolicy.WARN_AND_RETURN);

        String fixed =
                "Ratis's policy WARN_AND_RETURN now tells damage from a torn entry. LogSettings can choose it, and"
                        + " LogSegment.repair can go";
        assertThat(catchThrowable(() -> ratis.start(FOLLOWER, lenient)))
                .as(fixed)
                .isNull();
        assertThat(ratis.division(FOLLOWER).getRaftLog().getNextIndex())
                .as(fixed)
                .isOne();
    }

    @Test
    void aFollowerLearnsOfACommitOnlyWithTheNextHeartbeat() throws Exception {
        RaftProperties settings = settings();
        // Heartbeats come after half of this time.
        RaftServerConfigKeys.Rpc.setTimeoutMin(settings, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        // Otherwise an entry of its own announces each commit, which doubles the syncs.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(settings, false);
        ratis.startBoth(settings);

        long writtenNs = ratis.awaitAppendNs(append -> append.getEntriesCount() > 0);
        long announcedNs = ratis.awaitAppendNs(append -> append.getLeaderCommit() >= 0);

        // A busy machine can only lengthen this.
        assertThat(Duration.ofNanos(announcedNs - writtenNs))
                .as(
                        "Ratis's appender now announces a commit at once. CommitNotices and the loop of FollowerAppender can"
                                + " go; check in Ratis's source whether its handling of joins and of lost logs can go too")
                .isGreaterThan(Duration.ofMillis(900));
    }

    /** Sends the first entries of the log as the leader, or a heartbeat. Fails unless the follower accepts them. */
    private void append(RaftServer.Division follower, String... commands) throws IOException {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(ratis.header(LEADER, FOLLOWER))
                .setLeaderTerm(TERM)
                .setLeaderCommit(-1);
        for (String command : commands) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(TERM)
                    .setIndex(request.getEntriesCount())
                    .setStateMachineLogEntry(
                            StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFromUtf8(command))));
        }
        assertThat(follower.getRaftServer().appendEntries(request.build()).getResult())
                .isEqualTo(AppendResult.SUCCESS);
    }

    /** Sends the first part of a snapshot as the leader. */
    private void sendSnapshot(RaftServer.Division follower, boolean isLast) throws IOException {
        ByteString data = ByteString.copyFromUtf8("state");
        InstallSnapshotRequestProto part = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(ratis.header(LEADER, FOLLOWER))
                .setLeaderTerm(TERM)
                .setLastRaftConfigurationLogEntryProto(LogEntryProto.newBuilder()
                        .setTerm(TERM)
                        .setIndex(SNAPSHOT_INDEX)
                        .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                                .addAllPeers(ProtoUtils.toRaftPeerProtos(
                                        follower.getGroup().getPeers()))))
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setRequestId("transfer")
                        .setTermIndex(TermIndex.valueOf(TERM, SNAPSHOT_INDEX).toProto())
                        .setDone(isLast)
                        .addFileChunks(FileChunkProto.newBuilder()
                                .setFilename("sm/" + SNAPSHOT)
                                .setData(data)
                                .setFileDigest(
                                        ByteString.copyFrom(MD5FileUtil.newMD5().digest(data.toByteArray())))
                                .setDone(isLast)))
                .build();
        assertThat(follower.getRaftServer().installSnapshot(part).getResult()).isEqualTo(InstallSnapshotResult.SUCCESS);
    }

    /** The open segment of a follower that has acknowledged these commands and has stopped. */
    private Path segmentWith(String... commands) throws IOException {
        RaftServer.Division follower = ratis.start(FOLLOWER, settings());
        append(follower, commands);
        ratis.close();
        return current(follower).resolve("log_inprogress_0");
    }

    private static Path current(RaftServer.Division server) {
        return server.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    }

    /** The names of this test's files and directories that an action syncs, as the JDK's flight recorder sees them. */
    private List<String> syncedDuring(Executable action) throws Throwable {
        Path events = folder.resolve("syncs.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
            recording.start();
            action.execute();
            recording.stop();
            recording.dump(events);
        }
        return RecordingFile.readAllEvents(events).stream()
                .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
                .map(event -> String.valueOf(event.getString("path")))
                .filter(path -> path.contains(folder.getFileName().toString()))
                .map(path -> Path.of(path).getFileName().toString())
                .toList();
    }
}
