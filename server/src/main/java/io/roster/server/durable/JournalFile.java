// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

import com.google.common.hash.Hashing;
import io.roster.proto.cluster.v1.SavedJournal;
import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** The file of a {@link ChangeJournal}. Used by one thread at a time. */
record JournalFile(Path path) {
    private static final int VERSION = 1;

    /** @throws IOException if it is damaged, or of another version */
    SavedJournal read() throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path));
        if (bytes.remaining() < Integer.BYTES
                || bytes.getInt() != Hashing.crc32c().hashBytes(bytes.slice()).asInt()) {
            throw new IOException("its checksum is wrong");
        }
        SavedJournal saved = SavedJournal.parseFrom(bytes);
        if (saved.getVersion() != VERSION) {
            throw new IOException("version: " + saved.getVersion() + " (expected: " + VERSION + ")");
        }
        return saved;
    }

    void delete() throws IOException {
        // A server without a migration may have no usable data directory.
        if (Files.exists(path)) {
            Files.delete(path);
        }
    }

    /** Replaces the file in one step, and waits for the disk. */
    void write(SavedJournal.Builder journal) throws IOException {
        byte[] content = journal.setVersion(VERSION).build().toByteArray();
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + content.length)
                .putInt(Hashing.crc32c().hashBytes(content).asInt())
                .put(content);
        Path incomplete = path.resolveSibling(path.getFileName() + ".new");
        PrivateFiles.createDirectories(
                Objects.requireNonNull(path.toAbsolutePath().getParent()));
        PrivateFiles.write(incomplete, bytes.array(), StandardOpenOption.SYNC);
        Files.move(incomplete, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        PrivateFiles.forceDirectoryOf(path);
    }
}
