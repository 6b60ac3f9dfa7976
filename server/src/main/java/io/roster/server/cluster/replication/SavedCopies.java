// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import com.google.common.collect.Iterators;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.storage.v1.Record;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.text.Loggers;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The file {@code registry.others}: the registrations of the other members, for a start without them. The content of each record is a
 * message of a {@link MemberCopy}. The time of the file says until when this server has run. Thread: any; it writes on a lane.
 */
public final class SavedCopies implements AutoCloseable {

    private static final Logger log = Loggers.of(SavedCopies.class);

    private static final long CHECK_MS = 1_000;

    /** The pause is this many times as long as the last write: the file is needed only if no other member runs. */
    private static final int PAUSE_FACTOR = 100;

    private static final long MAX_PAUSE_MS = 30_000;

    /** Runs only its timer. */
    private static final Purpose WRITES = new Purpose("saved-replicas", "writes of the replicas", 1, 0);

    private final RecordFile file;
    private final Supplier<List<MemberCopy>> copies;
    private final Lane lane;

    /** What the file has. Guarded by this, like the fields below. */
    private List<Long> written = List.of();

    private long nextWriteNs = System.nanoTime();
    private boolean isRunning;
    private boolean hasFailed;

    public SavedCopies(Path data, Supplier<List<MemberCopy>> copies, Workers workers) {
        this.file = new RecordFile(data.resolve("registry.others"));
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
            List<Record> records = new ArrayList<>();
            file.check();
            file.read(records::add);
            Map<String, List<FormerClaims>> all = new HashMap<>();
            List<FormerClaims> parts = new ArrayList<>();
            for (Record record : records) {
                FormerClaims part = FormerClaims.parseFrom(record.getContent());
                if (part.getKnown()) {
                    part = part.toBuilder().setAgeMs(part.getAgeMs() + ageMs()).build();
                    parts = new ArrayList<>();
                    all.put(part.getMember(), parts);
                }
                parts.add(part);
            }
            return all;
        } catch (IOException unusable) {
            log.warn("warm start: {} cannot be used: {}", file.path(), unusable.getMessage());
            return Map.of();
        }
    }

    /** Saves the copies from now on. */
    public synchronized void start() {
        isRunning = true;
        lane.every(CHECK_MS, () -> save(false));
    }

    private synchronized void save(boolean isLast) {
        if (!isRunning) {
            return;
        }
        isRunning = !isLast;
        List<MemberCopy> present = copies.get();
        // The copy of a lost member gets older without a change.
        List<Long> digests = present.stream()
                .map(copy -> copy.digest() + (copy.head().getAgeMs() + MAX_PAUSE_MS - 1) / MAX_PAUSE_MS)
                .toList();
        try {
            if (!digests.equals(written) && (isLast || System.nanoTime() - nextWriteNs >= 0)) {
                write(present);
                written = digests;
                hasFailed = false;
            } else if (!written.isEmpty()) {
                Files.setLastModifiedTime(file.path(), FileTime.fromMillis(System.currentTimeMillis()));
            }
        } catch (IOException | RuntimeException failure) {
            if (!hasFailed) {
                log.warn("{} cannot be written: {}", file.path(), failure.toString());
            }
            hasFailed = true;
            written = List.of();
        }
    }

    private void write(List<MemberCopy> present) throws IOException {
        long startNs = System.nanoTime();
        try {
            file.write(Iterators.transform(
                    Iterators.concat(present.stream().map(MemberCopy::messages).iterator()),
                    part -> Record.newBuilder().setContent(part.toByteString()).build()));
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
