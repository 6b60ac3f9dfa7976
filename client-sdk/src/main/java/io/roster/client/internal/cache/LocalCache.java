// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.cache;

import com.google.protobuf.MessageLite;
import io.roster.client.InstanceList;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Call;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what a client has received on disk, and recent lookups in memory. The loop calls it and never waits: one thread
 * does all file operations, in the order of the calls. A failed operation is only logged.
 */
public final class LocalCache {
    private static final Logger log = LoggerFactory.getLogger(LocalCache.class);

    /** A value that changes often is written once in this time. */
    private static final long WRITE_INTERVAL_MS = 1_000;

    private static final long CLOSE_TIMEOUT_MS = 5_000;

    /** Limits the memory of {@link #replaced}. Beyond it, {@link #revert} deletes the file. */
    private static final long MAX_REPLACED_BYTES = 16 << 20;

    @FunctionalInterface
    private interface FileOperation {
        void run(CacheDirectory files) throws IOException;
    }

    private final EventLoop loop;
    private final @Nullable CacheDirectory directory;
    private final String application;
    private final ThreadPoolExecutor disk = new ThreadPoolExecutor(
            0,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> {
                Thread thread = new Thread(task, "roster-cache");
                thread.setDaemon(true);
                return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    /** Loop only. It is used also without a directory, and denials apply to it as to the files. */
    private final RecentLists recentLists = new RecentLists();

    /** Loop only. The next write of each file; at most {@link CacheDirectory#MAX_FILES}. */
    private final Map<String, FileOperation> unwritten = new HashMap<>();

    /** Loop only. The subjects that were read from disk during this outage. */
    private final Set<String> loggedSubjects = new HashSet<>();

    /** Loop only. Whether a write runs or the interval after it, so that a slow disk builds no queue. */
    private boolean isWriting;

    /** Loop only. Whether a server has denied the client access, and none has accepted it since. */
    private boolean isDenied;

    /** Disk thread only. What files had before this client last changed them; null if nothing. */
    private final Map<String, @Nullable Saved<byte[]>> replaced = new HashMap<>();

    /** Disk thread only. Whether files that must not be used could not be deleted. */
    private boolean hasDeniedFiles;

    /** Disk thread only. */
    private boolean hasWarned;

    /**
     * @param directory only for these servers, this namespace and this user; null means no files
     */
    public LocalCache(EventLoop loop, @Nullable Path directory, String application) {
        this.loop = loop;
        this.directory = directory == null ? null : new CacheDirectory(directory);
        this.application = application;
    }

    public boolean isEnabled() {
        return directory != null;
    }

    /** Keeps a list in memory. Returns false if a newer one is known. */
    public boolean keepInMemory(CacheKey<?> key, long epoch, long revision, InstanceList list) {
        return recentLists.put(key, epoch, revision, list.cachedAt(Instant.now()));
    }

    /** The list in memory, marked stale; null if there is none. */
    public @Nullable InstanceList fromMemory(CacheKey<?> key) {
        return recentLists.get(key);
    }

    /** The list in memory, or else the given one. Both are marked stale. */
    public InstanceList fromMemoryOr(CacheKey<?> key, InstanceList other) {
        InstanceList kept = fromMemory(key);
        return kept == null ? other.cachedAt(Instant.now()) : kept;
    }

    /**
     * Saves a value soon.
     *
     * @param value is called on another thread, unless a later value replaces it
     */
    public <T extends MessageLite> void save(CacheKey<T> key, Supplier<T> value) {
        if (isEnabled()) {
            String name = key.fileName(application);
            write(name, files -> files.write(name, new Saved<>(value.get().toByteArray(), Instant.now())));
        }
    }

    /** Saves a value that the application may still reject; see {@link #revert}. */
    public <T extends MessageLite> void saveRevertibly(CacheKey<T> key, T value) {
        if (isEnabled()) {
            String name = key.fileName(application);
            write(name, files -> {
                byte[] bytes = value.toByteArray();
                Saved<byte[]> former = readOrNull(files, name);
                if (former == null || !Arrays.equals(former.value(), bytes)) {
                    remember(name, former);
                }
                files.write(name, new Saved<>(bytes, Instant.now()));
            });
        }
    }

    /** Deletes this application's value soon. */
    public void remove(CacheKey<?> key) {
        String name = key.fileName(application);
        write(name, files -> {
            replaced.remove(name);
            files.delete(name);
        });
    }

    /** Restores the former value if this client has replaced it by the given one. */
    public <T extends MessageLite> void revert(CacheKey<T> key, T value) {
        String name = key.fileName(application);
        flush();
        submit(files -> {
            Saved<byte[]> present = replaced.containsKey(name) ? files.read(name) : null;
            if (present != null && Arrays.equals(present.value(), value.toByteArray())) {
                files.delete(name);
                Saved<byte[]> former = replaced.remove(name);
                if (former != null) {
                    files.write(name, former);
                }
            }
        });
    }

    /**
     * Reads a value for a call that no server answers.
     *
     * @param onFound is called on the loop if there is a value and the call still waits
     * @param then is called on the loop afterwards, in any case
     */
    public <T extends MessageLite> void load(CacheKey<T> key, Call<?> call, Consumer<Saved<T>> onFound, Runnable then) {
        load(key, value -> true, call, onFound, then);
    }

    /** The same, but a value that fails a test on the disk thread is deleted instead. */
    public <T extends MessageLite> void load(
            CacheKey<T> key, Predicate<T> mayKeep, Call<?> call, Consumer<Saved<T>> onFound, Runnable then) {
        if (!isEnabled() || isDenied) {
            then.run();
            return;
        }
        flush();
        submit(files -> {
            try {
                Saved<byte[]> file = hasDeniedFiles ? null : files.read(key.fileName(application));
                if (file != null) {
                    Saved<T> saved = new Saved<>(key.parser().parseFrom(file.value()), file.at());
                    if (!mayKeep.test(saved.value())) {
                        files.delete(key.fileName(application));
                        return;
                    }
                    loop.execute(() -> {
                        if (!isDenied && !call.answer().isDone()) {
                            logUse(key, saved);
                            onFound.accept(saved);
                        }
                    });
                }
            } finally {
                loop.execute(then);
            }
        });
    }

    /** A server has denied access to a subject. */
    public void onDenied(CacheKey<?> key) {
        recentLists.removeSubject(key.subject());
        delete(key.filePrefix());
    }

    /** A server has denied the client access. */
    public void onDenied() {
        isDenied = true;
        recentLists.clear();
        delete("");
    }

    /** A server has accepted the client. */
    public void onAccepted() {
        isDenied = false;
        loggedSubjects.clear();
    }

    /** Starts the last writes. */
    public void close() {
        flush();
        disk.shutdown();
    }

    /** Waits for the last writes. Any thread but the loop. */
    public void awaitClosed() throws InterruptedException {
        if (!disk.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
            log.warn(
                    "the local cache may lack the latest changes: writing it took more than {} ms when the client closed",
                    CLOSE_TIMEOUT_MS);
        }
    }

    private void write(String name, FileOperation operation) {
        if (!isDenied && (unwritten.size() < CacheDirectory.MAX_FILES || unwritten.containsKey(name))) {
            unwritten.put(name, operation);
            if (!isWriting) {
                writeAndPause();
            }
        }
    }

    private void writeAndPause() {
        isWriting = !unwritten.isEmpty();
        if (isWriting) {
            flush();
            submit(files -> loop.schedule(WRITE_INTERVAL_MS, this::writeAndPause));
        }
    }

    private void flush() {
        unwritten.values().forEach(this::submit);
        unwritten.clear();
    }

    private @Nullable Saved<byte[]> readOrNull(CacheDirectory files, String name) {
        try {
            return files.read(name);
        } catch (IOException damaged) {
            warn(damaged);
            return null;
        }
    }

    private void remember(String name, @Nullable Saved<byte[]> former) {
        replaced.remove(name);
        long bytes = replaced.values().stream()
                .mapToLong(each -> each == null ? 0 : each.value().length)
                .sum();
        if (replaced.size() < CacheDirectory.MAX_FILES) {
            replaced.put(name, bytes < MAX_REPLACED_BYTES ? former : null);
        }
    }

    private void logUse(CacheKey<?> key, Saved<?> saved) {
        if (loggedSubjects.add(key.subject())) {
            log.warn(
                    "using {} from the local cache (saved {} s ago), because no server responds",
                    key.subject(),
                    Saved.age(saved.at()).toSeconds());
        }
    }

    private void delete(String prefix) {
        unwritten.keySet().removeIf(name -> name.startsWith(prefix));
        submit(files -> {
            try {
                replaced.keySet().removeIf(name -> name.startsWith(prefix));
                files.delete(prefix);
            } catch (IOException failure) {
                hasDeniedFiles = true;
                throw failure;
            }
        });
    }

    private void submit(FileOperation operation) {
        CacheDirectory files = directory;
        if (files != null) {
            disk.execute(() -> {
                try {
                    operation.run(files);
                } catch (IOException | UncheckedIOException failure) {
                    warn(failure);
                }
            });
        }
    }

    private void warn(Exception failure) {
        if (hasWarned) {
            log.debug("cannot use the local cache", failure);
        } else {
            hasWarned = true;
            log.warn(
                    "cannot use the local cache, so the application may fail to start while no server responds: {}",
                    failure.toString());
        }
    }
}
