// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.access;

import io.roster.server.admin.api.Sentences;
import io.roster.server.cluster.member.Members;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.audit.AuditDetails;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.authentication.AccountEditor;
import io.roster.server.security.authentication.Accounts;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.MemberFiles;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.security.principal.Role;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The operations about users and tokens. Each method authorizes its caller first; a refusal is thrown as a
 * {@link RegistryException}. A change completes when it is in force on all connected members, and a revocation when it
 * is on all that may serve clients; see {@link AccountConfirmation}. Thread: any; no method blocks.
 */
public final class AccessOperations {

    private final AccessControl access;
    private final CredentialWarnings warnings;
    private final AccountConfirmation confirmation;
    private final LogoutOperation logout;

    /** Null on a standalone server. */
    private final @Nullable MemberFiles memberFiles;

    public AccessOperations(AccessControl access, Members members) {
        this.access = access;
        this.warnings = new CredentialWarnings(access);
        this.confirmation = new AccountConfirmation(members);
        this.logout = new LogoutOperation(access, members);
        this.memberFiles = members.equals(Members.NONE) ? null : new UsersFileQuestion(access, members);
    }

    CredentialWarnings warnings() {
        return warnings;
    }

    public LogoutOperation logout() {
        return logout;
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

    /** Whether a durable account has this name. */
    boolean isDurable(String name) {
        return access.isOn() && access.editor().accounts().find(name) != null;
    }

    /**
     * Changes users, tokens or roles without revoking a credential.
     *
     * @param action the name of the call, for the audit log
     * @param name the user, token or role
     */
    public CompletableFuture<List<Sentence>> change(
            Caller caller, String action, String name, Function<AccountEditor, CompletableFuture<Void>> change) {
        return change(caller, action, name, List.of(), change);
    }

    /** The same with details for the audit log, such as the grants. */
    public CompletableFuture<List<Sentence>> change(
            Caller caller,
            String action,
            String name,
            List<String> details,
            Function<AccountEditor, CompletableFuture<Void>> change) {
        return store(caller, action, name, details, change).thenCompose(stored -> confirmation.await());
    }

    /** Removes a user or a token, whose streams end. Completes with the warnings about what stays valid. */
    public CompletableFuture<List<Sentence>> remove(
            Caller caller, String action, String name, Function<AccountEditor, CompletableFuture<Void>> removal) {
        return revoke(caller, action, name, removal).thenApply(confirmed -> warnings.ofAccount(name, List.of()));
    }

    /** Makes a change that replaces the password of a user. Completes with the warnings about what stays valid. */
    public CompletableFuture<List<Sentence>> replacePassword(
            Caller caller,
            String action,
            String user,
            List<String> details,
            Function<AccountEditor, CompletableFuture<Void>> change) {
        return confirmPassword(user, store(caller, action, user, details, change))
                .thenApply(others -> warnings.ofAccount(user, others));
    }

    /** Creates a token. If a member does not apply it, it is removed again, because its secret is never shown. */
    CompletableFuture<ApiToken> createToken(Caller caller, String name, List<Grant> grants) {
        List<String> details = AuditDetails.of(grants, List.of());
        return store(caller, "CreateToken", name, details, editor -> editor.createToken(name, grants))
                .thenCompose(token -> confirmation
                        .await()
                        .thenApply(unreached -> token)
                        .exceptionallyCompose(behind -> takeBack(caller, name, Futures.cause(behind))));
    }

    /** Revokes the logins of a local user or of {@code PROVIDER#SUBJECT}. */
    CompletableFuture<Void> revokeUser(Caller caller, String user) {
        return revoke(caller, "RevokeLogins", user, editor -> access.revoker().revokeUser(user));
    }

    /** See {@link io.roster.server.security.authentication.LoginRevoker#isAbsent}. */
    boolean isAbsent(String user) {
        return access.revoker().isAbsent(user);
    }

    /** Revokes the logins of all users of an identity provider. */
    CompletableFuture<Void> revokeProvider(Caller caller, String provider) {
        return revoke(
                caller,
                "RevokeLogins",
                provider + "#*",
                editor -> access.revoker().revokeProvider(provider));
    }

    /** Gives the caller another password; this needs no permission. */
    public CompletableFuture<List<Sentence>> setOwnPassword(Caller caller, String action, String password) {
        return confirmPassword(caller.authenticatedName(), editor().setOwnPassword(caller, action, password));
    }

    /** The same for a user who is not logged in; see {@link AccountEditor#changePassword}. */
    public CompletableFuture<List<Sentence>> changePassword(
            String user, String oldPassword, String newPassword, String host) {
        return confirmPassword(user, editor().changePassword(user, oldPassword, newPassword, host));
    }

    private CompletableFuture<Void> revoke(
            Caller caller, String action, String name, Function<AccountEditor, CompletableFuture<Void>> revocation) {
        return store(caller, action, name, List.of(), revocation)
                .thenCompose(stored -> confirmation.require(ErrorText.REVOCATION_UNCONFIRMED));
    }

    private <T> CompletableFuture<T> store(
            Caller caller,
            String action,
            String name,
            List<String> details,
            Function<AccountEditor, CompletableFuture<T>> change) {
        access.authorizeAll(caller, Role.OPERATE, action);
        return change.apply(editor())
                .whenComplete((done, failure) ->
                        access.audit().operated(caller, action, name, details, AuditLog.outcome(failure)));
    }

    private AccountEditor editor() {
        return memberFiles == null ? access.editor() : access.editor().inCluster(memberFiles);
    }

    private CompletableFuture<ApiToken> takeBack(Caller caller, String token, Throwable reason) {
        return store(caller, "DeleteToken", token, List.of(), editor -> editor.deleteDurableToken(token))
                .thenApply(removed -> {
                    throw RegistryException.unavailable(ErrorText.TOKEN_TAKEN_BACK.of(token, Sentences.of(reason)));
                });
    }

    private CompletableFuture<List<Sentence>> confirmPassword(String user, CompletableFuture<Void> change) {
        return change.thenCompose(stored -> confirmation.require(ErrorText.PASSWORD_UNCONFIRMED))
                .thenApply(confirmed -> warnings.ofPassword(user));
    }
}
