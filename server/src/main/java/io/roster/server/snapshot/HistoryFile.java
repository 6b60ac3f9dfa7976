// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.snapshot;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredChange;
import io.roster.proto.storage.v1.StoredHistory;
import io.roster.proto.storage.v1.StoredServiceName;
import io.roster.server.client.ClientInfo;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ChangeReason;
import io.roster.server.core.state.ListChange;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ServiceHistory;
import io.roster.server.storage.RecordFile;
import io.roster.server.storage.StoredMapper;
import io.roster.server.storage.UnusableRecordsException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
    private final Registry registry;
    private long writtenChanges = -1;

    HistoryFile(Path directory, Registry registry) {
        this.file = new RecordFile(directory.resolve(NAME));
        this.registry = registry;
    }

    void restore() {
        try {
            file.check();
            file.read(saved -> {
                if (saved.hasHistory()) {
                    registry.histories().restore(history(saved.getHistory()));
                }
            });
        } catch (NoSuchFileException none) {
            // The first start.
        } catch (IOException | UnusableRecordsException | IllegalArgumentException unusable) {
            log.warn("{} cannot be used ({}); earlier changes are not shown", file.path(), unusable.getMessage());
        }
    }

    /** Replaces the file if the registry has changed. */
    void save() {
        long changes = registry.changes();
        if (changes == writtenChanges) {
            return;
        }
        try {
            List<ServiceHistory> histories = registry.histories().all().get(COLLECT_MS, TimeUnit.MILLISECONDS);
            file.write(histories.stream()
                    .map(history ->
                            Record.newBuilder().setHistory(stored(history)).build())
                    .iterator());
            writtenChanges = changes;
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        } catch (IOException | ExecutionException | TimeoutException failure) {
            log.warn("the recent changes cannot be saved in {}: {}", file.path(), failure.toString());
        }
    }

    private static StoredHistory stored(ServiceHistory history) {
        ServiceName service = history.service();
        StoredHistory.Builder stored = StoredHistory.newBuilder()
                .setService(StoredServiceName.newBuilder()
                        .setNamespace(service.namespace())
                        .setGroup(service.group())
                        .setName(service.name()))
                .setKnownSinceMs(history.knownSinceMs());
        history.changes().forEach(change -> stored.addChanges(stored(change)));
        return stored.build();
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
        StoredServiceName service = stored.getService();
        return new ServiceHistory(
                new ServiceName(service.getNamespace(), service.getGroup(), service.getName()),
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
