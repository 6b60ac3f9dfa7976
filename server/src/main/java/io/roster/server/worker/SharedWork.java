// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.worker;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Lets concurrent calls with equal keys share one computation. A call only joins a computation that has not started, so
 * it sees every change that was acknowledged before it. A waiting call holds no result, and only a few results exist at
 * a time. Thread: any; does not block.
 */
public final class SharedWork<K, V> {
    /** More than one, because a computation may wait for a silent member. */
    static final int MAX_RUNNING = 4;

    static final int MAX_WAITING_KEYS = 200;
    private static final int MAX_WAITING_CALLS = 1_000;

    private final Lane lane;
    private final Function<K, CompletableFuture<V>> work;

    // Guarded by this.
    private final ListMultimap<K, Call<V, ?>> waiting =
            MultimapBuilder.linkedHashKeys().arrayListValues().build();
    private final Set<K> running = new HashSet<>();

    private record Call<V, R>(Function<V, R> response, CompletableFuture<R> done) {
        void complete(V shared) {
            try {
                done.complete(response.apply(shared));
            } catch (RuntimeException failure) {
                done.completeExceptionally(failure);
            }
        }
    }

    /** @param work starts in the lane; its result must not depend on who calls */
    public SharedWork(Lane lane, Function<K, CompletableFuture<V>> work) {
        this.lane = lane;
        this.work = work;
    }

    /**
     * Fails with the computation, or with RESOURCE_EXHAUSTED if too many calls wait.
     *
     * @param response runs in the lane, and takes from the shared result what this call may see
     */
    public <R> CompletableFuture<R> call(K key, Function<V, R> response) {
        Call<V, R> call = new Call<>(response, new CompletableFuture<>());
        synchronized (this) {
            if (waiting.size() == MAX_WAITING_CALLS
                    || (waiting.keySet().size() == MAX_WAITING_KEYS && !waiting.containsKey(key))) {
                return CompletableFuture.failedFuture(
                        RegistryException.exhausted("searches", waiting.size(), ErrorText.TRY_LATER.of()));
            }
            waiting.put(key, call);
        }
        startNext();
        return call.done();
    }

    private void startNext() {
        K key;
        List<Call<V, ?>> calls;
        synchronized (this) {
            Optional<K> next = waiting.keySet().stream()
                    .filter(each -> !running.contains(each))
                    .findFirst();
            if (next.isEmpty() || running.size() == MAX_RUNNING) {
                return;
            }
            key = next.get();
            calls = waiting.removeAll(key);
            running.add(key);
        }
        var unused = CompletableFuture.completedFuture(key)
                .thenComposeAsync(work, lane)
                .thenAcceptAsync(shared -> calls.forEach(each -> each.complete(shared)), lane)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        calls.forEach(each -> each.done().completeExceptionally(failure));
                    }
                    synchronized (this) {
                        running.remove(key);
                    }
                    startNext();
                });
    }
}
