// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.server.files.DirectoryLock;
import io.roster.server.files.PrivateFiles;
import io.roster.server.storage.raft.CommandLog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The right to use the directory of the durable log: one server has it at a time, and the server must know the version of
 * the directory's format. The operating system releases it when the process ends.
 */
final class DirectoryUse implements Closeable {

    private static final Logger log = LoggerFactory.getLogger(DirectoryUse.class);

    private static final Pattern RANDOM_ID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    private static final int VERSION = 2;
    private static final String LOCK = "lock";
    private static final String VERSION_FILE = "version";
    static final String ID_FILE = "id";

    /** The id of the log, which all its copies have. */
    private static final String LOG_FILE = CommandLog.ID_FILE;

    /** Whether this server has created the log or has joined the group of another one; missing before that. */
    private static final String ROLE_FILE = CommandLog.ROLE_FILE;

    private static final String FOUNDER = CommandLog.FOUNDER;
    private static final String MEMBER = "member";

    /** The id of all copies before there was a file with it. */
    static final String FIRST_ID = "server";

    private final Path directory;
    private final DirectoryLock lock;

    private DirectoryUse(Path directory, DirectoryLock lock) {
        this.directory = directory;
        this.lock = lock;
    }

    /**
     * Takes the directory, which is created if it does not exist.
     *
     * @throws IOException if another server has it, or if a newer server has written it
     */
    static DirectoryUse begin(Path directory) throws IOException {
        DirectoryLock lock = DirectoryLock.take(directory, LOCK);
        try {
            checkVersion(directory.resolve(VERSION_FILE));
            dropDamagedId(directory.resolve(LOG_FILE));
            return new DirectoryUse(directory, lock);
        } catch (IOException unusable) {
            lock.close();
            throw unusable;
        }
    }

    private static void checkVersion(Path file) throws IOException {
        String text = read(file);
        if (!text.matches("[0-9]+")) {
            if (!text.isEmpty()) {
                // Each command and snapshot has a version of its own, so newer data is still rejected.
                log.warn("{} is damaged, and is written again", file);
            }
            write(file, Integer.toString(VERSION));
            return;
        }
        if (!text.equals(Integer.toString(VERSION))) {
            throw new IOException(file.getParent() + " has version " + text + " (expected: " + VERSION
                    + "): a different release of Roster wrote it. If no other release has used this directory,"
                    + " delete " + file);
        }
    }

    /** A log without an id gets that of the other copies, or a new one if there are none. */
    private static void dropDamagedId(Path file) throws IOException {
        String id = read(file);
        if (!id.isEmpty() && !isRandomId(id)) {
            log.warn("{} is damaged, and is written again", file);
            Files.delete(file);
        }
    }

    /** Whether this can identify a copy of the log. */
    static boolean isId(String id) {
        return id.equals(FIRST_ID) || isRandomId(id);
    }

    static boolean isRandomId(String id) {
        return RANDOM_ID.matcher(id).matches();
    }

    /** The content of a file. It is empty if there is none, also after a full disk or a power failure. */
    static String read(Path file) throws IOException {
        return Files.exists(file)
                ? Files.readString(file, StandardCharsets.ISO_8859_1)
                        .replace('\0', ' ')
                        .strip()
                : "";
    }

    static void write(Path file, String text) throws IOException {
        try (FileChannel channel = PrivateFiles.open(file)) {
            channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
            channel.truncate(channel.position());
            channel.force(true);
        }
    }

    /**
     * Identifies this copy of the log among those of all servers. A directory that was lost gets a new one, so that a server
     * without its former entries takes no part in decisions about them.
     */
    String id() throws IOException {
        Path file = directory.resolve(ID_FILE);
        if (read(file).isEmpty()) {
            if (Files.isDirectory(directory.resolve(RatisLog.GROUP.getUuid().toString()))) {
                write(file, FIRST_ID);
                if (!hasLog()) {
                    found();
                }
            } else {
                write(file, UUID.randomUUID().toString());
            }
        }
        return read(file);
    }

    /** Whether this server has created the log. */
    boolean isFounder() throws IOException {
        return isFounder(directory);
    }

    static boolean isFounder(Path directory) throws IOException {
        return read(directory.resolve(ROLE_FILE)).equals(FOUNDER);
    }

    /** Whether the directory has a copy of a log. */
    boolean hasLog() throws IOException {
        return !role().isEmpty();
    }

    private String role() throws IOException {
        String role = read(directory.resolve(ROLE_FILE));
        // A damaged file is written again like a missing one.
        return role.equals(FOUNDER) || role.equals(MEMBER) ? role : "";
    }

    Path directory() {
        return directory;
    }

    /** Identifies the log among all others; empty if this server has none, or if it was written before logs had ids. */
    String logId() throws IOException {
        return read(directory.resolve(LOG_FILE));
    }

    /** Sets the id of the log; empty if it is not known yet. */
    void setLogId(String id) throws IOException {
        if (id.isEmpty()) {
            Files.deleteIfExists(directory.resolve(LOG_FILE));
        } else {
            write(directory.resolve(LOG_FILE), id);
        }
    }

    /** This server creates the log. */
    void found() throws IOException {
        setLogId(UUID.randomUUID().toString());
        write(directory.resolve(ROLE_FILE), FOUNDER);
    }

    /** This server has a copy of another server's log. */
    void join() throws IOException {
        if (!hasLog()) {
            write(directory.resolve(ROLE_FILE), MEMBER);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
