// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.loop;

import io.roster.server.outcome.Futures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * One thread with one mailbox and one clock. State that a loop owns is read and changed only by tasks on this loop;
 * other threads post tasks to it.
 *
 * <p>Tasks run one at a time in the order they were posted. A task that throws is logged and the loop continues. All
 * methods may be called from any thread. No task may block.
 */
public interface EventLoop {

    /** Whether the caller runs on this loop. */
    boolean inLoop();

    /** Posts a task that must not be lost, such as the release of a client; never rejected. */
    void execute(Runnable task);

    /** Runs a task that must not be lost: at once if the caller is on this loop, else by posting it. */
    default void run(Runnable task) {
        if (inLoop()) {
            task.run();
        } else {
            execute(task);
        }
    }

    /**
     * Posts a task on behalf of a client.
     *
     * @return false if the mailbox is full; the task was not taken
     */
    boolean offer(Runnable task);

    /** The loop's monotonic clock in milliseconds; its origin has no meaning. */
    long nowMs();

    /** Milliseconds since 1970. This clock can jump, so it is only for labels; see {@link ServerClock}. */
    default long wallClockMs() {
        return System.currentTimeMillis();
    }

    /** Runs a task once, {@code delayMs} from now. */
    Timer after(long delayMs, Runnable task);

    /** Runs a task every {@code periodMs}, the first time one period from now. If it throws, its next run still comes. */
    Timer every(long periodMs, Runnable task);

    /** The number of tasks of timers that have failed since the start; their errors are in the log. */
    long failedTasks();

    /** A scheduled task. */
    interface Timer {
        /** Prevents later runs. Calling it again has no effect. */
        void cancel();
    }

    /**
     * Visits many items without blocking the loop: after each slice the loop does its other work. Must be called on
     * this loop.
     *
     * @param items what remains to be visited
     * @param sliceSize the cost at which a slice ends
     * @param visitor visits one item and returns its cost, at least 1
     * @param done runs after the last item
     */
    default <T> void inSlices(Iterator<T> items, int sliceSize, ToIntFunction<T> visitor, Runnable done) {
        inSlices(items, sliceSize, 1, visitor, done);
    }

    /** The same with another pause between two slices. Without one, the loop still reads its sockets between them. */
    default <T> void inSlices(Iterator<T> items, int sliceSize, long pauseMs, ToIntFunction<T> visitor, Runnable done) {
        int cost = 0;
        while (items.hasNext()) {
            if (cost >= sliceSize) {
                // By a timer: a task that posts its successor would run many times before the loop reads its sockets.
                after(pauseMs, () -> inSlices(items, sliceSize, pauseMs, visitor, done));
                return;
            }
            cost += visitor.applyAsInt(items.next());
        }
        done.run();
    }

    /** As {@link #inSlices}, for items that all cost the same. */
    default <T> void forEachInSlices(Iterator<T> items, int sliceSize, Consumer<T> visitor, Runnable done) {
        inSlices(
                items,
                sliceSize,
                item -> {
                    visitor.accept(item);
                    return 1;
                },
                done);
    }

    /**
     * Queries several objects, each on the loop that owns it, and collects the results.
     *
     * @param loopOf returns the loop that owns an object
     * @param query runs on that loop
     * @return the elements of all results, in the order of the owners
     */
    static <T, R> CompletableFuture<List<R>> gather(
            Collection<? extends T> owners, Function<T, EventLoop> loopOf, Function<T, List<R>> query) {
        List<CompletableFuture<List<R>>> results = new ArrayList<>(owners.size());
        for (T owner : owners) {
            results.add(CompletableFuture.supplyAsync(() -> query.apply(owner), loopOf.apply(owner)::execute));
        }
        return concatenate(results);
    }

    /** Completes with the elements of all lists when the last list is available. */
    static <R> CompletableFuture<List<R>> concatenate(List<CompletableFuture<List<R>>> lists) {
        return Futures.all(lists)
                .thenApply(all -> all.stream().flatMap(List::stream).toList());
    }
}
