// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.operator;

import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AccountEditor;
import io.roster.server.security.Accounts;
import io.roster.server.security.ApiToken;
import io.roster.server.security.Caller;
import io.roster.server.security.Grant;
import io.roster.server.security.PrincipalView;
import io.roster.server.security.Role;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The operations about users and tokens. Each method authorizes its caller first; a refusal is thrown as a
 * {@link RegistryException}. Thread: any; no method blocks.
 */
public final class AccessOperations {

    private final AccessControl access;

    AccessOperations(AccessControl access) {
        this.access = access;
    }

    /** All users, tokens and certificates. */
    public List<PrincipalView> principals(Caller caller) {
        access.authorizeAll(caller, Role.OPERATE, "ListPrincipals");
        return access.principals();
    }

    /** Creates a token for a program. */
    public CompletableFuture<ApiToken> createToken(Caller caller, String name, List<Grant> grants) {
        access.authorizeAll(caller, Role.OPERATE, "CreateToken");
        return audited(caller, "CreateToken", name, access.editor().createToken(name, grants));
    }

    /** Revokes a token; its streams end. */
    public CompletableFuture<Void> deleteToken(Caller caller, String name) {
        access.authorizeAll(caller, Role.OPERATE, "DeleteToken");
        return audited(caller, "DeleteToken", name, access.editor().deleteToken(name));
    }

    /** Creates a user or replaces it; see {@link AccountEditor#setUser}. */
    public CompletableFuture<Void> setUser(
            Caller caller, String name, @Nullable String password, List<Grant> grants, List<String> roles) {
        return change(caller, "SetUser", name, editor -> editor.setUser(name, password, grants, roles));
    }

    /** Removes a user; its streams end. */
    public CompletableFuture<Void> deleteUser(Caller caller, String name) {
        return change(caller, "DeleteUser", name, editor -> editor.deleteUser(name));
    }

    /** The durable accounts and roles. */
    public Accounts accounts(Caller caller) {
        access.authorizeAll(caller, Role.OPERATE, "ListUserRoles");
        return access.isOn() ? access.editor().accounts() : Accounts.NONE;
    }

    /** Creates a role or replaces its grants. */
    public CompletableFuture<Void> setRole(Caller caller, String name, List<Grant> grants) {
        return change(caller, "SetUserRole", name, editor -> editor.editRole(name, present -> grants));
    }

    /** Removes a role, also from its users. */
    public CompletableFuture<Void> deleteRole(Caller caller, String name) {
        return change(caller, "DeleteUserRole", name, editor -> editor.deleteRole(name));
    }

    /**
     * Changes users or roles in another way.
     *
     * @param action the name of the call, for the audit log
     * @param name the user or role
     */
    public CompletableFuture<Void> change(
            Caller caller, String action, String name, Function<AccountEditor, CompletableFuture<Void>> change) {
        access.authorizeAll(caller, Role.OPERATE, action);
        return audited(caller, action, name, change.apply(access.editor()));
    }

    private <T> CompletableFuture<T> audited(Caller caller, String action, String name, CompletableFuture<T> change) {
        return change.whenComplete((done, failure) -> access.auditOperation(
                caller, action, name, failure == null ? "OK" : String.valueOf(failure.getMessage())));
    }
}
