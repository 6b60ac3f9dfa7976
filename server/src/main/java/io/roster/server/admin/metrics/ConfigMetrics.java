// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.metrics;

import io.roster.proto.v1.RollbackList;
import io.roster.server.admin.configs.ConfigStats;
import io.roster.server.admin.rollout.RecentRollbacks;
import io.roster.server.admin.rollout.RolloutStatus;
import io.roster.server.admin.rollout.Rollouts;
import io.roster.server.config.Rollout.Outcome;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The metrics of configurations and rollouts. Thread: any. */
public record ConfigMetrics(Supplier<ConfigStats> stats, Rollouts rollouts, RecentRollbacks rollbacks) {

    void addTo(Series all) {
        configs(all, stats.get());
        rollouts(all);
        outcomes(all);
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

    private void outcomes(Series all) {
        var ended = all.counter("roster_rollout_outcomes", "Canary rollouts that this server has ended, by outcome");
        Stream.of(Outcome.Kind.PROMOTED, Outcome.Kind.ROLLED_BACK, Outcome.Kind.ABORTED)
                .forEach(kind -> ended.add(rollouts.ended(kind), "outcome", Series.label(kind)));
        RollbackList recent = rollbacks.list(key -> true);
        all.gauge(
                        "roster_last_rollback_timestamp_seconds",
                        "Time of the cluster's latest automatic rollback that still needs attention, or 0")
                .add(recent.getTotal() == 0 ? 0 : recent.getRollbacks(0).getAtMs() / 1e3);
    }
}
