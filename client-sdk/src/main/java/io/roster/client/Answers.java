// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.RosterException.Code;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Call;
import io.roster.client.internal.session.Calls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Hands the answers to calls over to the threads of the program. Any thread. */
final class Answers {
    static final String DIRECT_EXECUTOR =
            "the listener executor runs listeners on the client's own thread; use one that has threads of its own";

    private static final long IDLE_THREAD_MS = 10_000;

    private final EventLoop loop;
    private final Calls calls;

    /**
     * The application may occupy the JVM's common pool, and may block in a dependent stage, so no answer waits for a
     * thread. The few that arrive after {@link #close} get one each.
     */
    private final ExecutorService threads = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_THREAD_MS,
            TimeUnit.MILLISECONDS,
            new SynchronousQueue<>(),
            Answers::newThread,
            (task, closed) -> newThread(task).start());

    Answers(EventLoop loop, Calls calls) {
        this.loop = loop;
        this.calls = calls;
    }

    /** Waits for a call and takes it back if it fails, so that it has no effect that the program does not know of. */
    <T> T await(Call<T> call) {
        return await(call, call.answer());
    }

    /** The same for a result that follows from the call's answer. */
    <T> T await(Call<?> call, CompletableFuture<T> result) {
        try {
            return await(result);
        } catch (RosterException failure) {
            calls.withdraw(call);
            throw failure;
        }
    }

    /**
     * Waits for an answer. Only the loop limits the time: on a busy machine it may come to a call late, and the call can still
     * succeed.
     */
    <T> T await(CompletableFuture<T> answer) {
        if (!answer.isDone() && loop.inLoop()) {
            throw new RosterException(Code.FAILED_PRECONDITION, "this call cannot wait, because " + DIRECT_EXECUTOR);
        }
        try {
            return answer.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RosterException(Code.INTERRUPTED, "interrupted while waiting for the server", null, e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RosterException failure
                    ? failure.withCallerStack()
                    : new RosterException(Code.INTERNAL, String.valueOf(e.getCause()), null, e);
        }
    }

    /** Completes a copy of an answer on another thread, so that dependent code cannot block the client. */
    <T> CompletableFuture<T> handOff(CompletableFuture<T> answer) {
        CompletableFuture<T> copy = new CompletableFuture<>();
        var unused = answer.whenCompleteAsync(
                (value, failure) -> {
                    if (failure == null) {
                        copy.complete(value);
                    } else {
                        copy.completeExceptionally(
                                failure instanceof CompletionException && failure.getCause() != null
                                        ? failure.getCause()
                                        : failure);
                    }
                },
                answer.isDone() ? Runnable::run : threads);
        return copy;
    }

    /** The same for a call, which is taken back if the program cancels the future or completes it with an exception. */
    <T> CompletableFuture<T> handOff(Call<T> call) {
        return handOff(call, call.answer());
    }

    /** The same for a result that follows from the call's answer. */
    <T> CompletableFuture<T> handOff(Call<?> call, CompletableFuture<T> result) {
        CompletableFuture<T> copy = handOff(result);
        var unused = copy.whenComplete((value, failure) -> {
            if (failure != null) {
                calls.withdraw(call);
            }
        });
        return copy;
    }

    /** Lets the threads end. */
    void close() {
        threads.shutdown();
    }

    private static Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "roster-futures");
        thread.setDaemon(true);
        return thread;
    }
}
