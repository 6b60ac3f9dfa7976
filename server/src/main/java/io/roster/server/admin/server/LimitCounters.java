// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import com.google.common.collect.Multiset;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigStore;
import io.roster.server.core.model.Budget;
import io.roster.server.core.state.Registry;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.Standing;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.PortLimits;
import io.roster.server.transport.UnreadResponses;
import io.roster.server.transport.grpc.StreamLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The counters of what the server limits: streams, connections and memory. Thread: any.
 *
 * @param listening the memory of what clients listen to and ask for
 */
public record LimitCounters(
        Registry registry,
        Fanouts fanouts,
        AccessControl access,
        StreamLimits streams,
        List<PortLimits> ports,
        UnreadResponses unread,
        ConfigStore store,
        Budget listening,
        BudgetReport budgets) {

    void addTo(Counters counters) {
        counters.gauge("roster_streams", "Open gRPC streams").summed("streams", streams.count());
        Multiset<Standing> logins = access.openCalls().count();
        counters.gauge("roster_outdated_streams", "Streams that get no new secrets until they log in again")
                .summed("expired_streams", logins.count(Standing.EXPIRED), "login", "expired")
                .summed("superseded_streams", logins.count(Standing.SUPERSEDED), "login", "superseded");
        counters.gauge("roster_connections", "Open connections of all ports")
                .summed("connections", sum(port -> port.connections().count()));
        counters.counter("roster_refusals", "Rejections because of a limit")
                .summed("rejected_commands", registry.stats().rejectedCommands(), "of", "command")
                .summed("rejected_streams", streams.rejectedCount(), "of", "stream")
                .summed("rejected_connections", sum(port -> port.connections().rejectedCount()), "of", "connection")
                .derived(fanouts.rejectedPolls().sum(), "of", "udp-subscription");
        counters.counter("roster_slow_consumers", "Slow consumers that were disconnected")
                .summed("slow_consumers", fanouts.slowConsumersDisconnected(), "of", "stream")
                .summed("slow_consumer_connections", unread.disconnectedCount(), "of", "connection");
        counters.gauge("roster_unread_bytes", "Memory of large responses that clients have not read")
                .own("unread_bytes", unread.usedBytes());
        counters.gauge("roster_partial_message_bytes", "Memory of requests that wait for a response")
                .own(
                        "partial_message_bytes",
                        ports.stream()
                                .map(PortLimits::partialMessages)
                                .distinct()
                                .mapToLong(PartialMessageBudget::usedBytes)
                                .sum());
        counters.gauge("roster_held_bytes", "Memory that max-held-bytes limits, by estimate")
                .own("config_bytes", store.configs().heldBytes(), "of", "configurations")
                .own("listening_bytes", listening.used(), "of", "listeners");
        budgets.addTo(counters);
    }

    /** The memory that max-held-bytes limits, by principal. */
    Map<String, Long> heldBytes() {
        Map<String, Long> held = new HashMap<>(store.configs().memory().byCaller());
        held.remove(ConfigChange.ANONYMOUS_ACCOUNT);
        listening.byCaller().forEach((principal, bytes) -> held.merge(principal, bytes, Long::sum));
        return held;
    }

    private long sum(ToLongFunction<PortLimits> number) {
        return ports.stream().mapToLong(number).sum();
    }
}
