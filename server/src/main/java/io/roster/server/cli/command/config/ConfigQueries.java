// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigHistoryResponse;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.DeletedConfig;
import io.roster.proto.v1.ExportConfigsRequest;
import io.roster.proto.v1.ExportConfigsResponse;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.proto.v1.ListConfigListenersResponse;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.proto.v1.ListConfigsResponse;
import io.roster.proto.v1.ListDeletedConfigsResponse;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.GroupFilter;
import io.roster.server.cli.command.common.Hints;
import io.roster.server.cli.command.common.NamespaceOption;
import io.roster.server.cli.command.common.OutputFile;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code config ...} that change nothing. */
public final class ConfigQueries {

    private ConfigQueries() {}

    @Command(description = "Lists the configurations.")
    public static final class ListAll extends ServerCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "PREFIX",
                description = "Only configurations whose names have this prefix.")
        private String prefix = "";

        @Mixin
        private final GroupFilter filter = new GroupFilter();

        @Option(names = "--deleted", description = "List the deleted configurations that are still in the history.")
        private boolean listsDeleted;

        @Override
        protected void run(Connection server, PrintWriter out) {
            ListConfigsRequest.Builder request = ListConfigsRequest.newBuilder()
                    .setNamespace(filter.namespace)
                    .setGroup(filter.group)
                    .setDataIdPrefix(prefix);
            Table table = listsDeleted ? deleted(server, request, out) : existing(server, request, out);
            if (!isJson()) {
                table.print(out);
            }
            if (table.isEmpty()) {
                Hints.warnOfUnknownNamespace(server, invocation, filter.namespace);
            }
        }

        private Table existing(Connection server, ListConfigsRequest.Builder request, PrintWriter out) {
            Map<ConfigKey, Integer> rejections = isJson() ? Map.of() : ConfigRejections.read(server, invocation);
            // The last column is blank unless something was rejected.
            Table table = new Table(
                    "NAMESPACE",
                    "GROUP",
                    "CONFIG",
                    "TYPE",
                    "REVISION",
                    "CHANGED",
                    "BY",
                    rejections.isEmpty() ? "" : "PROBLEM");
            do {
                ListConfigsResponse page = server.configs().list(request.build());
                if (isJson()) {
                    out.println(json(page, true));
                }
                page.getConfigsList()
                        .forEach(each -> table.row(
                                each.getKey().getNamespace(),
                                each.getKey().getGroup(),
                                each.getKey().getDataId(),
                                each.getType(),
                                each.getRevision(),
                                Table.time(each.getChangedAtMs()),
                                author(each),
                                problem(rejections.getOrDefault(each.getKey(), 0))));
                request.setPageToken(page.getNextPageToken());
            } while (!request.getPageToken().isEmpty());
            return table;
        }

        private static String problem(int rejections) {
            return rejections == 0 ? "" : "rejected by " + DeliveryText.listeners(rejections);
        }

        private Table deleted(Connection server, ListConfigsRequest.Builder request, PrintWriter out) {
            Table table = new Table("NAMESPACE", "GROUP", "CONFIG", "LAST REVISION", "DELETED", "BY", "MESSAGE");
            do {
                ListDeletedConfigsResponse page = server.configs().listDeleted(request.build());
                if (isJson()) {
                    out.println(json(page, true));
                }
                for (DeletedConfig each : page.getConfigsList()) {
                    Configuration deletion = each.getDeletion();
                    table.row(
                            deletion.getKey().getNamespace(),
                            deletion.getKey().getGroup(),
                            deletion.getKey().getDataId(),
                            each.getLastRevision() == 0 ? "expired" : Long.toString(each.getLastRevision()),
                            Table.time(deletion.getChangedAtMs()),
                            author(deletion),
                            deletion.getMessage());
                }
                request.setPageToken(page.getNextPageToken());
            } while (!request.getPageToken().isEmpty());
            return table;
        }
    }

    private static String author(Configuration version) {
        return version.getAuthor().isEmpty() ? version.getAddress() : version.getAuthor();
    }

    @Command(description = "Lists the versions of a configuration, newest first.")
    public static final class History extends SingleConfigCommand {
        @Override
        protected void run(Connection server, PrintWriter out) {
            ConfigHistoryResponse history = history(server);
            if (history.getVersionsCount() == 0) {
                throw notFound();
            }
            Table table = new Table("REVISION", "TIME", "BY", "CHANGE", "BYTES", "MESSAGE");
            history.getVersionsList()
                    .forEach(each -> table.row(
                            each.getRevision(),
                            Table.time(each.getChangedAtMs()),
                            author(each),
                            VersionText.change(each),
                            each.getRemoved() ? "" : Integer.toString(each.getLength()),
                            each.getMessage()));
            print(history, table, out);
        }

        @Override
        boolean isLinearizable() {
            return false;
        }
    }

    @Command(description = "Lists the clients that listen to a configuration, and the revision that each one has.")
    public static final class Listeners extends SingleConfigCommand {
        @Override
        protected void run(Connection server, PrintWriter out) {
            ListConfigListenersResponse all = server.configs()
                    .listListeners(ListConfigListenersRequest.newBuilder()
                            .setKey(key())
                            .build());
            invocation.warnIfIncomplete(all.getProblem());
            if (all.getListenersCount() == 0 && revision(server) == 0) {
                throw notFound();
            }
            Table table = new Table(
                    "ADDRESS", "APP", "REVISION", "UP TO DATE", "VERSION", "CONNECTION", "SERVER", "USER", "STATE");
            all.getListenersList()
                    .forEach(each -> table.row(
                            each.getName().getAddress(),
                            ListenerText.application(each.getName()),
                            each.getRevision(),
                            each.getCurrent() && each.getState() != ConfigListener.State.STATE_REJECTED ? "yes" : "no",
                            VersionText.assigned(each.getGray()),
                            ListenerText.connection(each),
                            each.getServer(),
                            each.getUser(),
                            ListenerText.state(each)));
            print(all, table, out);
        }

        @Override
        boolean isLinearizable() {
            return false;
        }
    }

    @Command(description = "Exports the configurations of a namespace to a zip file in Nacos format.")
    public static final class Export extends ServerCommand {
        @Parameters(
                paramLabel = "FILE",
                description = "The zip file to write, or - for standard output. An existing file is replaced.")
        private OutputFile file = new OutputFile("");

        @Mixin
        private NamespaceOption namespace = new NamespaceOption();

        @Option(
                names = {"-g", "--group"},
                paramLabel = "NAME",
                description = "Only this group. Default: all.")
        private String group = "";

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            file.checkTakesBinary();
            if (file.isStandard()) {
                invocation.warnOfIgnored("here: the output is a zip file", "--json", "--output");
            }
            ExportConfigsResponse export = server.configs()
                    .export(ExportConfigsRequest.newBuilder()
                            .setNamespace(namespace.name)
                            .setGroup(group)
                            .build());
            if (export.getConfigs() == 0) {
                throw new CommandException("there are no configurations to export");
            }
            file.write(export.getArchive().toByteArray());
            if (file.isStandard()) {
                return;
            }
            print(
                    export.toBuilder().clearArchive(),
                    "Wrote " + export.getConfigs()
                            + (export.getConfigs() == 1 ? " configuration to " : " configurations to ") + file + '.',
                    out);
        }
    }
}
