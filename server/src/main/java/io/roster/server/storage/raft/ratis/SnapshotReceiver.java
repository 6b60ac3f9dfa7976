// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.files.Leftovers;
import io.roster.server.files.PrivateFiles;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.UnusableRecordsException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a leader's snapshot to Ratis, so that a broken transfer leaves the log as it was, and no file behind. With the
 * last part, Ratis would replace the old snapshot and log at once, without syncing the new file. So that part reaches
 * it in steps, and the file is checked and synced between them. Used by one call of a leader at a time.
 *
 * <p>{@code RatisDefectsTest} shows the defects in {@code aReceivedSnapshotIsInstalledWithoutASync} and {@code
 * aBrokenTransferLeavesAGroupWhoseEntryTheLogLacks}.
 */
final class SnapshotReceiver {

    private static final Logger log = LoggerFactory.getLogger(SnapshotReceiver.class);

    private static final long NO_TRANSFER = -1;

    private final RaftServer server;
    private final DiskWatch disk;
    private final Path received;

    /** The leader's term in the transfer that is under way. */
    private long transferTerm = NO_TRANSFER;

    /** A leader repeats a transfer until it succeeds, so only the first failure is a warning. */
    private boolean hasWarned;

    SnapshotReceiver(RaftServer server, Path directory, DiskWatch disk) {
        this.server = server;
        this.disk = disk;
        this.received = LogFiles.receivedIn(directory);
    }

    InstallSnapshotReplyProto receive(InstallSnapshotRequestProto part) throws IOException {
        if (part.getLeaderTerm() < server.getDivision(RatisLog.GROUP).getInfo().getCurrentTerm()) {
            // Ratis rejects it. It must not end the transfer of the present leader.
            return server.installSnapshot(withoutGroup(part));
        }
        try {
            if (part.getSnapshotChunk().getRequestIndex() == 0) {
                end();
                disk.checkSnapshot(part.getSnapshotChunk().getTotalSize());
            }
            transferTerm = part.getLeaderTerm();
            return part.getSnapshotChunk().getDone() ? complete(part) : server.installSnapshot(withoutGroup(part));
        } catch (IOException | RuntimeException failure) {
            end();
            if (!hasWarned) {
                hasWarned = true;
                log.warn("the leader's Raft snapshot cannot be received, and is sent again: {}", failure.getMessage());
            }
            throw failure;
        }
    }

    /** A leader sends entries or heartbeats only when it has given up its transfer. */
    void onAppend(long leaderTerm) {
        if (transferTerm != NO_TRANSFER && leaderTerm >= transferTerm) {
            end();
        }
    }

    private void end() {
        transferTerm = NO_TRANSFER;
        Leftovers.delete(received, "*");
    }

    /** Ratis saves the leader's group with each part. After a restart, the log would seem to lack that entry. */
    private static InstallSnapshotRequestProto withoutGroup(InstallSnapshotRequestProto part) {
        return part.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
    }

    private InstallSnapshotReplyProto complete(InstallSnapshotRequestProto last) throws IOException {
        InstallSnapshotRequestProto.Builder step = withoutGroup(last).toBuilder();
        step.getSnapshotChunkBuilder().setDone(false);
        InstallSnapshotReplyProto reply = server.installSnapshot(step.build());
        if (reply.getResult() != InstallSnapshotResult.SUCCESS) {
            return reply;
        }
        checkAndSync();

        // The group comes first, because Ratis could not notice that it is older than the snapshot.
        int index = last.getSnapshotChunk().getRequestIndex();
        step = last.toBuilder();
        step.getSnapshotChunkBuilder().clearFileChunks().setDone(false).setRequestIndex(index + 1);
        reply = server.installSnapshot(step.build());
        if (reply.getResult() != InstallSnapshotResult.SUCCESS) {
            return reply;
        }
        step.getSnapshotChunkBuilder().setDone(true).setRequestIndex(index + 2);
        reply = server.installSnapshot(step.build());
        // The directories of the received and of the installed snapshots have the same parent.
        PrivateFiles.forceDirectoryOf(received);
        end();
        hasWarned = false;
        return reply;
    }

    /** Ratis has compared the leader's checksum, but the leader may have computed that from a damaged file. */
    private void checkAndSync() throws IOException {
        List<Path> snapshots;
        try (Stream<Path> files = Files.walk(received)) {
            snapshots = files.filter(LogFiles::isSnapshot).toList();
        }
        for (Path snapshot : snapshots) {
            try {
                new RecordFile(snapshot).check();
            } catch (UnusableRecordsException damage) {
                throw new IOException("it is damaged: " + damage.getMessage(), damage);
            }
            try (FileChannel channel = FileChannel.open(snapshot, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
            PrivateFiles.forceDirectoryOf(snapshot);
        }
    }
}
