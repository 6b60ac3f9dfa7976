// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;

/**
 * A lock on a data directory, so that only one server uses it: two servers would overwrite each other's files. The
 * operating system releases the lock when the process ends. Thread: any.
 */
public final class DirectoryLock implements AutoCloseable {

    private final FileChannel channel;

    private DirectoryLock(FileChannel channel) {
        this.channel = channel;
    }

    /**
     * Locks a directory; creates it if it does not exist.
     *
     * @throws IOException if the directory cannot be created, or if another server has locked it
     */
    public static DirectoryLock take(Path directory, String file) throws IOException {
        PrivateFiles.createDirectories(directory);
        FileChannel channel = PrivateFiles.open(directory.resolve(file));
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
        throw new IOException(
                directory + " is in use by another server. Stop that server, or choose a different --data-dir");
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
