// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.proto.storage.v1.Record;
import io.roster.server.client.EarlierState;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.format.JournalEntries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the registry snapshot and its journal at a start, and logs what is missing or damaged. Used by one thread. */
final class SnapshotReader {
    private static final Logger log = LoggerFactory.getLogger(SnapshotReader.class);

    private static final String REMEDY =
            "Clients register again by themselves; with --durable=false, set overrides and service settings again";

    private final SnapshotFile file;
    private final boolean hasRunBefore;

    SnapshotReader(SnapshotFile file, boolean hasRunBefore) {
        this.file = file;
        this.hasRunBefore = hasRunBefore;
    }

    /** Passes on the records of the saved state, and returns whether instances can be missing in it. */
    EarlierState read(Consumer<Record> records) {
        try {
            file.check();
        } catch (NoSuchFileException none) {
            if (hasRunBefore || Files.exists(file.journal().path())) {
                log.warn("warm start: {} is missing, so the server starts empty. {}", file.path(), REMEDY);
                return EarlierState.UNKNOWN;
            }
            log.info("warm start: {} does not exist yet", file.path());
            return file.isOutdated() ? EarlierState.UNKNOWN : EarlierState.NONE;
        } catch (IOException unusable) {
            setAside(unusable, "empty");
            return EarlierState.UNKNOWN;
        }
        try {
            return replay(records) && !file.isOutdated() ? EarlierState.RESTORED : EarlierState.OUTDATED;
        } catch (IOException | IllegalArgumentException | RegistryException unusable) {
            setAside(unusable, "with the records before the error");
            return EarlierState.UNKNOWN;
        }
    }

    /** Returns false if the files show that changes are missing. */
    private boolean replay(Consumer<Record> records) throws IOException {
        RemovalFile removals = new RemovalFile(file.removals());
        JournalEntries entries = file.journal().open();
        if (!entries.problem().isEmpty()) {
            log.warn(
                    "warm start: {}. Clients register again by themselves; instances that were removed may return until they expire",
                    entries.problem());
        }
        JournalReplay replay = new JournalReplay(records);
        entries.readNewestFirst(replay::onEntry);
        file.read(removals.without(entries.isEmpty() ? records : replay::onRecord));
        return entries.problem().isEmpty() && removals.isEmpty();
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
}
