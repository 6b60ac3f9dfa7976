// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.server.files.PrivateFiles;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.SnapshotJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The file {@code registry.snapshot}. While the registry has changes that it and its journal lack, the empty file
 * {@code registry.snapshot.outdated} exists next to it. It remains if the process is killed, so the next start knows that
 * instances may be missing. Used by one thread at a time.
 */
final class SnapshotFile extends RecordFile {

    static final String NAME = "registry.snapshot";

    static final String JOURNAL = "registry.journal";

    private final Path outdated;
    private final SnapshotJournal journal;

    SnapshotFile(Path directory) {
        super(directory.resolve(NAME));
        this.outdated = directory.resolve(NAME + ".outdated");
        this.journal = new SnapshotJournal(directory.resolve(JOURNAL), new RecordFile(path()));
    }

    SnapshotJournal journal() {
        return journal;
    }

    /** Where the {@link RemovalFile} of an earlier release is. */
    Path removals() {
        return path().resolveSibling(RemovalFile.NAME);
    }

    /** Whether the registry had changes that are not saved. */
    boolean isOutdated() {
        return Files.exists(outdated);
    }

    /** Notes whether the registry has changes that are not saved. */
    void setOutdated(boolean isOutdated) throws IOException {
        if (isOutdated) {
            PrivateFiles.write(outdated, new byte[0]);
            PrivateFiles.forceDirectoryOf(path());
        } else {
            Files.deleteIfExists(outdated);
        }
    }

    /** Renames an invalid file, so that its owner can examine it. */
    Path setAside(long nowMs) throws IOException {
        PrivateFiles.restrict(path());
        Path aside = path().resolveSibling(NAME + ".bad-" + nowMs);
        return Files.move(path(), aside, StandardCopyOption.REPLACE_EXISTING);
    }
}
