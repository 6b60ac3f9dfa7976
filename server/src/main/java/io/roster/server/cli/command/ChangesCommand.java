// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.ListChange;
import io.roster.proto.v1.ListChangesRequest;
import io.roster.proto.v1.ListChangesResponse;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code changes}. */
@Command(description = "Lists recent changes to the instances of a service, newest first.")
final class ChangesCommand extends ServerCommand {

    @Mixin
    private final ServiceArgument service = new ServiceArgument();

    @Override
    protected void run(Connection server, PrintWriter out) {
        ListChangesResponse changes = server.operator()
                .listChanges(ListChangesRequest.newBuilder()
                        .setService(service.ref())
                        .build());
        if (changes.getChangesCount() == 0) {
            service.requireIn(server);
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
