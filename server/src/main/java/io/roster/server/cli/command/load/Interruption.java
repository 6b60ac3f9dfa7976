// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.load;

import com.google.common.util.concurrent.Uninterruptibles;
import java.util.concurrent.CountDownLatch;

/** Turns Ctrl-C and SIGTERM into a flag, and keeps the process alive until it is closed. Thread: any. */
final class Interruption implements AutoCloseable {

    private final CountDownLatch cleanedUp = new CountDownLatch(1);
    private volatile boolean hasHappened;

    Interruption() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::awaitCleanUp, "roster-leave"));
    }

    private void awaitCleanUp() {
        hasHappened = true;
        // Each step of the clean-up has a time limit.
        Uninterruptibles.awaitUninterruptibly(cleanedUp);
    }

    boolean hasHappened() {
        return hasHappened;
    }

    @Override
    public void close() {
        cleanedUp.countDown();
    }
}
