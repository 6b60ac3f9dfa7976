// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.ClientDetail;
import io.roster.proto.v1.ClientSummary;
import io.roster.proto.v1.GetClientRequest;
import io.roster.proto.v1.ListClientsRequest;
import io.roster.proto.v1.ListClientsResponse;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.common.Terminal;
import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The command {@code clients}. */
@Command(
        description =
                "Lists the clients of all servers. With an ID, shows what that client has registered and subscribes to.")
final class ClientsCommand extends ServerCommand {

    @Parameters(arity = "0..1", paramLabel = "ID", description = "The ID of one client, from the list.")
    private String id = "";

    @Override
    protected void run(Connection server, PrintWriter out) {
        if (!id.isEmpty()) {
            show(
                    server.operator()
                            .getClient(GetClientRequest.newBuilder()
                                    .setClientId(id)
                                    .setAllServers(true)
                                    .build()),
                    out);
            return;
        }
        Table table = new Table(
                "ID", "PROTOCOL", "APP", "LIBRARY", "INSTANCES", "SUBSCRIPTIONS", "IDLE", "SERVER", "ADDRESS");
        ListClientsRequest.Builder request =
                ListClientsRequest.newBuilder().setPageSize(PAGE).setAllServers(true);
        Set<String> problems = new LinkedHashSet<>();
        ListClientsResponse page;
        do {
            page = server.operator().listClients(request.build());
            if (isJson()) {
                out.println(json(page, true));
            }
            page.getClientsList()
                    .forEach(each -> table.row(
                            each.getClientId(),
                            each.getProtocol(),
                            each.getApp(),
                            each.getSdk(),
                            each.getRegistrations(),
                            each.getSubscriptions(),
                            Table.duration(each.getIdleMs()),
                            each.getServer().isEmpty() ? "-" : each.getServer(),
                            address(each)));
            problems.add(page.getProblem());
            request.setPageToken(page.getNextPageToken());
        } while (!page.getNextPageToken().isEmpty());
        problems.forEach(invocation::warnIfIncomplete);
        if (!isJson()) {
            table.print(out);
        }
    }

    private void show(ClientDetail detail, PrintWriter out) {
        // Scripts read JSON here also without the option.
        if (isJson() || !Terminal.isPresent()) {
            out.println(json(detail, true));
            return;
        }
        ClientSummary client = detail.getClient();
        Table table = new Table("Client", id);
        table.row("Address", address(client));
        table.row("Application", client.getApp());
        table.row("Library", client.getSdk());
        detail.getRegistrationsList()
                .forEach(each -> table.row(
                        "Registered",
                        Table.address(each.getInstance()) + " in " + ServiceArgument.label(each.getService())));
        detail.getSubscriptionsList()
                .forEach(each -> table.row("Subscribed", ServiceArgument.label(each.getService())));
        table.print(out);
    }

    private static String address(ClientSummary client) {
        return (client.getReportedIp().isEmpty() ? "" : client.getReportedIp() + " via ") + client.getAddress();
    }
}
