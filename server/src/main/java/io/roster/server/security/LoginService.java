// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.server.client.ClientNetwork;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks passwords on a separate thread, because a bcrypt check takes tens of milliseconds. Logins with the same user
 * and password share one check, and its result is cached for a minute: some clients send the password with each
 * request, and many programs of one user may start at once. Only different passwords count as failed logins, so a
 * program with an outdated password does not lock out its neighbours. Thread: any.
 */
public final class LoginService implements AutoCloseable {

    /** The longest name that the users file may contain. */
    private static final int MAX_NAME_LENGTH = 128;

    /** Checks that may wait; they take some seconds. */
    private static final int QUEUE = 100;

    /** Logins that may share one check: more than the programs that start at once. */
    private static final int MAX_SHARED = 1_000;

    private static final int FAILURES_OF_USER = 5;
    private static final int FAILURES_OF_ADDRESS = 20;
    private static final int REFILL_MS = 6_000;
    private static final int MAX_SOURCES = 10_000;
    private static final int CACHE_SIZE = 1_000;
    private static final long CACHE_MS = 60_000;

    private final Supplier<UserDirectory> directory;
    private final LoginTokens tokens;
    private final AuditLog audit;
    private final LoginLimiter byUser;
    private final LoginLimiter byAddress;
    private final String salt;

    /** The checks that wait or run, by digest. Guarded by this object's lock, like the next two fields. */
    private final Map<String, Check> checks = new HashMap<>();

    private final LoginQueue<Check> waiting = new LoginQueue<>(QUEUE);
    /**
     * Whether recent passwords were correct, so that the same one costs no second bcrypt check. The key is the digest of
     * the password, followed by the hash that it was compared with.
     */
    private final Cache<String, Boolean> checked;

    /** The number of the last login of each user from each host, by their digest. */
    private final Cache<String, Long> lastLogins =
            CacheBuilder.newBuilder().maximumSize(MAX_SOURCES).build();

    private final LongAdder accepted = new LongAdder();
    private final LongAdder refused = new LongAdder();

    /** Runs {@link #checkNext} once for each check in {@link #waiting}, so its own queue is bounded, too. */
    private final ThreadPoolExecutor thread =
            Threads.pool("roster-login", 1, Integer.MAX_VALUE, new ThreadPoolExecutor.AbortPolicy());

    /**
     * A password that waits for its check.
     *
     * @param source the client
     * @param digest the salted digest of user and password
     * @param logins the number of logins that share the check
     */
    private record Check(
            String user,
            String password,
            Source source,
            String digest,
            AtomicInteger logins,
            CompletableFuture<User> result) {}

    /**
     * What is limited: the network of a client, and one user from this network.
     *
     * @param user the digest of user and network
     */
    private record Source(String network, String user) {}

    /**
     * @param nowMs a monotonic clock
     */
    LoginService(Supplier<UserDirectory> directory, LoginTokens tokens, AuditLog audit, LongSupplier nowMs) {
        this.directory = directory;
        this.tokens = tokens;
        this.audit = audit;
        this.byUser = new LoginLimiter(FAILURES_OF_USER, REFILL_MS, MAX_SOURCES, nowMs);
        this.byAddress = new LoginLimiter(FAILURES_OF_ADDRESS, REFILL_MS, MAX_SOURCES, nowMs);
        this.checked = CacheBuilder.newBuilder()
                .maximumSize(CACHE_SIZE)
                .expireAfterWrite(Duration.ofMillis(CACHE_MS))
                .ticker(new Ticker() {
                    @Override
                    public long read() {
                        return TimeUnit.MILLISECONDS.toNanos(nowMs.getAsLong());
                    }
                })
                .build();
        byte[] random = new byte[16];
        new SecureRandom().nextBytes(random);
        this.salt = HexFormat.of().formatHex(random);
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
     *     attempts
     */
    public CompletableFuture<Login> login(String user, String password, String host) {
        return check(user, password, host).thenApply(known -> {
            lastLogins.put(digest(user, host), accepted());
            return new Login(tokens.issue(known), tokens.lifetimeMs(), known.principal());
        });
    }

    /** A number that grows with each login of a user from a host; 0 if none is known. */
    public long lastLogin(String user, String host) {
        return lastLogins.asMap().getOrDefault(digest(user, host), 0L);
    }

    /** The user that a token names, valid or not; empty if it names none. */
    public static String claimedUser(String token) {
        return LoginTokens.claimedUser(token);
    }

    /**
     * A new token in place of a valid one, for people who keep a page open; null if they must log in again.
     *
     * @throws RegistryException UNAUTHENTICATED if it is not a valid token of a login
     */
    public @Nullable String renew(String token) {
        return tokens.renew(token, directory.get());
    }

    /** Ends the login of a token: neither it nor those that have replaced it are valid any more. An invalid one is ignored. */
    public void end(String token) {
        tokens.end(token);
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
        return check(user, password, host).thenApply(User::principal);
    }

    private CompletableFuture<User> check(String name, String password, String host) {
        return admit(name, password, ClientNetwork.of(host)).whenComplete((user, failure) -> {
            (failure == null ? accepted : refused).increment();
            if (failure != null) {

                audit.refused(
                        name,
                        host,
                        "login",
                        "server",
                        String.valueOf(Futures.cause(failure).getMessage()));
            }
        });
    }

    /**
     * Answers or refuses a login if this needs no check; otherwise the login waits for its check. The caller's thread
     * may be an event loop.
     */
    private CompletableFuture<User> admit(String name, String password, String network) {
        if (name.length() > MAX_NAME_LENGTH) {
            return refused(unauthenticated(
                    "user: " + name.length() + " characters (expected: at most " + MAX_NAME_LENGTH + ")"));
        }
        if (Passwords.isTooLong(password)) {
            return refused(unauthenticated("password: too long (expected: at most " + Passwords.MAX_BYTES + " bytes)"));
        }
        String digest = digest(name, password);
        Source source = new Source(network, digest(name, network));
        User user = directory.get().user(name);
        Check check;
        Check removed;
        synchronized (this) {
            Boolean isCorrect = checked.getIfPresent(digest + hashOf(user));
            if (Boolean.FALSE.equals(isCorrect)) {
                return refused(wrongPassword());
            }
            // Also for a cached password: otherwise a client could guess without limit while it is cached.
            long waitMs = takeAttempt(source);
            if (waitMs > 0) {
                return refused(tooMany("too many failed logins, or too many at the same time", waitMs));
            }
            if (user != null && isCorrect != null) {
                giveBackAttempt(source);
                return CompletableFuture.completedFuture(user);
            }
            Check same = checks.get(digest);
            if (same != null) {
                giveBackAttempt(source);
                return same.logins().incrementAndGet() <= MAX_SHARED
                        ? same.result().copy()
                        : refused(tooManyAtOnce());
            }
            check = new Check(name, password, source, digest, new AtomicInteger(1), new CompletableFuture<>());
            checks.put(digest, check);
            removed = waiting.add(network, check);
        }
        if (removed == null) {
            start(check);
        } else {
            fail(removed, tooManyAtOnce());
        }
        return check.result().copy();
    }

    /** The salted digest of a name together with another text. */
    private String digest(String name, String text) {
        // The length makes the text unambiguous.
        return ApiToken.sha256Of(salt + name.length() + ' ' + name + text);
    }

    /** The hash of a user's password; empty for an unknown user. */
    private static String hashOf(@Nullable User user) {
        return user == null ? "" : user.hash();
    }

    private long takeAttempt(Source source) {
        long waitMs = byAddress.take(source.network());
        if (waitMs == 0) {
            waitMs = byUser.take(source.user());
            if (waitMs > 0) {
                byAddress.giveBack(source.network());
            }
        }
        return waitMs;
    }

    private void giveBackAttempt(Source source) {
        byAddress.giveBack(source.network());
        byUser.giveBack(source.user());
    }

    private void start(Check check) {
        try {
            thread.execute(this::checkNext);
        } catch (RejectedExecutionException closed) {
            fail(check, tooManyAtOnce());
        }
    }

    private void checkNext() {
        Check check;
        synchronized (this) {
            check = waiting.poll();
        }
        if (check == null) {
            return;
        }
        try {
            compare(check);
        } catch (RuntimeException | Error failure) {
            fail(check, failure);
            throw failure;
        }
    }

    private void compare(Check check) {
        UserDirectory users = directory.get();
        User user = users.user(check.user());
        // An unknown user costs a check, too: the response time does not reveal whether a user exists.
        String hash = user == null ? users.hashForUnknown(check.user()) : user.hash();
        boolean isCorrect = Passwords.match(check.password(), hash) && user != null;
        synchronized (this) {
            checks.remove(check.digest());
            checked.put(check.digest() + hashOf(user), isCorrect);
            if (isCorrect) {
                giveBackAttempt(check.source());
            }
        }
        if (isCorrect) {
            check.result().complete(user);
        } else {
            check.result().completeExceptionally(wrongPassword());
        }
    }

    /** Ends a check that was not made; it does not count as a failed login. */
    private void fail(Check check, Throwable reason) {
        synchronized (this) {
            checks.remove(check.digest());
            giveBackAttempt(check.source());
        }
        check.result().completeExceptionally(reason);
    }

    private static CompletableFuture<User> refused(RegistryException refusal) {
        return CompletableFuture.failedFuture(refusal);
    }

    private static RegistryException wrongPassword() {
        return unauthenticated("unknown user or wrong password");
    }

    private static RegistryException unauthenticated(String reason) {
        return RegistryException.of(RegistryException.Code.UNAUTHENTICATED, reason);
    }

    private static RegistryException tooManyAtOnce() {
        return tooMany("too many logins at once", 1_000);
    }

    private static RegistryException tooMany(String what, long waitMs) {
        long seconds = TimeUnit.MILLISECONDS.toSeconds(waitMs + 999);
        return RegistryException.exhausted(what + "; try again in " + seconds + " s");
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
