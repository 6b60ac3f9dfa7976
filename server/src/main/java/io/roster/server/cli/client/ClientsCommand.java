// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.ClientDetail;
import io.roster.proto.v1.GetClientRequest;
import io.roster.proto.v1.ListClientsRequest;
import io.roster.proto.v1.ListClientsResponse;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The command {@code clients}. */
@Command(name = "clients", description = "Lists the clients of the server, or shows one of them.")
final class ClientsCommand extends ServerCommand {

    @Parameters(arity = "0..1", paramLabel = "ID", description = "The id of one client.")
    private String id = "";

    @Override
    void run(Connection server, PrintWriter out) {
        if (!id.isEmpty()) {
            ClientDetail client = server.operator()
                    .getClient(GetClientRequest.newBuilder().setClientId(id).build());
            out.println(json(client, false));
            return;
        }
        Table table = new Table("ID", "PROTOCOL", "APP", "LIBRARY", "INSTANCES", "SUBSCRIPTIONS", "IDLE");
        ListClientsRequest.Builder request = ListClientsRequest.newBuilder().setPageSize(PAGE);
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
                            Table.duration(each.getIdleMs())));
            request.setPageToken(page.getNextPageToken());
        } while (!page.getNextPageToken().isEmpty());
        if (!isJson()) {
            table.print(out);
        }
    }

    private static final int PAGE = 1_000;
}
