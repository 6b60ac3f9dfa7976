// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.loop;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop on one daemon thread. Its queue has no limit of its own: the number of calls under way limits what callers
 * post, and flow control limits what the network posts.
 */
public final class ThreadEventLoop implements EventLoop {
    private static final Logger log = LoggerFactory.getLogger(ThreadEventLoop.class);

    private final ScheduledThreadPoolExecutor executor;
    private final StartupTimers startup = new StartupTimers(this::schedule, new GrpcThreads()::isAnyNewOneBusy);
    private volatile @Nullable Thread thread;

    /**
     * @param name the thread's name
     */
    public ThreadEventLoop(String name) {
        executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread created = new Thread(task, name);
            created.setDaemon(true);
            thread = created;
            return created;
        });
        executor.setRemoveOnCancelPolicy(true);
    }

    @Override
    public boolean execute(Runnable task) {
        try {
            executor.execute(guarded(task));
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    @Override
    public Timer schedule(long delayMs, Runnable task) {
        try {
            ScheduledFuture<?> scheduled = executor.schedule(guarded(task), delayMs, TimeUnit.MILLISECONDS);
            return () -> scheduled.cancel(false);
        } catch (RejectedExecutionException e) {
            // The loop has stopped. A listener may still run then.
            return () -> {};
        }
    }

    @Override
    public Timer scheduleExcludingStart(long delayMs, Runnable task) {
        return startup.schedule(delayMs, guarded(task));
    }

    @Override
    public boolean inLoop() {
        return Thread.currentThread() == thread;
    }

    /** Stops the loop. Tasks that were queued before still run, so that their callers get an answer. */
    public void stop() {
        executor.shutdown();
    }

    @SuppressWarnings("CatchThrowable") // Otherwise the failure would be lost in a future that no code reads.
    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (Throwable e) {
                log.error("a task of the client failed", e);
            }
        };
    }
}
