// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.roster.proto.storage.v1.JournalCheckpoint;
import io.roster.proto.storage.v1.JournalEntry;
import io.roster.proto.storage.v1.Record;
import io.roster.server.files.AtomicFiles;
import io.roster.server.files.FileSlices;
import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The changes since a snapshot; journal.proto describes the format. A compaction writes a new snapshot, and drops the
 * entries that this includes. A crash at any step leaves a snapshot together with the entries that continue it.
 *
 * <p>Thread: any that may wait for the disk, with one compaction at a time. This object's monitor guards the fields and
 * orders the appends. It is not held during a sync or while a snapshot is written, so appends wait for neither.
 */
public final class SnapshotJournal {
    private static final Logger log = LoggerFactory.getLogger(SnapshotJournal.class);

    static final int VERSION = 6;

    /** Keeps a small snapshot from being rewritten after every few changes. */
    private static final long MIN_COMPACTED_BYTES = 256 << 10;

    private final Path path;
    private final RecordFile snapshot;

    /** The length of the intact frames. The next append overwrites whatever follows them. */
    private long size;

    /** The file while it is open, positioned at {@link #size}. */
    private @Nullable FileChannel appending;

    private long snapshotBytes;

    /** Where the entries begin that the running compaction must keep. */
    private long keptFrom;

    /** Whether changes are missing. A run begins so, because its state can differ from what it has read. */
    private boolean hasGap = true;

    private boolean hasCompactionFailed;
    private boolean isForced = true;

    /** Collects the state for a snapshot. It may include some of the changes that are appended meanwhile. */
    @FunctionalInterface
    public interface Source {
        Iterator<Record> records() throws IOException;
    }

    public SnapshotJournal(Path path, RecordFile snapshot) {
        this.path = path;
        this.snapshot = snapshot;
    }

    public Path path() {
        return path;
    }

    /** Finds the entries that continue the snapshot, which must be intact. Later appends follow them. */
    public synchronized JournalEntries open() throws IOException {
        closeFile();
        JournalEntries entries = JournalEntries.find(path, snapshot.header());
        size = entries.end();
        snapshotBytes = Files.size(snapshot.path());
        return entries;
    }

    /** Appends entries, which then survive the end of the process. After a failure, a compaction is needed. */
    public synchronized void append(Iterator<JournalEntry> entries) throws IOException {
        appendKeepingOpen(entries);
        closeFile();
    }

    /** Like {@link #append}, but for frequent appends: the file stays open until the caller's next {@link #force}. */
    public synchronized void appendKeepingOpen(Iterator<JournalEntry> entries) throws IOException {
        if (hasCompactionFailed && size > 2 * compactedBytes()) {
            throw new IOException("the journal is full until a snapshot can be written");
        }
        write(entries);
    }

    private synchronized void write(Iterator<JournalEntry> entries) throws IOException {
        try {
            FileChannel file = openAtEnd();
            if (size == 0 && Files.exists(snapshot.path())) {
                write(file, checkpoint(snapshot.header(), 0));
            }
            while (entries.hasNext()) {
                write(file, entries.next());
            }
        } catch (IOException | RuntimeException | Error failure) {
            hasGap = true;
            closeFile();
            throw failure;
        }
    }

    private FileChannel openAtEnd() throws IOException {
        if (appending != null && path.toFile().length() == size) {
            return appending;
        }
        closeFile();
        appending = PrivateFiles.open(path);
        if (appending.size() < size) {
            // The file was deleted or truncated.
            size = 0;
            keptFrom = 0;
            hasGap = true;
        }
        return appending.truncate(size).position(size);
    }

    private synchronized void closeFile() {
        try {
            if (appending != null) {
                appending.close();
            }
        } catch (IOException failure) {
            // A network file system may report a failed write only now.
            log.debug("cannot close {}", path, failure);
            hasGap = true;
        } finally {
            appending = null;
        }
    }

    private void write(FileChannel file, JournalEntry entry) throws IOException {
        byte[] frame = JournalFrames.frame(entry);
        isForced = false;
        FileSlices.write(file, frame, 0, frame.length);
        size += frame.length;
    }

    private static JournalEntry checkpoint(ByteString snapshotHeader, long bytesBefore) {
        return JournalEntry.newBuilder()
                .setCheckpoint(JournalCheckpoint.newBuilder()
                        .setVersion(VERSION)
                        .setSnapshotHeader(snapshotHeader)
                        .setBytesBefore(bytesBefore))
                .build();
    }

    /** Makes the entries survive a power failure, and closes the file until the next append. */
    public void force() throws IOException {
        synchronized (this) {
            closeFile();
            if (isForced) {
                return;
            }
            isForced = true;
        }
        try (FileChannel file = PrivateFiles.open(path)) {
            file.force(false);
        } catch (IOException failure) {
            onGap();
            throw failure;
        }
    }

    /** Records that some changes were not appended, so that only a compaction can save them. */
    public synchronized void onGap() {
        hasGap = true;
    }

    /** Whether changes are missing, the journal has outgrown its snapshot, or that snapshot is gone. */
    public synchronized boolean needsCompaction() {
        return hasGap || size > compactedBytes() || snapshot.path().toFile().length() != snapshotBytes;
    }

    /** Whether both files are intact, and the snapshot alone has everything. Reads them. */
    public boolean isCompacted() {
        try {
            snapshot.check();
            JournalEntries entries = JournalEntries.find(path, snapshot.header());
            return entries.isEmpty() && entries.problem().isEmpty();
        } catch (IOException damaged) {
            log.warn("{} is damaged or missing, and is written again", snapshot.path());
            return false;
        }
    }

    private long compactedBytes() {
        return Math.max(MIN_COMPACTED_BYTES, snapshotBytes);
    }

    /** Replaces the snapshot, and drops the entries from before this call. */
    public void compact(Source source) throws IOException {
        synchronized (this) {
            keptFrom = size;
            hasGap = false;
        }
        try {
            snapshot.write(source.records(), header -> {
                synchronized (this) {
                    write(Iterators.singletonIterator(checkpoint(header, size - keptFrom)));
                }
                force();
            });
            dropCompacted();
            force();
            PrivateFiles.forceDirectoryOf(path);
        } catch (IOException | RuntimeException | Error failure) {
            synchronized (this) {
                hasGap = true;
                hasCompactionFailed = true;
            }
            throw failure;
        }
    }

    private synchronized void dropCompacted() throws IOException {
        closeFile();
        snapshotBytes = Files.size(snapshot.path());
        AtomicFiles.replace(path, path.resolveSibling(path.getFileName() + ".tmp"), draft -> {
            try (InputStream kept = Files.newInputStream(path);
                    FileChannel target = PrivateFiles.open(draft)) {
                kept.skipNBytes(keptFrom);
                kept.transferTo(Channels.newOutputStream(target));
            }
        });
        size -= keptFrom;
        isForced = false;
        hasCompactionFailed = false;
    }
}
