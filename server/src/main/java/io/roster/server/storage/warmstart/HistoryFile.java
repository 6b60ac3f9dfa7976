// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.proto.storage.v1.JournalEntry;
import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredChange;
import io.roster.proto.storage.v1.StoredHistory;
import io.roster.server.client.ClientInfo;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ChangeReason;
import io.roster.server.core.state.ListChange;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ServiceHistory;
import io.roster.server.loop.Threads;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.SnapshotJournal;
import io.roster.server.storage.format.StoredMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The recent changes of all services in the data directory, so that operators can look at the time before a restart. Nothing
 * depends on this file: if it cannot be used, the changes begin with the start of the server. Used by one thread at a time.
 */
final class HistoryFile {

    private static final Logger log = LoggerFactory.getLogger(HistoryFile.class);

    private static final String NAME = "registry.changes";

    /** The loops copy the changes in slices. */
    private static final long COLLECT_MS = 30_000;

    private final RecordFile file;
    private final SnapshotJournal journal;
    private final Registry registry;
    private long writtenChanges = -1;

    /** For each service, the batch of the newest change that is saved. */
    private Map<ServiceName, Position> written = Map.of();

    /** Revisions begin again with each run, so the time is needed too. */
    private record Position(long atMs, long revision) {
        Position(ListChange change) {
            this(change.atMs(), change.revision());
        }
    }

    HistoryFile(Path directory, Registry registry) {
        this.file = new RecordFile(directory.resolve(NAME));
        this.journal = new SnapshotJournal(directory.resolve(NAME + ".journal"), file);
        this.registry = registry;
    }

    /** Whether an earlier run has written the file. It has saved the registry before. */
    boolean exists() {
        return Files.exists(file.path());
    }

    void restore() {
        try {
            file.check();
            file.read(this::restore);
            journal.open().readOldestFirst(entry -> entry.getRecordsList().forEach(this::restore));
        } catch (NoSuchFileException none) {
            // The first start.
        } catch (IOException | IllegalArgumentException unusable) {
            log.warn("{} cannot be used ({}); earlier changes are not shown", file.path(), unusable.getMessage());
        }
    }

    private void restore(Record saved) {
        if (saved.hasHistory()) {
            registry.histories().restore(history(saved.getHistory()));
        }
    }

    /** Saves the changes since the previous call. */
    void save() {
        long changes = registry.changes();
        if (changes == writtenChanges) {
            return;
        }
        try {
            List<ServiceHistory> histories =
                    Threads.await(registry.histories().all(), COLLECT_MS, "collecting the changes");
            if (journal.needsCompaction()) {
                journal.compact(
                        () -> histories.stream().map(HistoryFile::stored).iterator());
            } else {
                journal.append(histories.stream()
                        .map(this::unsaved)
                        .filter(history -> !history.changes().isEmpty())
                        .map(history -> JournalEntry.newBuilder()
                                .addRecords(stored(history))
                                .build())
                        .iterator());
            }
            written = new HashMap<>();
            histories.forEach(history -> written.put(
                    history.service(), new Position(history.changes().get(0))));
            writtenChanges = changes;
        } catch (IOException failure) {
            log.warn("the recent changes cannot be saved in {}: {}", file.path(), failure.toString());
        }
    }

    private ServiceHistory unsaved(ServiceHistory history) {
        Position saved = written.get(history.service());
        return new ServiceHistory(
                history.service(),
                history.changes().stream()
                        .takeWhile(change -> !new Position(change).equals(saved))
                        .toList(),
                history.knownSinceMs());
    }

    private static Record stored(ServiceHistory history) {
        StoredHistory.Builder stored = StoredHistory.newBuilder()
                .setService(StoredMapper.name(history.service()))
                .setKnownSinceMs(history.knownSinceMs());
        history.changes().forEach(change -> stored.addChanges(stored(change)));
        return Record.newBuilder().setHistory(stored).build();
    }

    private static StoredChange stored(ListChange change) {
        StoredChange.Builder stored = StoredChange.newBuilder()
                .setAtMs(change.atMs())
                .setRevision(change.revision())
                .setKey(StoredMapper.key(change.key()))
                .setReason(change.reason().name())
                .setClientId(change.clientId());
        if (change.before() != null) {
            stored.setBefore(StoredMapper.claim(change.before(), 0, 0));
        }
        if (change.after() != null) {
            stored.setAfter(StoredMapper.claim(change.after(), 0, 0));
        }
        if (change.client() != null) {
            stored.setAddress(change.client().address()).setApp(change.client().app());
        }
        return stored.build();
    }

    private static ServiceHistory history(StoredHistory stored) {

        return new ServiceHistory(
                StoredMapper.name(stored.getService()),
                stored.getChangesList().stream().map(HistoryFile::change).toList(),
                stored.getKnownSinceMs());
    }

    private static ListChange change(StoredChange stored) {
        return new ListChange(
                stored.getAtMs(),
                stored.getRevision(),
                StoredMapper.key(stored.getKey()),
                stored.hasBefore() ? StoredMapper.instance(stored.getBefore()) : null,
                stored.hasAfter() ? StoredMapper.instance(stored.getAfter()) : null,
                StoredMapper.constant(ChangeReason.class, stored.getReason()),
                stored.getClientId(),
                new ClientInfo("", stored.getAddress(), stored.getApp(), "", Map.of(), 0),
                2 * stored.getSerializedSize());
    }
}
