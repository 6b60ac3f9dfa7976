// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.loop;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threads beside the event loops, which may wait. Stateless; thread: any. */
public final class Threads {

    private Threads() {}

    /** Makes threads that do not keep the process alive. ARCHITECTURE.md lists the names. */
    public static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Starts a thread for each task. */
    public static Executor oneEach(String name) {
        return task -> named(name).newThread(task).start();
    }

    /** Threads that exist only while there is work. A task that finds too many others waiting is given to {@code full}. */
    public static ThreadPoolExecutor pool(String name, int count, int maxWaiting, RejectedExecutionHandler full) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                count, count, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(maxWaiting), named(name), full);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Waits for a time; see {@link #await}. */
    public static void sleep(long ms, String activity) throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(ms);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while " + activity, interruption);
        }
    }

    /**
     * Waits for a result, but never on an event loop.
     *
     * @param activity for the error, such as {@code joining the cluster}
     * @throws IOException if the future has failed, or if the thread is interrupted
     */
    public static <T> T await(Future<T> future, String activity) throws IOException {
        try {
            return future.get();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while " + activity, interruption);
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof IOException cause ? cause : new IOException(failure.getCause());
        }
    }
}
