// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.SlowStart;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.core.model.VisibleInstance;
import io.roster.server.loop.EventLoop;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records when the instances of one service enter traffic, and publishes each step of their {@link SlowStart}. The
 * server of an instance's client decides; the others use their own clock until its decision arrives. The Raft log
 * decides for persistent instances. Confined to the shard's loop.
 */
final class SlowStarts {
    private final ServiceState service;
    private final ServiceObserver observer;

    /** The instances that have a time or a share. */
    private final Set<InstanceKey> starting = new HashSet<>();

    private EventLoop.@Nullable Timer timer;

    SlowStarts(ServiceState service, ServiceObserver observer) {
        this.service = service;
        this.observer = observer;
    }

    /** Called before each publication. */
    void update(UnpublishedChanges changes) {
        long nowMs = observer.loop().wallClockMs();
        Set<InstanceKey> touched = new HashSet<>();
        for (VisibleInstance before : List.copyOf(changes.before())) {
            Registration claim = service.instances().newest(before.key());
            if (touched.add(before.key()) && claim != null) {
                onChange(claim, before.instance(), changes.causeOf(before.key()), nowMs);
            }
        }
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        if (!starting.isEmpty()) {
            step(touched, nowMs);
        }
    }

    private void onChange(
            Registration claim, @Nullable Instance before, UnpublishedChanges.@Nullable Cause cause, long nowMs) {
        boolean takesCalls = takesCalls(claim);
        // Missing heartbeats are a problem of the network: the process is as warm as it was.
        boolean enters = takesCalls
                && (before == null || !before.takesCalls())
                && (cause == null || cause.reason() != ChangeReason.HEARTBEATS_RETURNED);
        if (enters && !claim.isSinceGiven && !claim.instance().isPersistent() && observer.hasBegun()) {
            service.setInTrafficSince(claim, periodMs(claim) > 0 ? nowMs : 0);
        }
        // The decision of another server may arrive before the end of the drain does.
        claim.isSinceGiven &= !takesCalls && claim.isRemote() && claim.inTrafficSinceMs != 0;
        if (claim.inTrafficSinceMs != 0 || claim.startingPercent != 0) {
            starting.add(claim.instance().key());
        }
    }

    private void step(Set<InstanceKey> touched, long nowMs) {
        List<InstanceFacts> listed = service.instances().newest().stream()
                .filter(this::takesCalls)
                .map(service::facts)
                .toList();
        Map<InstanceKey, Integer> percents = SlowStart.percents(listed, service.settings(), nowMs);
        long nextMs = Long.MAX_VALUE;
        for (InstanceKey key : List.copyOf(starting)) {
            Registration claim = service.instances().newest(key);
            int percent = percents.getOrDefault(key, 0);
            if (claim == null) {
                starting.remove(key);
                continue;
            }
            if (percent > 0) {
                nextMs = Math.min(nextMs, claim.inTrafficSinceMs + SlowStart.endOfStepMs(percent, periodMs(claim)));
            } else if (isOver(claim, nowMs)) {
                service.setInTrafficSince(claim, 0);
                starting.remove(key);
            }
            if (percent != claim.startingPercent) {
                service.beforeChange(key);
                claim.startingPercent = (byte) percent;
                if (!touched.contains(key)) {
                    service.list().changes().because(ChangeReason.SLOW_START, claim);
                }
            }
        }
        if (nextMs != Long.MAX_VALUE) {
            timer = observer.loop().after(Math.max(1, nextMs - nowMs), service.list()::changes);
        }
    }

    /** Whether an instance without a share gets none again. The rule or other instances may still be on their way. */
    private boolean isOver(Registration claim, long nowMs) {
        long periodMs = periodMs(claim);
        return claim.inTrafficSinceMs == 0
                || (periodMs > 0
                        ? !SlowStart.isRunning(claim.inTrafficSinceMs, periodMs, nowMs)
                        : claim.startingPercent > 0)
                || (observer.hasBegun() && claim.isOwn() && !claim.isTimedOut());
    }

    private boolean takesCalls(Registration claim) {
        Instance listed = service.visible(claim.instance().key());
        return listed != null && listed.takesCalls();
    }

    private long periodMs(Registration claim) {
        return TrafficRules.slowStartMs(service.settings(), claim.instance());
    }
}
