// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.server.config.ConfigStore;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentStore;
import io.roster.server.files.PrivateFiles;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Reads stored contents for callers that are authorized already. A response must be encoded on the thread that delivers
 * its content: in the queue of another thread, any number of contents could pile up. Thread: any.
 */
public final class ContentReads {

    /** For contents that are not in memory. Many clients may ask at once, and a read that waits holds no content. */
    private static final Purpose DISK = new Purpose("config-reads", "reads", 2, 10_000);

    private final ConfigStore store;
    private final Lane disk;
    private final LongAdder reads = new LongAdder();

    public ContentReads(ConfigStore store, Workers workers) {
        this.store = store;
        this.disk = workers.open(DISK);
    }

    /** The content of a version. Fails with INTERNAL if its file is damaged. */
    public CompletableFuture<byte[]> content(Caller caller, ConfigVersion version) {
        countRead();
        byte[] cached = store.configs().contents().cached(version.digest());
        return cached != null
                ? CompletableFuture.completedFuture(cached)
                : disk.submit(caller.budgetName(), () -> read(version));
    }

    /** The same for a response that does not copy it on the heap. A large one is read in its turn. */
    public CompletableFuture<byte[]> contentInTurn(Caller caller, ConfigVersion version) {
        return inTurnIfLarge(caller, version, () -> content(caller, version));
    }

    /**
     * The content on the caller's thread, which waits for the disk.
     *
     * @throws RegistryException INTERNAL if the file is damaged
     */
    public byte[] read(ConfigVersion version) {
        try {
            return store.configs().contents().read(version.digest());
        } catch (IOException unreadable) {
            throw RegistryException.of(
                    RegistryException.Code.INTERNAL,
                    "the content of a configuration cannot be read: " + PrivateFiles.problem(unreadable));
        }
    }

    /** How many contents were read since the start. */
    public long count() {
        return reads.sum();
    }

    void countRead() {
        reads.increment();
    }

    <T> CompletableFuture<T> inTurnIfLarge(
            Caller caller, ConfigVersion version, Supplier<CompletableFuture<T>> source) {
        return ContentStore.isLarge(version.digest().length())
                ? inTurn(caller, version, source, new CompletableFuture<>())
                : source.get();
    }

    <T> CompletableFuture<T> inTurn(
            Caller caller, ConfigVersion version, Supplier<CompletableFuture<T>> source, CompletableFuture<T> content) {
        return content.completeAsync(
                () -> source.get().join(),
                store.configs()
                        .contents()
                        .executorFor(caller.budgetName(), version.digest().length()));
    }
}
