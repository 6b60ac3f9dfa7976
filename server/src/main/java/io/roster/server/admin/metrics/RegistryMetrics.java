// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.metrics;

import io.roster.server.client.PauseDetector;
import io.roster.server.core.report.RegistryStats;
import io.roster.server.core.state.Registry;
import io.roster.server.health.probe.AddressDoctor;
import io.roster.server.health.probe.AddressProblem;
import io.roster.server.loop.DelayHistogram;
import io.roster.server.push.Fanouts;
import io.roster.server.push.PushProtocol;
import java.util.List;
import java.util.stream.Stream;

/** The metrics of changes, pushes, queries and registered addresses. Thread: any. */
public record RegistryMetrics(
        Registry registry, Fanouts fanouts, QueryCounts queries, PauseDetector pauses, AddressDoctor doctor) {

    void addTo(Series all) {
        changes(all, registry.stats());
        traffic(all);
    }

    Stream<DelayHistogram> pushDelays(PushProtocol protocol) {
        return fanouts.all().stream().map(fanout -> fanout.delays(protocol));
    }

    /** The metrics of changes to the registry and of pushes to subscribers. */
    private void changes(Series all, RegistryStats stats) {
        var commands = all.counter("roster_commands", "Registry changes, by command and outcome");
        stats.commands().forEach(each -> {
            commands.add(each.applied(), "command", each.command(), "outcome", "applied");
            commands.add(each.refused(), "command", each.command(), "outcome", "refused");
        });
        var removed = all.counter("roster_removed_registrations", "Registrations that were removed");
        stats.removed().forEach((reason, count) -> removed.add(count, "reason", Series.label(reason)));
        var pushes = all.delays(
                "roster_push_delay_seconds", "Time from a change of a list until it was written to a subscriber");
        for (PushProtocol protocol : PushProtocol.values()) {
            pushes.add(pushDelays(protocol).toList(), "protocol", Series.label(protocol));
        }
        all.counter("roster_added_registrations", "New registrations by clients of this server")
                .add(stats.added());
        var queried = all.counter("roster_queried_lists", "Instance lists that clients have queried")
                .add(queries.overRoster().sum(), "protocol", "roster")
                .add(queries.overNacosGrpc().sum(), "protocol", "nacos-grpc")
                .add(queries.overHttp().sum(), "protocol", "http")
                .add(queries.overDns().sum(), "protocol", "dns");
        queries.others().forEach((protocol, count) -> queried.add(count.sum(), "protocol", protocol));
        all.delays(
                        "roster_loop_delay_seconds",
                        "Delay of the event loops' timers; long delays mean that the server is overloaded")
                .add(pauses.delays());
    }

    private void traffic(Series all) {
        List<AddressProblem> problems = doctor.problems();
        long unreachable =
                problems.stream().filter(AddressProblem::isUnreachable).count();
        all.gauge(
                        "roster_address_problems",
                        "Registered addresses that are probably wrong; at most 1,000 clients are counted for each kind")
                .add(unreachable, "kind", "unreachable")
                .add(problems.size() - unreachable, "kind", "different");
    }
}
