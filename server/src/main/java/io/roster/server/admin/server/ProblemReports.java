// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import io.roster.proto.v1.MemberProblem;
import io.roster.proto.v1.ProblemReport;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.clients.ClientRejections;
import io.roster.server.admin.overview.ChangeProblems;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Problem;
import io.roster.server.push.Fanouts;
import io.roster.server.security.principal.Caller;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Combines the problems of this server with those that other members have reported. Thread: any. */
public final class ProblemReports {

    /** The unavailable services that a report or a scrape names. Clients can subscribe to any number of names. */
    public static final int MAX_NAMED_SERVICES = 100;

    /** A report looks through the subscriptions and the listeners. */
    private static final Purpose REPORTS = Purpose.operatorCalls("problem-reports");

    private final Supplier<List<Problem>> problems;
    private final Members members;
    private final Fanouts fanouts;
    private final RejectedConfigs rejected;
    private final ClientRejections rejectedClients;
    private final ChangeProblems changes;
    private final Lane lane;

    /** @param problems what fails in the background on this server */
    public ProblemReports(
            Supplier<List<Problem>> problems,
            Members members,
            Fanouts fanouts,
            RejectedConfigs rejected,
            ClientRejections rejectedClients,
            ChangeProblems changes,
            Workers workers) {
        this.problems = problems;
        this.members = members;
        this.fanouts = fanouts;
        this.rejected = rejected;
        this.rejectedClients = rejectedClients;
        this.changes = changes;
        this.lane = workers.open(REPORTS);
    }

    /** Adds the report to a summary. */
    CompletableFuture<ServerSummary> addTo(ServerSummary summary, Answers<ServerSummary> others) {
        return lane.submit(
                () -> summary.toBuilder().setProblemReport(report(others)).build());
    }

    /** The rejected configurations, the rejected and outdated clients, and the rollbacks. */
    CompletableFuture<ProblemReport> ofApplications(Caller caller, boolean isWholeCluster) {
        return rejected.report(isWholeCluster, lane)
                .thenCombine(
                        rejectedClients.repeated(caller, "", isWholeCluster),
                        (report, clients) -> clients.map(list -> report.toBuilder()
                                        .setRejectedClients(list)
                                        .build())
                                .orElse(report))
                .thenCombine(
                        changes.report(caller, "", isWholeCluster, lane),
                        (report, more) -> report.toBuilder().mergeFrom(more).build());
    }

    private ProblemReport report(Answers<ServerSummary> others) {
        ProblemReport.Builder report = ProblemReport.newBuilder();
        String self = members.all().stream()
                .filter(member -> member.state() == MemberView.State.SELF)
                .map(MemberView::name)
                .findAny()
                .orElse("");
        for (Problem problem : problems.get()) {
            report.addProblemsBuilder()
                    .setMember(self)
                    .setKind(kind(problem))
                    .setReason(problem.reason())
                    .setRemedy(problem.remedy());
        }
        Set<ServiceName> services = new TreeSet<>(fanouts.unavailableServices());
        others.byServer().forEach((member, summary) -> {
            ProblemReport other = summary.getProblemReport();
            report.addAllProblems(other.getProblemsList())
                    .setMoreServices(report.getMoreServices() || other.getMoreServices());
            for (ServiceRef each : other.getUnavailableServicesList()) {
                services.add(new ServiceName(each.getNamespace(), each.getGroup(), each.getName()));
            }
        });
        services.stream().limit(MAX_NAMED_SERVICES).map(NativeEncoder::ref).forEach(report::addUnavailableServices);
        return report.setMoreServices(report.getMoreServices() || services.size() > MAX_NAMED_SERVICES)
                .build();
    }

    private static MemberProblem.Kind kind(Problem problem) {
        return MemberProblem.Kind.valueOf("KIND_" + problem.kind());
    }
}
