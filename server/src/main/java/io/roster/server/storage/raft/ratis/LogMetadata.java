// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The small files that say who has the log: the group, the last vote and the id of this copy. They have no checksums,
 * so they are compared with the entries. Used by one thread.
 */
final class LogMetadata {

    private static final Logger log = LoggerFactory.getLogger(LogMetadata.class);

    private final Path directory;
    private final Path groupFile;
    private final Path voteFile;

    /** The entries that name the members, by index. */
    private final TreeMap<Long, LogEntryProto> groups = new TreeMap<>();

    /** The last of those that was applied, as Ratis has saved it; null if its file is missing or damaged. */
    private @Nullable LogEntryProto saved;

    private long term;

    /** Reads the saved group. A running server saves it after its entry, so create this before reading entries. */
    LogMetadata(Path directory) throws IOException {
        Path current = LogFiles.groupIn(directory).resolve("current");
        this.directory = directory;
        this.groupFile = current.resolve("raft-meta.conf");
        this.voteFile = current.resolve("raft-meta");
        this.saved = Files.exists(groupFile) ? parse(Files.readAllBytes(groupFile)) : null;
    }

    private static @Nullable LogEntryProto parse(byte[] bytes) {
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(bytes);
            List<String> voters = voters(entry);
            return !voters.isEmpty() && voters.stream().allMatch(DirectoryUse::isId) ? entry : null;
        } catch (InvalidProtocolBufferException damaged) {
            return null;
        }
    }

    private static List<String> voters(LogEntryProto group) {
        return group.getConfigurationEntry().getPeersList().stream()
                .map(peer -> peer.getId().toStringUtf8())
                .toList();
    }

    void onSegment(LogSegment segment) {
        term = Math.max(term, segment.lastTerm());
        for (LogEntryProto entry : segment.groups()) {
            groups.put(entry.getIndex(), entry);
            if (saved != null
                    && saved.getIndex() == entry.getIndex()
                    && saved.getTerm() == entry.getTerm()
                    && !saved.equals(entry)) {
                saved = null;
            }
        }
    }

    /** The index of the saved group, or -1. Each new leader writes such an entry, so each standalone start does. */
    long savedIndex() {
        return saved == null ? -1 : saved.getIndex();
    }

    private LogEntryProto newest() {
        if (!groups.isEmpty() && groups.lastKey() >= savedIndex()) {
            return groups.lastEntry().getValue();
        }
        return saved == null ? LogEntryProto.getDefaultInstance() : saved;
    }

    /** Whether no other server has the log. A member that is still copying it also sees a group of one. */
    boolean isOnlyCopy() throws IOException {
        RaftConfigurationProto group = newest().getConfigurationEntry();
        return group.getPeersCount() == 1
                && group.getOldPeersCount() == 0
                && (DirectoryUse.isFounder(directory)
                        || voters(newest()).contains(DirectoryUse.read(directory.resolve(DirectoryUse.ID_FILE))));
    }

    /**
     * Rebuilds the damaged files of a log that has entries.
     *
     * @param snapshot the index of the snapshot, or -1
     * @throws DamagedLogException if the entries do not say what a file had
     */
    void repair(long snapshot) throws IOException {
        if (saved == null) {
            repairGroup(snapshot);
        }
        repairId();
    }

    private void repairGroup(long snapshot) throws IOException {
        // A later entry may not be committed, unless there is no other copy.
        Map.Entry<Long, LogEntryProto> committed =
                isOnlyCopy() ? groups.lastEntry() : groups.floorEntry(Math.max(snapshot, markedIndex()));
        if (committed != null) {
            PrivateFiles.write(groupFile, committed.getValue().toByteArray(), StandardOpenOption.SYNC);
            logRebuilt(groupFile);
        } else if (snapshot >= 0) {
            throw damaged(groupFile);
        } else if (Files.deleteIfExists(groupFile)) {
            // Ratis writes it while it applies the log from the beginning.
            logRebuilt(groupFile);
        }
    }

    private long markedIndex() throws IOException {
        try (CommitMark mark = new CommitMark(directory)) {
            return mark.savedIndex().orElse(-1);
        }
    }

    private void repairId() throws IOException {
        Path file = directory.resolve(DirectoryUse.ID_FILE);
        String id = DirectoryUse.read(file);
        List<String> voters = voters(newest());
        boolean isFromBeforeIds = id.isEmpty() && voters.equals(List.of(DirectoryUse.FIRST_ID));
        if (!isFromBeforeIds && !(isOnlyCopy() ? voters.contains(id) : DirectoryUse.isId(id))) {
            requireOnlyCopy(file);
            DirectoryUse.write(file, voters.get(0));
            logRebuilt(file);
        }
    }

    /** Rebuilds Ratis's vote if a failed write has damaged it, or a power failure has undone its last change. */
    void repairVote(boolean hasEntries) throws IOException {
        Vote ofRatis = intactVote(voteFile);
        Vote copy = intactVote(directory.resolve(VoteGuard.FILE));
        if (!hasEntries && !Files.exists(voteFile)) {
            // Ratis creates the file.
            return;
        }
        if (copy != null && (ofRatis == null || copy.isAfter(ofRatis))) {
            copy.write(voteFile);
            log.warn("{} was damaged or outdated, and is rebuilt from the file {}", voteFile, VoteGuard.FILE);
        } else if (ofRatis == null) {
            // A voter that has forgotten its vote could vote twice in one term. A replica without entries is no voter.
            if (hasEntries && !isOnlyCopy()) {
                throw lostVote();
            }
            new Vote(Math.max(term, newest().getTerm()), "").write(voteFile);
            logRebuilt(voteFile);
        }
    }

    private @Nullable Vote intactVote(Path file) throws IOException {
        Vote vote = Vote.read(file);
        return vote != null && vote.term() >= term ? vote : null;
    }

    private DamagedLogException lostVote() throws IOException {
        if (!Files.exists(voteFile) || Files.size(voteFile) > 0) {
            return damaged(voteFile);
        }
        return new DamagedLogException(
                directory,
                voteFile + " is empty, as a full disk could leave it with Roster 0.8 or older, so this member does not"
                        + " know its last vote. If most members report this, stop all of them, and run roster recover on"
                        + " one");
    }

    private void requireOnlyCopy(Path file) throws IOException {
        if (!isOnlyCopy()) {
            throw damaged(file);
        }
    }

    private DamagedLogException damaged(Path file) {
        return new DamagedLogException(directory, file + (Files.exists(file) ? " is damaged" : " is missing"));
    }

    private static void logRebuilt(Path file) {
        log.warn("{} was damaged or missing, and is rebuilt from the Raft log", file);
    }
}
