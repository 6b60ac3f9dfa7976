// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import io.roster.server.files.PrivateFiles;
import io.roster.server.loop.RisingClock;
import io.roster.server.loop.ServerClock;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries a {@link ServerClock} from one run to the next, also after a crash. It writes only once the data directory
 * exists. Thread: any; it writes on a lane, and its lock guards its state.
 */
public final class ClockStore implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ClockStore.class);

    /** A step of the rising clock is saved while it is only announced. */
    private static final long SAVE_MS = ServerClock.CHECK_MS / 2;

    /** Covers the time from the last write to a crash, also if some writes are late. */
    private static final long RESERVE_MS = 4 * SAVE_MS;

    /** Only a larger step is worth a sync, which would compete with the Raft log. */
    private static final long FORCED_STEP_MS = 10_000;

    /** Runs only its timer. */
    private static final Purpose WRITES = new Purpose("clock", "writes of the clock", 1, 0);

    private final Path directory;
    private final ClockFile file;
    private final ServerClock clock;
    private final Lane lane;

    private long savedMs;
    private boolean hasFailed;
    private boolean isClosed;

    private ClockStore(Path directory, ServerClock clock, Workers workers) {
        this.directory = directory;
        this.file = new ClockFile(directory);
        this.clock = clock;
        this.lane = workers.open(WRITES);
    }

    /** Restores the clock, and saves it from now on. */
    public static ClockStore open(Path directory, ServerClock clock, Workers workers) {
        ClockStore store = new ClockStore(directory, clock, workers);
        store.restore();
        store.save(RESERVE_MS);
        store.lane.every(SAVE_MS, () -> store.save(RESERVE_MS));
        return store;
    }

    private synchronized void restore() {
        try {
            clock.restore(file.read());
        } catch (NoSuchFileException firstRun) {
            log.debug("{} does not exist yet", file.path());
        } catch (IOException unusable) {
            log.warn(
                    "{} cannot be used ({}), so the history of configurations is kept longer. If the clock was set"
                            + " back, restart Nacos clients for Go, Python and Rust",
                    file.path(),
                    unusable.getMessage());
        }
        savedMs = clock.rising().nowMs();
    }

    private synchronized void save(long reserveMs) {
        if (isClosed || !Files.isDirectory(directory)) {
            return;
        }
        ServerClock.Saved saved = clock.save(reserveMs);
        try {
            file.write(saved, saved.risingMs() - savedMs > FORCED_STEP_MS);
            savedMs = saved.risingMs();
            hasFailed = false;
        } catch (IOException failure) {
            if (!hasFailed) {
                log.warn("the clock cannot be saved for the next start: {}", PrivateFiles.problem(failure));
            }
            hasFailed = true;
        }
    }

    /** Saves the clock a last time. The server must not serve clients any more. */
    @Override
    public synchronized void close() {
        // This interrupts no write, because a write holds the lock.
        lane.close();
        save(RisingClock.MAX_LEAD_MS);
        isClosed = true;
    }
}
