// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import io.roster.proto.v1.DeleteNamespaceRequest;
import io.roster.proto.v1.ListNamespacesRequest;
import io.roster.proto.v1.ListNamespacesResponse;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.SetNamespaceRequest;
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
        void run(Connection server, PrintWriter out) {
            ListNamespacesResponse all = server.operator().listNamespaces(ListNamespacesRequest.getDefaultInstance());
            Table table = new Table("ID", "NAME", "DESCRIPTION", "PARENT");
            all.getNamespacesList()
                    .forEach(each -> table.row(each.getId(), each.getName(), each.getDescription(), each.getParent()));
            print(all, table, out);
        }
    }

    @Command(description = "Creates a namespace, or changes its name, description and parent.")
    static final class Create extends ServerCommand {
        @Parameters(paramLabel = "NAMESPACE", description = "The namespace id that applications use.")
        private String id = "";

        @Option(names = "--name", paramLabel = "TEXT", description = "The display name. Default: the id.")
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
        void run(Connection server, PrintWriter out) {
            Namespace.Builder namespace =
                    Namespace.newBuilder().setId(id).setName(name).setDescription(description);
            print(
                    server.operator()
                            .setNamespace(SetNamespaceRequest.newBuilder()
                                    .setNamespace(parent == null ? namespace : namespace.setParent(parent))
                                    .build()),
                    "Saved.",
                    out);
        }
    }

    @Command(description = "Deletes an empty namespace.")
    static final class Delete extends ServerCommand {
        @Parameters(paramLabel = "NAMESPACE", description = "The namespace id.")
        private String id = "";

        @Override
        void run(Connection server, PrintWriter out) {
            print(
                    server.operator()
                            .deleteNamespace(DeleteNamespaceRequest.newBuilder()
                                    .setId(id)
                                    .build()),
                    "Deleted.",
                    out);
        }
    }
}
