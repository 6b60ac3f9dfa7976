// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.outcome;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Results that come later, and their failures. Stateless; thread: any. */
public final class Futures {

    private Futures() {}

    /** Executes a command. Completes when it is applied, and fails with its refusal. */
    public static <T extends @Nullable Object> CompletableFuture<Outcome<T>> applied(Consumer<Ack<T>> command) {
        CompletableFuture<Outcome<T>> applied = new CompletableFuture<>();
        command.accept(outcome -> {
            RegistryException refusal = outcome.refusal();
            var unused = refusal == null ? applied.complete(outcome) : applied.completeExceptionally(refusal);
        });
        return applied;
    }

    /** The reverse of {@link #applied}: passes the result of a command, or its refusal, to an acknowledgement. */
    public static <T extends @Nullable Object> void acknowledge(CompletableFuture<Outcome<T>> command, Ack<T> ack) {
        var unused = command.whenComplete((outcome, failure) -> {
            if (failure == null) {
                ack.doneSafely(outcome);
            } else if (cause(failure) instanceof RegistryException refusal) {
                ack.doneSafely(Outcome.refused(refusal));
            } else {
                LoggerFactory.getLogger(Futures.class).error("a command has failed", failure);
                ack.doneSafely(Outcome.refused(RegistryException.serverFailed()));
            }
        });
    }

    /** The results in the same order, when all are there. Fails if one of them does. */
    public static <T> CompletableFuture<List<T>> all(Collection<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }

    /** The failure of a future without the wrapper that its later stages add. */
    public static Throwable cause(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }

    /** Throws the failure of a future if there is one; a refusal is thrown as it is. */
    public static void rethrow(@Nullable Throwable failure) {
        if (failure != null) {
            throw cause(failure) instanceof RegistryException refusal ? refusal : new CompletionException(failure);
        }
    }

    /** Returns a task that runs {@code last} when it has been called {@code count} times. */
    public static Runnable afterCalls(int count, Runnable last) {
        AtomicInteger missing = new AtomicInteger(count);
        return () -> {
            if (missing.decrementAndGet() == 0) {
                last.run();
            }
        };
    }
}
