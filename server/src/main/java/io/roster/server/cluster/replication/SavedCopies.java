// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import com.google.common.collect.Iterators;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.storage.v1.JournalEntry;
import io.roster.proto.storage.v1.Record;
import io.roster.server.client.RemoteClients;
import io.roster.server.core.state.ChangedInstances;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.UnsavedInstances;
import io.roster.server.loop.Threads;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.ReplacedInstances;
import io.roster.server.storage.format.SnapshotJournal;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code registry.others} and its journal: the registrations of the other members, for a start without them. The content of each record is a
 * message of a {@link MemberCopy}. The time of the file says until when this server has run. Thread: any; it writes on a lane.
 */
public final class SavedCopies implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(SavedCopies.class);

    private static final long CHECK_MS = 1_000;

    /** The pause between compactions is this many times as long as the last one: the file is needed only if no other member runs. */
    private static final int PAUSE_FACTOR = 100;

    private static final long MAX_PAUSE_MS = 30_000;

    /** The copy of a lost member gets older without a change. Its age is saved in steps of this length. */
    private static final long AGE_STEP_MS = 30_000;

    private static final long COLLECT_MS = 10_000;

    /** Runs only its timer. */
    private static final Purpose WRITES = new Purpose("saved-replicas", "writes of the replicas", 1, 0);

    private final RecordFile file;
    private final SnapshotJournal journal;
    private final Registry registry;
    private final Supplier<List<MemberCopy>> copies;
    private final Lane lane;

    /** The copies of the last save. Guarded by this, like the fields below. */
    private List<MemberCopy> written = List.of();

    private long writtenChanges = -1;
    private long nextWriteNs = System.nanoTime();
    private boolean isRunning;
    private boolean hasFailed;

    private record Runs(FormerClaims head, List<RemoteClients> live, List<RemoteClients> held) {}

    public SavedCopies(Path data, Registry registry, Supplier<List<MemberCopy>> copies, Workers workers) {
        this.file = new RecordFile(data.resolve("registry.others"));
        this.journal = new SnapshotJournal(data.resolve("registry.others.journal"), file);
        this.registry = registry;
        this.copies = copies;
        this.lane = workers.open(WRITES);
    }

    /** How long ago this server has run; very long if that is not known. */
    public long ageMs() {
        return Math.abs(System.currentTimeMillis() - file.path().toFile().lastModified());
    }

    /** The saved copies by their members; none if the file is missing or unusable. */
    public Map<String, List<FormerClaims>> read() {
        if (!Files.exists(file.path())) {
            return Map.of();
        }
        try {
            file.check();
            SavedCopiesReader reader = new SavedCopiesReader(ageMs());
            journal.open().readNewestFirst(reader::onEntry);
            file.read(reader::onRecord);
            return reader.copies();
        } catch (IOException | IllegalArgumentException unusable) {
            log.warn("warm start: {} cannot be used: {}", file.path(), unusable.getMessage());
            return Map.of();
        }
    }

    /** Saves the copies from now on. */
    public void start() {
        track();
        lane.every(CHECK_MS, () -> save(false));
    }

    synchronized void track() {
        isRunning = true;
        var unused = UnsavedInstances.collect(registry, UnsavedInstances.Kind.REPLICAS, none -> {});
    }

    synchronized void save(boolean isLast) {
        if (!isRunning) {
            return;
        }
        isRunning = !isLast;
        List<MemberCopy> present = copies.get();
        if (present.isEmpty() && written.isEmpty()) {
            return;
        }
        try {
            boolean isDue = isLast || System.nanoTime() - nextWriteNs >= 0;
            // An entry cannot add or drop a whole copy, so a change of the runs needs a snapshot.
            if (hasFailed ? isDue : !runsOf(present).equals(runsOf(written))) {
                compact(present);
            } else if (!hasFailed) {
                append(present);
                if (isDue && journal.needsCompaction()) {
                    compact(present);
                }
                Files.setLastModifiedTime(file.path(), FileTime.fromMillis(System.currentTimeMillis()));
            }
        } catch (IOException | RuntimeException failure) {
            if (!hasFailed) {
                log.warn("{} cannot be written: {}", file.path(), failure.toString());
            }
            hasFailed = true;
        }
        written = present;
    }

    private static List<Runs> runsOf(List<MemberCopy> copies) {
        return copies.stream()
                .map(copy -> new Runs(copy.head().toBuilder().clearAgeMs().build(), copy.runs(), copy.held()))
                .toList();
    }

    private static List<Long> agesOf(List<MemberCopy> copies) {
        return copies.stream()
                .map(copy -> (copy.head().getAgeMs() + AGE_STEP_MS - 1) / AGE_STEP_MS)
                .toList();
    }

    private void append(List<MemberCopy> present) throws IOException {
        Queue<List<ChangedInstances>> slices = new ConcurrentLinkedQueue<>();
        long changes = registry.changes();
        if (changes != writtenChanges) {
            writtenChanges = changes;
            var collected = UnsavedInstances.collect(registry, UnsavedInstances.Kind.REPLICAS, slices::add);
            if (!Threads.await(collected, COLLECT_MS, "collecting the changes")) {
                journal.onGap();
            }
        }
        if (!agesOf(present).equals(agesOf(written))) {
            slices.add(List.of());
        }
        if (!slices.isEmpty()) {
            journal.append(Iterators.transform(slices.iterator(), slice -> entry(slice, present)));
        }
    }

    private static JournalEntry entry(List<ChangedInstances> changes, List<MemberCopy> present) {
        List<Registration> claims = changes.stream()
                .flatMap(change -> change.present().claims().stream())
                .toList();
        JournalEntry.Builder entry = ReplacedInstances.entry(changes);
        records(present, copy -> copy.messages(claims)).forEachRemaining(entry::addRecords);
        return entry.build();
    }

    private static Iterator<Record> records(
            List<MemberCopy> present, Function<MemberCopy, Iterator<FormerClaims>> messages) {
        return Iterators.transform(
                Iterators.concat(present.stream().map(messages).iterator()),
                part -> Record.newBuilder().setContent(part.toByteString()).build());
    }

    private void compact(List<MemberCopy> present) throws IOException {
        long startNs = System.nanoTime();
        try {
            journal.compact(() -> records(present, MemberCopy::messages));
            hasFailed = false;
        } finally {
            long nowNs = System.nanoTime();
            nextWriteNs =
                    nowNs + Math.min(PAUSE_FACTOR * (nowNs - startNs), TimeUnit.MILLISECONDS.toNanos(MAX_PAUSE_MS));
        }
    }

    /** Saves the copies a last time. */
    @Override
    public synchronized void close() {
        // This interrupts no write, because a write holds the lock.
        lane.close();
        save(true);
    }
}
