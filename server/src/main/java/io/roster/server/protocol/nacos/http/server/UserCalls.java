// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.server;

import io.roster.server.admin.access.AccessOperations;
import io.roster.server.admin.api.Sentences;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.http.call.Page;
import io.roster.server.protocol.nacos.http.call.Page.PageOf;
import io.roster.server.protocol.nacos.model.NamePattern;
import io.roster.server.protocol.nacos.model.PermissionText;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.Account;
import io.roster.server.security.authentication.AccountEditor;
import io.roster.server.security.authentication.Accounts;
import io.roster.server.security.authentication.UserRole;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.security.principal.Role;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.Parameters;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The management of users, roles and permissions. Users in the users file can be read, but not changed. Thread: any. */
final class UserCalls {

    private static final String USERNAME = "username";
    private static final String ROLE = "role";
    private static final int PAGE_SIZE = 100;

    private final AccessControl access;
    private final AccessOperations operations;

    UserCalls(AccessControl access, AccessOperations operations) {
        this.access = access;
        this.operations = operations;
    }

    /** A user; the password is never shown. */
    private record User(String username, String password) {}

    private record RoleOfUser(String role, String username) {}

    private record Permission(String role, String resource, String action) {}

    private void change(
            Exchange exchange, String name, String message, Function<AccountEditor, CompletableFuture<Void>> change) {
        List<String> details = Stream.of(ROLE, "resource", "action")
                .filter(parameter -> exchange.parameters().find(parameter) != null)
                .map(parameter -> parameter + ' ' + exchange.parameters().find(parameter))
                .toList();
        answer(exchange, message, operations.change(exchange.caller(), exchange.action(), name, details, change));
    }

    /** As in Nacos, it is no error to remove what is not there. */
    private void remove(
            Exchange exchange, String name, String message, Function<AccountEditor, CompletableFuture<Void>> removal) {
        change(exchange, name, message, ifPresent(removal));
    }

    private static Function<AccountEditor, CompletableFuture<Void>> ifPresent(
            Function<AccountEditor, CompletableFuture<Void>> removal) {
        return editor -> CompletableFuture.completedFuture(editor)
                .thenCompose(removal)
                .exceptionally(failure -> {
                    if (!(Futures.cause(failure) instanceof RegistryException refusal
                            && refusal.code() == RegistryException.Code.NOT_FOUND)) {
                        Futures.rethrow(failure);
                    }
                    return null;
                });
    }

    /** Nacos's formats have no place for a warning, so it is in a header. */
    private static void answer(Exchange exchange, String message, CompletableFuture<List<Sentence>> change) {
        exchange.answerWhen(change, warnings -> {
            if (!warnings.isEmpty()) {
                exchange.setHeader("Roster-Incomplete", String.join(" ", Sentences.texts(warnings)));
            }
            if (exchange.api() == NacosApi.WRAPPED) {
                exchange.data(message);
            } else {
                exchange.json(200, new ErrorCode.Reply(200, message, null));
            }
        });
    }

    private static String password(Exchange exchange, String parameter) {
        exchange.parameters().required(parameter);
        // With its white space.
        return exchange.parameters().values().getOrDefault(parameter, "");
    }

    void createUser(Exchange exchange) {
        String name = exchange.parameters().required(USERNAME);
        String password = password(exchange, "password");
        change(exchange, name, "create user ok!", editor -> editor.createUser(name, password));
    }

    /** Users may change their own passwords, and operators those of all. */
    void changePassword(Exchange exchange) {
        boolean isOwn = exchange.caller()
                .authenticatedName()
                .equals(exchange.parameters().find(USERNAME));
        if (!isOwn) {
            access.authorizeAll(exchange.caller(), Role.OPERATE, exchange.action());
        }
        String name = exchange.parameters().required(USERNAME);
        String password = password(exchange, "newPassword");
        answer(
                exchange,
                "update user ok!",
                isOwn
                        ? operations.setOwnPassword(exchange.caller(), exchange.action(), password)
                        : operations.replacePassword(
                                exchange.caller(),
                                exchange.action(),
                                name,
                                List.of(),
                                editor -> editor.setPassword(name, password)));
    }

    void deleteUser(Exchange exchange) {
        String name = exchange.parameters().required(USERNAME);
        answer(
                exchange,
                "delete user ok!",
                operations.remove(
                        exchange.caller(), exchange.action(), name, ifPresent(editor -> editor.deleteUser(name))));
    }

    /** Nacos creates its first administrator with this call. Here the users file has the first one. */
    void createAdmin(Exchange exchange) {
        exchange.fail(NacosError.of(
                409, ErrorCode.RESOURCE_CONFLICT, "have admin user cannot use it: the users file has the first user"));
    }

    void listUsers(Exchange exchange) {
        Predicate<String> isWanted = wanted(exchange.parameters(), USERNAME);
        exchange.data(page(
                exchange,
                users(exchange).filter(isWanted).map(name -> new User(name, "")).toList()));
    }

    /** The names that contain a text. */
    void searchUsers(Exchange exchange) {
        String text = exchange.parameters().text(USERNAME, "");
        exchange.data(users(exchange).filter(name -> name.contains(text)).toList());
    }

    private Stream<String> users(Exchange exchange) {
        return operations.principals(exchange.caller()).stream()
                .filter(each -> each.kind() == PrincipalView.Kind.USER)
                .map(PrincipalView::name);
    }

    /** Gives a user a role, which is created if it does not exist. */
    void addRole(Exchange exchange) {
        String role = exchange.parameters().required(ROLE);
        String user = exchange.parameters().required(USERNAME);
        change(exchange, user, "add role ok!", editor -> {
            CompletableFuture<Void> exists = editor.checkUser(user)
                    .thenCompose(checked -> editor.accounts().role(role) == null
                            ? editor.editRole(role, grants -> grants)
                            : CompletableFuture.completedFuture(null));
            return exists.thenCompose(done -> editor.editUser(user, account -> with(account, role)));
        });
    }

    private static Account with(Account account, String role) {
        if (account.roles().contains(role)) {
            return account;
        }
        List<String> roles = new ArrayList<>(account.roles());
        roles.add(role);
        return account.withRoles(roles);
    }

    /** Takes a role from one user, or removes it. */
    void removeRole(Exchange exchange) {
        String role = exchange.parameters().required(ROLE);
        if (exchange.parameters().isBlank(USERNAME)) {
            throw RegistryException.invalidText(
                    USERNAME,
                    "username is empty, so the request could take the role from one user, or delete it for all."
                            + " Name the user, or leave the parameter out");
        }
        String user = exchange.parameters().find(USERNAME);
        if (user == null) {
            remove(exchange, role, "delete role of user  ok!", editor -> editor.deleteRole(role));
            return;
        }
        remove(
                exchange,
                user,
                "delete role of user " + user + " ok!",
                editor -> editor.editUser(user, account -> {
                    List<String> left = new ArrayList<>(account.roles());
                    if (!left.remove(role)) {
                        throw notFound("role " + role + " of user " + user);
                    }
                    return account.withRoles(left);
                }));
    }

    void listRoles(Exchange exchange) {
        Predicate<String> isWantedUser = wanted(exchange.parameters(), USERNAME);
        Predicate<String> isWantedRole = wanted(exchange.parameters(), ROLE);
        exchange.data(page(
                exchange,
                operations.accounts(exchange.caller()).all().stream()
                        .filter(account -> isWantedUser.test(account.name()))
                        .flatMap(account -> account.roles().stream()
                                .filter(isWantedRole)
                                .map(role -> new RoleOfUser(role, account.name())))
                        .toList()));
    }

    /** The names that contain a text. */
    void searchRoles(Exchange exchange) {
        String text = exchange.parameters().text(ROLE, "");
        exchange.data(roles(operations.accounts(exchange.caller()))
                .map(UserRole::name)
                .filter(name -> name.contains(text))
                .toList());
    }

    private static Stream<UserRole> roles(Accounts accounts) {
        return Stream.concat(Stream.of(UserRole.ADMIN), accounts.roles().stream());
    }

    void addPermission(Exchange exchange) {
        String role = exchange.parameters().required(ROLE);
        PermissionText permission = permission(exchange);
        change(
                exchange,
                role,
                "add permission ok!",
                editor -> editGrants(editor, role, grants -> {
                    Grant grant = permission.grant();
                    if (!grants.contains(grant)) {
                        grants.add(grant);
                    }
                }));
    }

    void removePermission(Exchange exchange) {
        String role = exchange.parameters().required(ROLE);
        PermissionText permission = permission(exchange);
        remove(
                exchange,
                role,
                "delete permission ok!",
                editor -> editGrants(editor, role, grants -> {
                    if (!grants.removeIf(permission::describes)) {
                        throw notFound("permission " + permission.action() + " on " + permission.resource());
                    }
                }));
    }

    private static PermissionText permission(Exchange exchange) {
        return new PermissionText(
                exchange.parameters().required("resource"),
                exchange.parameters().required("action"));
    }

    private static CompletableFuture<Void> editGrants(AccountEditor editor, String role, Consumer<List<Grant>> change) {
        if (editor.accounts().role(role) == null) {
            throw notFound("role " + role);
        }
        return editor.editRole(role, present -> {
            List<Grant> grants = new ArrayList<>(present);
            change.accept(grants);
            return grants;
        });
    }

    private static RegistryException notFound(String what) {
        return RegistryException.notFound(Text.shortened(what) + " not found!");
    }

    void listPermissions(Exchange exchange) {
        Predicate<String> isWanted = wanted(exchange.parameters(), ROLE);
        exchange.data(page(
                exchange,
                roles(operations.accounts(exchange.caller()))
                        .filter(role -> isWanted.test(role.name()))
                        .flatMap(role -> role.grants().stream()
                                .map(PermissionText::of)
                                .map(text -> new Permission(role.name(), text.resource(), text.action())))
                        .toList()));
    }

    /** Whether a name is meant by a request: the same name, or one with a pattern if the search is blurred. */
    private static Predicate<String> wanted(Parameters parameters, String parameter) {
        String text = parameters.find(parameter);
        if (text == null) {
            return name -> true;
        }
        if (parameters.text("search", "accurate").equals("blur")) {
            NamePattern pattern = NamePattern.of(parameter, text);
            return pattern::matches;
        }
        return text::equals;
    }

    private static <T> PageOf<T> page(Exchange exchange, List<T> all) {
        Page page = Page.of(exchange.parameters(), PAGE_SIZE);
        return PageOf.of(page, all.size(), page.cut(all));
    }
}
