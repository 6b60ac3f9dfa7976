// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.client.ClientManager;
import io.roster.server.client.StartupGrace;
import io.roster.server.core.report.RegistryStats;
import io.roster.server.core.state.Registry;
import io.roster.server.health.probe.ActiveChecks;
import io.roster.server.health.probe.CheckStats;
import io.roster.server.push.Fanouts;

/** The counters of services, clients and health checks. Thread: any. */
public final class ServiceCounters {

    private final Registry registry;
    private final StartupGrace startupGrace;
    private final ClientManager clients;
    private final Fanouts fanouts;
    private final ActiveChecks checks;
    private final Deregistrations deregistrations;
    private final long startedMs;

    public ServiceCounters(
            Registry registry,
            StartupGrace startupGrace,
            ClientManager clients,
            Fanouts fanouts,
            ActiveChecks checks,
            Deregistrations deregistrations) {
        this.registry = registry;
        this.startupGrace = startupGrace;
        this.clients = clients;
        this.fanouts = fanouts;
        this.checks = checks;
        this.deregistrations = deregistrations;
        this.startedMs = registry.nowMs();
    }

    void addTo(Counters counters) {
        RegistryStats stats = registry.stats();
        CheckStats probes = checks.stats();
        counters.seconds("roster_uptime_seconds", "Time since the start")
                .own("uptime_ms", registry.nowMs() - startedMs);
        counters.seconds("roster_startup_grace_seconds", "How long the startup grace still lasts; 0 if it is over")
                .own("startup_grace_ms", startupGrace.remainingMs());
        counters.gauge("roster_services", "Services that exist").own("services", stats.services());
        counters.gauge("roster_registrations", "Registrations, visible to consumers or not")
                .own("claims", stats.claims());
        counters.gauge("roster_listed_instances", "Instances that consumers get")
                .own("healthy_instances", stats.healthy(), "health", "healthy")
                .derived(stats.listed() - stats.healthy(), "health", "unhealthy");
        counters.gauge("roster_registry_bytes", "Memory of services and registrations, by estimate")
                .own("registry_bytes", stats.bytes());
        counters.counter("roster_published_lists", "Changed lists of instances that were published")
                .own("published_lists", stats.published());
        counters.gauge("roster_clients", "Clients that are connected, send heartbeats or may still return")
                .summed("clients", clients.count());
        counters.gauge("roster_subscriptions", "Subscriptions of all streams")
                .summed("subscriptions", fanouts.subscriptionCount());
        counters.gauge("roster_held_removals", "Evictions that self-preservation has suspended")
                .summed("held_removals", stats.heldRemovals());
        counters.counter("roster_self_preservation_activations", "How often self-preservation began for a service")
                .summed("self_preservation_activations", stats.selfPreservationActivations());
        counters.counter("roster_internal_failures", "Failures that the server has recovered from")
                .summed("internal_failures", stats.failures());
        counters.gauge("roster_checked_instances", "Instances with a health check on this server")
                .own("checked_instances", probes.instances());
        counters.counter("roster_probes", "Connections for health checks")
                .derived(probes.run() - probes.failed(), "outcome", "passed")
                .summed("failed_probes", probes.failed(), "outcome", "failed");
        counters.counter("roster_late_probes", "Health checks that began more than 500 ms late")
                .summed("late_probes", probes.late());
        counters.counter(
                        "roster_deregistrations",
                        "Deregistrations, by whether all subscribers had the new list before the response")
                .summed("confirmed_deregistrations", deregistrations.confirmedCount(), "outcome", "confirmed")
                .summed("unconfirmed_deregistrations", deregistrations.unconfirmedCount(), "outcome", "unconfirmed");
        // These have no metric of their own.
        counters.withoutMetric()
                .own("listed_instances", stats.listed())
                .summed("heartbeats", stats.heartbeats())
                .summed("probes", probes.run());
    }
}
