// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.loop;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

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

    /** The result of a future; its failure is thrown as an {@link IOException}. */
    public static <T> T await(Future<T> future, String activity) throws IOException {
        return await(future, Long.MAX_VALUE, activity);
    }

    /** Waits for the result of a future, at most for {@code timeoutMs}. */
    public static <T> T await(Future<T> future, long timeoutMs, String activity) throws IOException {
        try {
            return future.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while " + activity);
        } catch (TimeoutException late) {
            throw new IOException(activity + " took more than " + timeoutMs + " ms", late);
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof IOException cause ? cause : new IOException(failure.getCause());
        }
    }
}
