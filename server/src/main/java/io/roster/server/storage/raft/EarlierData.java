// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import com.google.common.collect.Streams;
import io.roster.server.files.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers outside the directory of the log that this server has had durable data, so that it notices the loss of that
 * directory. Both files hold the id of that log. Thread: any; all methods but the two queries wait for the disk.
 */
final class EarlierData {

    private static final Logger log = LoggerFactory.getLogger(EarlierData.class);

    /** Empty once a loss was noticed. */
    private static final String SEEN = "registry.log-id";

    /** Exists until an operator accepts the loss by deleting it. */
    private static final String LOST = "durable.lost";

    /** A member that is starting may look as if it had data for a moment. */
    private static final int COPY_SECONDS = 2;

    private final Path data;
    private final Path directory;
    private volatile boolean isLost;

    /** Guarded by this, like the next field. */
    private boolean isNoted;

    private int lackingSeconds;

    EarlierData(Path data) {
        this.data = data;
        this.directory = DurableStore.directoryIn(data);
    }

    static void onRestored(Path data) throws IOException {
        Files.deleteIfExists(data.resolve(LOST));
    }

    /** Whether a server has noticed a loss in this data directory that no operator has accepted. */
    static boolean isLostIn(Path data) {
        return Files.exists(data.resolve(LOST));
    }

    boolean isLost() {
        return isLost;
    }

    /** What is lost. */
    String loss() {
        return "the Raft log in " + directory + " is missing, or was at an earlier start";
    }

    /** The third way out, after the log and a backup. */
    String acceptance() {
        return "To go on without that data, delete " + data.resolve(LOST).toAbsolutePath();
    }

    /**
     * Compares the directory with what earlier runs have noted. Called before the log is opened.
     *
     * @param hasContents whether there are contents of configurations, the only trace that earlier releases leave
     * @param isShared whether the log may be an incomplete copy
     */
    synchronized void check(boolean hasContents, boolean isShared) {
        Path seen = data.resolve(SEEN);
        Path lost = data.resolve(LOST);
        boolean isGone = false;
        try {
            boolean hadData = Files.exists(seen) ? !read(seen).isEmpty() : hasContents;
            boolean hasRole = Files.exists(directory.resolve(CommandLog.ROLE_FILE));
            boolean hasEntries = mayHaveEntries();
            isGone = hadData && !hasEntries;
            if (isGone) {
                write(lost, read(seen));
                write(seen, "");
                if (isShared && hasRole) {
                    // With its former id, this member would vote as if it still had the entries.
                    log.warn(
                            "{} has lost its Raft log, and is moved to {}",
                            directory,
                            DurableFiles.moveAside(directory));
                }
            } else if (hasRole && hasEntries && (read(lost).isEmpty() ? !isShared : logId().equals(read(lost)))) {
                Files.deleteIfExists(lost);
            }
        } catch (IOException failure) {
            log.warn("a loss of durable data may go unnoticed: {}", PrivateFiles.problem(failure));
        }
        isLost = isGone || Files.exists(lost);
    }

    /** Entries and snapshots lie in subdirectories. A directory that cannot be read is another error, and no loss. */
    private boolean mayHaveEntries() {
        File root = directory.toFile();
        return root.exists()
                && Streams.stream(com.google.common.io.Files.fileTraverser().depthFirstPreOrder(root))
                        .filter(file -> !file.getName().equals("lost+found"))
                        .anyMatch(file -> file.isFile()
                                ? directory.relativize(file.toPath()).getNameCount() > 2
                                : !file.canRead());
    }

    /**
     * Notes that the log has users' data. A copy from other members makes up for a loss, but a new log that this
     * server has created does not.
     */
    synchronized void onData() {
        try {
            if (!isNoted) {
                write(data.resolve(SEEN), logId());
                isNoted = true;
            }
            if (isLost && !read(directory.resolve(CommandLog.ROLE_FILE)).equals(CommandLog.FOUNDER)) {
                onRestored(data);
            }
        } catch (IOException failure) {
            log.debug("{} will be written later: {}", SEEN, failure.getMessage());
        }
    }

    /** Remembers that others have data of which this server gets no copy, because they may be down at its next start. */
    synchronized void onSecond(BooleanSupplier isLacking) {
        lackingSeconds = isLacking.getAsBoolean() ? lackingSeconds + 1 : 0;
        if (lackingSeconds > COPY_SECONDS && !isLost) {
            try {
                write(data.resolve(LOST), "");
                isLost = true;
            } catch (IOException failure) {
                log.debug("{} will be written later: {}", LOST, failure.getMessage());
            }
        }
    }

    /** Finds out whether an operator has accepted the loss. */
    void refresh() {
        if (isLost && !Files.exists(data.resolve(LOST))) {
            isLost = false;
        }
    }

    private String logId() throws IOException {
        return read(directory.resolve(CommandLog.ID_FILE));
    }

    private static String read(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    }

    private static void write(Path file, String text) throws IOException {
        PrivateFiles.write(file, text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
