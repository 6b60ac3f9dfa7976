// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import io.roster.proto.storage.v1.JournalEntry;
import io.roster.server.core.state.ChangedInstances;
import io.roster.server.storage.format.ReplacedInstances;
import io.roster.server.storage.format.SnapshotJournal;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes changed instances from the event loops, and appends them to the journal in the same order. Those that come during
 * a write are written together. Thread: any. This object's monitor guards the fields, and is never held during a write.
 */
final class JournalWriter {
    private static final Logger log = LoggerFactory.getLogger(JournalWriter.class);
    private static final Purpose WRITES = new Purpose("removals", "writes of removals", 1, 2);

    /** A write takes microseconds. After this time the disk hangs, and clients must not wait for it. */
    private static final long PATIENCE_MS = 500;

    /** The memory of the urgent changes that wait. Further ones are left to the next snapshot. */
    static final long MAX_URGENT_BYTES = 16 << 20;

    private final SnapshotJournal journal;
    private final Lane lane;

    /** Orders the writes. It is taken before this object's monitor. */
    private final Object writing = new Object();

    private List<List<ChangedInstances>> waiting = new ArrayList<>();
    private long urgentBytes;
    private boolean hasDropped;

    /** The urgent write that has not begun yet, or null. */
    private @Nullable CompletableFuture<?> next;

    JournalWriter(SnapshotJournal journal, Workers workers) {
        this.journal = journal;
        this.lane = workers.open(WRITES);
    }

    /** Adds changes for the next {@link #flush}. Does not block. The caller must flush before it collects more. */
    synchronized void add(List<ChangedInstances> changes) {
        waiting.add(changes);
    }

    /** Completes when the changes would survive the end of the process, or when the disk has failed. Does not block. */
    synchronized CompletableFuture<?> addUrgent(List<ChangedInstances> changes) {
        if (urgentBytes < MAX_URGENT_BYTES) {
            changes.forEach(change -> urgentBytes += change.bytes());
            waiting.add(changes);
        } else {
            hasDropped = true;
        }
        if (next == null) {
            next = lane.submit(this::flushUrgent).copy().completeOnTimeout(false, PATIENCE_MS, TimeUnit.MILLISECONDS);
        }
        return next;
    }

    private boolean flushUrgent() {
        synchronized (this) {
            next = null;
        }
        try {
            flush();
            return true;
        } catch (IOException failure) {
            // The journal now needs a compaction, which reports the problem if it lasts.
            log.debug("a removal was not written: {}", failure.getMessage());
            return false;
        }
    }

    /** Appends all changes that were added. Waits for the disk. */
    void flush() throws IOException {
        synchronized (writing) {
            List<List<ChangedInstances>> taken;
            boolean isWhole;
            synchronized (this) {
                taken = waiting;
                isWhole = !hasDropped;
                waiting = new ArrayList<>();
                urgentBytes = 0;
                hasDropped = false;
            }
            if (!taken.isEmpty()) {
                journal.appendKeepingOpen(Iterators.transform(taken.iterator(), JournalWriter::entry));
            }
            if (!isWhole) {
                journal.onGap();
            }
        }
    }

    private static JournalEntry entry(List<ChangedInstances> changes) {
        JournalEntry.Builder entry = ReplacedInstances.entry(changes);
        RecordWriter.records(Lists.transform(changes, ChangedInstances::present))
                .forEachRemaining(entry::addRecords);
        return entry.build();
    }
}
