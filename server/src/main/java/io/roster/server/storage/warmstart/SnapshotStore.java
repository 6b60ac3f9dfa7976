// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import com.google.common.collect.Iterators;
import io.roster.proto.storage.v1.Record;
import io.roster.server.client.ClientManager;
import io.roster.server.client.EarlierState;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ServiceRecord;
import io.roster.server.core.state.UnsavedInstances;
import io.roster.server.files.PrivateFiles;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.Threads;
import io.roster.server.storage.format.SnapshotJournal;
import io.roster.server.storage.raft.DurableCommands;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the state of the registry for the next start of the server. Changed instances are appended to a journal twice a
 * second, and a snapshot is written when the journal has outgrown it. The event loops only collect the state, in slices.
 * If the disk fails, only the warm start is lost.
 *
 * <p>Thread: any. {@link #restore} must be called before {@link #start}. The mutable fields are confined to the lane.
 */
public final class SnapshotStore implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SnapshotStore.class);

    private static final long SAVE_MS = 500;

    /** If the loops need longer than this to collect the state, it is collected again after a pause. */
    private static final long COLLECT_MS = 30_000;

    private static final long LAST_WRITE_MS = 10_000;

    /** How much of the recent changes may be lost if the process is killed. */
    private static final long HISTORY_EVERY_MS = 300_000;

    /** Only a few tasks wait. A dropped one is made up for by the next periodic save. */
    private static final Purpose WRITES = new Purpose("journal", "writes of the journal", 1, 1_000);

    private final SnapshotFile file;
    private final SnapshotJournal journal;
    private final JournalWriter writer;
    private final Compactions compactions;
    private final HistoryFile history;
    private final Registry registry;
    private final BooleanSupplier mayMissInstances;
    private final DurableCommands durable;
    private final Lane lane;

    /** The registry's change count at the last save. */
    private long savedChanges = -1;

    /** See {@link DurableCommands#unsavedChanges}. */
    private long savedSettings;

    /** Whether the files are noted as outdated. */
    private boolean isOutdated;

    /**
     * @param directory the directory of the file; created if it does not exist
     * @param mayMissInstances whether the registry still waits for clients of the earlier run; its state is incomplete
     * @param durable has the settings and overrides
     * @throws IOException if the directory cannot be created
     */
    public SnapshotStore(
            Path directory,
            Registry registry,
            BooleanSupplier mayMissInstances,
            DurableCommands durable,
            Workers workers)
            throws IOException {
        PrivateFiles.createDirectories(directory);
        this.file = new SnapshotFile(directory);
        this.journal = file.journal();
        this.writer = new JournalWriter(journal, workers);
        this.compactions = new Compactions(file.path(), this::compact, workers);
        this.history = new HistoryFile(directory, registry);
        this.registry = registry;
        this.mayMissInstances = mayMissInstances;
        this.durable = durable;
        this.isOutdated = file.isOutdated();
        this.lane = workers.open(WRITES);
    }

    /**
     * Restores the registry from the file. An invalid file is renamed, and the server starts empty.
     *
     * @param loop the loop whose clock is used
     * @param known the instances that the other servers of the cluster have of the earlier run; empty if they know nothing.
     *     They replace those in the file.
     * @return whether instances can be missing
     */
    public EarlierState restore(ClientManager clients, EventLoop loop, Optional<List<Record>> known) {
        history.restore();
        SnapshotReader reader = new SnapshotReader(file, history.exists());
        WarmStart start = new WarmStart(registry, durable, clients, loop);
        if (known.isPresent()) {
            KnownRegistrations registrations = new KnownRegistrations(known.get(), start::restore);
            reader.read(registrations::accept);
            registrations.finish();

            return start.finish() ? EarlierState.RESTORED : EarlierState.OUTDATED;
        }
        EarlierState read = reader.read(start::restore);
        return !start.finish() && read == EarlierState.RESTORED ? EarlierState.OUTDATED : read;
    }

    /** Restores the registry of a server that saves nothing from what the other members have of its earlier run. */
    public static EarlierState restoreWithoutFile(
            Registry registry, DurableCommands durable, ClientManager clients, EventLoop loop, List<Record> known) {
        WarmStart start = new WarmStart(registry, durable, clients, loop);
        known.forEach(start::restore);
        return start.finish() ? EarlierState.RESTORED : EarlierState.OUTDATED;
    }

    /** Starts to save the state after each change. */
    public void start() {
        track();
        lane.every(SAVE_MS, this::saveChanges);
        lane.every(HISTORY_EVERY_MS, history::save);
    }

    /** Starts what does not wait for a timer: removals, replacements, and the note that the files are outdated. */
    void track() {
        registry.shards().forEach(shard -> shard.loop().run(() -> shard.onSavedClaimsEnded(writer::addUrgent)));
        var unused = UnsavedInstances.collect(registry, UnsavedInstances.Kind.OWN, writer::add);
        noteNextChange();
    }

    /** Notes on the disk that the files are outdated as soon as the registry changes. */
    private void noteNextChange() {
        registry.onNextChange(() -> lane.offer(() -> setOutdated(true)));
    }

    private void setOutdated(boolean isNowOutdated) {
        if (isOutdated != isNowOutdated) {
            try {
                file.setOutdated(isNowOutdated);
                isOutdated = isNowOutdated;
            } catch (IOException failure) {
                leaveToCompaction(failure);
            }
        }
    }

    /** A compaction saves what is missing, or reports the problem if the disk still fails. */
    private void leaveToCompaction(Throwable failure) {
        log.debug("changes were not saved", failure);
        journal.onGap();
    }

    private void saveChanges() {
        boolean hasChanged = appendChanges();
        if (compactions.isRunning()) {
            return;
        }
        if (journal.needsCompaction()) {
            setOutdated(true);
            compactions.startIfDue();
        } else if (!hasChanged) {
            // Only after a quiet period, because steady changes would otherwise sync the directory each time.
            noteIfComplete();
        }
    }

    /** Returns whether the registry had changed. */
    private boolean appendChanges() {
        long settings = durable.unsavedChanges();
        if (settings != savedSettings) {
            // These are only in the snapshot, which a downgrade reads without its journal.
            savedSettings = settings;
            journal.onGap();
        }
        long changes = registry.changes();
        if (changes == savedChanges) {
            return false;
        }
        savedChanges = changes;
        setOutdated(true);
        try {
            var collected = UnsavedInstances.collect(registry, UnsavedInstances.Kind.OWN, writer::add);
            if (!Threads.await(collected, COLLECT_MS, "collecting the changes")) {
                journal.onGap();
            }
            writer.flush();
            journal.force();
        } catch (IOException | RuntimeException | Error failure) {
            leaveToCompaction(failure);
        }
        return true;
    }

    private void noteIfComplete() {
        if (isOutdated && !mayMissInstances.getAsBoolean()) {
            // In this order no change is missed.
            noteNextChange();
            setOutdated(registry.changes() != savedChanges);
        }
    }

    private void compact() throws IOException {
        journal.compact(() -> {
            List<ServiceRecord> records = Threads.await(registry.records(), COLLECT_MS, "collecting the state");
            return Iterators.concat(RecordWriter.records(records), durable.unsaved());
        });
        Files.deleteIfExists(file.removals());
    }

    /** Leaves a snapshot that has everything, so that the next start need not replay the journal. */
    private boolean saveLast() throws InterruptedException, ExecutionException {
        appendChanges();
        compactions.await();
        if (journal.needsCompaction() || !journal.isCompacted()) {
            setOutdated(true);
            compactions.start();
            compactions.await();
        }
        if (!journal.needsCompaction()) {
            noteIfComplete();
        }
        return true;
    }

    private boolean saveHistory() {
        history.save();
        return true;
    }

    /** Why the state cannot be saved, or empty. Any thread. */
    public String problem() {
        return compactions.problem();
    }

    /** Saves the state soon if it has changed. Returns at once. */
    public void save() {
        lane.offer(this::saveChanges);
    }

    /** Does one periodic save, including a compaction that it starts. */
    CompletableFuture<?> saveOnce() {
        return lane.submit(() -> {
            saveChanges();
            compactions.await();
            return true;
        });
    }

    /** Saves the state a last time. The event loops must still run. */
    @Override
    public void close() {
        close(0);
    }

    /** The same with more time than usual, which millions of instances need. */
    public void close(long timeoutMs) {
        try {
            Threads.await(lane.submit(this::saveLast), Math.max(LAST_WRITE_MS, timeoutMs), "saving");
            Threads.await(lane.submit(this::saveHistory), LAST_WRITE_MS, "saving");
        } catch (IOException failure) {
            log.warn("cannot save the state at shutdown", failure);
        } finally {
            lane.close();
            compactions.close();
        }
    }
}
