// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import com.google.common.collect.Lists;
import io.roster.proto.v1.CreateTokenRequest;
import io.roster.proto.v1.CreateTokenResponse;
import io.roster.proto.v1.DeleteTokenRequest;
import io.roster.proto.v1.DeleteUserRequest;
import io.roster.proto.v1.Grant;
import io.roster.proto.v1.ListPrincipalsRequest;
import io.roster.proto.v1.ListPrincipalsResponse;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.Principal;
import io.roster.proto.v1.SetUserRequest;
import io.roster.proto.v1.SetUserResponse;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Hints;
import io.roster.server.cli.command.common.SavedLogin;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.common.Terminal;
import io.roster.server.security.principal.Grant.Scope;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands about users, tokens and the login. */
final class AccessCommands {

    private static final String GRANT = "ROLE:NAMESPACE[:PREFIX]";
    private static final String GRANT_HELP =
            "A permission, such as write:prod:orders. ROLE is read, write or operate. NAMESPACE can be *"
                    + " for all. PREFIX limits the grant to services whose names begin with it. Can be repeated.";

    private AccessCommands() {}

    private static List<Grant> grants(List<String> texts, Consumer<String> warn) {
        return texts.stream()
                .map(text -> {
                    String[] parts = text.split(":", 3);
                    if (parts.length < 2 || !List.of("read", "write", "operate").contains(parts[0])) {
                        throw new CommandException(
                                "--grant: " + text + " (expected: " + GRANT + ", such as read:public)");
                    }
                    Grant.Builder grant = Grant.newBuilder()
                            .setRole(Grant.Role.valueOf("ROLE_" + parts[0].toUpperCase(Locale.ROOT)))
                            .setNamespace(parts[1]);
                    if (parts.length == 2) {
                        return grant.build();
                    }
                    if (parts[2].isEmpty()) {
                        warn.accept("--grant " + text + ' ' + Scope.SERVICES.emptyPrefixWarning());
                    }
                    return grant.setServicePrefix(parts[2]).build();
                })
                .toList();
    }

    private static String text(Grant grant) {
        return Table.words(grant.getRole())
                + ':'
                + grant.getNamespace()
                + (grant.getServicePrefix().isEmpty() ? "" : ':' + grant.getServicePrefix())
                + (grant.getConfigPrefix().isEmpty() ? "" : " (configurations " + grant.getConfigPrefix() + ')')
                + (grant.getSecrets() ? " with secrets" : "");
    }

    @Command(description = "Lists the users, tokens and certificates.")
    static final class ListAll extends ServerCommand {
        @Override
        protected void run(Connection server, PrintWriter out) {
            ListPrincipalsResponse all = server.operator().listPrincipals(ListPrincipalsRequest.getDefaultInstance());
            Table table = new Table("NAME", "KIND", "GRANTS", "ROLES", "IN USERS FILE");
            all.getPrincipalsList()
                    .forEach(each -> table.row(
                            each.getName(),
                            Table.words(each.getKind()),
                            each.getGrantsList().stream()
                                    .map(AccessCommands::text)
                                    .collect(Collectors.joining(" ")),
                            String.join(" ", each.getRolesList()),
                            each.getInUsersFile() ? "yes" : "no"));
            print(all, table, out);
        }
    }

    @Command(
            description = "Creates a user, or changes its password or permissions. Reads the password from the terminal"
                    + " or standard input; an empty one keeps the current password. --grant and --role replace all"
                    + " grants and roles; without them, these stay.")
    static final class SetUser extends ServerCommand {
        @Parameters(paramLabel = "USER", description = "The name of the user.")
        private String name = "";

        @Option(names = "--grant", paramLabel = GRANT, description = GRANT_HELP)
        private final List<String> grants = new ArrayList<>();

        @Option(
                names = "--role",
                paramLabel = "NAME",
                description = "A named set of grants, such as ROLE_ADMIN. Can be repeated.")
        private final List<String> roles = new ArrayList<>();

        @Option(names = "--clear-permissions", description = "Remove all grants and roles.")
        private boolean clearsPermissions;

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            boolean hasPermissions = !grants.isEmpty() || !roles.isEmpty();
            if (clearsPermissions && hasPermissions) {
                throw invocation.wrong("--clear-permissions does not work with --grant or --role");
            }
            SetUserRequest.Builder user = SetUserRequest.newBuilder()
                    .setName(name)
                    .addAllGrants(grants(grants, invocation::warn))
                    .addAllRoles(roles)
                    .setClearPermissions(clearsPermissions);
            String password = Terminal.password("Password for " + name + " (leave empty to keep the current one)");
            Optional<List<Principal>> before = Hints.read(
                    server.operator(),
                    stub -> stub.listPrincipals(ListPrincipalsRequest.getDefaultInstance())
                            .getPrincipalsList());
            if (!clearsPermissions
                    && !hasPermissions
                    && before.map(this::hasAnyPermission).orElse(true)) {
                PartialChanges.checkSupported(
                        server, "the permissions of user " + name, "all its --grant and --role options");
            }
            NamedWrite write =
                    new NamedWrite("user", name, before.map(all -> Lists.transform(all, Principal::getName)));
            SetUserResponse saved =
                    server.operator().setUser((password.isEmpty() ? user : user.setPassword(password)).build());
            print(saved, write.confirmation(), out);
            write.warnOfSimilarName(invocation);
            if (!saved.getNotice().isEmpty()) {
                invocation.warn(saved.getNotice());
            }
            saved.getWarningsList().forEach(each -> invocation.warn(each.getText()));
        }

        private boolean hasAnyPermission(List<Principal> all) {
            return all.stream()
                    .filter(each -> each.getName().equals(name) && !each.getInUsersFile())
                    .anyMatch(each -> each.getGrantsCount() > 0 || each.getRolesCount() > 0);
        }
    }

    @Command(description = "Deletes a user.")
    static final class DeleteUser extends ServerCommand {
        @Parameters(paramLabel = "USER", description = "The name of the user.")
        private String name = "";

        @Override
        protected void run(Connection server, PrintWriter out) {
            var deleted = server.operator()
                    .deleteUser(DeleteUserRequest.newBuilder().setName(name).build());
            print(deleted, "Deleted user " + name + '.', out);
            deleted.getWarningsList().forEach(each -> invocation.warn(each.getText()));
        }
    }

    @Command(description = "Creates an API token for an application. The token is printed only once.")
    static final class CreateToken extends ServerCommand {
        @Parameters(paramLabel = "TOKEN", description = "A name for the token.")
        private String name = "";

        @Option(names = "--grant", required = true, paramLabel = GRANT, description = GRANT_HELP)
        private final List<String> grants = new ArrayList<>();

        @Override
        protected void run(Connection server, PrintWriter out) {
            CreateTokenResponse created = server.operator()
                    .createToken(CreateTokenRequest.newBuilder()
                            .setName(name)
                            .addAllGrants(grants(grants, invocation::warn))
                            .build());
            print(created, created.getToken(), out);
        }
    }

    @Command(description = "Revokes a token.")
    static final class DeleteToken extends ServerCommand {
        @Parameters(paramLabel = "TOKEN", description = "The name of the token.")
        private String name = "";

        @Override
        protected void run(Connection server, PrintWriter out) {
            var deleted = server.operator()
                    .deleteToken(DeleteTokenRequest.newBuilder().setName(name).build());
            print(deleted, "Revoked token " + name + '.', out);
            deleted.getWarningsList().forEach(each -> invocation.warn(each.getText()));
        }
    }

    @Command(
            description = "Logs in to a server. Later commands use the saved address, login token and paths of"
                    + " --ca, --cert and --key. The password is not saved.")
    static final class Login extends ServerCommand {
        @Option(
                names = "--sso",
                arity = "0..1",
                paramLabel = "PROVIDER",
                description = "Log in with single sign-on, in a browser. Name the provider if there are several.")
        private @Nullable String provider;

        @Override
        protected void run(Connection server, PrintWriter out) throws IOException {
            invocation.warnOfIgnored("for login", "--json", "--output");
            if (provider != null) {
                if (connection.logsIn()) {
                    throw invocation.wrong("--sso does not work with --user or ROSTER_USER");
                }
                invocation.warnOfIgnored("with --sso", "--token-file");
                new DeviceLogin(server, provider).run(out);
            }
            if (!connection.logsIn()) {
                // Checks the token.
                var unused = server.registry()
                        .listServices(ListServicesRequest.newBuilder()
                                .setNamespace("*")
                                .setPageSize(1)
                                .build());
            }
            SavedLogin login = connection.toSave(server);
            login.save();
            out.println(
                    "Later commands will use " + login.server() + ". The login is saved in " + SavedLogin.file() + '.');
        }
    }
}
