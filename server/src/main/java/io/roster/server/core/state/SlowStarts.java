// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.StampClock;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.loop.EventLoop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The new instances of one service whose weights still rise: 20, 40, 60 and 80 %, each for a quarter of the time. The time counts
 * from the stamp of the registration, so all servers of a cluster agree, also after a restart. Confined to the shard's loop.
 */
final class SlowStarts {

    private static final int STEPS = 4;
    private static final int PERCENT_OF_STEP = 100 / (STEPS + 1);

    private final ServiceState service;
    private final EventLoop loop;

    /** The oldest first. */
    private final Map<InstanceKey, Start> starts = new LinkedHashMap<>();

    private static final class Start {

        private final long stepMs;

        /** From 1 to {@link #STEPS}. */
        private int step;

        private EventLoop.@Nullable Timer timer;

        Start(long stepMs, int step) {
            this.stepMs = stepMs;
            this.step = step;
        }
    }

    SlowStarts(ServiceState service, EventLoop loop) {
        this.service = service;
        this.loop = loop;
    }

    /** An instance was registered that consumers did not see before. */
    void begin(Registration claim, long durationMs) {
        InstanceKey key = claim.instance().key();
        long stepMs = Math.max(1, durationMs / STEPS);
        long ageMs = Math.max(0, loop.wallClockMs() - StampClock.wallClockMs(claim.stamp()));
        if (ageMs < STEPS * stepMs && !starts.containsKey(key)) {
            Start start = new Start(stepMs, 1 + (int) (ageMs / stepMs));
            starts.put(key, start);
            start.timer = loop.after(stepMs - ageMs % stepMs, () -> raise(key, start));
        }
    }

    private void raise(InstanceKey key, Start start) {
        if (start.step == STEPS) {
            end(key);
        } else {
            beforeChange(key);
            start.step++;
            start.timer = loop.after(start.stepMs, () -> raise(key, start));
        }
    }

    private void beforeChange(InstanceKey key) {
        Registration claim = service.instances().newest(key);
        if (claim != null
                && service.visible(key) != null
                && service.list().snapshot().find(key) != null) {
            service.beforeChange(key);
            if (service.list().changes().causeOf(key) == null) {
                service.list().changes().because(ChangeReason.SLOW_START, claim);
            }
        }
    }

    private void end(InstanceKey key) {
        beforeChange(key);
        Start start = starts.remove(key);
        if (start != null && start.timer != null) {
            start.timer.cancel();
        }
    }

    /**
     * Called before each publication. Each cluster keeps one healthy instance with its whole weight: there would be no other one to
     * take the calls, and Nacos's Go client fails if all weights are below 1.
     *
     * @return whether instances still start
     */
    boolean update() {
        Set<String> served = new HashSet<>();
        for (Instance instance : starts.isEmpty() ? new Instance[0] : service.visible()) {
            if (instance.takesCalls() && !starts.containsKey(instance.key())) {
                served.add(instance.key().cluster());
            }
        }
        for (InstanceKey key : List.copyOf(starts.keySet())) {
            Instance instance = service.visible(key);
            if (instance == null || (instance.takesCalls() && served.add(key.cluster()))) {
                end(key);
            }
        }
        return !starts.isEmpty();
    }

    /** An instance with the weight that it has now. */
    Instance weighted(Instance instance) {
        Start start = starts.get(instance.key());
        if (start == null) {
            return instance;
        }
        int percent = start.step * PERCENT_OF_STEP;
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.put(TrafficRules.STARTING, percent + "%");
        return instance.withWeight(instance.weight() * percent / 100).withMetadata(metadata);
    }
}
