// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigHistoryRequest;
import io.roster.proto.v1.ConfigHistoryResponse;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.ContentCheck;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.PublishConfigResponse;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.GroupOptions;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.common.Terminal;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command about one configuration. */
abstract class SingleConfigCommand extends ServerCommand {

    @Parameters(index = "0", paramLabel = "CONFIG", description = "The name (data id) of the configuration.")
    private String name = "";

    @Mixin
    private final GroupOptions group = new GroupOptions();

    final ConfigKey key() {
        return group.config(name);
    }

    /** Whether its reads must reflect every acknowledged change, as those of changes and comparisons must. */
    boolean isLinearizable() {
        return true;
    }

    /** @param revision 0 for what this caller would get */
    final Configuration get(Connection server, long revision) {
        return server.configs().get(request(revision).build());
    }

    final GetConfigRequest.Builder request(long revision) {
        return GetConfigRequest.newBuilder()
                .setKey(key())
                .setRevision(revision)
                .setLinearizable(isLinearizable())
                // Without a name, it could be taken for a canary client on the same host.
                .putLabels("app", "roster-cli");
    }

    /** The versions for all clients, the newest first. */
    final List<Configuration> versions(Connection server) {
        return history(server).getVersionsList().stream()
                .filter(each -> each.getGray().isEmpty())
                .toList();
    }

    final ConfigHistoryResponse history(Connection server) {
        return server.configs()
                .history(ConfigHistoryRequest.newBuilder()
                        .setKey(key())
                        .setLinearizable(isLinearizable())
                        .build());
    }

    /** The revision of the stable version, own or inherited; 0 if there is none. */
    final long revision(Connection server) {
        return current(server).getRevision();
    }

    /** The stable version, own or inherited, without its content; empty if there is none. */
    final Configuration current(Connection server) {
        return new ConfigVersions(key(), history(server)).stable();
    }

    /** A request for this configuration, with the strict check. Call it before the user types the content. */
    final PublishConfigRequest.Builder publication(Connection server, boolean isForced) {
        return publication(current(server), isForced);
    }

    final PublishConfigRequest.Builder publication(Configuration current, boolean isForced) {
        if (!isForced && !current.getEncryptedDataKey().isEmpty()) {
            throw new CommandException(
                    name + " is encrypted, and this command cannot encrypt. Publish it with a Nacos client that"
                            + " has the encryption plug-in, or publish it anyway with --force");
        }
        return PublishConfigRequest.newBuilder().setKey(key()).setStrict(true).setForce(isForced);
    }

    /** Publishes a content, and prints the result with its warnings. Returns the revision. */
    final long publish(Connection server, PublishConfigRequest request, PrintWriter out) {
        WriteReport report = new WriteReport(this, server, key());
        PublishConfigResponse published = send(server, request);
        warn(published.getCheck());
        report.published(published, request.getContent(), out);
        return published.getRevision();
    }

    final PublishConfigResponse send(Connection server, PublishConfigRequest request) {
        return mayQuoteContent() ? server.configs().publish(request) : UnquotedPublish.send(server, request);
    }

    /** Whether messages may quote what the command publishes. They may if the user has supplied it. */
    boolean mayQuoteContent() {
        return true;
    }

    /** Prints the warnings of a check, and says if nothing was checked. */
    final void warn(ContentCheck check) {
        check.getWarningsList().forEach(invocation::warn);
        if (check.getCheckedAs().isEmpty() && !invocation.has("--force")) {
            invocation.warn("the syntax was not checked: the type is not yaml, json, toml, xml or properties");
        }
    }

    final CommandException notFound() {
        return CommandException.notFound("Configuration " + name + " was not found.");
    }

    /** Programs get a content as it is, terminals without characters that could control them. */
    static void printContent(String content, PrintWriter out) {
        if (Terminal.isPresent()) {
            content.lines().forEach(line -> out.println(Table.printable(line.replace("\t", "    "))));
        } else {
            out.print(content);
        }
    }
}
