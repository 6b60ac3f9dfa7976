// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the start of a member that has to wait for other members or an operator. It waits on a thread of its own,
 * because a script may start the next member only when the start of this one has returned. Thread: any.
 */
final class DelayedStart implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DelayedStart.class);

    private static final long CHECK_MS = 20;

    private final Thread thread;
    private volatile boolean isCancelled;

    /** The rest of the start. It fails only if its thread is interrupted. */
    @FunctionalInterface
    interface Rest {
        void run() throws IOException;
    }

    DelayedStart(BooleanSupplier mustWait, Rest rest) {
        thread = Threads.named("roster-start").newThread(() -> run(mustWait, rest));
    }

    void start() {
        thread.start();
    }

    private void run(BooleanSupplier mustWait, Rest rest) {
        try {
            while (mustWait.getAsBoolean()) {
                Threads.sleep(CHECK_MS, "waiting for the durable data");
            }
            rest.run();
            log.info("this server is ready, and accepts clients");
        } catch (IOException | RuntimeException failure) {
            if (!isCancelled) {
                log.error("this server cannot become ready, so restart it", failure);
            }
        }
    }

    /** Ends the wait, and returns when the start has been completed or given up. */
    @Override
    public void close() {
        isCancelled = true;
        thread.interrupt();
        Uninterruptibles.joinUninterruptibly(thread);
    }
}
