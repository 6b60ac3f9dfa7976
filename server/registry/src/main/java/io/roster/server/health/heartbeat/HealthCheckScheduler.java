// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.loop.EventLoop;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Starts the health check of one shard every few seconds. Confined to the shard's loop. */
public final class HealthCheckScheduler {

    private final RegistryShard shard;
    private final HealthCheckTaskInterceptWrapper wrapper;
    private final ExpiredInstanceChecker expired = new ExpiredInstanceChecker();
    private final UnhealthyInstanceChecker unhealthy = new UnhealthyInstanceChecker();
    private final long periodMs;
    private final long receivingSinceMs;
    private long nextCheckMs;

    private HealthCheckScheduler(RegistryShard shard, HealthCheckTaskInterceptWrapper wrapper, long periodMs) {
        this.shard = shard;
        this.wrapper = wrapper;
        this.periodMs = periodMs;
        this.receivingSinceMs = shard.loop().nowMs();
        this.nextCheckMs = receivingSinceMs + periodMs;
    }

    /**
     * Starts the checks.
     *
     * @param periodMs the time between two checks
     * @param enabled read before each check
     */
    public static EventLoop.Timer start(
            RegistryShard shard, long periodMs, HeartbeatLimits heartbeats, BooleanSupplier enabled) {
        HealthCheckTaskInterceptWrapper wrapper = new HealthCheckTaskInterceptWrapper(List.of(
                new HealthCheckEnableInterceptor(enabled),
                new WarmUpInterceptor(heartbeats.intervalMs()),
                new LateCheckInterceptor(heartbeats.intervalMs() / 2)));
        HealthCheckScheduler scheduler = new HealthCheckScheduler(shard, wrapper, periodMs);
        return shard.loop().every(periodMs, scheduler::check);
    }

    private void check() {
        HeartbeatCheckTask task = new HeartbeatCheckTask(
                shard, expired, unhealthy, nextCheckMs, shard.loop().nowMs(), receivingSinceMs);
        nextCheckMs = shard.loop().nowMs() + periodMs;
        shard.expireHeldRemovals(periodMs);
        wrapper.run(task);
    }
}
