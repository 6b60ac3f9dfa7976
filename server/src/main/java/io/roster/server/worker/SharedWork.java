// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.worker;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.roster.server.core.model.Budget;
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

    // What waits, by caller. A key counts for its first call.
    private final Budget calls = new Budget("searches", MAX_WAITING_CALLS, Budget.MOST, "try again later");
    private final Budget keys = new Budget("searches", MAX_WAITING_KEYS, Budget.MOST, "try again later");

    private record Call<V, R>(String caller, Function<V, R> response, CompletableFuture<R> done) {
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
     * @param caller gets a share of the places; an empty name has none
     * @param response runs in the lane, and takes from the shared result what this call may see
     */
    public <R> CompletableFuture<R> call(String caller, K key, Function<V, R> response) {
        Call<V, R> call = new Call<>(caller, response, new CompletableFuture<>());
        synchronized (this) {
            int newKeys = waiting.containsKey(key) ? 0 : 1;
            if (!calls.fits(caller, 1) || !keys.fits(caller, newKeys)) {
                return CompletableFuture.failedFuture(
                        RegistryException.exhausted("searches", waiting.size(), ErrorText.TRY_LATER.of()));
            }
            waiting.put(key, call);
            calls.count(caller, 1);
            keys.count(caller, newKeys);
        }
        startNext();
        return call.done();
    }

    private void startNext() {
        K key;
        List<Call<V, ?>> joined;
        synchronized (this) {
            Optional<K> next = waiting.keySet().stream()
                    .filter(each -> !running.contains(each))
                    .findFirst();
            if (next.isEmpty() || running.size() == MAX_RUNNING) {
                return;
            }
            key = next.get();
            joined = waiting.removeAll(key);
            joined.forEach(each -> calls.count(each.caller(), -1));
            keys.count(joined.get(0).caller(), -1);
            running.add(key);
        }
        var unused = CompletableFuture.completedFuture(key)
                .thenComposeAsync(work, lane)
                .thenAcceptAsync(shared -> joined.forEach(each -> each.complete(shared)), lane)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        joined.forEach(each -> each.done().completeExceptionally(failure));
                    }
                    synchronized (this) {
                        running.remove(key);
                    }
                    startNext();
                });
    }
}
