// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultiset;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Adds to the {@link Oracle} what a migration needs: weights and metadata that change. Thread:
 * any; guarded by this object's monitor.
 */
final class MigrationOracle {

    private static final Duration MOMENT = Duration.ofSeconds(5);

    /** Version 1.4 keeps a list so long if it gets no push. */
    private static final Duration HTTP_CACHE = Duration.ofSeconds(10);

    final Oracle oracle = new Oracle();

    private final PrintStream log;
    private final List<Consumer> consumers = new ArrayList<>();
    private final Map<Provider, Values> wanted = new LinkedHashMap<>();

    /** Values that were replaced since the last {@link #settle}. */
    private final SetMultimap<Provider, Values> former = HashMultimap.create();

    private boolean allowsLateValues;
    private boolean requiresOnlyAgreement;

    /** The weight of an instance, and the value of its metadata key {@code lane}. */
    record Values(double weight, String lane) {
        static final Values REGISTERED = new Values(1, "main");

        /** The weight and the metadata of one change may arrive one after the other. */
        boolean isMadeOf(Set<Values> others) {
            return others.stream().anyMatch(each -> each.weight == weight)
                    && others.stream().anyMatch(each -> each.lane.equals(lane));
        }
    }

    /** What one consumer has. */
    final class Consumer {

        private final Oracle.View view;
        private final Map<Provider, Stopwatch> withoutOverride = new HashMap<>();

        /** By IP address. Nacos lists an address twice if it has a replica beside the original. */
        private final SetMultimap<String, Values> list = HashMultimap.create();

        private Multiset<String> entries = HashMultiset.create();

        private Consumer(Oracle.View view) {
            this.view = view;
        }

        /** Takes the enabled instances, as IP*WEIGHT*LANE*HEALTHY with commas. */
        void onList(String server, String text) {
            synchronized (MigrationOracle.this) {
                Multiset<String> next =
                        TreeMultiset.create(Splitter.on(',').omitEmptyStrings().split(text));
                if (!consumers.contains(this) || (view.hasList() && next.equals(entries))) {
                    return;
                }
                log("from " + server + " -" + Multisets.difference(entries, next) + " +"
                        + Multisets.difference(next, entries));
                entries = next;
                list.clear();
                for (String entry : next) {
                    String[] parts = entry.split("[*]", -1);
                    if (Boolean.parseBoolean(parts[3])) {
                        list.put(parts[0], new Values(Double.parseDouble(parts[1]), parts[2]));
                    }
                }
                list.values().removeIf(values -> values.weight() == 0);
                if (requiresOnlyAgreement) {
                    withoutOverride.clear();
                } else {
                    wanted.keySet().forEach(this::judgeValues);
                    view.onList(Maps.toMap(list.keySet(), ip -> Oracle.NO_WEIGHT));
                }
            }
        }

        void onContent(String content) {
            log("content " + content);
            view.onContent(content);
        }

        void end() {
            synchronized (MigrationOracle.this) {
                consumers.remove(this);
                view.end();
            }
        }

        private void judgeValues(Provider provider) {
            Set<Values> right = new HashSet<>(former.get(provider));
            right.add(Objects.requireNonNull(wanted.get(provider)));
            List<Values> wrong = list.get(provider.ip).stream()
                    .filter(each -> !each.isMadeOf(right))
                    .toList();
            if (wrong.isEmpty() || !isLive(provider)) {
                Stopwatch gap = withoutOverride.remove(provider);
                Duration limit = view.kind == ClientKind.NACOS_1 ? MOMENT.plus(HTTP_CACHE) : MOMENT;
                if (gap != null && gap.elapsed().compareTo(limit) > 0) {
                    oracle.report(view + " lacked the override of " + provider + " for " + gap);
                }
            } else if (wrong.stream().allMatch(each -> each.isMadeOf(Sets.union(right, Set.of(Values.REGISTERED))))
                    && allowsLateValues) {
                log("lacks the override of " + provider);
                withoutOverride.putIfAbsent(provider, Stopwatch.createStarted());
            } else {
                oracle.report(view + " has " + provider + " with " + wrong + " instead of " + wanted.get(provider));
            }
        }

        private void log(String text) {
            log.println(Instant.now() + " " + view + ' ' + text);
        }
    }

    MigrationOracle(PrintStream log) {
        this.log = log;
    }

    synchronized Consumer newConsumer(String name, ClientKind kind) {
        Consumer consumer = new Consumer(oracle.newView(name, kind));
        consumers.add(consumer);
        return consumer;
    }

    synchronized Provider newProvider(String name) throws IOException {
        Provider provider = oracle.newProvider(name);
        wanted.put(provider, Values.REGISTERED);
        return provider;
    }

    /** Announces a change. An instance with weight 0 gets no traffic, so it counts as hidden. */
    synchronized void expect(Provider provider, Values values) {
        former.put(provider, Objects.requireNonNull(wanted.put(provider, values)));
        if (values.weight() == 0) {
            provider.state = Provider.State.LEAVING;
        }
    }

    /**
     * After an unannounced move, an instance may have its registered values for a moment. A hidden one stays hidden.
     * This ends with {@link #settle}.
     */
    synchronized void allowLateValues() {
        allowsLateValues = true;
    }

    /** While this is on, any list is accepted, but all consumers must have the same one at the end of a step. */
    synchronized void requireOnlyAgreement(boolean isOn) {
        requiresOnlyAgreement = isOn;
    }

    /** What is not right yet. The pulse shows that a list is new. */
    synchronized Set<String> pending(Provider pulse, long content) {
        Set<String> pending = new TreeSet<>();
        for (Consumer consumer : consumers) {
            wanted.forEach((provider, values) -> {
                Set<Values> seen = consumer.list.get(provider.ip);
                Set<Values> right = isLive(provider) ? Set.of(values) : Set.of();
                if (requiresOnlyAgreement && !provider.equals(pulse)) {
                    right = consumers.get(0).list.get(provider.ip);
                }
                if (!seen.equals(right)) {
                    pending.add(consumer.view + " still has " + provider + " as " + seen);
                }
            });
        }
        oracle.listenersBehind(content).forEach(view -> pending.add(view + " still has old content"));
        return pending;
    }

    /** All consumers have all changes. */
    synchronized void settle() {
        oracle.settle();
        former.clear();
        allowsLateValues = false;
    }

    private static boolean isLive(Provider provider) {
        return provider.state == Provider.State.JOINING || provider.state == Provider.State.LISTED;
    }
}
