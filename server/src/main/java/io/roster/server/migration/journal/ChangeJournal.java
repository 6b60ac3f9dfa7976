// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.journal;

import io.roster.proto.cluster.v1.ChangeSubject;
import io.roster.proto.cluster.v1.JournalState;
import io.roster.proto.cluster.v1.PendingChange;
import io.roster.proto.cluster.v1.SavedJournal;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.proto.storage.v1.StoredOverride;
import io.roster.proto.v1.HeldChange;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.files.PrivateFiles;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.storage.raft.DurableData;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.storage.raft.LogListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records, while a migration runs, the changes that the source registry may still lack. Only a command of the Raft log adds
 * an entry; a snapshot, a restored backup or missing data never does.
 *
 * <p>The journal is saved with its checkpoint: an index of the log and the digest of the data there. When the log is opened,
 * it must pass the checkpoint, and the commands after it are recorded again. Otherwise the log has another history, and all
 * entries are dropped. The journal is saved before a snapshot could skip the checkpoint, and before a change goes to the
 * source, so the source never has a change from beyond the saved checkpoint.
 *
 * <p>Thread: any but an event loop. Its monitor guards its state, and is held while a command is applied.
 */
public final class ChangeJournal implements LogListener {
    private static final Logger log = LoggerFactory.getLogger(ChangeJournal.class);

    /** The upper half of the request keys of the migration's own commands. So servers of all versions can apply them. */
    private static final long COPY_KEYS = 0x6d697272;

    /** About 200 kB, which each other server gets every second. */
    private static final int CHANGES_PER_SLICE = 2_000;

    /** Stands for the last index of the log until that has been read. */
    private static final long WHOLE_LOG = Long.MAX_VALUE;

    private final @Nullable JournalFile file;

    private final AtomicInteger lastCopy =
            new AtomicInteger(ThreadLocalRandom.current().nextInt());

    /** Taken before the monitor, so that commands do not wait for the disk. Guards the next two fields. */
    private final Object saving = new Object();

    private @Nullable JournalState saved;
    private long savedRecords;

    /** Empty while no migration runs. */
    private String planId = "";

    private Set<String> namespaces = Set.of();
    private final PendingChanges pending;
    private EarlierValues earlierValues = new EarlierValues(List.of());

    /** Counts the recorded edits. */
    private long records;

    private long generation;
    private long loadedGeneration;
    private int losses;

    /** What readers see, and what commands are applied to. They differ while the log is opened. */
    private DurableData shown;

    private DurableData target;

    /** The commands after {@code afterIndex} until {@code index} were recorded. */
    private long afterIndex;

    private long index;

    /** The log has not passed this checkpoint yet. */
    private @Nullable Checkpoint awaited;

    private boolean isOpening;

    /** The changes until here may have reached the source already, from an earlier run. */
    private long inheritedIndex;

    /** Another server has applied the log until here. */
    private long othersIndex;

    /** The changes until here were made while the migration was read-only. */
    private long readOnlyIndex;

    /** The changes until here were pending in a data directory that was copied. */
    private long copiedIndex;

    private record Checkpoint(long index, long digest) {
        /** No log passes it: recording begins when the log has been read. */
        static final Checkpoint END = new Checkpoint(Long.MAX_VALUE, 0);
    }

    /**
     * A subject and its pending changes at the same moment.
     *
     * @param changes by part
     */
    public record View(SubjectData data, Map<String, PendingChange> changes) {}

    /** @param path null if the server writes no files */
    ChangeJournal(@Nullable Path path, DurableData empty, Budget heap) {
        this.pending = new PendingChanges(heap);
        this.file = path == null ? null : new JournalFile(path);
        this.shown = empty;
        this.target = empty;
    }

    /**
     * Reads the journal of an earlier run, and follows the log of a store that has not opened it yet.
     *
     * @param directory the data directory; null if the server writes no files
     */
    public static ChangeJournal open(DurableStore store, @Nullable Path directory, Budget heap) {
        ChangeJournal journal =
                new ChangeJournal(directory == null ? null : directory.resolve("move.changes"), store.data(), heap);
        journal.load(directory != null && Files.isDirectory(DurableStore.directoryIn(directory)));
        store.listenToLog(journal);
        return journal;
    }

    /** Reads what an earlier run has saved. Called before the log is opened. */
    synchronized void load(boolean hasLog) {
        if (file == null || !Files.exists(file.path())) {
            return;
        }
        SavedJournal earlier;
        try {
            earlier = file.read();
            copiedIndex = file.isCopy(earlier) ? WHOLE_LOG : earlier.getState().getCopiedIndex();
        } catch (IOException unreadable) {
            log.error(
                    "{} is not used: {}. Repeat the changes that the source registry lacks, and see roster migrate held",
                    file.path(),
                    PrivateFiles.problem(unreadable));
            return;
        }
        JournalState state = earlier.getState();
        planId = state.getPlanId();
        namespaces = Set.copyOf(earlier.getNamespacesList());
        generation = earlier.getGeneration();
        loadedGeneration = generation;
        losses = earlier.getLosses();
        afterIndex = state.getAfterIndex();
        readOnlyIndex = state.getReadOnlyIndex();
        earlierValues = new EarlierValues(earlier.getEarlierValuesList());
        state.getChangesList().forEach(pending::put);
        awaited = state.getIndex() == 0 ? null : new Checkpoint(state.getIndex(), state.getDigest());
        isOpening = hasLog;
        if (!hasLog && awaited != null) {
            onLoss("the Raft log is missing", Long.MAX_VALUE);
            awaited = Checkpoint.END;
        }
    }

    @Override
    public synchronized void onOpening(DurableData next) {
        if (awaited == null && index > 0 && isRecording()) {
            awaited = new Checkpoint(index, target.digest());
        }
        target = next;
        index = 0;
        isOpening = true;
    }

    @Override
    public synchronized void onSnapshotRead(long snapshotIndex) {
        index = snapshotIndex;
        if (awaited == null) {
            dropUntil(index);
        } else if (snapshotIndex >= awaited.index() && target.digest() == awaited.digest()) {
            // The entries in between are those of Raft itself.
            awaited = null;
        }
    }

    @Override
    public synchronized void onOpened() {
        if (awaited != null) {
            if (!awaited.equals(Checkpoint.END)) {
                onLoss("the Raft log was replaced or has lost entries", Long.MAX_VALUE);
            }
            afterIndex = index;
        }
        awaited = null;
        isOpening = false;
        inheritedIndex = index;
        readOnlyIndex = readOnlyIndex == WHOLE_LOG ? index : readOnlyIndex;
        copiedIndex = copiedIndex == WHOLE_LOG ? index : copiedIndex;
        shown = target;
    }

    @Override
    public synchronized void onReplaced(DurableData next, long nextIndex) {
        shown = next;
        target = next;
        index = nextIndex;
        dropUntil(index);
    }

    private void onLoss(String reason, long untilIndex) {
        int count = pending.size();
        dropUntil(untilIndex);
        losses++;
        forgetPast();
        log.warn(
                "{}: the migration drops its pending changes ({}), and copies missing and older data from the"
                        + " source registry; see roster migrate held",
                reason,
                count - pending.size());
    }

    /** Indexes and the order of values mean nothing in another history or migration. */
    private void forgetPast() {
        earlierValues = new EarlierValues(List.of());
        readOnlyIndex = 0;
        copiedIndex = 0;
    }

    private void dropUntil(long untilIndex) {
        pending.removeIf(each -> each.getFirstIndex() <= untilIndex);
        afterIndex = untilIndex;
    }

    /** Lets a command take effect, and records what it has changed. */
    @Override
    public synchronized <T> T apply(long commandIndex, StoredCommand command, Supplier<T> effect) {
        if (!isRecording() || awaited != null) {
            T result = effect.get();
            index = commandIndex;
            if (awaited != null && awaited.index() == index && awaited.digest() == target.digest()) {
                awaited = null;
            }
            return result;
        }
        boolean isCopy = command.getRequestKey() >>> Integer.SIZE == COPY_KEYS;
        Map<ChangeSubject, SubjectData> before = ChangeSubjects.namedBy(command, target)
                .filter(this::isMigrated)
                .collect(Collectors.toMap(subject -> subject, subject -> SubjectData.of(target, subject)));
        T result = effect.get();
        index = commandIndex;
        Set<InstanceKey> registered = command.getRegister().getInstancesList().stream()
                .map(claim -> StoredMapper.key(claim.getKey()))
                .collect(Collectors.toSet());
        before.forEach((subject, former) -> {
            SubjectData next = SubjectData.of(target, subject);
            List<SubjectData.Edit> edits = next.editsSince(former, registered);
            edits.forEach(edit -> earlierValues.add(subject, edit));
            if (isCopy) {
                edits.forEach(edit -> pending.remove(subject, edit.part()));
                // The migration has kept the override, so the source must get its values.
                registered.forEach(key -> next.effectOfOverride(key).ifPresent(edit -> record(subject, edit)));
            } else {
                edits.forEach(edit -> record(subject, edit));
                if (command.hasSetOverride()) {
                    record(subject, confirmation(command.getSetOverride()));
                }
            }
        });
        return result;
    }

    private void record(ChangeSubject subject, SubjectData.Edit edit) {
        pending.record(subject, edit, index);
        records++;
    }

    /** Setting a field counts even if the override has that value already. */
    private static SubjectData.Edit confirmation(StoredOverride patch) {
        return new SubjectData.Edit(
                SubjectData.overridePart(StoredMapper.key(patch.getKey())),
                ValueFields.ABSENT,
                ValueFields.of(StoredMapper.override(patch)));
    }

    private boolean isRecording() {
        return !planId.isEmpty();
    }

    private boolean isMigrated(ChangeSubject subject) {
        return namespaces.isEmpty() || namespaces.contains(subject.getNamespace());
    }

    /** The request key of a command that copies a value from the source: it is no change made here, and ends a pending one. */
    public long newCopyKey() {
        return (COPY_KEYS << Integer.SIZE) | Integer.toUnsignedLong(lastCopy.incrementAndGet());
    }

    /**
     * Records for a migration from now on, unless it does so already.
     *
     * @param only the synchronized namespaces; empty for all
     */
    public synchronized void follow(String id, List<String> only) {
        if (!id.equals(planId)) {
            planId = id;
            namespaces = Set.copyOf(only);
            pending.clear();
            losses = 0;
            forgetPast();
            afterIndex = index;
            // What the log has already is no change, also if it is read later.
            awaited = isOpening || index == 0 ? Checkpoint.END : null;
        }
    }

    /** An operator has just started the migration, and so has chosen to give the present data to the source. */
    public synchronized void offerAll() {
        if (isOpening) {
            return;
        }
        awaited = null;
        afterIndex = -1;
        records++;
        ChangeSubjects.allIn(target).filter(this::isMigrated).forEach(subject -> {
            for (SubjectData.Edit edit : SubjectData.of(target, subject).editsSince(SubjectData.EMPTY, Set.of())) {
                pending.put(PendingChange.newBuilder()
                        .setSubject(subject)
                        .setPart(edit.part())
                        .setLastIndex(index)
                        .build());
            }
        });
    }

    /** Drops the changes of earlier runs if the file was older than the plan expects. */
    public void expectGeneration(long expected) {
        synchronized (saving) {
            saved = null;
            synchronized (this) {
                if (loadedGeneration < expected) {
                    onLoss(
                            (file == null ? "move.changes" : file.path()) + " is missing or older than move.plan",
                            isOpening ? Long.MAX_VALUE : inheritedIndex);
                    awaited = isOpening ? Checkpoint.END : awaited;
                    generation += expected;
                }
            }
        }
    }

    /** No migration runs. The next {@link #save} removes the file. */
    public synchronized void end() {
        planId = "";
        pending.clear();
        awaited = null;
    }

    /** Reads a subject. Throws UNAVAILABLE while this server's data is known to be old. */
    public synchronized View view(ChangeSubject subject) {
        checkCurrent();
        return new View(SubjectData.of(shown, subject), Map.copyOf(pending.of(subject)));
    }

    /** Throws UNAVAILABLE while this server's data is known to be old. */
    public synchronized void checkCurrent() {
        if ((isOpening && pending.size() > 0) || index < othersIndex) {
            throw RegistryException.unavailable("this server has not applied the whole Raft log yet");
        }
    }

    /** A change need not go to the source any more. If the value was changed again meanwhile, its entry stays. */
    @SuppressWarnings("ReferenceEquality") // Two commands in one entry of the log can leave equal entries.
    public synchronized void settle(PendingChange change) {
        if (pending.of(change.getSubject()).get(change.getPart()) == change) {
            pending.remove(change.getSubject(), change.getPart());
        }
    }

    /** Whether the source may have got a change without this run knowing it. */
    public synchronized boolean isInherited(PendingChange change) {
        return change.getLastIndex() <= inheritedIndex;
    }

    /** The migration begins to write to the source. Deletions that are pending now need an operator's decision. */
    public synchronized void onReadOnlyEnded() {
        readOnlyIndex = isOpening ? WHOLE_LOG : Math.max(readOnlyIndex, index);
        records++;
    }

    /** Why a pending deletion may not be meant for the source as it is now; null if it is. */
    public synchronized HeldChange.@Nullable Reason doubtAbout(PendingChange deletion) {
        if (deletion.getLastIndex() <= readOnlyIndex) {
            return HeldChange.Reason.REASON_DELETED_WHILE_READ_ONLY;
        }
        return deletion.getLastIndex() <= copiedIndex ? HeldChange.Reason.REASON_DELETED_IN_COPIED_DIRECTORY : null;
    }

    /** Whether a command has replaced this value of a part during the migration. */
    public synchronized boolean hadEarlier(ChangeSubject subject, String part, ValueFields value) {
        return earlierValues.contains(subject, part, value);
    }

    public synchronized boolean hasChanges(ChangeSubject subject) {
        return !pending.of(subject).isEmpty();
    }

    /** The subjects that have pending changes. */
    public synchronized List<ChangeSubject> subjects() {
        return pending.subjects();
    }

    /** Those of them that have changed since the last call. */
    public synchronized List<ChangeSubject> takeChanged() {
        return pending.takeChanged();
    }

    /** The index of the last command that it has seen. Throws as {@link #checkCurrent}. */
    public synchronized long index() {
        checkCurrent();
        return index;
    }

    /** How often this server has lost data during the migration. */
    public synchronized int losses() {
        return losses;
    }

    /** Grows each time the file is written. */
    public synchronized long generation() {
        return generation;
    }

    /** What the other servers of a cluster need for {@link #learn}; empty if there is nothing to rely on. */
    public synchronized JournalState report() {
        if (!isRecording() || isOpening || awaited != null) {
            return JournalState.getDefaultInstance();
        }
        int slices = 1 + pending.size() / CHANGES_PER_SLICE;
        int slice = ThreadLocalRandom.current().nextInt(slices);
        return state(pending.slice(slice, slices))
                .setSlice(slice)
                .setSlices(slices)
                .build();
    }

    private JournalState.Builder state(Stream<PendingChange> changes) {
        return JournalState.newBuilder()
                .setPlanId(planId)
                .setAfterIndex(afterIndex)
                .setReadOnlyIndex(readOnlyIndex)
                .setCopiedIndex(copiedIndex)
                .setIndex(index)
                .setDigest(target.digest())
                .addAllChanges(changes.toList());
    }

    /**
     * Takes the changes that this server has missed from the others, and drops those that one of them has settled. So any server
     * can take over a subject.
     */
    public synchronized void learn(List<JournalState> reports) {
        othersIndex = 0;
        if (!isRecording() || isOpening || awaited != null) {
            return;
        }
        List<JournalState> others =
                reports.stream().filter(each -> each.getPlanId().equals(planId)).toList();

        long digest = target.digest();
        for (JournalState other : others) {
            readOnlyIndex = Math.max(readOnlyIndex, other.getReadOnlyIndex());
            copiedIndex = Math.max(copiedIndex, other.getCopiedIndex());
            if (other.getDigest() != digest) {
                othersIndex = Math.max(othersIndex, other.getIndex());
            } else if (other.getAfterIndex() < afterIndex) {
                other.getChangesList().stream()
                        .filter(each -> each.getFirstIndex() <= afterIndex)
                        .forEach(pending::put);
                afterIndex = other.getSlices() == 1 ? other.getAfterIndex() : afterIndex;
                records++;
            }
        }
        // An entry of the log can have several commands, and the other server may be in the middle of it.
        others.forEach(
                other -> pending.removeSettledBy(other, other.getIndex() - (other.getDigest() == digest ? 0 : 1)));
    }

    /**
     * Must be called before a change goes to the source.
     *
     * @throws RegistryException UNAVAILABLE if the recorded changes cannot be saved
     */
    public void ensureSaved() {
        long needed;
        synchronized (this) {
            needed = records;
        }
        synchronized (saving) {
            try {
                if (savedRecords < needed) {
                    write();
                }
            } catch (IOException failure) {
                throw RegistryException.unavailable("move.changes cannot be saved: " + PrivateFiles.problem(failure));
            }
        }
    }

    @Override
    public void beforeSnapshot() {
        save();
    }

    /** Writes the file if it would change. */
    public void save() {
        synchronized (saving) {
            try {
                write();
            } catch (IOException failure) {
                log.error("move.changes cannot be saved: {}", PrivateFiles.problem(failure));
            }
        }
    }

    private void write() throws IOException {
        SavedJournal.Builder next;
        long written;
        synchronized (this) {
            if (file == null || awaited != null) {
                return;
            }
            written = records;
            next = !isRecording()
                    ? null
                    : SavedJournal.newBuilder()
                            .setGeneration(generation + 1)
                            .setLosses(losses)
                            .addAllEarlierValues(earlierValues.all())
                            .addAllNamespaces(namespaces)
                            .setState(state(pending.all()));
        }
        if (next == null) {
            file.delete();
            saved = null;
        } else if (!Objects.equals(next.getState(), saved)) {
            file.write(next);
            saved = next.getState();
            synchronized (this) {
                generation = next.getGeneration();
            }
        }
        savedRecords = written;
    }
}
