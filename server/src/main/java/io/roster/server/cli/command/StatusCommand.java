// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.AnonymousHost;
import io.roster.proto.v1.GetMoveRequest;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.ListMembersResponse;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.ServerSummary;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.config.OutdatedText;
import io.roster.server.cli.command.migration.MigrationStatusText;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code status}. */
@Command(description = "Shows the server status, with totals and problems of the whole cluster.")
final class StatusCommand extends ServerCommand {

    private static final int MAX_HOSTS = 20;

    /** A source registry that hangs must not hold up the status of the server. */
    private static final long MIGRATION_TIMEOUT_S = 5;

    @Option(
            names = "--check",
            description =
                    "Report the result in the exit code. Exits with 3 if there is a problem. Exits with 1 if no problem is known, but a member has not reported.")
    private boolean isCheck;

    @Override
    protected void run(Connection server, PrintWriter out) {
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
                        ? "none (standalone)"
                        : all.getServers() + " of " + members.getMembersCount() + " servers respond");
        table.row("Raft log", MembersCommand.text(members));
        table.row("Services", all.getServices());
        table.row(
                "Instances",
                all.getHealthyInstances() + " healthy"
                        + (unhealthy == 0
                                ? ""
                                : ", " + unhealthy + " unhealthy (list them with roster search --problems)"));
        table.row("Clients", all.getClients() + " with " + Table.count(all.getSubscriptions(), "subscription"));
        if (all.getConfirmedDeregistrations() + all.getUnconfirmedDeregistrations() > 0) {
            table.row(
                    "Deregistrations",
                    all.getConfirmedDeregistrations() + " confirmed by all subscribers, "
                            + all.getUnconfirmedDeregistrations() + " not confirmed");
        }
        if (all.getSupersededStreams() + all.getExpiredStreams() > 0) {
            table.row(
                    "Outdated logins",
                    Table.count(all.getSupersededStreams(), "stream")
                            + " with a former password or key (close with roster user revoke), "
                            + all.getExpiredStreams() + " with an expired login");
        }
        if (all.getHeldRemovals() > 0) {
            table.row("Suspended evictions", all.getHeldRemovals() + " (list them with roster held)");
        }
        if (all.getAnonymousGrants()) {
            table.row("Anonymous clients", hosts(all.getAnonymousHostsList()));
        }
        if (all.getPlainTextClientsCount() > 0) {
            table.row("Clients without TLS", String.join(", ", all.getPlainTextClientsList()));
        }
        if (!isJson()) {
            addMigration(server, table);
        }
        StatusProblems.addTo(table, all);
        print(all, table, out);
        invocation.warnIfIncomplete(all.getProblem());
        if (all.getProblem().isEmpty()
                && all.getProblemReport().getOutdatedClients().getSilentMembersCount() > 0) {
            invocation.warn(OutdatedText.gap(all.getProblemReport().getOutdatedClients()));
        }
        if (isCheck) {
            check(all);
        }
    }

    /** Fails unless all members have reported, and none has a problem. */
    private static void check(ServerSummary all) {
        if (StatusProblems.hasAny(all.getProblemReport()) || all.getHeldRemovals() > 0) {
            throw CommandException.found("There are problems that need attention.");
        }
        if (!all.getProblem().isEmpty()
                || all.getProblemReport().getOutdatedClients().getSilentMembersCount() > 0) {
            throw new CommandException("The check is incomplete, because a member has not reported all its problems.");
        }
    }

    private static String hosts(List<AnonymousHost> all) {
        if (all.isEmpty()) {
            return "none";
        }
        String first = all.stream()
                .limit(MAX_HOSTS)
                .map(each -> each.getHost() + (each.getPlaceholderToken() ? " (placeholder token)" : ""))
                .collect(Collectors.joining(", "));
        return all.size() > MAX_HOSTS ? first + " and more (list them with --json)" : first;
    }

    private static void addMigration(Connection server, Table table) {
        try {
            MoveStatus status = server.migration()
                    .withDeadlineAfter(MIGRATION_TIMEOUT_S, TimeUnit.SECONDS)
                    .getMove(GetMoveRequest.getDefaultInstance());
            if (status.getState() == MoveStatus.State.STATE_RUNNING) {
                table.row("Migration", MigrationStatusText.summary(status));
            } else if (!status.getProblem().isEmpty()) {
                table.row("Migration", status.getProblem());
            }
        } catch (StatusRuntimeException failure) {
            table.row("Migration", "unknown (see roster migrate status)");
        }
    }
}
