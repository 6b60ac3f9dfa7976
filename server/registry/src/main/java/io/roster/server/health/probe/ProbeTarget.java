// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.Client;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.CheckedInstance;
import io.roster.server.health.probe.NetworkLossDetector.Contact;
import io.roster.server.loop.EventLoop;
import org.jspecify.annotations.Nullable;

/** An instance with a health check, and its results. Confined to the loop of its shard. */
final class ProbeTarget {

    final ServiceName service;
    final InstanceKey key;
    final ProbeHistory history = new ProbeHistory();

    /** The instance for which {@link #check} was determined. */
    private @Nullable CheckedInstance seen;

    private HealthCheck check = HealthCheck.NONE;

    /** When the next check should begin. */
    long plannedMs;

    /** Starts the next check; null while one runs. */
    EventLoop.@Nullable Timer timer;

    @Nullable
    ProbeResult last;

    long lastMs;

    /** When the failure of a persistent instance was last received. */
    long sharedMs;

    /** Since when it has had its present health. */
    long sinceMs;

    /** The client whose registration was the newest when the running check began. */
    @Nullable
    Client probed;

    /** Whether the server is connecting to it. */
    boolean isRunning;

    /** Whether its health is about to change. */
    boolean isChanging;

    /** Whether it has started as unhealthy, and has not been healthy since. */
    boolean awaitsFirstPass;

    /** Whether it is listed as healthy, but may never have passed a check that it had to pass first. */
    boolean isUnproven;

    boolean isRemoved;

    /** Why the last check did not run, or empty. */
    String skipped = "";

    Contact contact = Contact.NONE;

    ProbeTarget(ServiceName service, InstanceKey key, long nowMs) {
        this.service = service;
        this.key = key;
        this.sinceMs = nowMs;
        this.sharedMs = nowMs;
    }

    /** The health check of the instance as it is now. */
    HealthCheck check(CheckedInstance now) {
        if (!now.isCheckedLike(seen)) {
            seen = now;
            check = now.check();
        }
        return check;
    }

    /** The check that was last determined. */
    HealthCheck check() {
        return check;
    }

    void cancel() {
        EventLoop.Timer planned = timer;
        if (planned != null) {
            planned.cancel();
            timer = null;
        }
    }
}
