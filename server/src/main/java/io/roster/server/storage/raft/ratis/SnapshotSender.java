// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.files.FileSlices;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Sends the leader's snapshot to one follower, and checks the file before its last part. Ratis's own requests would
 * leave the file open after each broken transfer. Used by the thread of the follower's appender.
 *
 * <p>{@code RatisDefectsTest.theLeaderCannotCloseTheSnapshotOfABrokenTransfer} shows the defect.
 */
record SnapshotSender(LogAppender appender, LogMachine machine) {

    private static final int PART_BYTES = 1 << 20;

    /** Returns when the follower has the snapshot. */
    void send(SnapshotInfo snapshot) throws IOException {
        machine.rejectIfDamaged(snapshot);
        FileInfo file = snapshot.getFiles().get(0);
        SnapshotChunkProto.Builder part = SnapshotChunkProto.newBuilder()
                .setRequestId(UUID.randomUUID().toString())
                .setTermIndex(snapshot.getTermIndex().toProto())
                .setTotalSize(file.getFileSize());
        try (InputStream input = open(snapshot, file.getPath())) {
            for (int index = 0; !part.getDone(); index++) {
                FileChunkProto chunk = read(snapshot, input, index);
                part.setRequestIndex(index)
                        .setDone(chunk.getDone())
                        .clearFileChunks()
                        .addFileChunks(chunk);
                if (send(snapshot, part) == InstallSnapshotResult.ALREADY_INSTALLED) {
                    return;
                }
            }
        }
    }

    private InputStream open(SnapshotInfo snapshot, Path file) throws IOException {
        try {
            return FileSlices.open(file);
        } catch (IOException unreadable) {
            machine.checkSnapshot(snapshot);
            throw unreadable;
        }
    }

    private FileChunkProto read(SnapshotInfo snapshot, InputStream input, int index) throws IOException {
        FileInfo file = snapshot.getFiles().get(0);
        byte[] bytes;
        try {
            bytes = input.readNBytes(PART_BYTES);
        } catch (IOException unreadable) {
            machine.checkSnapshot(snapshot);
            throw unreadable;
        }
        long offset = (long) index * PART_BYTES;
        boolean isLast = bytes.length < PART_BYTES || offset + bytes.length >= file.getFileSize();
        if (isLast) {
            // Only now, so that a follower that refuses each attempt does not make the leader read the whole file.
            machine.checkSnapshot(snapshot);
        }
        return FileChunkProto.newBuilder()
                .setFilename(LogFiles.SNAPSHOTS + '/' + file.getPath().getFileName())
                .setFileDigest(
                        UnsafeByteOperations.unsafeWrap(file.getFileDigest().getDigest()))
                .setChunkIndex(index)
                .setOffset(offset)
                .setData(UnsafeByteOperations.unsafeWrap(bytes))
                .setDone(isLast)
                .build();
    }

    private InstallSnapshotResult send(SnapshotInfo snapshot, SnapshotChunkProto.Builder part) throws IOException {
        // Ratis's notification has the leader's term and group. A request is either that or a part.
        InstallSnapshotRequestProto request =
                appender.newInstallSnapshotNotificationRequest(snapshot.getTermIndex()).toBuilder()
                        .setSnapshotChunk(part)
                        .build();
        // A leader that has just stepped down would name the term of its successor.
        if (!appender.isRunning()) {
            throw new IOException("this server no longer leads the Raft log");
        }
        appender.getFollower().updateLastRpcSendTime(false);
        InstallSnapshotReplyProto reply = appender.getServerRpc().installSnapshot(request);
        appender.getFollower().updateLastRpcResponseTime();
        if (reply.getResult() == InstallSnapshotResult.NOT_LEADER) {
            appender.onFollowerTerm(reply.getTerm());
        }
        if (!reply.getServerReply().getSuccess()) {
            throw new IOException("the snapshot was rejected: " + reply.getResult());
        }
        return reply.getResult();
    }
}
