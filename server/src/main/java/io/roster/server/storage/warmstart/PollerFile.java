// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.proto.storage.v1.Record;
import io.roster.server.files.PrivateFiles;
import io.roster.server.push.ServiceDigests;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code registry.pollers}, which has the services that Nacos 1.x clients poll, and exists while there are
 * any. These clients can return much later than others after a restart, and the registry snapshot does not contain
 * subscriptions. Thread: any; it writes on a lane, and its lock guards its state.
 */
public final class PollerFile implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(PollerFile.class);

    private static final String NAME = "registry.pollers";

    private static final long CHECK_MS = 1_000;

    /** Runs only its timer. */
    private static final Purpose WRITES = new Purpose("pollers", "writes of registry.pollers", 1, 0);

    private final RecordFile file;
    private final Lane lane;

    private ServiceDigests saved;
    private boolean hasFailed;
    private boolean isClosed;

    public PollerFile(Path directory, Workers workers) {
        this.file = new RecordFile(directory.resolve(NAME));
        this.saved = read(file);
        this.lane = workers.open(WRITES);
    }

    /** The services in the file. If it is empty or damaged, these are all services. */
    public synchronized ServiceDigests saved() {
        return saved;
    }

    /** Keeps the file up to date from now on. */
    public void follow(Supplier<ServiceDigests> polled) {
        lane.every(CHECK_MS, () -> update(polled.get()));
    }

    private static ServiceDigests read(RecordFile file) {
        List<Record> records = new ArrayList<>();
        try {
            if (Files.size(file.path()) > 0) {
                file.check();
                file.read(records::add);
            }
        } catch (NoSuchFileException none) {
            return ServiceDigests.NONE;
        } catch (IOException failure) {
            log.warn(
                    "{} cannot be read, so all services count as polled by Nacos 1.x clients: {}",
                    file.path(),
                    PrivateFiles.problem(failure));
            return ServiceDigests.ALL;
        }
        return records.stream()
                .filter(Record::hasPolled)
                .map(each -> StoredMapper.digests(each.getPolled()))
                .findFirst()
                .orElse(ServiceDigests.ALL);
    }

    private synchronized void update(ServiceDigests polled) {
        if (isClosed || polled.equals(saved)) {
            return;
        }
        try {
            if (polled.equals(ServiceDigests.NONE)) {
                Files.deleteIfExists(file.path());
            } else {
                file.write(List.of(Record.newBuilder()
                                .setPolled(StoredMapper.digests(polled))
                                .build())
                        .iterator());
            }
            saved = polled;
            hasFailed = false;
        } catch (IOException failure) {
            if (!hasFailed) {
                log.warn("the next start may misjudge Nacos 1.x subscribers: {}", PrivateFiles.problem(failure));
            }
            hasFailed = true;
        }
    }

    @Override
    public synchronized void close() {
        // This interrupts no write, because a write holds the lock.
        lane.close();
        isClosed = true;
    }
}
