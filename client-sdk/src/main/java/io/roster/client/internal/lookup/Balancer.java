// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.lookup;

import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.internal.session.InstanceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Chooses instances of one service by smooth weighted round robin (nginx, ngx_http_upstream_round_robin.c): each choice adds to
 * every candidate's credit its weight, takes the candidate with the highest credit and subtracts the sum of all weights from it.
 * Over time each instance is chosen as often as its weight says, evenly spread. The first choice is random, by weight, so that
 * new clients do not all begin with the same instance. Any thread.
 */
final class Balancer {
    private static final class Candidate {
        private final Instance instance;
        private double credit;

        Candidate(Instance instance, double credit) {
            this.instance = instance;
            this.credit = credit;
        }
    }

    private final double start;
    private @Nullable InstanceList latest;
    private List<Candidate> candidates = List.of();

    /** The position of the first choice, from which ties are broken; negative before that choice. */
    private int first = -1;

    /** @param start a random number from 0 to below 1, which decides the first choice */
    Balancer(double start) {
        this.start = start;
    }

    /** The next healthy instance of a list; empty if there is none. */
    @SuppressWarnings("ReferenceEquality") // An equal list only means that the candidates are made again.
    synchronized Optional<Instance> next(InstanceList list) {
        if (list != latest) {
            candidates = candidates(list);
            latest = list;
        }
        if (candidates.isEmpty()) {
            return Optional.empty();
        }
        double total = 0;
        for (Candidate candidate : candidates) {
            candidate.credit += candidate.instance.weight();
            total += candidate.instance.weight();
        }
        Candidate chosen = first < 0 ? chooseFirst(total) : withHighestCredit();
        chosen.credit -= total;
        return Optional.of(chosen.instance);
    }

    private Candidate chooseFirst(double totalWeight) {
        double remaining = start * totalWeight;
        do {
            first++;
            remaining -= candidates.get(first).instance.weight();
        } while (remaining >= 0 && first < candidates.size() - 1);
        return candidates.get(first);
    }

    private Candidate withHighestCredit() {
        Candidate best = candidates.get(first % candidates.size());
        for (int i = 1; i < candidates.size(); i++) {
            Candidate candidate = candidates.get((first + i) % candidates.size());
            if (candidate.credit > best.credit) {
                best = candidate;
            }
        }
        return best;
    }

    /** Instances that stay keep their credit, so that a change of the list does not restart the round. */
    private List<Candidate> candidates(InstanceList list) {
        Map<InstanceKey, Double> credits = new HashMap<>();
        candidates.forEach(candidate -> credits.put(InstanceKey.of(candidate.instance), candidate.credit));
        List<Candidate> next = new ArrayList<>();
        for (Instance instance : list.select(true)) {
            next.add(new Candidate(instance, credits.getOrDefault(InstanceKey.of(instance), 0.0)));
        }
        return next;
    }
}
