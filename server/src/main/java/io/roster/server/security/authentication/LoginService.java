// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.ldap.LdapSearch;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.Role;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks passwords and issues login tokens. Local users and those of the LDAP directory have separate threads, queues
 * and limits, so that a hanging directory cannot lock out local users. Thread: any.
 */
public final class LoginService implements AutoCloseable {

    /** The longest name that the users file may contain. */
    private static final int MAX_NAME_LENGTH = 128;

    private static final int MAX_LDAP_PASSWORD_LENGTH = 1_024;
    private static final int LDAP_THREADS = 4;
    private static final int MAX_SOURCES = 10_000;

    /** Only logins ask the directory, so an idle server cannot see the end of an outage. */
    private static final long OUTAGE_SHOWN_MS = 900_000;

    private final Supplier<UserDirectory> directory;
    private final AccountStore store;
    private final LoginTokens tokens;
    private final AuditLog audit;
    private final LongSupplier nowMs;
    private final PasswordChecks<User> localChecks;
    private final PasswordChecks<LdapProvider.Match> ldapChecks;
    private final NewPasswords newPasswords;
    private final VerifiedPasswords verified = new VerifiedPasswords();

    /** The number of the last login of each user from each host. */
    private final Cache<UserAtHost, Long> lastLogins =
            CacheBuilder.newBuilder().maximumSize(MAX_SOURCES).build();

    /** The names of recent logins, also of LDAP users. */
    private final Cache<String, Boolean> acceptedNames =
            CacheBuilder.newBuilder().maximumSize(MAX_SOURCES).build();

    private final LongAdder accepted = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private volatile long ldapFailedMs;

    private record UserAtHost(String user, String host) {}

    /**
     * @param store has the durable users
     * @param nowMs a monotonic clock
     */
    public LoginService(
            Supplier<UserDirectory> directory,
            AccountStore store,
            LoginTokens tokens,
            AuditLog audit,
            LongSupplier nowMs) {
        this.directory = directory;
        this.store = store;
        this.tokens = tokens;
        this.audit = audit;
        this.nowMs = nowMs;
        this.localChecks = new PasswordChecks<>("roster-login", 1, nowMs);
        this.ldapChecks = new PasswordChecks<>("roster-ldap", LDAP_THREADS, nowMs);
        this.newPasswords = new NewPasswords(localChecks, nowMs);
    }

    /**
     * A successful login.
     *
     * @param token the secret that the client sends with each call
     */
    public record Login(String token, long lifetimeMs, Principal principal) {

        /** Whether the user may operate the whole server. */
        public boolean isOperator() {
            return principal.mayEverywhere(Role.OPERATE);
        }

        @Override
        public String toString() {
            return "a login of " + principal.name();
        }
    }

    /**
     * Logs a user in.
     *
     * @param host the address of the client without the port
     * @return the login; fails with a RegistryException: UNAUTHENTICATED, or RESOURCE_EXHAUSTED if there were too many
     *     attempts; with LDAP also UNAVAILABLE, or PERMISSION_DENIED if no rule matches
     */
    public CompletableFuture<Login> login(String user, String password, String host) {
        return check(user, password, host).thenApply(known -> loggedIn(known, tokens.issue(known), host));
    }

    /** The same for the console, which will {@link #renew} the token. */
    public CompletableFuture<Login> renewableLogin(String user, String password, String host) {
        return check(user, password, host).thenApply(known -> {
            String token = tokens.issue(known, known.isForeign() ? new LdapPassword(user, password) : null);
            return loggedIn(known, token, host);
        });
    }

    /** A number that grows with each login of a user from a host; 0 if none is known. */
    public long lastLogin(String user, String host) {
        return lastLogins.asMap().getOrDefault(new UserAtHost(user, host), 0L);
    }

    /** The user that a token names, valid or not; empty if it names none. */
    public static String claimedUser(String token) {
        return LoginTokens.claimedUser(token);
    }

    /**
     * A new token in place of a valid one, for people who keep a page open. For a user of the LDAP directory, this
     * checks the password again, as for an application that logs in again.
     *
     * @return empty if the token is not renewed, and so stays valid until it expires. Fails if the directory rejects the
     *     user now; the login has then ended on this server.
     * @throws RegistryException UNAUTHENTICATED if it is not a valid token of a login
     */
    public CompletableFuture<Optional<String>> renew(String token, String host) {
        UserDirectory users = directory.get();
        Principal user = tokens.verify(token, users);
        LdapProvider ldap = users.ldap();
        if (ldap == null || !ldap.name().equals(Principal.providerOf(user.name()))) {
            return CompletableFuture.completedFuture(Optional.ofNullable(tokens.renew(token, users)));
        }
        LdapPassword typed = tokens.ldapPassword(token).orElse(null);
        if (typed == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return checkInLdap(users, ldap, typed.name(), typed.password(), host)
                .thenApply(present -> {
                    if (!present.name().equals(user.name())) {
                        throw PasswordChecks.wrongPassword();
                    }
                    return Optional.ofNullable(tokens.renew(token, present, typed));
                })
                .exceptionallyCompose(failure -> {
                    if (!isRejection(failure)) {
                        return CompletableFuture.completedFuture(Optional.empty());
                    }
                    tokens.end(token);
                    audit.refused(user.name(), host, "login", "server", AuditLog.outcome(failure));
                    return CompletableFuture.failedFuture(failure);
                });
    }

    /** Ends the login of a token on this server, and returns what the others must learn; null for an invalid token. */
    public @Nullable Logout end(String token) {
        return tokens.end(token);
    }

    /** The names under which users have logged in lately. */
    public Stream<String> recentUsers() {
        return acceptedNames.asMap().keySet().stream();
    }

    /** How long a token is valid. */
    public long tokenLifetimeMs() {
        return tokens.lifetimeMs();
    }

    /** How many names and passwords were accepted, since the start. */
    public long accepted() {
        return accepted.sum();
    }

    /** How many names and passwords were refused, since the start. */
    public long refused() {
        return refused.sum();
    }

    /** Checks the password of a request that has no token. Fails as {@link #login}. */
    public CompletableFuture<Principal> verify(String user, String password, String host) {
        return check(user, password, host);
    }

    /**
     * While the LDAP directory is failing, the user whose password it has last accepted, unless that was since rejected
     * or revoked. Only the heartbeat of an existing instance may rely on this. The login counts as expired, so the
     * heartbeat can change nothing. Does not block.
     */
    public Optional<Principal> lastVerified(String name, String password, String host) {
        UserDirectory users = directory.get();
        LdapProvider ldap = users.ldap();
        if (ldap == null
                || !ldap.isFailing()
                || name.length() > MAX_NAME_LENGTH
                || password.length() > MAX_LDAP_PASSWORD_LENGTH
                || users.user(name) != null
                || !verified.has(name)) {
            return Optional.empty();
        }
        return ldapChecks
                .checkAtOnce(LdapSearch.fold(name), password, host, () -> verified.find(users, ldap, name, password))
                .map(match -> users.admit(ldap.principal(match)))
                .map(user -> user.provenBy(new VerifiedCredential.Login(null, users.mark(user.name()), 0, "")));
    }

    public Stream<String> outages() {
        return Stream.ofNullable(directory.get().ldap())
                .filter(ldap -> ldap.isFailing() && nowMs.getAsLong() - ldapFailedMs < OUTAGE_SHOWN_MS)
                .map(ldap -> "the LDAP directory " + ldap.name() + " was unavailable for a recent login");
    }

    NewPasswords newPasswords() {
        return newPasswords;
    }

    AuditLog audit() {
        return audit;
    }

    private Login loggedIn(Principal user, String token, String host) {
        lastLogins.put(new UserAtHost(user.name(), host), accepted());
        audit.accessed(user.name(), host, "login", "server", "OK");
        return new Login(token, tokens.lifetimeMs(), user);
    }

    /** An outage of the directory or a rate limit says nothing about a user. */
    private static boolean isRejection(Throwable failure) {
        return Futures.cause(failure) instanceof RegistryException rejection
                && (rejection.code() == RegistryException.Code.UNAUTHENTICATED
                        || rejection.code() == RegistryException.Code.PERMISSION_DENIED);
    }

    private CompletableFuture<Principal> check(String name, String password, String host) {
        return admit(name, password, host)
                .exceptionallyCompose(this::failIfCertain)
                .whenComplete((user, failure) -> {
                    (failure == null ? accepted : refused).increment();
                    if (failure == null) {
                        acceptedNames.put(name, true);
                        acceptedNames.put(user.name(), true);
                        return;
                    }
                    // An unknown name may be a password that was typed into the wrong field.
                    boolean isKnown = directory.get().user(name) != null || acceptedNames.getIfPresent(name) != null;
                    String claimed = isKnown ? name : Principal.ANONYMOUS.name();
                    String caller = Futures.cause(failure) instanceof RegistryException denial
                            ? denial.callerOr(claimed)
                            : claimed;
                    audit.refused(caller, host, "login", "server", AuditLog.outcome(failure));
                });
    }

    /**
     * Without its durable data, a member cannot know that a login is wrong. All names get the same error, so none is
     * revealed.
     */
    private CompletableFuture<Principal> failIfCertain(Throwable failure) {
        store.checkPresent();
        return CompletableFuture.failedFuture(failure);
    }

    private CompletableFuture<Principal> admit(String name, String password, String host) {
        if (name.length() > MAX_NAME_LENGTH) {
            return rejected("user: " + name.length() + " characters (expected: at most " + MAX_NAME_LENGTH + ")");
        }
        UserDirectory users = directory.get();
        LdapProvider ldap = users.ldap();
        return ldap == null || users.user(name) != null
                ? checkLocally(users, name, password, host)
                : checkInLdap(users, ldap, name, password, host);
    }

    private CompletableFuture<Principal> checkLocally(UserDirectory users, String name, String password, String host) {
        if (Passwords.isTooLong(password)) {
            return rejected("password: too long (expected: at most " + Passwords.MAX_BYTES + " bytes)");
        }
        User user = users.user(name);
        // An unknown user costs a check, too: the response time does not reveal whether a user exists.
        String hash = user == null ? users.hashForUnknown(name) : user.hash();
        Supplier<Optional<User>> comparison = () -> Optional.ofNullable(Passwords.match(password, hash) ? user : null);
        return localChecks
                .check(name, password, user == null ? "" : hash, host, comparison)
                .thenApply(known -> users.loggedIn(current(known.principal())));
    }

    private CompletableFuture<Principal> checkInLdap(
            UserDirectory users, LdapProvider ldap, String name, String password, String host) {
        if (password.length() > MAX_LDAP_PASSWORD_LENGTH) {
            return rejected("password: too long (expected: at most " + MAX_LDAP_PASSWORD_LENGTH + " characters)");
        }
        long queuedMs = nowMs.getAsLong();
        Supplier<Optional<LdapProvider.Match>> comparison = () -> {
            try {
                LdapProvider.Match match = ldap.check(name, password, nowMs.getAsLong() - queuedMs);
                verified.onChecked(users, ldap, name, password, match);
                return Optional.ofNullable(match);
            } catch (RegistryException failure) {
                if (failure.code() == RegistryException.Code.UNAVAILABLE) {
                    ldapFailedMs = nowMs.getAsLong();
                } else {
                    verified.forget(name);
                }
                throw failure;
            }
        };
        // After a revocation the directory is asked again, since the cached password may be the leaked one.
        String version = ldap.version() + users.durable().revocations().version() + '/' + name;
        // All spellings share a limit, but not a result: the directory may tell them apart.
        return ldapChecks
                .check(LdapSearch.fold(name), password, version, host, comparison)
                .thenApply(match -> users.loggedIn(directory.get().admit(ldap.principal(match))));
    }

    private Principal current(Principal checked) {
        Principal present = directory.get().current(checked);
        if (present == null) {
            throw PasswordChecks.wrongPassword();
        }
        return present;
    }

    private static CompletableFuture<Principal> rejected(String reason) {
        return CompletableFuture.failedFuture(RegistryException.of(RegistryException.Code.UNAUTHENTICATED, reason));
    }

    @Override
    public void close() {
        localChecks.close();
        ldapChecks.close();
    }
}
