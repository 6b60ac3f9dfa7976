// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The weight of an instance that has entered traffic: 20, 40, 60 and 80 %, each for a quarter of the period. */
public final class SlowStart {
    private static final int STEPS = 4;
    private static final int PARTS = STEPS + 1;

    private SlowStart() {}

    /**
     * The shares of the instances that are starting. Each cluster keeps one instance with its whole weight, if need be the
     * one that has been in traffic longest: no other could take the calls.
     */
    public static Map<InstanceKey, Integer> percents(List<InstanceFacts> listed, ServiceSettings settings, long atMs) {
        Map<InstanceKey, Integer> percents = new HashMap<>();
        Set<String> served = new HashSet<>();
        List<InstanceFacts> starting = new ArrayList<>();
        for (InstanceFacts each : listed) {
            if (!each.effective().takesCalls()) {
                continue;
            }
            long sinceMs = each.inTrafficSinceMs();
            long periodMs = sinceMs == 0 ? 0 : TrafficRules.slowStartMs(settings, each.instance());
            if (isRunning(sinceMs, periodMs, atMs)) {
                long ageMs = Math.max(0, atMs - sinceMs);
                percents.put(each.key(), (int) (1 + ageMs * STEPS / periodMs) * 100 / PARTS);
                starting.add(each);
            } else {
                served.add(each.key().cluster());
            }
        }
        starting.sort(Comparator.comparingLong(InstanceFacts::inTrafficSinceMs).thenComparing(InstanceFacts::key));
        for (InstanceFacts each : starting) {
            if (served.add(each.key().cluster())) {
                percents.remove(each.key());
            }
        }
        return percents;
    }

    /** A start that is a whole period in the future is over: the clock was set back, and must not hold the weight down. */
    public static boolean isRunning(long sinceMs, long periodMs, long atMs) {
        return Math.abs(atMs - sinceMs) < periodMs;
    }

    /** How long after entering traffic an instance leaves the step with this share. */
    public static long endOfStepMs(int percent, long periodMs) {
        return (periodMs * percent * PARTS / 100 + STEPS - 1) / STEPS;
    }

    /** An instance without the mark that a script has copied from a list. A copy keeps that of its source registry. */
    public static Instance unmarked(Instance instance) {
        if (!instance.metadata().containsKey(TrafficRules.STARTING) || MigrationMarks.isCopy(instance)) {
            return instance;
        }
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.remove(TrafficRules.STARTING);
        return instance.withMetadata(metadata);
    }

    /** A registration without the slow start that its client has copied from the list with {@code present}. */
    public static Instance meant(Instance given, @Nullable Instance present) {
        Instance meant = unmarked(given);
        return present == null || meant.equals(given)
                ? meant
                : meant.withWeight(meantWeight(given.weight(), given.metadata(), present.weight()));
    }

    /** The weight that a request means: the whole one if it only writes back the share that it has read in a list. */
    public static double meantWeight(double weight, Map<String, String> metadata, double whole) {
        String mark = metadata.getOrDefault(TrafficRules.STARTING, "");
        return mark.matches("[2468]0%") && Math.abs(whole * Integer.parseInt(mark, 0, 2, 10) / 100 - weight) < 1e-6
                ? whole
                : weight;
    }
}
