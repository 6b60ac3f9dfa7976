// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import com.google.protobuf.MessageOrBuilder;
import io.roster.proto.v1.AddMemberRequest;
import io.roster.proto.v1.AddMemberResponse;
import io.roster.proto.v1.CheckMemberChangeRequest;
import io.roster.proto.v1.CheckMemberChangeResponse;
import io.roster.proto.v1.MemberEffect;
import io.roster.proto.v1.RemoveMemberRequest;
import io.roster.proto.v1.RemoveMemberResponse;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code members add} and {@code members remove}. */
abstract class MemberChangeCommand extends ServerCommand {

    @Parameters(paramLabel = "HOST:PORT", description = "The address of the server's cluster port.")
    String member = "";

    @Option(names = "--dry-run", description = "Check the change and show its effect, but change nothing.")
    private boolean isDryRun;

    @Command(description = "Adds a server to the cluster. Start it afterwards; it votes once it has caught up.")
    static final class Add extends MemberChangeCommand {

        @Override
        protected void run(Connection server, PrintWriter out) {
            if (check(server, CheckMemberChangeRequest.newBuilder(), "add", out)) {
                AddMemberResponse added = server.operator()
                        .addMember(
                                AddMemberRequest.newBuilder().setMember(member).build());
                String result = added.getEffect().getChanges()
                        ? "Added " + member + ". Start it with all members in its --cluster-members."
                        : member + " is already a member.";
                conclude(added, result, added.getEffect(), added.getFailedList(), out);
            }
        }
    }

    @Command(description = "Removes a server from the cluster, unless that would cost the quorum. Stop it afterwards.")
    static final class Remove extends MemberChangeCommand {

        @Override
        protected void run(Connection server, PrintWriter out) {
            if (check(server, CheckMemberChangeRequest.newBuilder().setRemove(true), "remove", out)) {
                RemoveMemberResponse removed = server.operator()
                        .removeMember(RemoveMemberRequest.newBuilder()
                                .setMember(member)
                                .build());
                String result = removed.getEffect().getChanges()
                        ? "Removed " + member + ". Stop it now."
                        : member + " was already removed.";
                conclude(removed, result, removed.getEffect(), removed.getFailedList(), out);
            }
        }
    }

    /** Returns whether to make the change. */
    final boolean check(Connection server, CheckMemberChangeRequest.Builder request, String verb, PrintWriter out) {
        CheckMemberChangeResponse checked =
                server.operator().checkMemberChange(request.setMember(member).build());
        if (isDryRun) {
            String result = checked.getEffect().getChanges() ? "would " + verb + ' ' + member : "nothing to " + verb;
            show(checked, "Dry run: " + result + '.', checked.getEffect(), out);
        }
        return !isDryRun;
    }

    final void conclude(
            MessageOrBuilder response, String result, MemberEffect effect, List<String> failed, PrintWriter out) {
        show(response, result, effect, out);
        if (failed.isEmpty()) {
            return;
        }
        String missed = "the member files of " + String.join(", ", failed) + " were not changed";
        String remedy = "Repeat the command when these servers run, or correct their --cluster-members";
        if (!effect.getInLog()) {
            throw new CommandException(missed + ", so they keep the previous member list. " + remedy);
        }
        invocation.warn(missed + "; they learn the change from the Raft log. " + remedy);
    }

    private void show(MessageOrBuilder response, String result, MemberEffect effect, PrintWriter out) {
        print(response, result, out);
        if (!isJson()) {
            int voters = effect.getVotersCount();
            out.println(Table.printable("Members: " + String.join(", ", effect.getMembersList())));
            out.println("Connected voters: " + (voters - effect.getDisconnectedVotersCount()) + " of " + voters);
        }
    }
}
