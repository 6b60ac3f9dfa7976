// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.access;

import com.google.common.collect.Lists;
import io.roster.proto.v1.CreateTokenResponse;
import io.roster.proto.v1.DeleteTokenResponse;
import io.roster.proto.v1.DeleteUserResponse;
import io.roster.proto.v1.Grant;
import io.roster.proto.v1.ListPrincipalsResponse;
import io.roster.proto.v1.ListUserRolesResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.Principal;
import io.roster.proto.v1.RevokeLoginsRequest;
import io.roster.proto.v1.RevokeLoginsResponse;
import io.roster.proto.v1.SetUserRequest;
import io.roster.proto.v1.SetUserResponse;
import io.roster.proto.v1.SetUserRoleRequest;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.AuditDetails;
import io.roster.server.security.authentication.AccountEditor;
import io.roster.server.security.authentication.Accounts;
import io.roster.server.security.authentication.LoginRevoker;
import io.roster.server.security.authentication.Permissions;
import io.roster.server.security.authentication.Precondition;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Grant.Scope;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.security.principal.Role;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The calls of the Operator service about users and tokens. Thread: any. */
public final class AccessCalls {

    private static final Logger log = LoggerFactory.getLogger(AccessCalls.class);

    private AccessCalls() {}

    public static void addTo(UnaryMethods methods, AccessOperations operations, RecentUsers recent) {
        methods.now(
                OperatorGrpc.getListPrincipalsMethod(),
                (request, caller) -> ListPrincipalsResponse.newBuilder()
                        .addAllPrincipals(Lists.transform(operations.principals(caller), AccessCalls::message))
                        .build());
        methods.now(OperatorGrpc.getListUserRolesMethod(), (request, caller) -> roles(operations.accounts(caller)));
        methods.later(OperatorGrpc.getSetUserMethod(), (user, caller) -> setUser(operations, user, caller));
        methods.later(
                OperatorGrpc.getRevokeLoginsMethod(), (whose, caller) -> revoke(operations, recent, whose, caller));
        methods.later(
                OperatorGrpc.getDeleteUserMethod(),
                (user, caller) -> operations
                        .remove(caller, "DeleteUser", user.getName(), editor -> editor.deleteUser(user.getName()))
                        .thenApply(warnings -> DeleteUserResponse.newBuilder()
                                .addAllWarnings(CredentialWarnings.encode(warnings))
                                .build()));
        methods.empty(OperatorGrpc.getSetUserRoleMethod(), (request, caller) -> setRole(operations, request, caller));
        methods.empty(
                OperatorGrpc.getDeleteUserRoleMethod(),
                (role, caller) -> operations.change(
                        caller, "DeleteUserRole", role.getName(), editor -> editor.deleteRole(role.getName())));
        methods.later(OperatorGrpc.getCreateTokenMethod(), (request, caller) -> {
            var grants = grants(request.getName(), request.getGrantsList());
            return operations
                    .createToken(caller, request.getName(), grants)
                    .thenApply(token -> CreateTokenResponse.newBuilder()
                            .setToken(token.secret())
                            .build());
        });
        methods.later(
                OperatorGrpc.getDeleteTokenMethod(),
                (token, caller) -> operations
                        .remove(caller, "DeleteToken", token.getName(), editor -> editor.deleteToken(token.getName()))
                        .thenApply(warnings -> DeleteTokenResponse.newBuilder()
                                .addAllWarnings(CredentialWarnings.encode(warnings))
                                .build()));
    }

    private static CompletableFuture<SetUserResponse> setUser(
            AccessOperations operations, SetUserRequest user, Caller caller) {
        String name = user.getName();
        Permissions permissions =
                permissions(name, user.getGrantsList(), user.getRolesList(), user.getClearPermissions());
        Precondition precondition =
                new Precondition(user.getCreateOnly(), user.hasExpectedRevision() ? user.getExpectedRevision() : null);
        String password = user.hasPassword() ? user.getPassword() : null;
        Function<AccountEditor, CompletableFuture<Void>> change =
                editor -> editor.setUser(name, password, permissions, precondition);
        if (password != null && operations.isDurable(name)) {
            return operations
                    .replacePassword(caller, "SetUser", name, details(permissions), change)
                    .thenApply(warnings -> SetUserResponse.newBuilder()
                            .setNotice(LoginRevoker.afterPasswordChange(name))
                            .addAllWarnings(CredentialWarnings.encode(warnings))
                            .build());
        }
        return operations
                .change(caller, "SetUser", name, details(permissions), change)
                .thenApply(unreached -> operations.warnings().ofAccount(name, unreached))
                .thenApply(warnings -> SetUserResponse.newBuilder()
                        .addAllWarnings(CredentialWarnings.encode(warnings))
                        .build());
    }

    private static CompletableFuture<List<Sentence>> setRole(
            AccessOperations operations, SetUserRoleRequest request, Caller caller) {
        String name = request.getRole().getName();
        Permissions permissions =
                permissions(name, request.getRole().getGrantsList(), List.of(), request.getClearPermissions());
        Precondition precondition = new Precondition(
                request.getCreateOnly(), request.hasExpectedRevision() ? request.getExpectedRevision() : null);
        return operations.change(
                caller,
                "SetUserRole",
                name,
                details(permissions),
                editor -> editor.setRole(name, permissions == null ? null : permissions.grants(), precondition));
    }

    /** Null if the request does not name the permissions. */
    private static @Nullable Permissions permissions(
            String name, List<Grant> grants, List<String> roles, boolean clears) {
        Permissions named = new Permissions(grants(name, grants), roles);
        if (clears && !named.isEmpty()) {
            throw RegistryException.invalid("clear_permissions", true, "false if the request has grants or roles");
        }
        return clears || !named.isEmpty() ? named : null;
    }

    private static List<String> details(@Nullable Permissions permissions) {
        if (permissions == null) {
            return List.of();
        }
        return permissions.isEmpty()
                ? List.of("no permissions")
                : AuditDetails.of(permissions.grants(), permissions.roles());
    }

    private static CompletableFuture<RevokeLoginsResponse> revoke(
            AccessOperations operations, RecentUsers recent, RevokeLoginsRequest whose, Caller caller) {
        RevokeLoginsResponse.Builder response = RevokeLoginsResponse.newBuilder();
        if (whose.hasProvider()) {
            return operations.revokeProvider(caller, whose.getProvider()).thenApply(confirmed -> response.build());
        }
        String user = whose.getUser();
        return operations
                .revokeUser(caller, user)
                .thenCompose(confirmed -> recent.isUnknown(user).thenApply(isUnknown -> {
                    if (isUnknown) {
                        response.addAllWarnings(CredentialWarnings.encode(List.of(ErrorText.USER_NOT_SEEN.of(user))));
                    }
                    return response.setAbsent(operations.isAbsent(user)).build();
                }));
    }

    /** The roles as the API returns them. */
    public static ListUserRolesResponse roles(Accounts accounts) {
        ListUserRolesResponse.Builder response = ListUserRolesResponse.newBuilder();
        for (var role : accounts.roles()) {
            response.addRolesBuilder()
                    .setName(role.name())
                    .setRevision(role.revision())
                    .addAllGrants(Lists.transform(role.grants(), AccessCalls::message));
        }
        return response.build();
    }

    /** An account as the API returns it. */
    public static Principal message(PrincipalView view) {
        Principal.Builder message = Principal.newBuilder()
                .setName(view.name())
                .setKind(Principal.Kind.valueOf("KIND_" + view.kind().name()))
                .addAllRoles(view.roles())
                .setInUsersFile(view.isInFile())
                .setRevision(view.revision());
        view.grants().forEach(grant -> message.addGrants(message(grant)));
        return message.build();
    }

    private static Grant message(io.roster.server.security.principal.Grant grant) {
        Grant.Builder message = Grant.newBuilder()
                .setRole(Grant.Role.valueOf("ROLE_" + grant.role().name()))
                .setNamespace(grant.namespace())
                .setSecrets(grant.hasSecrets());
        String prefix = grant.prefix().isEmpty() ? "*" : grant.prefix();
        switch (grant.scope()) {
            case ALL -> {}
            case SERVICES -> message.setServicePrefix(prefix);
            case CONFIGS -> message.setConfigPrefix(prefix);
        }
        return message.build();
    }

    private static List<io.roster.server.security.principal.Grant> grants(String name, List<Grant> messages) {
        List<io.roster.server.security.principal.Grant> grants = new ArrayList<>();
        Scope empty = null;
        for (Grant message : messages) {
            Role role = switch (message.getRole()) {
                case ROLE_READ -> Role.READ;
                case ROLE_WRITE -> Role.WRITE;
                case ROLE_OPERATE -> Role.OPERATE;
                case ROLE_UNSPECIFIED, UNRECOGNIZED ->
                    throw RegistryException.invalid(
                            "grants.role", message.getRoleValue(), "ROLE_READ, ROLE_WRITE or ROLE_OPERATE");
            };
            if (message.getSecrets()) {
                throw RegistryException.invalid("grants.secrets", true, "false; only the users file can grant secrets");
            }
            String config = message.getConfigPrefix();
            if (!config.isEmpty() && !message.getServicePrefix().isEmpty()) {
                throw RegistryException.invalid("grants.config_prefix", config, ErrorText.ONE_PREFIX.of());
            }
            String prefix = io.roster.server.security.principal.Grant.prefixOf(config + message.getServicePrefix());
            if (prefix == null) {
                throw RegistryException.invalid(
                        config.isEmpty() ? "grants.service_prefix" : "grants.config_prefix",
                        config + message.getServicePrefix(),
                        io.roster.server.security.principal.Grant.PREFIXES + "; none for all");
            }
            String namespace = message.getNamespace().strip();
            Scope scope = Scope.of(
                    message.hasServicePrefix() ? message.getServicePrefix() : null,
                    message.hasConfigPrefix() ? config : null);
            if (scope != Scope.ALL
                    && config.isEmpty()
                    && message.getServicePrefix().isEmpty()) {
                empty = scope;
            }
            grants.add(new io.roster.server.security.principal.Grant(role, namespace, scope, prefix));
        }
        if (empty != null) {
            log.warn("a requested grant for {} {}", Text.shown(name), empty.emptyPrefixWarning());
        }
        return grants;
    }
}
