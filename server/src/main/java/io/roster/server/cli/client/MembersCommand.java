// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.ListMembersResponse;
import io.roster.server.text.Text;
import java.io.PrintWriter;
import java.util.Locale;
import picocli.CommandLine.Command;

/** The command {@code members}. */
@Command(name = "members", description = "Lists the servers of the cluster.")
final class MembersCommand extends ServerCommand {

    @Override
    void run(Connection server, PrintWriter out) {
        ListMembersResponse members = server.operator().listMembers(ListMembersRequest.getDefaultInstance());
        if (isJson()) {
            out.println(json(members, false));
            return;
        }
        if (members.getMembersCount() == 0) {
            out.println("The server belongs to no cluster.");
            return;
        }
        Table table = new Table("SERVER", "STATE", "SINCE", "GRPC", "VERSION", "LAG", "REPAIRS", "DIFFERENT SETTINGS");
        members.getMembersList()
                .forEach(each -> table.row(
                        each.getName(),
                        each.getState().name().replace("STATE_", "").toLowerCase(Locale.ROOT),
                        Table.duration(each.getStateMs()),
                        Text.address(each.getHost(), each.getGrpcPort()),
                        each.getVersion(),
                        each.getLagMs() + " ms",
                        each.getRepairs(),
                        String.join(" ", each.getDifferentSettingsList())));
        table.print(out);
        String leader = members.getDurableLog().getLeader();
        out.println(leader.isEmpty() ? "Durable log: no leader" : "Durable log: led by " + leader);
    }
}
