// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.files.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last entry that a member knows to be committed, so that it can apply its log while the others are down. No write
 * waits for the disk here: with an older mark, the member only applies less until there is a leader. The file
 * has the format's version, the term, the index and a CRC32C. Thread: any.
 */
final class CommitMark implements Closeable {

    private static final Logger log = LoggerFactory.getLogger(CommitMark.class);

    static final String FILE = "committed";

    /** The format version that has brought the file. */
    private static final int VERSION = 3;

    private static final int CHECKED_BYTES = Integer.BYTES + 2 * Long.BYTES;
    private static final int BYTES = CHECKED_BYTES + Integer.BYTES;

    private final Path path;

    /** No channel, because an interrupt would close that. */
    private final RandomAccessFile file;

    /** The present mark. Guarded by this. */
    private @Nullable TermIndex saved;

    private final AtomicBoolean hasFailed = new AtomicBoolean();

    CommitMark(Path directory) throws IOException {
        path = directory.resolve(FILE);
        PrivateFiles.open(path).close();
        file = new RandomAccessFile(path.toFile(), "rw");
        saved = file.length() == 0 ? null : read();
    }

    private @Nullable TermIndex read() throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES);
        if (file.read(bytes.array()) == BYTES
                && bytes.getInt(CHECKED_BYTES) == checksum(bytes)
                && bytes.getInt() == VERSION) {
            return TermIndex.valueOf(bytes.getLong(), bytes.getLong());
        }
        log.warn("{} is damaged, and is written again", path);
        return null;
    }

    /**
     * Commits a log that was just opened up to the mark. The term shows that it has the same entries.
     *
     * @return false if acknowledged commands may stay unapplied, because the mark or the end of the log is lost
     */
    synchronized boolean restore(RaftLog entries) throws IOException {
        if (saved == null) {
            return needsNoMark(entries);
        }
        if (saved.getIndex() > entries.getLastCommittedIndex() && entries.contains(saved)) {
            entries.updateCommitIndex(saved.getIndex(), saved.getTerm(), false);
        }
        return entries.getLastCommittedIndex() >= saved.getIndex();
    }

    /** The last committed entry as of the start; empty if the mark is lost. */
    synchronized OptionalLong savedIndex() {
        return saved == null ? OptionalLong.empty() : OptionalLong.of(saved.getIndex());
    }

    /** Older releases append the commit index to the log, where Ratis has found it. */
    private boolean needsNoMark(RaftLog entries) throws IOException {
        long first = entries.getLastCommittedIndex() + 1;
        if (first >= entries.getNextIndex()) {
            return true;
        }
        List<LogEntryBodyCase> kinds = Stream.of(entries.getEntries(first, entries.getNextIndex()))
                .map(LogEntryHeader::getLogEntryBodyCase)
                .toList();
        boolean isOfOlderRelease = file.length() == 0 && kinds.contains(LogEntryBodyCase.METADATAENTRY);
        return isOfOlderRelease || !kinds.contains(LogEntryBodyCase.STATEMACHINELOGENTRY);
    }

    /** Called before an entry is applied, so that a crash of the process takes back nothing that a client has seen. */
    synchronized void advance(long term, long index) {
        if (saved != null && term <= saved.getTerm() && index <= saved.getIndex()) {
            return;
        }
        saved = TermIndex.valueOf(term, index);
        try {
            write();
        } catch (IOException failure) {
            warnOnce(failure);
        }
    }

    private synchronized void write() throws IOException {
        if (saved != null) {
            ByteBuffer bytes = ByteBuffer.allocate(BYTES)
                    .putInt(VERSION)
                    .putLong(saved.getTerm())
                    .putLong(saved.getIndex());
            bytes.putInt(checksum(bytes));
            file.seek(0);
            file.write(bytes.array());
        }
    }

    /** Writes the mark again, so that it outlasts a power failure. Returns why that has failed, or an empty string. */
    String force() {
        try {
            write();
            file.getFD().sync();
            return "";
        } catch (IOException failure) {
            warnOnce(failure);
            return path + " cannot be written: " + failure.getMessage();
        }
    }

    @Override
    public void close() throws IOException {
        force();
        // A probe that is under way fails now.
        hasFailed.set(true);
        file.close();
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, CHECKED_BYTES));
        return (int) crc.getValue();
    }

    private void warnOnce(IOException failure) {
        if (!hasFailed.getAndSet(true)) {
            log.warn("{} cannot be written: {}", path, failure.getMessage());
        }
    }
}
