// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs the changes that have a subject in common one after the other, because each decides by what the earlier ones have
 * stored. Each belongs to an open request, which bounds their number. Thread: any.
 */
final class Turns {

    /** The end of the latest change of each subject. Guarded by this. */
    private final Map<String, CompletableFuture<Boolean>> latest = new HashMap<>();

    /** A change that had to wait continues on the executor, so that a long queue needs no deep stack. */
    <T> CompletableFuture<T> run(Set<String> subjects, Executor executor, Supplier<CompletableFuture<T>> change) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletableFuture<Void> turn = enter(subjects, ended);
        return turn.thenComposeAsync(earlier -> change.get(), turn.isDone() ? Runnable::run : executor)
                .whenComplete((result, failure) -> {
                    leave(subjects, ended);
                    ended.complete(true);
                });
    }

    private synchronized CompletableFuture<Void> enter(Set<String> subjects, CompletableFuture<Boolean> ended) {
        return CompletableFuture.allOf(subjects.stream()
                .map(each -> latest.put(each, ended))
                .filter(Objects::nonNull)
                .toArray(CompletableFuture<?>[]::new));
    }

    private synchronized void leave(Set<String> subjects, CompletableFuture<Boolean> ended) {
        subjects.forEach(each -> latest.remove(each, ended));
    }
}
