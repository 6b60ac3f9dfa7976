// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import com.google.common.collect.Lists;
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
import io.roster.server.core.model.ServiceName;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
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

    @Command(
            description =
                    "Creates a namespace, or changes its name, description or parent. What you omit stays as it is.")
    static final class Create extends ServerCommand {
        @Parameters(paramLabel = "NAMESPACE", description = "The namespace ID that applications use.")
        private String id = "";

        @Option(
                names = "--name",
                paramLabel = "TEXT",
                description =
                        "The display name. An empty string resets it to the ID, which is also the name of a new namespace.")
        private @Nullable String name;

        @Option(
                names = "--description",
                paramLabel = "TEXT",
                description = "A description of the namespace. An empty string removes it.")
        private @Nullable String description;

        @Option(
                names = "--parent",
                paramLabel = "NAMESPACE",
                description = "Inherit services and configurations from this namespace; local ones take precedence. An "
                        + "empty string removes the parent.")
        private @Nullable String parent;

        @Override
        protected void run(Connection server, PrintWriter out) {
            Optional<List<Namespace>> before = Hints.read(
                    server.operator(),
                    stub -> stub.listNamespaces(ListNamespacesRequest.getDefaultInstance())
                            .getNamespacesList());
            boolean isComplete = name != null && description != null;
            if (!isComplete && before.map(this::omitsValue).orElse(true)) {
                PartialChanges.checkSupported(
                        server, "the name or description of namespace " + id, "both --name and --description");
            }
            NamedWrite write =
                    new NamedWrite("namespace", id, before.map(all -> Lists.transform(all, Namespace::getId)));
            print(server.operator().setNamespace(request()), write.confirmation(), out);
            write.warnOfSimilarName(invocation);
        }

        private boolean omitsValue(List<Namespace> all) {
            return all.stream()
                    .filter(each -> each.getId().equals(id) && !id.equals(ServiceName.DEFAULT_NAMESPACE))
                    .anyMatch(each -> (name == null && !each.getName().equals(id))
                            || (description == null && !each.getDescription().isEmpty()));
        }

        private SetNamespaceRequest request() {
            Namespace.Builder namespace = Namespace.newBuilder().setId(id);
            if (name != null) {
                namespace.setName(name);
            }
            if (description != null) {
                namespace.setDescription(description);
            }
            if (parent != null) {
                namespace.setParent(parent);
            }
            return SetNamespaceRequest.newBuilder().setNamespace(namespace).build();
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
