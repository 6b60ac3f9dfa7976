// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import com.google.common.collect.Multimaps;
import io.roster.proto.v1.MemberProblem;
import io.roster.proto.v1.OutdatedClientList;
import io.roster.proto.v1.ProblemReport;
import io.roster.proto.v1.RejectedClient;
import io.roster.proto.v1.RejectedClientList;
import io.roster.proto.v1.RejectedConfig;
import io.roster.proto.v1.RollbackList;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.config.DeliveryText;
import io.roster.server.cli.command.config.OutdatedText;
import io.roster.server.outcome.Problem;
import java.util.Optional;
import java.util.stream.Stream;

/** The problems that {@code status} shows, each with its remedy. Stateless. */
final class StatusProblems {

    private StatusProblems() {}

    /** Whether {@link #addTo} shows a problem for this report. */
    static boolean hasAny(ProblemReport report) {
        return report.getProblemsCount() > 0
                || report.getUnavailableServicesCount() > 0
                || report.getRejectedConfigsCount() > 0
                || report.getOutdatedClients().getTotal() > 0
                || report.getRollbacks().getTotal() > 0
                || report.getRejectedClients().getTotal() > 0;
    }

    static void addTo(Table table, ServerSummary all) {
        ProblemReport report = all.getProblemReport();
        Multimaps.index(report.getProblemsList(), MemberProblem::getRemedy)
                .asMap()
                .forEach((remedy, problems) -> {
                    for (MemberProblem problem : problems) {
                        String server = problem.getMember().isEmpty() ? "the server" : problem.getMember();
                        table.row(
                                "Problem",
                                server + ' '
                                        + kind(problem)
                                                .map(Problem.Kind::summary)
                                                .orElse("reports") + ": " + problem.getReason());
                    }
                    table.row("Remedy", remedy);
                });
        for (ServiceRef service : report.getUnavailableServicesList()) {
            table.row("Problem", ServiceArgument.label(service) + " has subscribers, but no healthy instance");
        }
        if (report.getMoreServices()) {
            table.row("Problem", "more services have subscribers, but no healthy instance");
        }
        if (report.getUnavailableServicesCount() > 0) {
            table.row(
                    "Remedy",
                    "start an instance, or find the cause with roster instances SERVICE and roster explain SERVICE IP:PORT");
        }
        addRejections(table, report);
        addOutdated(table, report.getOutdatedClients());
        addRollbacks(table, report.getRollbacks());
        addClients(table, report.getRejectedClients());
    }

    private static void addClients(Table table, RejectedClientList rejected) {
        for (RejectedClient each : rejected.getClientsList()) {
            String user = each.getUser().isEmpty() ? "a client" : each.getUser();
            String service = each.hasService() ? " in " + ServiceArgument.label(each.getService()) : "";
            table.row(
                    "Problem",
                    user + " at " + each.getHost() + " cannot register" + service + " (rejected " + each.getCount()
                            + " times): " + each.getReason());
        }
        if (rejected.getTotal() > rejected.getClientsCount()) {
            table.row("Problem", "more clients cannot register");
        }
        if (rejected.getTotal() > 0) {
            table.row(
                    "Remedy",
                    "fix the client's credentials, grants or values, or raise the limit; restart a client that has an old token");
        }
    }

    private static void addRejections(Table table, ProblemReport report) {
        for (RejectedConfig each : report.getRejectedConfigsList()) {
            // A configuration is named like a service.
            String name = ServiceArgument.text(ServiceRef.newBuilder()
                    .setNamespace(each.getNamespace())
                    .setGroup(each.getGroup())
                    .setName(each.getDataId())
                    .build());
            table.row("Problem", DeliveryText.listeners(each.getListeners()) + " rejected " + name);
        }
        if (report.getMoreConfigs()) {
            table.row("Problem", "listeners rejected more configurations");
        }
        if (report.getRejectedConfigsCount() > 0) {
            table.row("Remedy", "see why with roster config listeners CONFIG, then publish a fix or roll it back");
        }
    }

    private static void addOutdated(Table table, OutdatedClientList outdated) {
        OutdatedText.problems(outdated).forEach(line -> table.row("Problem", line));
        if (outdated.getTotal() > 0) {
            table.row(
                    "Remedy", "if a client still uses earlier values, restart it, or drain its instance until you can");
        }
    }

    private static void addRollbacks(Table table, RollbackList recent) {
        for (RollbackList.Entry each : recent.getRollbacksList()) {
            table.row(
                    "Problem",
                    "revision " + each.getRevision() + " of " + DeliveryText.name(each.getConfig()) + " was "
                            + each.getMessage());
        }
        if (recent.getTotal() > recent.getRollbacksCount()) {
            table.row("Problem", "more rollouts were rolled back");
        }
        if (recent.getTotal() > 0) {
            table.row("Remedy", "see why with roster rollout status CONFIG, then roll out a fix");
        }
    }

    /** Empty if only a newer server knows it. */
    private static Optional<Problem.Kind> kind(MemberProblem problem) {
        return Stream.of(Problem.Kind.values())
                .filter(kind -> problem.getKind().name().equals("KIND_" + kind))
                .findAny();
    }
}
