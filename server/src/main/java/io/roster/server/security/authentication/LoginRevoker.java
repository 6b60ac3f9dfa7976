// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Principal;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Shell;
import io.roster.server.text.Text;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Revokes logins, on all servers of a cluster. Futures fail with a {@link RegistryException}. Thread: any; does not block. */
public final class LoginRevoker {

    private final Supplier<UserDirectory> directory;
    private final Supplier<AccountStore> store;
    private final Issuers issuers;

    public LoginRevoker(Supplier<UserDirectory> directory, Supplier<AccountStore> store, Issuers issuers) {
        this.directory = directory;
        this.store = store;
        this.issuers = issuers;
    }

    /** What to tell the person who has changed a password. */
    public static String afterPasswordChange(String user) {
        return "Open streams of " + user + " continue, but get no new secrets until they log in again. Clients that"
                + " send the old password with each request, such as Eureka clients, are rejected and lose their instances."
                + " If the old password has leaked, end the streams with: roster user revoke " + Shell.argument(user);
    }

    /**
     * Revokes the logins of a local user or of {@code PROVIDER#SUBJECT}. Any subject is accepted. A local user
     * may be absent, since it may be put back.
     */
    public CompletableFuture<Void> revokeUser(String name) {
        UserDirectory known = directory.get();
        String provider = Principal.providerOf(name);
        if (provider.isEmpty() && !Principal.isName(name)) {
            return CompletableFuture.failedFuture(
                    RegistryException.notFound(ErrorText.NO_USER_TO_REVOKE.of(Text.shown(name))));
        }
        if (known.user(name) == null && known.find(name) != null) {
            return CompletableFuture.failedFuture(RegistryException.precondition(ErrorText.HAS_NO_LOGINS.of(name)));
        }
        if (!provider.isEmpty() && !IdentityProvider.isSubject(name.substring(provider.length() + 1))) {
            return CompletableFuture.failedFuture(
                    RegistryException.invalid("user", Text.shown(name), "PROVIDER#SUBJECT"));
        }
        return provider.isEmpty() ? revoke(name) : revokeAt(provider, known.revokedAs(name));
    }

    /** Whether a name is local, and no user has it now. */
    public boolean isAbsent(String name) {
        return Principal.providerOf(name).isEmpty() && directory.get().user(name) == null;
    }

    /** Whether the revocation of a name applies to one of these users. */
    public boolean appliesToAny(String name, Stream<String> users) {
        UserDirectory known = directory.get();
        return users.map(known::revokedAs).anyMatch(known.revokedAs(name)::equals);
    }

    /** Stores a logout. One that is stored already or has no room is not written, because any user can repeat it. */
    public CompletableFuture<Void> logOut(Logout logout) {
        Logouts stored = directory.get().durable().logouts();
        try {
            return stored.after(logout).equals(stored)
                    ? CompletableFuture.completedFuture(null)
                    : store.get().execute(new AccountCommand.LogOut(logout));
        } catch (RegistryException full) {
            return CompletableFuture.failedFuture(full);
        }
    }

    /** Revokes the logins of all users of an issuer or of the LDAP directory. */
    public CompletableFuture<Void> revokeProvider(String provider) {
        return revokeAt(provider, provider + '#');
    }

    private CompletableFuture<Void> revokeAt(String provider, String name) {
        return directory.get().hasProvider(provider)
                ? revoke(name)
                : CompletableFuture.failedFuture(
                        RegistryException.notFound(ErrorText.NO_SUCH_PROVIDER.of(Text.shown(provider))));
    }

    CompletableFuture<Void> revoke(String name) {
        // Positive, and so small that the sum of two is an exact number in JSON.
        long mark = ThreadLocalRandom.current().nextLong(1, 1L << 52);
        long atMs = issuers.timeAtMs(Principal.providerOf(name), System.currentTimeMillis());
        Revocation revocation = new Revocation(name, mark, atMs);
        // The first command also works while a member runs 0.9.
        return store.get()
                .execute(new AccountCommand.RevokeLogins(revocation))
                .exceptionallyCompose(failure -> isExhausted(failure)
                        ? store.get().execute(new AccountCommand.RevokeLoginsBeyondLimit(revocation))
                        : CompletableFuture.failedFuture(failure));
    }

    private static boolean isExhausted(Throwable failure) {
        return Futures.cause(failure) instanceof RegistryException rejection
                && rejection.code() == RegistryException.Code.RESOURCE_EXHAUSTED;
    }
}
