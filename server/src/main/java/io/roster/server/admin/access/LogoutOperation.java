// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.access;

import io.roster.server.admin.api.Sentences;
import io.roster.server.cluster.member.Members;
import io.roster.server.outcome.Futures;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.LoginService;
import io.roster.server.security.authentication.Logout;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Shell;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Ends one login, for the console and for the Auth service. Having its token is the permission. Thread: any; does not block. */
public final class LogoutOperation {

    private final AccessControl access;
    private final AccountConfirmation confirmation;

    public LogoutOperation(AccessControl access, Members members) {
        this.access = access;
        this.confirmation = new AccountConfirmation(members);
    }

    /**
     * How far a logout has come. It always holds on this server until that restarts.
     *
     * @param warnings why it was not stored, or which members have not confirmed it
     */
    public record Result(boolean isStored, List<Sentence> warnings) {}

    /**
     * Ends the login of a token. The future never fails.
     *
     * @param from the address of the client, for the audit log
     * @return empty if the token is not from a login at this server or its cluster
     */
    public Optional<CompletableFuture<Result>> end(String token, String from) {
        LoginService logins = access.logins();
        if (logins == null || !access.authenticator().acceptsSignatureOf(token)) {
            return Optional.empty();
        }
        access.auditLogout(token, from);
        return Optional.ofNullable(logins.end(token)).map(this::store);
    }

    private CompletableFuture<Result> store(Logout logout) {
        return access.revoker().logOut(logout).thenCompose(stored -> confirm()).exceptionally(failure -> {
            Sentence reason = Sentences.of(Futures.cause(failure));
            return new Result(false, List.of(ErrorText.LOGOUT_NOT_STORED.of(reason, Shell.argument(logout.user()))));
        });
    }

    private CompletableFuture<Result> confirm() {
        return confirmation
                .require(ErrorText.REVOCATION_UNCONFIRMED)
                .thenApply(confirmed -> new Result(true, List.of()))
                .exceptionally(unconfirmed -> new Result(true, List.of(Sentences.of(Futures.cause(unconfirmed)))));
    }
}
