// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.ListChange;
import io.roster.proto.v1.ListChangesRequest;
import io.roster.proto.v1.ListChangesResponse;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.GroupOptions;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code changes}. */
@Command(
        description =
                "Lists recent changes to the instances of a service, newest first. With --service, it shows the service's configurations and its whole timeline instead.")
final class ChangesCommand extends ServerCommand {

    @Parameters(arity = "0..1", paramLabel = "SERVICE", description = "The name of the service.")
    private String name = "";

    @Option(
            names = "--service",
            paramLabel = "NAME",
            description =
                    "Show the configurations that this service uses, and its publishes, rollouts, drains and instance changes of the last 24 hours.")
    private String timelineOf = "";

    @Mixin
    private final GroupOptions group = new GroupOptions();

    @Override
    protected void run(Connection server, PrintWriter out) {
        if (name.isEmpty() == timelineOf.isEmpty()) {
            throw invocation.wrong("Give either SERVICE or --service NAME.");
        }
        if (!timelineOf.isEmpty()) {
            ServiceTimeline timeline = ServiceTimeline.read(server, group.service(timelineOf));
            timeline.warn(invocation);
            timeline.print(isJson(), out);
            return;
        }
        ListChangesResponse changes = server.operator()
                .listChanges(ListChangesRequest.newBuilder()
                        .setService(group.service(name))
                        .build());
        if (changes.getChangesCount() == 0) {
            var unused = ServiceArgument.summaryIn(server, group.service(name));
        }
        Table table = new Table("TIME", "INSTANCE", "CHANGE", "REASON", "CLIENT", "APP");
        changes.getChangesList()
                .forEach(each -> table.row(
                        Table.time(each.getAtMs()),
                        Table.address(each.getInstance()),
                        what(each),
                        Table.words(each.getReason()),
                        each.getClientId(),
                        each.getApp()));
        print(changes, table, out);
    }

    private static String what(ListChange change) {
        // An instance that a change of its values takes out of the list is still registered.
        boolean isEdited = change.getReason() == ListChange.Reason.REASON_OVERRIDDEN
                || change.getReason() == ListChange.Reason.REASON_REGISTERED;
        if (!change.hasAfter()) {
            return isEdited ? "disabled" : "removed";
        }
        return change.hasBefore() ? "changed" : "added";
    }
}
