// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.GetSecretsStatusRequest;
import io.roster.proto.v1.MemberKeys;
import io.roster.proto.v1.SealedConfig;
import io.roster.proto.v1.SecretKeyUse;
import io.roster.proto.v1.SecretsStatus;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;

/** The command {@code secret status}. */
@Command(description = "Lists the keys of each member, and how many versions need each key.")
public final class SecretStatusCommand extends ServerCommand {

    @Override
    protected void run(Connection server, PrintWriter out) {
        SecretsStatus status = server.secrets().getSecretsStatus(GetSecretsStatusRequest.getDefaultInstance());
        if (isJson()) {
            out.println(json(status, true));
        } else {
            printTables(status, out);
        }
        status.getUnreadableList().forEach(each -> invocation.warn(describe(each)));
        requireComplete(status.getProblem());
        List<String> needed = status.getKeysList().stream()
                .filter(key -> key.getCurrentVersions() > 0)
                .map(SecretKeyUse::getKeyId)
                .toList();
        if (status.getUnreadableCount() > 0
                || !status.getMembersList().stream()
                        .allMatch(member -> member.getKeyIdsList().containsAll(needed))) {
            throw new CommandException("not every member can decrypt all current versions");
        }
    }

    static String describe(SealedConfig version) {
        ConfigKey key = version.getKey();
        return Table.printable(String.join("/", key.getNamespace(), key.getGroup(), key.getDataId())
                + (version.getGray().isEmpty() ? "" : ", gray version " + version.getGray())
                + (version.getProblem().isEmpty() ? "" : ": " + version.getProblem()));
    }

    private static void printTables(SecretsStatus status, PrintWriter out) {
        Table members = new Table("MEMBER", "KEYS (THE FIRST SEALS)");
        for (MemberKeys each : status.getMembersList()) {
            members.row(
                    each.getMember().isEmpty() ? "this server" : each.getMember(),
                    each.getKeyIdsCount() == 0 ? "none" : String.join(" ", each.getKeyIdsList()));
        }
        members.print(out);
        out.println();
        Table keys = new Table("KEY", "CURRENT VERSIONS", "IN THE HISTORY");
        status.getKeysList()
                .forEach(each -> keys.row(each.getKeyId(), each.getCurrentVersions(), each.getHistoryVersions()));
        keys.print(out);
    }
}
