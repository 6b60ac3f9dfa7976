// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.DeleteNamespaceRequest;
import io.roster.proto.v1.DeleteNamespaceResponse;
import io.roster.proto.v1.GetNamespaceUseRequest;
import io.roster.proto.v1.ListNamespacesRequest;
import io.roster.proto.v1.ListNamespacesResponse;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.NamespaceUse;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Hints;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.common.Terminal;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands {@code namespace ...}. */
final class NamespaceCommands {

    private NamespaceCommands() {}

    @Command(description = "Lists the namespaces.")
    static final class ListAll extends ServerCommand {
        @Override
        protected void run(Connection server, PrintWriter out) {
            ListNamespacesResponse all = server.operator().listNamespaces(ListNamespacesRequest.getDefaultInstance());
            Table table = new Table("ID", "NAME", "DESCRIPTION", "PARENT");
            all.getNamespacesList()
                    .forEach(each -> table.row(each.getId(), each.getName(), each.getDescription(), each.getParent()));
            print(all, table, out);
        }
    }

    @Command(description = "Creates a namespace, or changes its name, description and parent.")
    static final class Create extends ServerCommand {
        @Parameters(paramLabel = "NAMESPACE", description = "The namespace ID that applications use.")
        private String id = "";

        @Option(names = "--name", paramLabel = "TEXT", description = "The display name. Default: the ID.")
        private String name = "";

        @Option(names = "--description", paramLabel = "TEXT", description = "A description of the namespace.")
        private String description = "";

        @Option(
                names = "--parent",
                paramLabel = "NAMESPACE",
                description = "Inherit services and configurations from this namespace; local ones take precedence. An "
                        + "empty string removes the parent.")
        private @Nullable String parent;

        @Override
        protected void run(Connection server, PrintWriter out) {
            Namespace.Builder namespace =
                    Namespace.newBuilder().setId(id).setName(name).setDescription(description);
            NamedWrite write =
                    new NamedWrite(
                            "namespace",
                            id,
                            Hints.read(
                                    server.operator(),
                                    stub -> stub
                                            .listNamespaces(ListNamespacesRequest.getDefaultInstance())
                                            .getNamespacesList()
                                            .stream()
                                            .map(Namespace::getId)
                                            .toList()));
            print(
                    server.operator()
                            .setNamespace(SetNamespaceRequest.newBuilder()
                                    .setNamespace(parent == null ? namespace : namespace.setParent(parent))
                                    .build()),
                    write.confirmation(),
                    out);
            write.warnOfSimilarName(invocation);
        }
    }

    @Command(
            description =
                    "Deletes an empty namespace. If clients still use it, the command lists them first, and asks for "
                            + "confirmation on a terminal.")
    static final class Delete extends ServerCommand {

        @Parameters(paramLabel = "NAMESPACE", description = "The namespace ID.")
        private String id = "";

        @Option(
                names = {"-y", "--yes"},
                description = "Do not ask for confirmation. Clients that still use it are listed afterwards.")
        private boolean isConfirmed;

        @Override
        protected void run(Connection server, PrintWriter out) {
            if (!isConfirmed) {
                NamespaceUse use = server.operator()
                        .getNamespaceUse(
                                GetNamespaceUseRequest.newBuilder().setId(id).build());
                warnOf(use);
                if (!use.equals(NamespaceUse.getDefaultInstance()) && Terminal.declines("Delete it anyway?")) {
                    throw new CommandException("nothing was deleted");
                }
            }
            DeleteNamespaceResponse deleted = server.operator()
                    .deleteNamespace(
                            DeleteNamespaceRequest.newBuilder().setId(id).build());
            if (isConfirmed) {
                warnOf(deleted.getUse());
            }
            print(deleted, "Deleted namespace " + id + '.', out);
        }

        private void warnOf(NamespaceUse use) {
            for (NamespaceUse.Client each : use.getClientsList()) {
                invocation.warn(id + " is used by " + (each.getApp().isEmpty() ? "a client" : each.getApp()) + " on "
                        + each.getHost() + detail("user", each.getUser()) + detail("service", each.getService())
                        + detail("configuration", each.getConfig()) + detail("server", each.getServer()));
            }
            if (use.getOmitted() > 0) {
                invocation.warn(id + " is used by " + Table.count(use.getOmitted(), "more client"));
            }
            if (!use.getProblem().isEmpty()) {
                invocation.warn(id + " may have unknown clients: " + use.getProblem());
            }
        }

        private static String detail(String name, String value) {
            return value.isEmpty() ? "" : ", " + name + ' ' + value;
        }
    }
}
