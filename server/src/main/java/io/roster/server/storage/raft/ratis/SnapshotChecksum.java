// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.files.AtomicFiles;
import io.roster.server.files.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Writes the checksum file that Ratis needs beside a snapshot. Ratis's own method maps the snapshot into memory, so its
 * disk space would stay in use after its deletion, until a garbage collection. Thread: any that may wait for the disk.
 */
final class SnapshotChecksum {
    private SnapshotChecksum() {}

    static MD5Hash save(File snapshot) throws IOException {
        MessageDigest digest = MD5FileUtil.newMD5();
        Files.copy(snapshot.toPath(), new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        MD5Hash checksum = MD5Hash.newInstance(digest.digest());
        // After a failed write, Ratis's own method would replace a good file with an empty one.
        Path file = MD5FileUtil.getDigestFileForFile(snapshot).toPath();
        byte[] line = (checksum + " *" + snapshot.getName() + '\n').getBytes(StandardCharsets.UTF_8);
        AtomicFiles.replace(file, Path.of(file + ".tmp"), draft -> PrivateFiles.write(draft, line));
        return checksum;
    }
}
