// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import com.google.common.collect.Iterators;
import io.roster.proto.storage.v1.Record;
import io.roster.server.client.ClientManager;
import io.roster.server.client.EarlierState;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ServiceRecord;
import io.roster.server.files.PrivateFiles;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.Threads;
import io.roster.server.storage.raft.DurableCommands;
import io.roster.server.text.Loggers;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Saves the state of the registry to a file for the next start of the server: soon after a change, and when the
 * server stops. The event loops collect the state in slices; a lane encodes and writes it. If the
 * disk fails, only the warm start is lost.
 *
 * <p>Thread: any. {@link #restore} must be called before {@link #start}.
 */
public final class SnapshotStore implements AutoCloseable {

    private static final Logger log = Loggers.of(SnapshotStore.class);

    /** The shortest pause between two writes. */
    private static final long MIN_PAUSE_MS = 500;

    /** The pause is this many times as long as the last write, so a large state takes at most a tenth of the time. */
    private static final int PAUSE_FACTOR = 10;

    /** The shortest pause after a failed write. */
    private static final long FAILURE_PAUSE_MS = 5_000;

    /** If the loops need longer than this to collect the state, it is collected again after a pause. */
    private static final long COLLECT_MS = 30_000;

    private static final long LAST_WRITE_MS = 10_000;

    /** How much of the recent changes may be lost if the process is killed. */
    private static final long HISTORY_EVERY_MS = 300_000;

    private static final String REMEDY =
            "Clients register again by themselves; with --durable=false, set overrides and service settings again";

    /** The lane plans its own next task, so only a few wait. A dropped one is made up for by the next periodic save. */
    private static final Purpose WRITES = new Purpose("snapshot", "writes of the state", 1, 1_000);

    private final SnapshotFile file;

    /** Null if it cannot be written. */
    private final @Nullable RemovalFile removals;

    private final @Nullable RemovalWriter removalWriter;
    private final HistoryFile history;
    private final Registry registry;
    private final BooleanSupplier mayMissInstances;
    private final DurableCommands durable;
    private final Lane lane;

    /** The change count of the state in the file. Confined to the lane after the start. */
    private long writtenChanges = -1;

    /** Whether the file is noted as outdated. Confined like {@link #writtenChanges}. */
    private boolean isOutdated;

    private final WriteFailureLog failures;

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
        this.removals = openRemovals(directory);
        this.removalWriter = removals == null ? null : new RemovalWriter(removals, workers);
        this.history = new HistoryFile(directory, registry);
        this.registry = registry;
        this.mayMissInstances = mayMissInstances;
        this.durable = durable;
        this.isOutdated = file.isOutdated();
        this.failures = new WriteFailureLog(file.path(), SnapshotStore::nowMs);
        this.lane = workers.open(WRITES);
    }

    private static @Nullable RemovalFile openRemovals(Path directory) {
        try {
            return new RemovalFile(directory);
        } catch (IOException failure) {
            log.warn(
                    "warm start: if this server is killed, the instances that were removed last may return: {}",
                    failure.toString());
            return null;
        }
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
        WarmStart start = new WarmStart(registry, durable, clients, loop);
        if (known.isPresent()) {
            KnownRegistrations registrations = new KnownRegistrations(known.get(), start::restore);
            read(registrations::accept);
            registrations.finish();

            return start.finish() ? EarlierState.RESTORED : EarlierState.OUTDATED;
        }
        EarlierState read = read(start::restore);
        return !start.finish() && read == EarlierState.RESTORED ? EarlierState.OUTDATED : read;
    }

    /** Restores the registry of a server that saves nothing from what the other members have of its earlier run. */
    public static EarlierState restoreWithoutFile(
            Registry registry, DurableCommands durable, ClientManager clients, EventLoop loop, List<Record> known) {
        WarmStart start = new WarmStart(registry, durable, clients, loop);
        known.forEach(start::restore);
        return start.finish() ? EarlierState.RESTORED : EarlierState.OUTDATED;
    }

    /** Passes on the records of the file; returns whether instances can be missing in it. */
    private EarlierState read(Consumer<Record> records) {
        try {
            file.check();
        } catch (NoSuchFileException none) {
            if (history.exists()) {
                log.warn("warm start: {} is missing, so the server starts empty. {}", file.path(), REMEDY);
                return EarlierState.UNKNOWN;
            }
            log.info("warm start: {} does not exist yet", file.path());
            return isOutdated ? EarlierState.UNKNOWN : EarlierState.NONE;
        } catch (IOException unusable) {
            setAside(unusable, "empty");
            return EarlierState.UNKNOWN;
        }
        try {
            file.read(removals == null ? records : removals.without(records));
        } catch (IOException unusable) {
            setAside(unusable, "with the records before the error");
            return EarlierState.UNKNOWN;
        }
        return isOutdated || (removals != null && removals.count() > 0) ? EarlierState.OUTDATED : EarlierState.RESTORED;
    }

    private void setAside(Exception unusable, String with) {
        try {
            log.warn(
                    "warm start: {} cannot be used ({}); it was renamed to {}, and the server starts {}. {}",
                    file.path(),
                    unusable.getMessage(),
                    file.setAside(System.currentTimeMillis()),
                    with,
                    REMEDY);
        } catch (IOException failure) {
            log.warn(
                    "warm start: {} cannot be used ({}) and cannot be renamed ({}); the server starts {}. {}",
                    file.path(),
                    unusable.getMessage(),
                    failure.toString(),
                    with,
                    REMEDY);
        }
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Starts to save the state after each change. */
    public void start() {
        RemovalWriter removed = removalWriter;
        if (removed != null) {
            registry.shards().forEach(shard -> shard.loop().run(() -> shard.onSavedClaimEnded(removed::add)));
        }
        noteNextChange();
        saveAfter(MIN_PAUSE_MS);
        lane.every(HISTORY_EVERY_MS, history::save);
    }

    private void saveAfter(long pauseMs) {
        lane.after(pauseMs, () -> {
            long startMs = nowMs();
            boolean isSaved = saveIfChanged();
            saveAfter(pauseMs(nowMs() - startMs, isSaved));
        });
    }

    /** The pause after a write that took some time. */
    static long pauseMs(long writeMs, boolean isSaved) {
        return Math.max(isSaved ? MIN_PAUSE_MS : FAILURE_PAUSE_MS, PAUSE_FACTOR * writeMs);
    }

    /** Notes on the disk that the file is outdated as soon as the registry changes. */
    private void noteNextChange() {
        registry.onNextChange(() -> lane.offer(this::noteChange));
    }

    private void noteChange() {
        if (!isOutdated) {
            try {
                file.setOutdated(true);
                isOutdated = true;
            } catch (IOException failure) {
                failures.failed(failure);
            }
        }
    }

    private void noteIfComplete() throws IOException {
        if (isOutdated && !mayMissInstances.getAsBoolean()) {
            // In this order no change is missed.
            noteNextChange();
            if (registry.changes() == writtenChanges) {
                file.setOutdated(false);
                isOutdated = false;
            }
        }
    }

    /** Saves the state; returns false if this failed. */
    private boolean saveIfChanged() {
        long changes = registry.changes();
        try {

            if (changes != writtenChanges) {
                // Writing may take long; the lane could not note a change meanwhile.
                noteChange();
                long removed = removals == null ? 0 : removals.count();
                List<ServiceRecord> records = Threads.await(registry.records(), COLLECT_MS, "collecting the state");
                file.write(Iterators.concat(RecordWriter.records(records), durable.unsaved()));
                if (removals != null) {
                    removals.clear(removed);
                    removals.flush();
                }
                writtenChanges = changes;
                failures.succeeded();
            }
            noteIfComplete();
            return true;
        } catch (IOException | RuntimeException | Error failure) {
            // Not thrown again: the next save would not be planned.
            failures.failed(failure);
            return false;
        }
    }

    /** Also replaces a file that was damaged since it was written. */
    private boolean saveLast() {
        if (registry.changes() == writtenChanges) {
            try {
                file.check();
            } catch (IOException damaged) {
                log.warn("{} is damaged or missing, and is written again", file.path());
                writtenChanges = -1;
            }
        }
        return saveIfChanged();
    }

    private boolean saveHistory() {
        history.save();
        return true;
    }

    /** Why the state cannot be saved, or empty. Any thread. */
    public String problem() {
        return failures.problem();
    }

    /** Saves the state soon if it has changed. Returns at once. */
    public void save() {
        lane.offer(this::saveIfChanged);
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
        }
    }
}
