// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.snapshot;

import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A lock on a data directory, so that only one server uses it: two servers would overwrite each other's snapshot. The
 * operating system releases the lock when the process ends. Thread: any.
 */
public final class DirectoryLock implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DirectoryLock.class);

    private static final String NAME = "registry.lock";

    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Locks a directory; creates it if it does not exist.
     *
     * @throws IOException if the directory cannot be created, or if another server has locked it
     */
    public static DirectoryLock take(Path directory) throws IOException {
        PrivateFiles.createDirectories(directory);
        FileChannel channel = PrivateFiles.open(directory.resolve(NAME));
        try {
            if (channel.tryLock() != null) {
                return new DirectoryLock(channel);
            }
        } catch (OverlappingFileLockException ofThisProcess) {
            // Another server in this process has the lock: handled like another process.
        } catch (IOException failure) {
            channel.close();
            throw failure;
        }
        channel.close();
        throw new IOException("data-dir: " + directory
                + " is in use by another server with warm-start (expected: an unused" + " directory)");
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException failure) {
            log.warn("cannot release the lock of the data directory before this process ends", failure);
        }
    }
}
