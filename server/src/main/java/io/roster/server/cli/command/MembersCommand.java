// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.DurableLog;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.ListMembersResponse;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.text.Text;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/** The command {@code members}. */
@Command(
        description = "Lists the cluster members and the state of the Raft log. See also: members add, members remove.")
final class MembersCommand extends ServerCommand {

    @Override
    protected void run(Connection server, PrintWriter out) {
        ListMembersResponse members = server.operator().listMembers(ListMembersRequest.getDefaultInstance());
        if (isJson()) {
            out.println(json(members, true));
            return;
        }
        if (members.getMembersCount() == 0) {
            out.println("The server is standalone: it is not a member of a cluster.");
            return;
        }
        Table table = new Table("SERVER", "STATE", "SINCE", "GRPC", "VERSION", "LAG", "REPAIRS", "DIFFERENT SETTINGS");
        members.getMembersList()
                .forEach(each -> table.row(
                        each.getName(),
                        Table.words(each.getState()),
                        Table.duration(each.getStateMs()),
                        Text.address(each.getHost(), each.getGrpcPort()),
                        each.getVersion(),
                        each.getLagMs() + " ms",
                        each.getRepairs(),
                        String.join(" ", each.getDifferentSettingsList())));
        table.print(out);
        out.println("Raft log: " + Table.printable(text(members)));
        int version = members.getDurableLog().getClusterVersion();
        if (version > 0) {
            out.println("Cluster version: " + version);
        }
    }

    static String text(ListMembersResponse members) {
        DurableLog log = members.getDurableLog();
        if (!log.getProblem().isEmpty()) {
            return log.getProblem();
        }
        if (log.getLeader().isEmpty()) {
            String absent =
                    members.getMembersCount() > 1 ? "not created yet" : "starts with the first change to durable data";
            return log.getTerm() == 0 ? absent : "no leader";
        }
        return log.getServersCount() > 1 ? "led by " + log.getLeader() : "on this server";
    }
}
