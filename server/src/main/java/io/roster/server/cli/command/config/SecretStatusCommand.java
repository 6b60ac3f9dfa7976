// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.GetSecretsStatusRequest;
import io.roster.proto.v1.MemberKeys;
import io.roster.proto.v1.MissingGrant;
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
@Command(
        description = "Lists the keys of each member, how many versions need each key, and the listeners that lack the"
                + " secrets grant.")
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
        if (status.getUnknownListenersAtCount() > 0) {
            invocation.warn("the listeners of " + String.join(", ", status.getUnknownListenersAtList())
                    + " were not checked, because a member of 0.9 or one that does not respond cannot list them");
        }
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
        return Table.printable(ConfigCopy.path(version.getKey())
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
        if (status.getMissingGrantsCount() > 0) {
            out.println();
            printMissingGrants(status.getMissingGrantsList(), out);
        }
    }

    private static void printMissingGrants(List<MissingGrant> configs, PrintWriter out) {
        out.println("These listeners lack the secrets grant for a configuration with sealed values:");
        Table table = new Table("CONFIGURATION", "USER", "APPLICATION", "ADDRESS");
        for (MissingGrant config : configs) {
            String name = ConfigCopy.path(config.getKey());
            config.getListenersList()
                    .forEach(each -> table.row(name, each.getUser(), each.getApp(), each.getAddress()));
            if (config.getTotal() > config.getListenersCount()) {
                table.row(name, "", "", "and " + (config.getTotal() - config.getListenersCount()) + " more");
            }
        }
        table.print(out);
    }
}
