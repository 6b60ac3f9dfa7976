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
 * Adds to the {@link Oracle} what a migration needs: weights and metadata that change, and the {@link Allowance}s. Thread:
 * any; guarded by this object's monitor.
 */
final class MigrationOracle {

    private static final Duration MOMENT = Duration.ofSeconds(5);

    /** Version 1.4 keeps a list so long if it gets no push. */
    private static final Duration HTTP_CACHE = Duration.ofSeconds(10);

    final Oracle oracle = new Oracle();

    private final List<String> nacosServers;
    private final PrintStream log;
    private final List<Consumer> consumers = new ArrayList<>();
    private final Map<Provider, Values> wanted = new LinkedHashMap<>();

    /** Values that were replaced since the last {@link #settle}. */
    private final SetMultimap<Provider, Values> former = HashMultimap.create();

    private final SetMultimap<Allowance, Provider> allowances = HashMultimap.create();

    /** All exceptions to the rules. Each ends with the restart that causes it, and each use is logged. */
    enum Allowance {
        /** Nacos keeps ephemeral instances only in memory, so its own lists lack them until they are registered again. */
        NACOS_FORGETS_INSTANCES,

        /**
         * A server of a Nacos cluster that takes over an HTTP client does not know its last heartbeat. It marks the instance
         * as unhealthy until the next one, and Roster copies that.
         */
        NACOS_MISSES_HEARTBEATS,

        /** After an unannounced move, an instance may have its registered values for a moment. A hidden one stays hidden. */
        VALUES_FOLLOW_A_MOVE
    }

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
                Set<String> unhealthy = new HashSet<>();
                for (String entry : next) {
                    String[] parts = entry.split("[*]", -1);
                    if (Boolean.parseBoolean(parts[3])) {
                        list.put(parts[0], new Values(Double.parseDouble(parts[1]), parts[2]));
                    } else {
                        unhealthy.add(parts[0]);
                    }
                }
                list.values().removeIf(values -> values.weight() == 0);
                judge(nacosServers.contains(server), unhealthy);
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

        private void judge(boolean isFromNacos, Set<String> unhealthy) {
            Set<String> ips = new HashSet<>(list.keySet());
            for (Provider provider : wanted.keySet()) {
                boolean isMissing = provider.state == Provider.State.LISTED && !ips.contains(provider.ip);
                if (isMissing
                        && ((isFromNacos && uses(Allowance.NACOS_FORGETS_INSTANCES, provider))
                                || (unhealthy.contains(provider.ip)
                                        && uses(Allowance.NACOS_MISSES_HEARTBEATS, provider)))) {
                    ips.add(provider.ip);
                }
                judgeValues(provider);
            }
            view.onList(Maps.toMap(ips, ip -> Oracle.NO_WEIGHT));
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
                    && uses(Allowance.VALUES_FOLLOW_A_MOVE, provider)) {
                withoutOverride.putIfAbsent(provider, Stopwatch.createStarted());
            } else {
                oracle.report(view + " has " + provider + " with " + wrong + " instead of " + wanted.get(provider));
            }
        }

        private boolean uses(Allowance allowance, Provider provider) {
            if (allowances.containsEntry(allowance, provider)) {
                log("allowed: " + allowance + " for " + provider);
            }
            return allowances.containsEntry(allowance, provider);
        }

        private void log(String text) {
            log.println(Instant.now() + " " + view + ' ' + text);
        }
    }

    MigrationOracle(List<String> nacosServers, PrintStream log) {
        this.nacosServers = nacosServers;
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

    synchronized void allow(Allowance allowance) {
        allow(allowance, wanted.keySet());
    }

    synchronized void allow(Allowance allowance, Set<Provider> providers) {
        allowances.putAll(allowance, providers);
    }

    /** What is not right yet, without any allowance. */
    synchronized Set<String> pending(long content) {
        Set<String> pending = new TreeSet<>();
        for (Consumer consumer : consumers) {
            wanted.forEach((provider, values) -> {
                Set<Values> seen = consumer.list.get(provider.ip);
                if (!seen.equals(isLive(provider) ? Set.of(values) : Set.of())) {
                    pending.add(consumer.view + " still has " + provider + " as " + seen);
                }
            });
        }
        oracle.listenersBehind(content).forEach(view -> pending.add(view + " still has old content"));
        return pending;
    }

    /** All consumers have all changes, and the allowances end. */
    synchronized void settle() {
        oracle.settle();
        former.clear();
        allowances.clear();
    }

    private static boolean isLive(Provider provider) {
        return provider.state == Provider.State.JOINING || provider.state == Provider.State.LISTED;
    }
}
