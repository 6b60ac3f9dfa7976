// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Maps;
import io.roster.server.files.Leftovers;
import io.roster.server.files.PrivateFiles;
import io.roster.server.outcome.RegistryException;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The contents of configurations, by their digests. They are in {@link ContentFiles}, and those that were used lately are
 * also in memory. The files are a cache of the Raft log and its snapshots: each read verifies its content, and lost or
 * damaged ones are rebuilt from the {@link Origin}. So they can be written later, all at once: otherwise each forced
 * write of the log would also have to write them. Thread: any that may wait for the disk, except for {@link #cached}
 * and {@link #executorFor}.
 */
public final class ContentStore implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ContentStore.class);

    static final long CACHE_BYTES = Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

    /** The memory of an entry of the cache with its digest, by estimate. */
    private static final int ENTRY_BYTES = 200;

    /** Larger contents would displace too many others. */
    private static final int MAX_CACHED_BYTES = 1 << 20;

    /** A search reads the whole log, so clients that retry must not start one each. */
    private static final long SEARCH_AGAIN_MS = 10_000;

    /** A new snapshot may replace the files that a search is reading. */
    private static final int SEARCH_ATTEMPTS = 2;

    private static final long WRITE_AFTER_MS = 500;

    /** If more bytes have no file yet, they are written at once. */
    private static final long MAX_UNWRITTEN_BYTES = CACHE_BYTES;

    /** One for each 256 MiB of heap: a thread needs up to three times the size of its content. */
    private static final int LARGE_READ_THREADS =
            (int) Math.max(1, Math.min(4, Runtime.getRuntime().maxMemory() >> 28));

    private static final int MAX_LARGE_READS = 10_000;
    private static final long RETRY_AFTER_MS = 1_000;

    private static final Purpose LARGE_READS =
            new Purpose("config-large", "reads", LARGE_READ_THREADS, MAX_LARGE_READS);

    /** Runs only timers, one for each store. */
    private static final Purpose WRITES = new Purpose("config-files", "writes of contents", 1, 0);

    private final Lane largeReads;
    private final Lane writes;

    /** Large contents until the next garbage collection, so that concurrent readers share one read of the file. */
    private final Cache<ContentDigest, byte[]> large =
            CacheBuilder.newBuilder().weakValues().build();

    private final ContentFiles files;

    /** The directories in which a file is looked for; only {@link #files} is written. */
    private final List<ContentFiles> readable;

    private final Origin origin;

    /** Held during a search. Not the monitor of this object, which applying the log may need meanwhile. */
    private final Object searching = new Object();

    /** The contents that the origin lacked lately. */
    private final Cache<ContentDigest, Boolean> lost = CacheBuilder.newBuilder()
            .expireAfterWrite(Duration.ofMillis(SEARCH_AGAIN_MS))
            .build();

    /** The contents without a file. */
    private final Map<ContentDigest, byte[]> unwritten = new ConcurrentHashMap<>();

    private final AtomicLong unwrittenBytes = new AtomicLong();

    /** Whether the lane will write the files. */
    private final AtomicBoolean isWritingPlanned = new AtomicBoolean();

    /** The contents that were used last. */
    private final Cache<ContentDigest, byte[]> cache = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(CACHE_BYTES)
            .weigher((ContentDigest digest, byte[] content) -> ENTRY_BYTES + content.length)
            .build();

    /** Has the contents that the files are copies of. */
    @FunctionalInterface
    public interface Origin {

        /** Passes on each content that can be read, one at a time. */
        void forEach(Consumer<byte[]> receiver) throws IOException;
    }

    /**
     * @param directory is created with the first content
     */
    public ContentStore(Path directory, Workers workers) {
        this(List.of(new ContentFiles(directory)), receiver -> {}, workers.open(LARGE_READS), workers.open(WRITES));
    }

    /** A store for work on files outside a running server, or one that stays empty. */
    public ContentStore(Path directory) {
        this(directory, new Workers());
    }

    /** @param readable the last one is written */
    private ContentStore(List<ContentFiles> readable, Origin origin, Lane largeReads, Lane writes) {
        this.largeReads = largeReads;
        this.writes = writes;
        this.files = readable.get(readable.size() - 1);
        this.readable = readable;
        this.origin = origin;
    }

    /** A store with the same files, which it can rebuild. */
    public ContentStore rebuiltFrom(Origin source) {
        return new ContentStore(readable, source, largeReads, writes);
    }

    /** A store that only reads the files of this one, and writes those that are missing to another directory. */
    public ContentStore writingTo(Path scratch) {
        return new ContentStore(List.of(files, new ContentFiles(scratch)), origin, largeReads, writes);
    }

    /**
     * Stores a content.
     *
     * @throws UncheckedIOException if the disk refuses it
     */
    public ContentDigest put(byte[] content) {
        ContentDigest digest = ContentDigest.of(content);
        if (!unwritten.containsKey(digest) && unwrittenBytes.get() + content.length > MAX_UNWRITTEN_BYTES) {
            // It must not wait among the others, or a repeated attempt would take it for stored.
            write(Map.of(digest, content));
        } else if (unwritten.putIfAbsent(digest, content) == null) {
            unwrittenBytes.addAndGet(content.length);
        }
        if (!unwritten.isEmpty() && isWritingPlanned.compareAndSet(false, true)) {
            writes.after(WRITE_AFTER_MS, this::writeLater);
        }
        cache(digest, content);
        return digest;
    }

    private void writeLater() {
        isWritingPlanned.set(false);
        try {
            close();
        } catch (UncheckedIOException failure) {
            // They stay in memory. The next content tries again, and is refused when there are too many.
            log.error("the contents of configurations cannot be written", failure);
        }
    }

    /** Writes all files. The store can still be used afterwards. */
    @Override
    public void close() {
        write(unwritten);
    }

    /** Deletes the directory that this store writes, and forgets the contents without a file. */
    public synchronized void discard() {
        unwritten.clear();
        unwrittenBytes.set(0);
        Leftovers.delete(files.directory());
    }

    /** One at a time, so that {@link #close} also waits for the files that another thread has begun. */
    private synchronized void write(Map<ContentDigest, byte[]> contents) {
        Map<ContentDigest, byte[]> due = Map.copyOf(contents);
        try {
            files.write(Maps.filterEntries(due, each -> !has(each.getKey(), each.getValue())));
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "the content of a configuration cannot be written to " + files.directory() + ": "
                            + PrivateFiles.problem(failure),
                    failure);
        }
        due.forEach((digest, content) -> {
            if (unwritten.remove(digest) != null) {
                unwrittenBytes.addAndGet(-content.length);
            }
        });
    }

    /**
     * Stores a content from a snapshot or a backup, if it is not there.
     *
     * @param sha256 its digest; empty if it is not known
     * @throws UncheckedIOException if the disk refuses it
     */
    public void restore(byte[] sha256, byte[] content) {
        if (sha256.length == 0 || !has(ContentDigest.ofSha256(content.length, sha256), content)) {
            put(content);
        }
    }

    private boolean has(ContentDigest digest, byte[] content) {
        return readable.stream().anyMatch(each -> each.has(digest, content));
    }

    private void cache(ContentDigest digest, byte[] content) {
        cacheOf(digest).put(digest, content);
    }

    private Cache<ContentDigest, byte[]> cacheOf(ContentDigest digest) {
        return isLarge(digest.length()) ? large : cache;
    }

    /** Whether contents of this size are read in turns; see {@link #executorFor}. */
    public static boolean isLarge(long bytes) {
        return bytes > MAX_CACHED_BYTES;
    }

    /**
     * Runs tasks that read and encode contents of this total size. Small ones run on the caller's thread. Large ones wait for
     * their turn, which bounds their memory; a full queue throws RESOURCE_EXHAUSTED.
     */
    public Executor executorFor(String caller, long bytes) {
        return isLarge(bytes) ? task -> readInTurn(caller, task) : Runnable::run;
    }

    private void readInTurn(String caller, Runnable task) {
        try {
            largeReads.of(caller).execute(task);
        } catch (RegistryException rejection) {
            throw rejection.retryAfter(RETRY_AFTER_MS);
        }
    }

    /** A content if it is in memory, or null. Does not wait for the disk. */
    public byte @Nullable [] cached(ContentDigest digest) {
        byte[] waiting = unwritten.get(digest);
        return waiting == null ? cacheOf(digest).getIfPresent(digest) : waiting;
    }

    /**
     * Reads a content.
     *
     * @throws IOException if neither its file nor the origin has it
     */
    public byte[] read(ContentDigest digest) throws IOException {
        byte[] cached = cached(digest);
        if (cached != null) {
            return cached;
        }
        byte[] content = verified(digest);
        if (content == null) {
            content = repair(digest);
        }
        cache(digest, content);
        return content;
    }

    private byte @Nullable [] verified(ContentDigest digest) {
        for (ContentFiles each : readable) {
            byte[] content = each.read(digest);
            if (content != null) {
                return content;
            }
        }
        return null;
    }

    private byte[] repair(ContentDigest digest) throws IOException {
        Path file = readable.get(0).fileOf(digest);
        synchronized (searching) {
            // The search of another thread may have rebuilt it.
            byte[] content = verified(digest);
            if (content == null && lost.getIfPresent(digest) == null) {
                log.warn("{} is damaged or missing; reading its content from the Raft log", file);
                for (int attempt = 0; content == null && attempt < SEARCH_ATTEMPTS; attempt++) {
                    content = rebuildAll(digest);
                }
                if (content == null) {
                    lost.put(digest, true);
                }
            }
            if (content == null) {
                throw new IOException(
                        file + " is damaged or missing, and so is its content in the Raft log. In a cluster,"
                                + " restart this member. Otherwise publish the same content again, or restore a backup");
            }
            return content;
        }
    }

    /** Rebuilds all bad files in one pass, as there may be many. Returns one content, even if the disk rejects it. */
    private byte @Nullable [] rebuildAll(ContentDigest wanted) {
        AtomicReference<byte[]> found = new AtomicReference<>();
        AtomicBoolean isWritable = new AtomicBoolean(true);
        try {
            origin.forEach(content -> {
                ContentDigest digest = ContentDigest.of(content);
                if (digest.equals(wanted)) {
                    found.set(content);
                }
                try {
                    if (isWritable.get() && !has(digest, content)) {
                        files.write(Map.of(digest, content));
                    }
                } catch (IOException failure) {
                    isWritable.set(false);
                    log.warn("{} cannot be repaired: {}", files.directory(), PrivateFiles.problem(failure));
                }
            });
        } catch (IOException failure) {
            log.warn("the Raft log cannot be searched for contents: {}", PrivateFiles.problem(failure));
        }
        return found.get();
    }

    /** Whether all these contents have files. Those are verified when they are read. */
    boolean hasAll(Stream<ContentDigest> digests) {
        List<Predicate<ContentDigest>> listings =
                readable.stream().map(ContentFiles::listing).toList();
        return digests.allMatch(
                digest -> unwritten.containsKey(digest) || listings.stream().anyMatch(listed -> listed.test(digest)));
    }

    /** The contents that were written some time ago. */
    public OldContents old() {
        return files.old();
    }

    /** All contents that were written, for a disk that cannot wait until they are {@link #old}. */
    public OldContents all() {
        return files.all();
    }

    /** The size of the contents that still need room on the disk. */
    public long unwrittenBytes() {
        return unwrittenBytes.get();
    }

    /** Removes contents. {@link #compact} frees the space of the small ones. */
    void remove(OldContents unused) {
        files.remove(unused);
    }

    /** Frees the space of removed contents. It may rewrite all small contents, so hold no lock. */
    public void compact() {
        files.compact();
    }
}
