// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.worker;

import io.roster.server.core.model.Budget;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A bounded queue of tasks that may block, for one {@link Purpose}. A task that throws is logged, and the lane goes on.
 *
 * <p>The tasks of one caller start in order, and callers take turns. A caller with a name gets only a share of the
 * places, and leaves an eighth of the threads to the others. Thread: any; only {@link #finish} blocks.
 */
public final class Lane implements Executor, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Lane.class);

    private static final long RETRY_MS = 1_000;

    private final Workers workers;
    private final Purpose purpose;
    private final LaneStats stats;

    // The lock guards all fields below it.
    private final Object lock = new Object();

    /** The tasks that wait or run. */
    private final Budget places;

    /** The tasks that wait, by caller. The first caller has the next turn. No queue is empty. */
    private final Map<String, Queue<Task>> queues = new LinkedHashMap<>();

    /** The caller that each thread works for. */
    private final Map<Thread, String> running = new HashMap<>();

    private final Set<LaneTimer> timers = new HashSet<>();

    /** The threads that were started for this lane, including those that have not taken a task yet. */
    private int started;

    private boolean isAccepting = true;

    /** @param result fails if the task is dropped; null if the task has no future */
    private record Task(
            String caller, Runnable work, @Nullable CompletableFuture<?> result, long queuedNs) {}

    private enum Admission {
        ACCEPTED,
        FULL,
        CLOSED
    }

    Lane(Workers workers, Purpose purpose, LaneStats stats) {
        this.workers = workers;
        this.purpose = purpose;
        this.stats = stats;
        this.places = new Budget(
                purpose.waitingTasks(),
                (long) purpose.threads() + purpose.maxWaiting(),
                Budget.MOST,
                "try again later");
    }

    /**
     * Runs a task and returns its result. The future fails with what the task throws, or as {@link #execute} does. It also
     * fails if the lane is closed before the task starts.
     */
    public <T extends @Nullable Object> CompletableFuture<T> submit(Callable<T> task) {
        return submit("", task);
    }

    /** The same within the share of a caller. An empty name has no share. */
    public <T extends @Nullable Object> CompletableFuture<T> submit(String caller, Callable<T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Admission admission = add(caller, () -> complete(result, task), result, true);
        if (admission != Admission.ACCEPTED) {
            result.completeExceptionally(rejection(admission));
        }
        return result;
    }

    /**
     * Runs a task.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if the lane is full, UNAVAILABLE if it is closed
     */
    @Override
    public void execute(Runnable task) {
        execute("", task);
    }

    /** Runs tasks within the share of a caller. An empty name has no share. */
    public Executor of(String caller) {
        return task -> execute(caller, task);
    }

    /** Runs tasks within the share of a namespace: for work whose caller is not known, as on another member. */
    public Executor ofNamespace(String namespace) {
        return of(Budget.namespace(namespace));
    }

    private void execute(String caller, Runnable task) {
        Admission admission = add(caller, task, null, true);
        if (admission != Admission.ACCEPTED) {
            throw rejection(admission);
        }
    }

    /** Runs a task that may be dropped, because the lane is full or closed. */
    public void offer(Runnable task) {
        Admission unused = add("", task, null, true);
    }

    /** Runs a task after a delay, even if the lane is full then. The caller must bound the number of its timers. */
    public EventLoop.Timer after(long delayMs, Runnable task) {
        LaneTimer timer = new LaneTimer(task, 0);
        timer.schedule(delayMs);
        return timer;
    }

    /** Repeats a task with a pause before each run, until the timer is cancelled or the lane is closed. */
    public EventLoop.Timer every(long pauseMs, Runnable task) {
        LaneTimer timer = new LaneTimer(task, Math.max(1, pauseMs));
        timer.schedule(pauseMs);
        return timer;
    }

    /**
     * Accepts no more tasks, cancels the timers, and waits for the tasks that were accepted, except the caller's. An
     * interruption does not end the wait, because the tasks may be the last writes of a server.
     *
     * @return whether they have ended in time; if not, they go on until the lane is closed
     */
    public boolean finish(long timeoutMs) {
        long startNs = System.nanoTime();
        boolean isInterrupted = false;
        synchronized (lock) {
            stopAccepting();
            int own = running.containsKey(Thread.currentThread()) ? 1 : 0;
            long leftNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
            while (started > own && leftNs > 0) {
                try {
                    TimeUnit.NANOSECONDS.timedWait(lock, leftNs);
                } catch (InterruptedException interruption) {
                    isInterrupted = true;
                }
                leftNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs) - (System.nanoTime() - startNs);
            }
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
            return started == own && queues.isEmpty();
        }
    }

    /** Accepts no more tasks, drops those that wait, and interrupts those that run, except the caller's. */
    @Override
    public void close() {
        List<Task> dropped;
        synchronized (lock) {
            stopAccepting();
            dropped = queues.values().stream().flatMap(Queue::stream).toList();
            queues.clear();
            dropped.forEach(task -> places.count(task.caller(), -1));
            stats.waiting.add(-dropped.size());
            running.keySet().stream()
                    .filter(thread -> thread != Thread.currentThread())
                    .forEach(Thread::interrupt);
        }
        for (Task task : dropped) {
            if (task.result() != null) {
                task.result().completeExceptionally(rejection(Admission.CLOSED));
            }
        }
    }

    String name() {
        return purpose.name();
    }

    private void stopAccepting() {
        isAccepting = false;
        List.copyOf(timers).forEach(LaneTimer::cancel);
        leaveIfEnded();
    }

    /** The workers must not keep a lane that will never run a task again. */
    private void leaveIfEnded() {
        if (!isAccepting && started == 0) {
            workers.onEnded(this);
        }
    }

    private Admission add(String caller, Runnable work, @Nullable CompletableFuture<?> result, boolean isLimited) {
        synchronized (lock) {
            if (!isAccepting) {
                return Admission.CLOSED;
            }
            if (isLimited && !places.fits(caller, 1)) {
                stats.rejected.increment();
                return Admission.FULL;
            }
            // First, so that nothing is queued if the process cannot start a thread.
            if (started < purpose.threads()) {
                workers.start(this::work);
                started++;
            }
            queues.computeIfAbsent(caller, first -> new ArrayDeque<>())
                    .add(new Task(caller, work, result, System.nanoTime()));
            places.count(caller, 1);
            stats.waiting.increment();
            return Admission.ACCEPTED;
        }
    }

    private RegistryException rejection(Admission admission) {
        if (admission == Admission.CLOSED) {
            return RegistryException.unavailable("the server is stopping");
        }
        return RegistryException.exhausted(purpose.waitingTasks(), purpose.maxWaiting(), ErrorText.TRY_LATER.of());
    }

    private void work() {
        for (Task task = next(); task != null; task = next()) {
            try {
                task.work().run();
            } catch (RuntimeException | Error failure) {
                log.error("a task of the lane {} has failed", purpose.name(), failure);
            }
        }
    }

    /** Ends the task of this thread, and takes the next one. Without one, the thread goes back to the pool. */
    private @Nullable Task next() {
        Thread thread = Thread.currentThread();
        synchronized (lock) {
            String served = running.remove(thread);
            if (served != null) {
                places.count(served, -1);
                stats.running.decrement();
                stats.finished.increment();
            }
            // An interruption was meant for the task that has ended.
            Thread.interrupted();
            Task task = poll();
            if (task == null) {
                started--;
                leaveIfEnded();
                lock.notifyAll();
                return null;
            }
            running.put(thread, task.caller());
            stats.waiting.decrement();
            stats.running.increment();
            stats.waitedNs.add(System.nanoTime() - task.queuedNs());
            return task;
        }
    }

    /** A task that is left here starts when a thread of its caller is free. */
    private @Nullable Task poll() {
        String caller = nextCaller();
        if (caller == null) {
            return null;
        }
        Queue<Task> queue = Objects.requireNonNull(queues.remove(caller));
        Task task = queue.remove();
        if (!queue.isEmpty()) {
            queues.put(caller, queue);
        }
        return task;
    }

    private @Nullable String nextCaller() {
        for (String caller : queues.keySet()) {
            if (caller.isEmpty() || Collections.frequency(running.values(), caller) < threadsPerCaller()) {
                return caller;
            }
        }
        return null;
    }

    private int threadsPerCaller() {
        return (int) Math.ceil(Budget.MOST * purpose.threads());
    }

    private static <T extends @Nullable Object> void complete(CompletableFuture<T> result, Callable<T> task) {
        // Its caller may have given up while it waited.
        if (result.isDone()) {
            return;
        }
        try {
            result.complete(task.call());
        } catch (Exception | Error failure) {
            result.completeExceptionally(failure);
        }
    }

    /** A task that joins the queue later. Its fields are guarded by the lock of the lane. */
    private final class LaneTimer implements EventLoop.Timer {

        private final Runnable task;

        /** 0 if the task runs once. */
        private final long pauseMs;

        private @Nullable Future<?> pending;
        private boolean isCancelled;

        LaneTimer(Runnable task, long pauseMs) {
            this.task = task;
            this.pauseMs = pauseMs;
        }

        void schedule(long delayMs) {
            synchronized (lock) {
                if (isAccepting && !isCancelled) {
                    timers.add(this);
                    pending = workers.after(delayMs, this::handOver);
                }
            }
        }

        private void handOver() {
            try {
                Admission unused = add("", this::run, null, false);
            } catch (OutOfMemoryError noThread) {
                // Otherwise a periodic task would never run again.
                schedule(RETRY_MS);
                log.error("the lane {} cannot start a thread", purpose.name(), noThread);
            }
        }

        @Override
        public void cancel() {
            synchronized (lock) {
                isCancelled = true;
                timers.remove(this);
                if (pending != null) {
                    pending.cancel(false);
                }
            }
        }

        private void run() {
            synchronized (lock) {
                if (!timers.remove(this)) {
                    return;
                }
            }
            try {
                task.run();
            } finally {
                if (pauseMs > 0) {
                    schedule(pauseMs);
                }
            }
        }
    }
}
