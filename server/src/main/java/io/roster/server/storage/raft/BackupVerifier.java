// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.ContentStore;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.UnusableRecordsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** Reads a backup as a restore does, but writes nothing and keeps no contents in memory. Stateless; thread: any. */
public final class BackupVerifier {

    private BackupVerifier() {}

    /**
     * Checks the checksum, each record, and that each version of a configuration has its content.
     *
     * @return a description of what the backup has
     * @throws IOException if this release could not restore all of it
     */
    public static String verify(Path file) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException(file + " is not a regular file (expected: a backup)");
        }
        // The store gets no content, so it never uses its path.
        DurableState state = new DurableState(new ContentStore(file));
        Set<ContentDigest> contents = new HashSet<>();
        RecordFile records = new RecordFile(file);
        try {
            records.check();
            records.read(record -> {
                if (record.hasContent()) {
                    contents.add(ContentDigest.of(record.getContent().toByteArray()));
                } else {
                    state.restore(record);
                }
            });
        } catch (UnusableRecordsException | IllegalArgumentException | RegistryException unusable) {
            throw new IOException(file + ": " + unusable.getMessage(), unusable);
        }
        for (ConfigEntry entry : state.configs().all()) {
            if (!entry.history().stream().allMatch(each -> each.isRemoval() || contents.contains(each.digest()))) {
                throw new IOException(file + ": the content of a version of " + entry.key() + " is missing");
            }
        }
        return state.describe();
    }
}
