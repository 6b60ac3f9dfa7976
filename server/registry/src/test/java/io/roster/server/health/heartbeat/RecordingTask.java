// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.heartbeat;

import java.util.ArrayList;
import java.util.List;

/** A health check task that only records whether it ran or was skipped. */
final class RecordingTask implements HealthCheckTask {

    private final long plannedAtMs;
    private final long nowMs;
    private final long receivingSinceMs;
    private final List<String> outcomes = new ArrayList<>();

    RecordingTask(long plannedAtMs, long nowMs, long receivingSinceMs) {
        this.plannedAtMs = plannedAtMs;
        this.nowMs = nowMs;
        this.receivingSinceMs = receivingSinceMs;
    }

    List<String> outcomes() {
        return outcomes;
    }

    @Override
    public String name() {
        return "test";
    }

    @Override
    public long plannedAtMs() {
        return plannedAtMs;
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    @Override
    public long receivingSinceMs() {
        return receivingSinceMs;
    }

    @Override
    public void onSkipped(InterceptResult.Skip skip) {
        outcomes.add("skipped: " + skip.reason());
    }

    @Override
    public void run() {
        outcomes.add("ran");
    }
}
