// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.server.client.ClientNetwork;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.worker.FairQueue;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Runs slow password checks on their own threads, and limits failed ones. Logins with the same user and password share
 * one check, and its result is cached for a minute: some clients send the password with each request, and many programs
 * of one user may start at once. Only different passwords count as failed logins, so a program with an outdated
 * password does not lock out its neighbours. New passwords are hashed in the same queue. Thread: any.
 *
 * @param <T> the result for a correct password
 */
final class PasswordChecks<T> implements AutoCloseable {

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

    private final LoginLimiter byUser;
    private final LoginLimiter byAddress;
    private final String salt;

    /** The checks that wait or run, by digest. Guarded by this object's lock, like the next two fields. */
    private final Map<String, Check<T>> checks = new HashMap<>();

    private final FairQueue<Job> waiting = new FairQueue<>(QUEUE, job -> 1);

    /** The results of recent checks by digest; empty for a wrong password. */
    private final Cache<String, Optional<T>> checked;

    /** Runs {@link #runNext} once for each job in {@link #waiting}, so its own queue is bounded, too. */
    private final ThreadPoolExecutor threads;

    /** Work that waits for a thread, and what ends it if it is rejected or throws. */
    private record Job(Runnable work, Consumer<Throwable> fail) {}

    /**
     * A password that waits for its check.
     *
     * @param source the client
     * @param digest the salted digest of user, password and version
     * @param logins the number of logins that share the check
     */
    private record Check<T>(
            Supplier<Optional<T>> comparison,
            Source source,
            String digest,
            AtomicInteger logins,
            CompletableFuture<T> result) {}

    /**
     * What is limited: the network of a client, and one user from this network.
     *
     * @param user the digest of user and network
     */
    private record Source(String network, String user) {}

    /**
     * @param nowMs a monotonic clock
     */
    PasswordChecks(String threadName, int threadCount, LongSupplier nowMs) {
        this.threads = Threads.pool(threadName, threadCount, Integer.MAX_VALUE, new ThreadPoolExecutor.AbortPolicy());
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
     * Accepts or rejects a login if this needs no check; otherwise the login waits for its check. The caller's thread
     * may be an event loop.
     *
     * @param version whatever else the result depends on
     * @param comparison returns nothing for a wrong password; a RegistryException is neither cached nor counted
     */
    CompletableFuture<T> check(
            String name, String password, String version, String host, Supplier<Optional<T>> comparison) {
        String network = ClientNetwork.of(host);
        String digest = digest(name, password) + digest(name, version);
        Source source = new Source(network, digest(name, network));
        Check<T> check;
        synchronized (this) {
            Optional<T> cached = checked.getIfPresent(digest);
            if (cached != null && cached.isEmpty()) {
                return refused(wrongPassword());
            }
            // Also for a cached password: otherwise a client could guess without limit while it is cached.
            long waitMs = takeAttempt(source);
            if (waitMs > 0) {
                return refused(tooMany("too many failed logins, or too many at the same time", waitMs));
            }
            if (cached != null) {
                giveBackAttempt(source);
                return CompletableFuture.completedFuture(cached.orElseThrow());
            }
            Check<T> same = checks.get(digest);
            if (same != null) {
                giveBackAttempt(source);
                return same.logins().incrementAndGet() <= MAX_SHARED
                        ? same.result().copy()
                        : refused(tooManyAtOnce());
            }
            check = new Check<>(comparison, source, digest, new AtomicInteger(1), new CompletableFuture<>());
            checks.put(digest, check);
        }
        enqueue(network, new Job(() -> compare(check), reason -> fail(check, reason)));
        return check.result().copy();
    }

    /** Runs a quick comparison on the caller's thread, within the limits of failed logins. Empty beyond them. */
    Optional<T> checkAtOnce(String name, String password, String host, Supplier<Optional<T>> comparison) {
        String network = ClientNetwork.of(host);
        Source source = new Source(network, digest(name, network));
        String digest = digest(name, password);
        synchronized (this) {
            if (checked.getIfPresent(digest) != null) {
                // It was counted when it was wrong. It can have become right since.
                return comparison.get();
            }
            if (takeAttempt(source) > 0) {
                return Optional.empty();
            }
            Optional<T> result = comparison.get();
            result.ifPresentOrElse(correct -> giveBackAttempt(source), () -> checked.put(digest, result));
            return result;
        }
    }

    /**
     * Hashes a new password.
     *
     * @param lane takes turns with the networks of the logins, as if it were one
     */
    CompletableFuture<String> hash(String lane, String password) {
        CompletableFuture<String> hash = new CompletableFuture<>();
        enqueue(lane, new Job(() -> hash.complete(Passwords.hash(password)), hash::completeExceptionally));
        return hash;
    }

    /** The salted digest of a name together with another text. */
    private String digest(String name, String text) {
        // The length makes the text unambiguous.
        return ApiToken.sha256Of(salt + name.length() + ' ' + name + text);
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

    private void enqueue(String lane, Job job) {
        List<Job> removed;
        synchronized (this) {
            removed = waiting.add(lane, job);
        }
        if (!removed.isEmpty()) {
            removed.forEach(each -> each.fail().accept(tooManyAtOnce()));
            return;
        }
        try {
            threads.execute(this::runNext);
        } catch (RejectedExecutionException closed) {
            job.fail().accept(tooManyAtOnce());
        }
    }

    private void runNext() {
        Job job;
        synchronized (this) {
            job = waiting.poll();
        }
        if (job == null) {
            return;
        }
        try {
            job.work().run();
        } catch (RegistryException unavailable) {
            job.fail().accept(unavailable);
        } catch (RuntimeException | Error failure) {
            job.fail().accept(failure);
            throw failure;
        }
    }

    private void compare(Check<T> check) {
        Optional<T> result = check.comparison().get();
        synchronized (this) {
            checks.remove(check.digest());
            checked.put(check.digest(), result);
            if (result.isPresent()) {
                giveBackAttempt(check.source());
            }
        }
        if (result.isPresent()) {
            check.result().complete(result.get());
        } else {
            check.result().completeExceptionally(wrongPassword());
        }
    }

    /** Ends a check that was not made; it does not count as a failed login. */
    private void fail(Check<T> check, Throwable reason) {
        synchronized (this) {
            checks.remove(check.digest());
            giveBackAttempt(check.source());
        }
        check.result().completeExceptionally(reason);
    }

    private CompletableFuture<T> refused(RegistryException refusal) {
        return CompletableFuture.failedFuture(refusal);
    }

    static RegistryException wrongPassword() {
        return RegistryException.of(RegistryException.Code.UNAUTHENTICATED, ErrorText.WRONG_PASSWORD.of());
    }

    private static RegistryException tooManyAtOnce() {
        return tooMany("too many logins or password changes at once", 1_000);
    }

    static RegistryException tooMany(String what, long waitMs) {
        long seconds = TimeUnit.MILLISECONDS.toSeconds(waitMs + 999);
        return RegistryException.exhausted(ErrorText.TRY_IN_SECONDS.of(what, seconds));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
