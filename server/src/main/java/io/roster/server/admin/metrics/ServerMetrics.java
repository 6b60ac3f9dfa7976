// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.metrics;

import io.roster.server.admin.api.ServerIdentity;
import io.roster.server.admin.server.ProblemReports;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Problem;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.security.RejectedClients;
import io.roster.server.security.authentication.LoginService;
import io.roster.server.security.tls.CertificateLifetime;
import io.roster.server.storage.raft.DurableLogView;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The metrics of the members, the Raft log, problems and lanes. Thread: any. */
public record ServerMetrics(
        ServerIdentity identity,
        Members members,
        Supplier<DurableLogView> durableLog,
        Supplier<List<Problem>> problems,
        Supplier<List<CertificateLifetime>> certificates,
        AccessControl access,
        Fanouts fanouts,
        Workers workers) {

    void addTo(Series all) {
        server(all);
        problems(all);
        certificates(all);
        rejections(all);
        lanes(all);
    }

    private void server(Series all) {
        LoginService logins = access.logins();
        var lag = all.gauge(
                "roster_member_lag_seconds",
                "Replication lag: time until a change on this server is visible on another one");
        var connected =
                all.gauge("roster_member_connected", "1 if this member of the cluster is connected, otherwise 0");
        var instances = all.gauge("roster_member_instances", "Instances that are registered through this member");
        var waiting = all.gauge(
                "roster_member_waiting_services", "Services with changes that were not sent to another server yet");
        var repairs = all.counter(
                "roster_member_repairs", "How often the registrations of another server were replicated again");
        for (MemberView member : members.all()) {
            instances.add(member.instances(), "member", member.name());
            if (member.state() != MemberView.State.SELF) {
                MemberView.Replication replication = member.replication();
                lag.add(replication.lag().medianMs() / 1e3, "member", member.name(), "quantile", "0.5");
                lag.add(replication.lag().p99Ms() / 1e3, "member", member.name(), "quantile", "0.99");
                waiting.add(replication.waitingServices(), "member", member.name());
                repairs.add(replication.repairs(), "member", member.name());
                connected.add(member.state() == MemberView.State.CONNECTED ? 1 : 0, "member", member.name());
            }
        }
        DurableLogView log = durableLog.get();
        all.gauge("roster_info", "The version of the server").add(1, "version", identity.version());
        all.gauge("roster_waiting_streams", "Slow consumers: streams with lists waiting to be read")
                .add(fanouts.slowConsumers());
        all.counter("roster_logins", "Login attempts")
                .add(logins == null ? 0 : logins.accepted(), "outcome", "accepted")
                .add(logins == null ? 0 : logins.refused(), "outcome", "refused");
        all.gauge("roster_durable_writable", "0 while durable data cannot be written, otherwise 1")
                .add(log.problem().isEmpty() ? 1 : 0);
        all.counter("roster_durable_failed_changes", "Changes of durable data through this server that failed")
                .add(log.failedChanges());
        all.gauge(
                        "roster_durable_silent_voters",
                        "Voting members that do not follow the Raft log; reported by the leader")
                .add(log.silentVoters().size());
        all.counter("roster_durable_entries", "Raft log entries applied on this server")
                .add(Math.max(0, log.applied()));
        all.gauge("roster_durable_term", "Raft term; grows with each leader election")
                .add(log.term());
        all.gauge("roster_durable_bytes", "Size of the durable data that this server would read at a restart")
                .add(log.bytes());
    }

    private void problems(Series all) {
        List<Problem> present = problems.get();
        var failing = all.gauge(
                "roster_problem", "1 while this server has this kind of problem; roster status shows the reason");
        for (Problem.Kind kind : Problem.Kind.values()) {
            failing.add(present.stream().anyMatch(each -> each.kind() == kind) ? 1 : 0, "kind", kind.label());
        }
        List<ServiceName> services = fanouts.unavailableServices();
        all.gauge("roster_unavailable_services", "Services without a healthy instance for a subscriber of this server")
                .add(services.size());
        var named = all.gauge(
                "roster_service_unavailable",
                "1 for each of the first " + ProblemReports.MAX_NAMED_SERVICES + " unavailable services");
        // In Kubernetes, Prometheus adds its own labels "namespace" and "service".
        services.stream()
                .limit(ProblemReports.MAX_NAMED_SERVICES)
                .forEach(each -> named.add(
                        1,
                        "service_namespace",
                        each.namespace(),
                        "service_group",
                        each.group(),
                        "service_name",
                        each.name()));
    }

    private void certificates(Series all) {
        var expiry = all.gauge(
                "roster_certificate_expiry_timestamp_seconds",
                "When the first certificate expires that is in use from the file of this setting; only with TLS");
        certificates.get().stream()
                .collect(Collectors.toMap(
                        CertificateLifetime::setting, each -> each.end().getEpochSecond(), Math::min))
                .forEach((setting, seconds) -> expiry.add(seconds, "setting", setting));
    }

    private void rejections(Series all) {
        var total = all.counter(
                "roster_rejected_registrations",
                "Registrations and heartbeats that were rejected for credentials, a permission or a limit");
        for (RejectedClients.Cause cause : RejectedClients.Cause.values()) {
            total.add(access.rejected().total(cause), "cause", cause.name().toLowerCase(Locale.ROOT));
        }
        all.gauge(
                        "roster_rejected_clients",
                        "Clients whose registrations are rejected repeatedly; roster status names them")
                .add(access.rejected()
                        .current()
                        .filter(each -> each.count() >= RejectedClients.REPEATED)
                        .count());
    }

    private void lanes(Series all) {
        var running = all.gauge("roster_lane_running_tasks", "Tasks that are running in a lane");
        var waiting = all.gauge("roster_lane_waiting_tasks", "Tasks that are waiting in the queue of a lane");
        var finished = all.counter("roster_lane_finished_tasks", "Tasks that have ended, including failed ones");
        var rejected =
                all.counter("roster_lane_rejected_tasks", "Tasks that were rejected because their lane was full");
        var waited =
                all.counter("roster_lane_wait_seconds", "Total time that tasks have waited in the queue of a lane");
        workers.stats().forEach((lane, stats) -> {
            running.add(stats.running(), "lane", lane);
            waiting.add(stats.waiting(), "lane", lane);
            finished.add(stats.finished(), "lane", lane);
            rejected.add(stats.rejected(), "lane", lane);
            waited.add(stats.waitedNs() / 1e9, "lane", lane);
        });
    }
}
