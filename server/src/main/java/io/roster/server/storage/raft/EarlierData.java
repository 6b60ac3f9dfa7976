// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.files.PrivateFiles;
import io.roster.server.outcome.Problem;
import io.roster.server.text.Loggers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Remembers outside the directory of the log that this server has had durable data, so that it notices the loss of that
 * directory. Both files hold the id of that log. Thread: any; all methods but the two queries wait for the disk.
 */
final class EarlierData {

    private static final Logger log = Loggers.of(EarlierData.class);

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

    boolean isLost() {
        return isLost;
    }

    Stream<Problem> problems() {
        return Problem.Kind.DATA_LOST.because(
                isLost ? directory + " is missing, or was at an earlier start" : "",
                Problem.Kind.DATA_LOST.remedy() + ". To go on without that data, delete "
                        + data.resolve(LOST).toAbsolutePath());
    }

    /**
     * Compares the directory with what earlier runs have noted. Called before the log is opened.
     *
     * @param hasContents whether there are contents of configurations, the only trace that earlier releases leave
     */
    void check(boolean hasContents) {
        Path seen = data.resolve(SEEN);
        Path lost = data.resolve(LOST);
        try {
            boolean hadData = Files.exists(seen) ? !read(seen).isEmpty() : hasContents;
            String[] files = directory.toFile().list();
            if (hadData && (files == null ? !Files.isDirectory(directory) : files.length == 0)) {
                write(lost, read(seen));
                write(seen, "");
            } else if (Files.exists(directory.resolve(CommandLog.ROLE_FILE))
                    && !logId().isEmpty()
                    && logId().equals(read(lost))) {
                Files.delete(lost);
            }
        } catch (IOException failure) {
            log.warn("a loss of durable data may go unnoticed: {}", PrivateFiles.problem(failure));
        }
        isLost = Files.exists(lost);
    }

    /**
     * Notes that the log has users' data. A copy from other members makes up for a loss. If all of them have lost their
     * data, a write begins a new log, and the member that creates it keeps the problem.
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
