// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import io.roster.proto.v1.EndStartupGraceResponse;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.SetLogLevelResponse;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.client.StartupGrace;
import io.roster.server.cluster.member.Answers;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.core.report.HeldRemovals;
import io.roster.server.core.state.Registry;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Role;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls of the Operator service about the server. Thread: any. */
public final class ServerCalls {

    private final AccessControl access;
    private final Registry registry;
    private final StartupGrace startupGrace;
    private final OtherServers others;
    private final ServerOperations control;
    private final ProblemReports reports;

    public ServerCalls(
            AccessControl access,
            Registry registry,
            StartupGrace startupGrace,
            OtherServers others,
            ServerOperations control,
            ProblemReports reports) {
        this.access = access;
        this.registry = registry;
        this.startupGrace = startupGrace;
        this.others = others;
        this.control = control;
        this.reports = reports;
    }

    public void addTo(UnaryMethods methods) {
        var summaries = Question.of(
                others,
                OperatorGrpc.getGetServerMethod(),
                request -> total(Answers.none()).thenCompose(own -> withProblems(request, own, Answers.none())));
        methods.later(OperatorGrpc.getGetServerMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "GetServer");
            CompletableFuture<ServerSummary> summary = request.getAllServers()
                    ? summaries
                            .askOthers(request)
                            .thenCompose(answers ->
                                    total(answers).thenCompose(total -> withProblems(request, total, answers)))
                    : withProblems(request, control.summary(List.of()).build(), Answers.none());
            return request.getProblemReport()
                    ? summary.thenCombine(
                            reports.ofApplications(caller, request.getAllServers()),
                            (all, more) ->
                                    all.toBuilder().mergeProblemReport(more).build())
                    : summary;
        });
        methods.now(OperatorGrpc.getEndStartupGraceMethod(), (request, caller) -> {
            access.authorizeAll(caller, Role.OPERATE, "EndStartupGrace");
            boolean isRunning = !startupGrace.isOver();
            startupGrace.end();
            access.auditOperation(caller, "EndStartupGrace", "the server", "OK");
            return EndStartupGraceResponse.newBuilder().setEnded(isRunning).build();
        });
        methods.now(
                OperatorGrpc.getSetLogLevelMethod(),
                (request, caller) -> SetLogLevelResponse.newBuilder()
                        .setPrevious(control.setLogLevel(caller, request.getLogger(), request.getLevel()))
                        .build());
    }

    private CompletableFuture<ServerSummary> withProblems(
            GetServerRequest request, ServerSummary summary, Answers<ServerSummary> answers) {
        return request.getProblemReport()
                ? reports.addTo(summary, answers)
                : CompletableFuture.completedFuture(summary);
    }

    /** The sum over this server and others. What all of them hold back of a lost member counts once. */
    private CompletableFuture<ServerSummary> total(Answers<ServerSummary> answers) {
        ServerSummary.Builder total =
                control.summary(answers.values()).setProblem(answers.problem()).addAllSilentMembers(answers.silent());
        if (total.getHeldRemovals() == 0) {
            return CompletableFuture.completedFuture(total.build());
        }
        return registry.heldRemovals().thenApply(held -> {
            var replicas = answers.values().stream()
                    .mapToLong(ServerSummary::getHeldReplicas)
                    .summaryStatistics();
            replicas.accept(held.stream().mapToLong(HeldRemovals::replicas).sum());
            return total.setHeldRemovals(total.getHeldRemovals() - replicas.getSum() + replicas.getMax())
                    .setHeldReplicas(replicas.getMax())
                    .build();
        });
    }
}
