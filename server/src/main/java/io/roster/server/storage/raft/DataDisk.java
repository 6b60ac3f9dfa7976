// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import com.google.common.collect.Iterators;
import io.roster.proto.storage.v1.Record;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Measures the disk of a data directory. Its capacity is the free space together with the files of the durable data
 * and the backups of upgrades, so only other files change it. They do not change its size. One thread at a time measures;
 * any thread reads the results.
 */
final class DataDisk {

    /**
     * At the peak, the data is in the cache, in a snapshot and in the next one. The log and the unused contents add half
     * a copy each, and go on growing while a snapshot is written.
     */
    private static final int PEAK_COPIES = 5;

    /** Without those two. */
    private static final int MIN_COPIES = 3;

    private static final long MIN_RESERVE = 4L << 20;
    private static final long MAX_RESERVE = 32L << 20;

    /** With this much space beyond twice the peak, the files of the data need not be counted. */
    private static final long AMPLE_BYTES = 4L << 30;

    /** A smaller change is not worth another measurement. */
    private static final long STEP_BYTES = 1L << 20;

    /** Counting the files takes at most one part in this many of the time. */
    private static final int COUNTING_PARTS = 50;

    /** What {@link UpgradeBackup} and the saved state leave in the data directory. */
    private static final List<String> UPGRADE_BACKUPS =
            List.of(UpgradeBackup.BACKUP, UpgradeBackup.PREVIOUS, "registry.before-upgrade");

    private final Path data;
    private final LongSupplier total;
    private final LongSupplier free;

    /** The highest total so far. A ZFS dataset reports a lower one while other datasets of its pool grow. */
    private volatile long size;

    private volatile long capacity;

    private long countedAtFree = -STEP_BYTES;
    private long nextCountNs = System.nanoTime();

    DataDisk(Path data) {
        this(data, () -> data.toFile().getTotalSpace(), () -> freeIn(data));
    }

    DataDisk(Path data, LongSupplier total, LongSupplier free) {
        this.data = data;
        this.total = total;
        this.free = free;
    }

    /** A directory that does not exist yet is not full. */
    private static long freeIn(Path directory) {
        long bytes = directory.toFile().getUsableSpace();
        return bytes == 0 && directory.toFile().getTotalSpace() == 0 ? Long.MAX_VALUE / 2 : bytes;
    }

    Path directory() {
        return data;
    }

    /** 0 before the first measurement. */
    long capacity() {
        return capacity;
    }

    DiskCapacity capacities() {
        // Some file systems report no size.
        return new DiskCapacity(capacity(), size == 0 ? DiskCapacity.UNKNOWN.size() : size);
    }

    private long ownBytes() {
        return sizeOf(DurableStore.directoryIn(data).toFile())
                + sizeOf(data.resolve(DurableStore.CONTENTS).toFile())
                + UPGRADE_BACKUPS.stream()
                        .mapToLong(name -> sizeOf(data.resolve(name).toFile()))
                        .sum();
    }

    /** Updates the size and the capacity, and returns the free space. */
    long measure(long dataBytes) {
        long highest = size;
        size = Math.max(highest, total.getAsLong());
        long before = free.getAsLong();
        long startNs = System.nanoTime();
        if (before > AMPLE_BYTES + 2 * dataBytes * PEAK_COPIES) {
            capacity = before;
            countedAtFree = -STEP_BYTES;
        } else if (Math.abs(before - countedAtFree) >= STEP_BYTES && startNs - nextCountNs >= 0) {
            long own = ownBytes();
            // A file that is written or deleted meanwhile must not make the disk look smaller.
            capacity = own + Math.max(before, free.getAsLong());
            countedAtFree = before;
            nextCountNs = startNs + COUNTING_PARTS * (System.nanoTime() - startNs);
        } else {
            capacity = Math.max(capacity(), before);
        }
        return before;
    }

    /** The length of a file, or of all files in a directory. One that vanishes counts as empty. */
    static long sizeOf(File file) {
        File[] children = file.listFiles();
        if (children == null) {
            return file.length();
        }
        long bytes = 0;
        for (File child : children) {
            bytes += sizeOf(child);
        }
        return bytes;
    }

    /** The space that publishes leave for drains, revocations and deletions. */
    static long reserve(long capacity) {
        return Math.max(MIN_RESERVE, Math.min(MAX_RESERVE, capacity / 8));
    }

    /** How much data a disk holds without making publishes wait. */
    static long softLimit(long capacity) {
        return (capacity - reserve(capacity)) / PEAK_COPIES;
    }

    /** How much data it holds at all. */
    static long hardLimit(long capacity) {
        return (capacity - reserve(capacity)) / MIN_COPIES;
    }

    /** The same records, but they fail before their file has filled the disk, which would stop the log too. */
    static Iterator<Record> leavingRoom(Path file, Iterator<Record> records) {
        AtomicLong unchecked = new AtomicLong();
        return Iterators.transform(records, record -> {
            if (unchecked.addAndGet(record.getSerializedSize()) >= STEP_BYTES) {
                unchecked.set(0);
                if (freeIn(file.resolveSibling(".")) < MIN_RESERVE + record.getSerializedSize()) {
                    String problem = "the disk has no room for " + file;
                    throw new UncheckedIOException(problem, new IOException(problem));
                }
            }
            return record;
        });
    }
}
