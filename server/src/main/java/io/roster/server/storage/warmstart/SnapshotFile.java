// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.server.files.PrivateFiles;
import io.roster.server.storage.format.RecordFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The file {@code registry.snapshot}. While the registry has changes that the file lacks, the empty file
 * {@code registry.snapshot.outdated} exists next to it. It remains if the process is killed, so the next start knows that
 * instances may be missing. Used by one thread at a time.
 */
final class SnapshotFile extends RecordFile {

    static final String NAME = "registry.snapshot";

    private final Path outdated;

    SnapshotFile(Path directory) {
        super(directory.resolve(NAME));
        this.outdated = directory.resolve(NAME + ".outdated");
    }

    /** Whether the registry had changes that the file lacks. */
    boolean isOutdated() {
        return Files.exists(outdated);
    }

    /** Notes whether the registry has changes that the file lacks. */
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
