// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.server.files.PrivateFiles;
import io.roster.server.text.Loggers;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/**
 * The empty file {@code registry.pollers}, which exists while the server has Nacos 1.x subscribers. They can return
 * much later than other clients after a restart, and the registry snapshot does not contain subscriptions. Thread: any;
 * it writes on a lane, and its lock guards its state.
 */
public final class PollerFile implements AutoCloseable {

    private static final Logger log = Loggers.of(PollerFile.class);

    private static final long CHECK_MS = 1_000;

    /** Runs only its timer. */
    private static final Purpose WRITES = new Purpose("pollers", "writes of registry.pollers", 1, 0);

    private final Path file;
    private final Lane lane;

    private boolean exists;
    private boolean hasFailed;
    private boolean isClosed;

    public PollerFile(Path directory, Workers workers) {
        this.file = directory.resolve("registry.pollers");
        this.exists = Files.exists(file);
        this.lane = workers.open(WRITES);
    }

    public synchronized boolean exists() {
        return exists;
    }

    /** Creates and deletes the file from now on. */
    public void follow(BooleanSupplier hasPollers) {
        lane.every(CHECK_MS, () -> update(hasPollers.getAsBoolean()));
    }

    private synchronized void update(boolean hasPollers) {
        if (isClosed || hasPollers == exists) {
            return;
        }
        try {
            if (hasPollers) {
                PrivateFiles.write(file, new byte[0]);
                PrivateFiles.forceDirectoryOf(file);
            } else {
                Files.deleteIfExists(file);
            }
            exists = hasPollers;
            hasFailed = false;
        } catch (IOException failure) {
            if (!hasFailed) {
                log.warn("the next start may misjudge Nacos 1.x subscribers: {}", PrivateFiles.problem(failure));
            }
            hasFailed = true;
        }
    }

    @Override
    public synchronized void close() {
        // This interrupts no write, because a write holds the lock.
        lane.close();
        isClosed = true;
    }
}
