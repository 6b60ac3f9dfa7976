// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.lookup;

import io.roster.client.Instance;
import io.roster.client.InstanceList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Chooses instances of one service by their {@link Weights}, without a lock. Any thread. */
final class Balancer {

    /** @param weights null if there is no healthy instance */
    private record Candidates(
            InstanceList list,
            List<Instance> healthy,
            @Nullable Weights weights) {

        static Candidates of(InstanceList list) {
            List<Instance> healthy = list.select(true);
            double[] weights = healthy.stream().mapToDouble(Instance::weight).toArray();
            return new Candidates(list, healthy, healthy.isEmpty() ? null : new Weights(weights));
        }
    }

    private final AtomicLong turns;
    /** Those of the last list. Threads that get a new list at the same time may each compute them. */
    private volatile @Nullable Candidates latest;

    /** @param firstTurn random, so that new clients do not all begin with the same instance */
    Balancer(long firstTurn) {
        turns = new AtomicLong(firstTurn);
    }

    /** The next healthy instance of a list; empty if there is none. */
    @SuppressWarnings("ReferenceEquality") // An equal list only means that the candidates are made again.
    Optional<Instance> next(InstanceList list) {
        Candidates candidates = latest;
        if (candidates == null || candidates.list() != list) {
            candidates = Candidates.of(list);
            latest = candidates;
        }
        Weights weights = candidates.weights();
        return weights == null
                ? Optional.empty()
                : Optional.of(candidates.healthy().get(weights.indexAt(turns.getAndIncrement())));
    }
}
