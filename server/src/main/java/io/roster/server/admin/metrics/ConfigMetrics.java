// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.metrics;

import io.roster.server.admin.configs.ConfigStats;
import io.roster.server.admin.rollout.RolloutStatus;
import io.roster.server.admin.rollout.Rollouts;
import java.util.List;
import java.util.function.Supplier;

/** The metrics of configurations and rollouts. Thread: any. */
public record ConfigMetrics(Supplier<ConfigStats> stats, Rollouts rollouts) {

    void addTo(Series all) {
        configs(all, stats.get());
        rollouts(all);
    }

    private static void configs(Series all, ConfigStats stats) {
        var listened = all.gauge("roster_listened_configs", "Configurations that clients of this server listen to");
        stats.listened().forEach((protocol, count) -> listened.add(count, "protocol", protocol));
        all.gauge("roster_configs", "Number of configurations").add(stats.count());
        all.counter("roster_config_changes", "Configurations that were changed on this server")
                .add(stats.changes());
        all.counter("roster_config_reads", "Reads of configuration content on this server")
                .add(stats.reads());
    }

    private void rollouts(Series all) {
        List<RolloutStatus> running = rollouts.running();
        long paused = running.stream()
                .filter(each -> each.rollout().progress().pause() != null)
                .count();
        long waiting = running.stream()
                .filter(each -> each.rollout().progress().pause() == null
                        && !each.reason().isEmpty())
                .count();
        all.gauge("roster_rollouts", "Canary rollouts of the cluster that are in progress, by state")
                .add(running.size() - paused - waiting, "state", "running")
                .add(waiting, "state", "waiting")
                .add(paused, "state", "paused");
    }
}
