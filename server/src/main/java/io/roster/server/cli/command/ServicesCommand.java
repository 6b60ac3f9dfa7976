// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.ListServicesResponse;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.GroupFilter;
import io.roster.server.cli.command.common.Hints;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code services}. */
@Command(description = "Lists the services with their instance counts.")
final class ServicesCommand extends ServerCommand {

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only services whose names have this prefix.")
    private String prefix = "";

    @Mixin
    private final GroupFilter filter = new GroupFilter();

    @Override
    protected void run(Connection server, PrintWriter out) {
        Table table = new Table("NAMESPACE", "GROUP", "SERVICE", "INSTANCES", "HEALTHY", "REVISION");
        ListServicesRequest.Builder request = ListServicesRequest.newBuilder()
                .setNamespace(filter.namespace.isEmpty() ? "*" : filter.namespace)
                .setGroup(filter.group)
                .setNamePrefix(prefix)
                .setPageSize(PAGE);
        ListServicesResponse page;
        do {
            page = server.registry().listServices(request.build());
            if (isJson()) {
                out.println(json(page, true));
            }
            page.getServicesList()
                    .forEach(each -> table.row(
                            each.getService().getNamespace(),
                            each.getService().getGroup(),
                            each.getService().getName(),
                            each.getInstances(),
                            each.getHealthyInstances(),
                            each.getRevision()));
            request.setPageToken(page.getNextPageToken());
        } while (!page.getNextPageToken().isEmpty());
        if (!isJson()) {
            table.print(out);
        }
        if (table.isEmpty()) {
            Hints.warnOfUnknownNamespace(server, invocation, filter.namespace);
        }
    }
}
