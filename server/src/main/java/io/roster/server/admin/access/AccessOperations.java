// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.access;

import io.roster.server.cluster.member.Members;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.authentication.AccountEditor;
import io.roster.server.security.authentication.Accounts;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.security.principal.Role;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The operations about users and tokens. Each method authorizes its caller first; a refusal is thrown as a
 * {@link RegistryException}. Thread: any; no method blocks.
 */
public final class AccessOperations {

    private final AccessControl access;
    private final CredentialWarnings warnings;

    public AccessOperations(AccessControl access, Members members) {
        this.access = access;
        this.warnings = new CredentialWarnings(access, members);
    }

    public CredentialWarnings warnings() {
        return warnings;
    }

    /** All users, tokens and certificates. */
    public List<PrincipalView> principals(Caller caller) {
        access.authorizeAll(caller, Role.OPERATE, "ListPrincipals");
        return access.principals();
    }

    /** The durable accounts and roles. */
    public Accounts accounts(Caller caller) {
        access.authorizeAll(caller, Role.OPERATE, "ListUserRoles");
        return access.isOn() ? access.editor().accounts() : Accounts.NONE;
    }

    /**
     * Changes users, tokens or roles. The streams of a removed user or token end.
     *
     * @param action the name of the call, for the audit log
     * @param name the user, token or role
     */
    public <T> CompletableFuture<T> change(
            Caller caller, String action, String name, Function<AccountEditor, CompletableFuture<T>> change) {
        return change(caller, action, name, List.of(), change);
    }

    /** The same with details for the audit log, such as the grants. */
    public <T> CompletableFuture<T> change(
            Caller caller,
            String action,
            String name,
            List<String> details,
            Function<AccountEditor, CompletableFuture<T>> change) {
        access.authorizeAll(caller, Role.OPERATE, action);
        return change.apply(access.editor())
                .whenComplete((done, failure) ->
                        access.audit().operated(caller, action, name, details, AuditLog.outcome(failure)));
    }

    /** Revokes the logins of a local user or of {@code PROVIDER#SUBJECT}. Completes with whether it is absent. */
    public CompletableFuture<Boolean> revokeUser(Caller caller, String user) {
        return change(caller, "RevokeLogins", user, editor -> access.revoker().revokeUser(user))
                .thenApply(done -> access.revoker().isAbsent(user));
    }

    /** Revokes the logins of all users of an identity provider. */
    public CompletableFuture<Void> revokeProvider(Caller caller, String provider) {
        return change(
                caller,
                "RevokeLogins",
                provider + "#*",
                editor -> access.revoker().revokeProvider(provider));
    }

    /** Gives the caller another password; this needs no permission. */
    public CompletableFuture<Void> setOwnPassword(Caller caller, String action, String password) {
        return access.editor().setOwnPassword(caller, action, password);
    }
}
