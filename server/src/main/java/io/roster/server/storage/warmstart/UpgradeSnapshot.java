// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.server.files.AtomicFiles;
import io.roster.server.files.PrivateFiles;
import io.roster.server.storage.format.SnapshotJournal;
import io.roster.server.storage.raft.UpgradeBackup;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the registry snapshot as another version has left it, for a downgrade. It can hold overrides and service
 * settings that no {@link UpgradeBackup} has: older versions saved them there, as does a server without a Raft log.
 */
public final class UpgradeSnapshot {

    private static final Logger log = LoggerFactory.getLogger(UpgradeSnapshot.class);

    private static final String COPY = "registry.before-upgrade";

    /** The version that has used the snapshot last. An old data directory lacks this file. */
    private static final String OPENED_BY = "registry.opened-by";

    private UpgradeSnapshot() {}

    /**
     * Call it with the directory's lock, before the snapshot is used.
     *
     * @throws IOException if the snapshot of another version cannot be copied
     */
    public static void keep(Path data, String version) throws IOException {
        Path snapshot = data.resolve(SnapshotFile.NAME);
        Path copy = data.resolve(COPY);
        String last = UpgradeBackup.versionIn(data.resolve(OPENED_BY));
        if (last.equals(version)) {
            return;
        }
        // A lost or damaged marker is no reason to replace the copy.
        if (Files.exists(snapshot) && !(last.isEmpty() && Files.exists(copy))) {
            try {
                copy(snapshot, copy);
                log.info(
                        "{} was written by another version of Roster; for a downgrade, saved it to {}", snapshot, copy);
            } catch (IOException failure) {
                UpgradeBackup.onUnsaved(data, copy, failure);
                // A downgrade would take the copy of an earlier upgrade for that of this one.
                Files.deleteIfExists(copy);
            }
        }
        takeOver(data, version);
    }

    /** The copy is settled by now, so a full disk does not prevent the start. */
    private static void takeOver(Path data, String version) {
        try {
            SnapshotJournal journal = new SnapshotFile(data).journal();
            if (Files.exists(data.resolve(SnapshotFile.NAME)) && !Files.exists(journal.path())) {
                // An old snapshot has no journal, and a missing one would count as lost changes.
                journal.append(Collections.emptyIterator());
            }
            PrivateFiles.write(data.resolve(OPENED_BY), version.getBytes(StandardCharsets.UTF_8));
        } catch (IOException failure) {
            log.warn("{} cannot be marked as used by this version: {}", data, PrivateFiles.problem(failure));
        }
    }

    private static void copy(Path snapshot, Path copy) throws IOException {
        AtomicFiles.replace(copy, copy.resolveSibling(COPY + ".tmp"), draft -> {
            try (FileChannel file = PrivateFiles.open(draft)) {
                Files.copy(snapshot, Channels.newOutputStream(file));
                file.force(true);
            }
        });
        PrivateFiles.forceDirectoryOf(copy);
    }
}
