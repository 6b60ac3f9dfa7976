// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.server.files.PrivateFiles;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The contents of configurations, each in a file that has its digest as its name. Contents that were used lately are also in
 * memory. The files are a copy of what the durable log and its snapshots contain: a lost or damaged one is written again at the
 * next start. So they can be written later, all at once: otherwise each forced write of the log would also have to write them.
 * Thread: any that may wait for the disk, except for {@link #cached} and {@link #executorFor}.
 */
public final class ContentStore implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ContentStore.class);

    private static final long CACHE_BYTES =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

    /** Larger contents would displace too many others. */
    private static final int MAX_CACHED_BYTES = 1 << 20;

    private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");
    private static final String BOOT_FILE = "boot";

    /** A content may be written some time before the command that needs it takes effect. */
    private static final long UNUSED_MS = TimeUnit.HOURS.toMillis(1);

    private static final long WRITE_AFTER_MS = 500;

    /** If more bytes have no file yet, they are written at once. */
    private static final long MAX_UNWRITTEN_BYTES = CACHE_BYTES;

    /** One for each 256 MiB of heap: a thread needs up to three times the size of its content. */
    private static final int LARGE_READ_THREADS =
            (int) Math.max(1, Math.min(4, Runtime.getRuntime().maxMemory() >> 28));

    private static final int MAX_LARGE_READS = 10_000;
    private static final long RETRY_AFTER_MS = 1_000;

    private final Executor largeReads =
            Threads.pool("roster-config-large", LARGE_READ_THREADS, MAX_LARGE_READS, (task, full) -> {
                throw RegistryException.exhausted("reads that wait", MAX_LARGE_READS, "try again later")
                        .retryAfter(RETRY_AFTER_MS);
            });

    /** Large contents until the next garbage collection, so that concurrent readers share one read of the file. */
    private final Cache<ContentDigest, byte[]> large =
            CacheBuilder.newBuilder().weakValues().build();

    private final Path directory;
    private boolean isOpen;

    /** The contents without a file. */
    private final Map<ContentDigest, byte[]> unwritten = new ConcurrentHashMap<>();

    private final AtomicLong unwrittenBytes = new AtomicLong();

    /** Whether a thread will write the files. */
    private final AtomicBoolean isWritingPlanned = new AtomicBoolean();

    /**
     * Whether the machine has not been started since the files were written: then they are complete. Otherwise each is compared
     * when its content is restored.
     */
    private boolean isTrusted;

    /** The contents that were used last. */
    private final Cache<ContentDigest, byte[]> cache = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(CACHE_BYTES)
            .weigher((ContentDigest digest, byte[] content) -> content.length)
            .build();

    /**
     * @param directory is created with the first content
     */
    public ContentStore(Path directory) {
        this.directory = directory;
    }

    private synchronized void open() throws IOException {
        if (isOpen) {
            return;
        }
        PrivateFiles.createDirectories(directory);
        Path boot = directory.resolve(BOOT_FILE);
        String present = Files.isReadable(BOOT) ? Files.readString(BOOT).strip() : "";
        isTrusted = !present.isEmpty()
                && Files.exists(boot)
                && Files.readString(boot).equals(present);
        PrivateFiles.write(boot, present.getBytes(StandardCharsets.US_ASCII));
        isOpen = true;
    }

    private Path file(ContentDigest digest) {
        return file(digest.sha256Text());
    }

    private Path file(String name) {
        return directory.resolve(name.substring(0, 2)).resolve(name);
    }

    /**
     * Stores a content.
     *
     * @throws UncheckedIOException if the disk refuses it
     */
    public ContentDigest put(byte[] content) {
        ContentDigest digest = ContentDigest.of(content);
        if (unwritten.putIfAbsent(digest, content) == null) {
            if (unwrittenBytes.addAndGet(content.length) > MAX_UNWRITTEN_BYTES) {
                write(digest, content);
            } else if (isWritingPlanned.compareAndSet(false, true)) {
                CompletableFuture.delayedExecutor(
                                WRITE_AFTER_MS, TimeUnit.MILLISECONDS, Threads.oneEach("roster-config-files"))
                        .execute(this::writeLater);
            }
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
        unwritten.forEach(this::write);
    }

    /** One at a time, so that {@link #close} also waits for the file that another thread has begun. */
    private synchronized void write(ContentDigest digest, byte[] content) {
        if (!unwritten.containsKey(digest)) {
            return;
        }
        try {
            open();
            Path file = file(digest);
            if (!has(file, content)) {
                Path next = file.resolveSibling(file.getFileName() + ".new");
                try {
                    PrivateFiles.write(next, content);
                } catch (NoSuchFileException firstOfItsDirectory) {
                    PrivateFiles.createDirectories(file.resolveSibling("."));
                    PrivateFiles.write(next, content);
                }
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("the content of a configuration cannot be written", failure);
        }
        if (unwritten.remove(digest) != null) {
            unwrittenBytes.addAndGet(-content.length);
        }
    }

    /**
     * Stores a content from a snapshot or a backup, if it is not there.
     *
     * @param sha256 its digest; empty if it is not known
     * @throws UncheckedIOException if the disk refuses it
     */
    public void restore(byte[] sha256, byte[] content) {
        try {
            open();
            if (sha256.length == 0 || !has(file(HexFormat.of().formatHex(sha256)), content)) {
                put(content);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("the content of a configuration cannot be restored", failure);
        }
    }

    private boolean has(Path file, byte[] content) throws IOException {
        // File.length needs one system call and returns 0 for a missing file.
        return file.toFile().length() == content.length
                && (isTrusted || Arrays.equals(Files.readAllBytes(file), content));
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
    public Executor executorFor(long bytes) {
        return isLarge(bytes) ? largeReads : Runnable::run;
    }

    /** A content if it is in memory, or null. Does not wait for the disk. */
    public byte @Nullable [] cached(ContentDigest digest) {
        byte[] waiting = unwritten.get(digest);
        return waiting == null ? cacheOf(digest).getIfPresent(digest) : waiting;
    }

    /**
     * Reads a content.
     *
     * @throws IOException if its file is missing or damaged
     */
    public byte[] read(ContentDigest digest) throws IOException {
        byte[] cached = cached(digest);
        if (cached != null) {
            return cached;
        }
        byte[] content = Files.readAllBytes(file(digest));
        if (!ContentDigest.of(content).equals(digest)) {
            throw new IOException(file(digest)
                    + " is damaged (expected: the SHA-256 in its name). Restart the server to restore it.");
        }
        cache(digest, content);
        return content;
    }

    /** Whether the files of all these contents are there and complete, as far as is known. */
    boolean hasAll(Stream<ContentDigest> digests) {
        try {
            open();
        } catch (IOException failure) {
            throw new UncheckedIOException("the contents of configurations cannot be read", failure);
        }
        if (!isTrusted) {
            return false;
        }
        Set<String> present = new HashSet<>();
        String[] parts = directory.toFile().list();
        for (String part : parts == null ? new String[0] : parts) {
            String[] names = directory.resolve(part).toFile().list();
            present.addAll(names == null ? List.of() : List.of(names));
        }
        return digests.allMatch(digest -> present.contains(digest.sha256Text()) || unwritten.containsKey(digest));
    }

    /** The names of the files that were written some time ago. */
    public Set<String> oldFiles() {
        if (!Files.isDirectory(directory)) {
            return Set.of();
        }
        long before = System.currentTimeMillis() - UNUSED_MS;
        try (Stream<Path> files = Files.find(
                directory,
                2,
                (file, attributes) -> attributes.isRegularFile()
                        && attributes.lastModifiedTime().toMillis() < before
                        && file.getFileName().toString().length() == 64)) {
            return files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        } catch (IOException | UncheckedIOException failure) {
            log.warn("the contents of configurations in {} cannot be listed: {}", directory, failure.getMessage());
            return Set.of();
        }
    }

    /** Removes files by their names. */
    void remove(Set<String> names) {
        for (String name : names) {
            try {
                Files.deleteIfExists(file(name));
            } catch (IOException failure) {
                log.warn("an unused content cannot be removed: {}", failure.getMessage());
            }
        }
    }
}
