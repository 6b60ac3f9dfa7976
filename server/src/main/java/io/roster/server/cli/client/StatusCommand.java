// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.ListMembersResponse;
import io.roster.proto.v1.MemberProblem;
import io.roster.proto.v1.ProblemReport;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.ServiceRef;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;

/** The command {@code status}. */
@Command(description = "Shows the server status, with totals and problems of the whole cluster.")
final class StatusCommand extends ServerCommand {

    @Override
    void run(Connection server, PrintWriter out) {
        ServerSummary all = server.operator()
                .getServer(GetServerRequest.newBuilder()
                        .setAllServers(true)
                        .setProblemReport(true)
                        .build());
        ListMembersResponse members = server.operator().listMembers(ListMembersRequest.getDefaultInstance());
        long unhealthy = all.getListedInstances() - all.getHealthyInstances();
        Table table = new Table(
                "Server",
                server.address().hostPort() + ", Roster " + all.getVersion() + ", running for "
                        + Table.duration(all.getUptimeMs()));
        table.row(
                "Cluster",
                members.getMembersCount() == 0
                        ? "none"
                        : all.getServers() + " of " + members.getMembersCount() + " servers answer");
        table.row("Durable log", MembersCommand.text(members.getDurableLog()));
        table.row("Services", all.getServices());
        table.row(
                "Instances",
                all.getHealthyInstances() + " healthy"
                        + (unhealthy == 0 ? "" : ", " + unhealthy + " unhealthy (roster search --problems)"));
        table.row("Clients", all.getClients() + " with " + all.getSubscriptions() + " subscriptions");
        if (all.getConfirmedDeregistrations() + all.getUnconfirmedDeregistrations() > 0) {
            table.row(
                    "Deregistrations",
                    all.getConfirmedDeregistrations() + " confirmed by all subscribers, "
                            + all.getUnconfirmedDeregistrations() + " not");
        }
        if (all.getSupersededStreams() + all.getExpiredStreams() > 0) {
            table.row(
                    "Outdated logins",
                    all.getSupersededStreams() + " streams with a former password or key (roster user revoke), "
                            + all.getExpiredStreams() + " with an expired login");
        }
        if (all.getHeldRemovals() > 0) {
            table.row("Held removals", all.getHeldRemovals() + " (roster held)");
        }
        if (all.getPlainTextClientsCount() > 0) {
            table.row("Plain text", String.join(", ", all.getPlainTextClientsList()));
        }
        addProblems(all.getProblemReport(), table);
        print(all, table, out);
        invocation.warnIfIncomplete(all.getProblem());
        List<String> older = all.hasProblemReport()
                ? all.getProblemReport().getOlderMembersList()
                : List.of(server.address().hostPort());
        if (!older.isEmpty()) {
            invocation.warn("older releases report no problems: " + String.join(", ", older));
        }
    }

    private static void addProblems(ProblemReport report, Table table) {
        for (MemberProblem problem : report.getProblemsList()) {
            String what = switch (problem.getKind()) {
                case KIND_RAFT_SNAPSHOT -> "cannot write Raft snapshots";
                case KIND_REGISTRY_SNAPSHOT -> "cannot write registry snapshots";
                case KIND_AUDIT_LOG -> "cannot write all audit events";
                case KIND_SECRETS -> "cannot decrypt secrets";
                case KIND_FILE_RELOAD -> "has rejected a changed file";
                case KIND_IDENTITY_PROVIDER -> "cannot use an identity provider";
                case KIND_LOG_NOT_APPLIED -> "has stopped applying the Raft log";
                case KIND_CLOCK -> "has an unsteady clock";
                case KIND_UNSPECIFIED, UNRECOGNIZED -> "reports";
            };
            table.row(
                    "Problem",
                    (problem.getMember().isEmpty() ? "the server" : problem.getMember()) + ' ' + what + ": "
                            + problem.getReason());
        }
        for (ServiceRef service : report.getUnavailableServicesList()) {
            table.row("Problem", "no healthy instance for subscribers of " + ServiceArgument.text(service));
        }
        if (report.getMoreServices()) {
            table.row("Problem", "more services have no healthy instance for their subscribers");
        }
    }
}
