// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.faults;

import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.StatusRuntimeException;
import io.roster.it.history.Event;
import io.roster.it.history.History;
import io.roster.proto.v1.ServerSummary;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Asks one run of the server until its startup grace is over, and adds that to the history. It has its own thread. */
final class StartupGraceWatch {

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Thread thread;
    private volatile boolean isOver;

    StartupGraceWatch(History history, Supplier<ServerSummary> server) {
        thread = new Thread(() -> watch(history, server), "startup grace");
        thread.setDaemon(true);
        thread.start();
    }

    boolean isOver() {
        return isOver;
    }

    /** Nothing is added to the history afterwards, so the next run gets no event of this one. */
    void stop() {
        thread.interrupt();
        Uninterruptibles.joinUninterruptibly(thread);
    }

    private void watch(History history, Supplier<ServerSummary> server) {
        while (!Thread.currentThread().isInterrupted()) {
            if (reportsTheEnd(server)) {
                history.add(at -> new Event.StartupGraceEnded(at));
                isOver = true;
                return;
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private static boolean reportsTheEnd(Supplier<ServerSummary> server) {
        try {
            return server.get().getStartupGraceMs() == 0;
        } catch (StatusRuntimeException noResponse) {
            return false;
        }
    }
}
