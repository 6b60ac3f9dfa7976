// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.server.config.ContentStore;
import io.roster.server.files.Leftovers;
import io.roster.server.files.PrivateFiles;
import io.roster.server.loop.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies durable data between data directories and backups, without a server. Used by one thread. */
public final class DurableFiles {

    private static final Logger log = LoggerFactory.getLogger(DurableFiles.class);

    private static final int BACKUP_ATTEMPTS = 20;
    private static final long RETRY_MS = 20;
    private static final String NEW = ".new-";

    private final CommandLog.Opener opener;
    private final Reader reader;
    private final Lock lock;
    private final LongSupplier wallClockMs;

    /** Reads a log that a server may be using. */
    @FunctionalInterface
    public interface Reader {

        /**
         * Passes on the content of a log.
         *
         * @param isDamageAccepted whether to stop at damage instead of failing
         */
        void read(Path directory, CommandLog.Applier applier, boolean isDamageAccepted) throws IOException;
    }

    /** Keeps servers from using a log. */
    @FunctionalInterface
    public interface Lock {

        /**
         * Takes a log until the result is closed.
         *
         * @throws IOException if a server uses it
         */
        Closeable take(Path directory) throws IOException;
    }

    public DurableFiles(CommandLog.Opener opener, Reader reader, Lock lock) {
        this(opener, reader, lock, System::currentTimeMillis);
    }

    public DurableFiles(CommandLog.Opener opener, Reader reader, Lock lock, LongSupplier wallClockMs) {
        this.wallClockMs = wallClockMs;
        this.opener = opener;
        this.reader = reader;
        this.lock = lock;
    }

    /**
     * Writes the durable data to a file. A server may use the data directory meanwhile; the backup then has everything that was
     * acknowledged before this call. The data directory is only read.
     *
     * @return a description of what was written
     * @throws IOException if the directory lacks its data or cannot be read; an existing file stays as it is then
     */
    public String backUp(Path data, Path file) throws IOException {
        Path directory = existing(data);
        ContentStore contents = LoggedContents.storeIn(data, reader).writingTo(Path.of(file + ".tmp-contents"));
        try {
            DurableState state = readWhileInUse(directory, contents);
            requireData(data, state);
            state.save(file.toAbsolutePath());
            return state.describe();
        } catch (UncheckedIOException failure) {
            throw checked(failure);
        } finally {
            contents.discard();
        }
    }

    /** Whether there is anything to back up: data of users in an undamaged log. */
    boolean hasData(Path data) {
        return UnusedLog.hasDataIn(DurableStore.directoryIn(data), reader);
    }

    /**
     * Rejects the log of a server that has lost its data, or has not received it yet. Its backup would replace a good one,
     * and after its recovery the other members would copy it.
     */
    private static void requireData(Path data, DurableState state) throws IOException {
        if (state.isUnused() && (state.members().getRevision() == 0 || EarlierData.isLostIn(data))) {
            throw new IOException(DurableStore.directoryIn(data) + " has no data that can be read, so nothing was"
                    + " written. Use the data directory of a member that has the data, or restore a backup");
        }
    }

    private static IOException checked(UncheckedIOException failure) {
        return new IOException(failure.getMessage(), failure);
    }

    /** The server may write to a file, rename it or remove it while it is read. Real damage is still there at the next attempt. */
    private DurableState readWhileInUse(Path directory, ContentStore contents) throws IOException {
        for (int attempt = 1; attempt < BACKUP_ATTEMPTS; attempt++) {
            try {
                return read(directory, contents, false);
            } catch (IOException changed) {
                log.debug("attempt {} to read {}: {}", attempt, directory, changed.getMessage());
                Threads.sleep(RETRY_MS, "reading the durable data");
            }
        }
        return read(directory, contents, false);
    }

    /**
     * Creates the durable data of a data directory from a backup.
     *
     * @return a description of what was restored
     * @throws IOException if the directory has durable data already, or if the backup is damaged
     */
    public String restore(Path file, Path data) throws IOException {
        Path directory = DurableStore.directoryIn(data);
        if (Files.exists(directory) && !UnusedLog.isIn(directory, reader)) {
            throw new IOException(directory + " already exists, so nothing was restored. Stop the server, move"
                    + " that directory aside and try again");
        }
        // Files from before the restore may be damaged, and only the backup has their contents.
        ContentStore contents =
                DurableStore.contentsIn(data).rebuiltFrom(receiver -> new LoggedContents(receiver).load(file));
        DurableState state = new DurableState(contents);
        Path next = next(directory);
        try {
            state.load(file);
            write(state, contents, next);
            UpgradeBackup.onRestored(next);
            if (Files.exists(directory)) {
                Closeable use = lock.take(directory);
                try (use) {
                    UnusedLog.discard(directory, reader);
                }
            }
            Files.move(next, directory);
            EarlierData.onRestored(data);
        } catch (UncheckedIOException failure) {
            throw checked(failure);
        } finally {
            Leftovers.delete(next);
        }
        PrivateFiles.forceDirectoryOf(directory);
        return state.describe();
    }

    /** A new log is written next to the directory that it will replace, so that an incomplete one is never used. */
    private static Path next(Path directory) {
        return directory.resolveSibling(directory.getFileName() + NEW + System.currentTimeMillis());
    }

    /**
     * Replaces damaged durable data by what can still be read. The damaged files are kept next to the new ones.
     *
     * @return a description of what was recovered
     * @throws IOException if a server uses the directory, it has no readable data, or the new files cannot be written;
     *     nothing was replaced then
     */
    public String recover(Path data) throws IOException {
        Path directory = existing(data);
        Path next = next(directory);
        Closeable use = lock.take(directory);
        try {
            Leftovers.delete(data, directory.getFileName() + NEW + "*");
            ContentStore contents = LoggedContents.storeIn(data, reader);
            DurableState state = read(directory, contents, true);
            requireData(data, state);
            write(state, contents, next);
            return state.describe() + "; the previous files are in " + replace(directory, next);
        } catch (UncheckedIOException failure) {
            throw checked(failure);
        } finally {
            Leftovers.delete(next);
            use.close();
        }
    }

    /** Renames the directory of a log that cannot be used, and returns its new path. */
    public static Path moveAside(Path directory) throws IOException {
        return Files.move(
                directory,
                directory.resolveSibling(directory.getFileName() + ".damaged-" + System.currentTimeMillis()));
    }

    /** Returns where the former files are. */
    private static Path replace(Path directory, Path written) throws IOException {
        UpgradeBackup.onRecovered(directory, written);
        Path aside = moveAside(directory);
        try {
            Files.move(written, directory);
        } catch (IOException notReplaced) {
            Files.move(aside, directory);
            throw notReplaced;
        }
        PrivateFiles.forceDirectoryOf(directory);
        return aside;
    }

    /** The directory of the Raft log, which must exist. */
    public static Path existing(Path data) throws IOException {
        Path directory = DurableStore.directoryIn(data);
        if (!Files.isDirectory(directory)) {
            throw new IOException(directory + " does not exist. Check that --data-dir names the data directory"
                    + " of a server that has durable data");
        }
        return directory;
    }

    private DurableState read(Path directory, ContentStore contents, boolean isDamageAccepted) throws IOException {
        DurableState state = new DurableState(contents);
        reader.read(directory, new StateApplier(state), isDamageAccepted);
        return state;
    }

    private void write(DurableState state, ContentStore contents, Path next) throws IOException {
        state.configs().beginHistory(wallClockMs.getAsLong());
        try (CommandLog log = opener.open(next, new StateApplier(new DurableState(contents)))) {
            for (Iterator<Record> records = state.records(); records.hasNext(); ) {
                Threads.await(
                        log.append(
                                CommandBytes.entry(StoredCommand.newBuilder().setRestore(renumbered(records.next())))),
                        "writing " + next);
            }
        } catch (IOException failure) {
            throw new IOException(next + " cannot be written: " + failure.getMessage(), failure);
        }
        PrivateFiles.write(next.resolve(CommandLog.REBUILT_FILE), new byte[0]);
        contents.close();
    }

    /** The revisions of accounts and roles are indexes of the log. A later change in the new log must not get the same one. */
    private static Record renumbered(Record record) {
        Record.Builder next = record.toBuilder();
        if (record.hasAccount()) {
            next.getAccountBuilder().setRevision(1);
        } else if (record.hasRole()) {
            next.getRoleBuilder().setRevision(1);
        }
        return next.build();
    }

    /** Applies a log to a state that no registry shows. */
    private record StateApplier(DurableState state) implements CommandLog.Applier {

        @Override
        public CompletableFuture<?> apply(long index, byte[] command) throws IOException {
            state.apply(CommandBytes.parse(command), index);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public long digest() {
            return state.digest();
        }

        @Override
        public CommandLog.Snapshot snapshot() {
            return state.snapshot();
        }

        @Override
        public void load(Path file) throws IOException {
            state.load(file);
        }
    }
}
