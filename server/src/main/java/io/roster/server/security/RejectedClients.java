// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.AtomicLongMap;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.LogText;
import io.roster.server.security.principal.Caller;
import io.roster.server.text.Text;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clients whose registrations this server has rejected lately, by host and service. A request without valid
 * credentials is not parsed, so its service is unknown. Thread: any; entries change under this object's lock, which an
 * accepted registration takes only to end entries.
 */
public final class RejectedClients {

    /** One or two rejections are normal when a token expires. */
    public static final int REPEATED = 3;

    /** The calls of the native protocol with which a client registers. They are rejected before that protocol sees them. */
    public static final Set<String> NATIVE_CALLS =
            Set.of("roster.v1.Registry/Connect", "roster.v1.Registry/RegisterInstance", "roster.v1.Registry/Heartbeat");

    /** Eureka's clients are the slowest, and try again every 30 s. */
    static final long KEPT_MS = 120_000;

    /** For authenticated clients, and again for anonymous ones. Further ones are only counted, and displace no entry. */
    static final int MAX_ENTRIES = 500;

    static final int MAX_PER_HOST = 20;

    private static final int MAX_REASON_LENGTH = 400;
    private static final long LOG_PERIOD_MS = 60_000;
    private static final long SWEEP_MS = 1_000;

    private static final Logger log = LoggerFactory.getLogger(RejectedClients.class);

    private final Table authenticated = new Table();
    private final Table anonymous = new Table();
    private final AtomicLongMap<Cause> totals = AtomicLongMap.create();
    private final LongSupplier nowMs;
    private volatile long sweptMs;

    /** Why a request was rejected. */
    public enum Cause {
        CREDENTIALS,
        PERMISSION,
        /** A limit, a quota or an invalid value. */
        LIMIT
    }

    /**
     * The latest rejection of a client.
     *
     * @param user empty for an anonymous client
     */
    public record Rejection(
            String host, String user, @Nullable ServiceName service, Cause cause, String reason, long count) {}

    private record Key(String host, @Nullable ServiceName service) {}

    private enum State {
        REJECTED,
        ACCEPTED,
        /** It was rejected again after a success. So several clients may share the host, and a success proves nothing. */
        SHARED
    }

    private record Entry(Rejection last, State state, long atMs, long nextLogMs) {}

    private static final class Table {
        final Map<Key, Entry> entries = new ConcurrentHashMap<>();
        final Multiset<String> hosts = HashMultiset.create();
    }

    /** @param nowMs a monotonic clock */
    public RejectedClients(LongSupplier nowMs) {
        this.nowMs = nowMs;
        this.sweptMs = nowMs.getAsLong();
    }

    /** Whether a success has nothing to end. */
    public boolean isEmpty() {
        return authenticated.entries.isEmpty() && anonymous.entries.isEmpty();
    }

    /**
     * A registration or heartbeat has ended. Failures of the server itself are ignored.
     *
     * @param failure null if it was accepted
     */
    public void onResult(Caller caller, @Nullable ServiceName service, @Nullable Throwable failure) {
        if (failure == null) {
            onAccepted(caller, service);
        } else if (Futures.cause(failure) instanceof RegistryException rejection) {
            switch (rejection.code()) {
                case UNAUTHENTICATED -> onRejected(caller, service, Cause.CREDENTIALS, rejection.text());
                case PERMISSION_DENIED -> onRejected(caller, service, Cause.PERMISSION, rejection.text());
                case RESOURCE_EXHAUSTED, INVALID_ARGUMENT -> onRejected(caller, service, Cause.LIMIT, rejection.text());
                default -> {}
            }
        }
    }

    /** Ends the entry of this host and service, and the host's entry without a service. */
    public void onAccepted(Caller caller, @Nullable ServiceName service) {
        if (isEmpty()) {
            return;
        }
        sweepIfDue();
        String host = Text.host(caller.from());
        for (Key key : List.of(new Key(host, service), new Key(host, null))) {
            accept(authenticated, key);
            accept(anonymous, key);
        }
    }

    /** Counts a rejection, and logs it at most once a minute for each entry. */
    public void onRejected(Caller caller, @Nullable ServiceName service, Cause cause, String reason) {
        totals.incrementAndGet(cause);
        sweepIfDue();
        Key key = new Key(Text.host(caller.from()), service);
        String shown = LogText.of(reason, MAX_REASON_LENGTH);
        if (add(key, caller.authenticatedName(), cause, shown)) {
            // The error about an invalid request can quote any part of it, such as a password in its metadata.
            log.warn(
                    "a client at {} cannot register{}: {}",
                    key.host(),
                    service == null ? "" : " in " + service,
                    cause == Cause.LIMIT
                            ? "its request is invalid or exceeds a limit; roster status shows the error"
                            : shown);
        }
    }

    /** The clients that have neither succeeded nor stopped. */
    public Stream<Rejection> current() {
        sweepIfDue();
        return Stream.of(authenticated, anonymous)
                .flatMap(table -> table.entries.values().stream())
                .filter(entry -> entry.state() != State.ACCEPTED)
                .map(Entry::last);
    }

    /** The rejections since the start. */
    public long total(Cause cause) {
        return totals.get(cause);
    }

    private void accept(Table table, Key key) {
        Entry entry = table.entries.get(key);
        if (entry != null && entry.state() == State.REJECTED) {
            synchronized (this) {
                table.entries.replace(
                        key, entry, new Entry(entry.last(), State.ACCEPTED, entry.atMs(), entry.nextLogMs()));
            }
        }
    }

    /** Returns whether a log line is due. */
    private synchronized boolean add(Key key, String user, Cause cause, String reason) {
        Table table = user.isEmpty() ? anonymous : authenticated;
        Entry former = table.entries.get(key);
        if (former == null) {
            if (table.entries.size() >= MAX_ENTRIES || table.hosts.count(key.host()) >= MAX_PER_HOST) {
                return false;
            }
            table.hosts.add(key.host());
        }
        long now = nowMs.getAsLong();
        long count = former == null ? 1 : former.last().count() + 1;
        long nextLogMs = former == null ? now : former.nextLogMs();
        boolean isDue = count >= REPEATED && now >= nextLogMs;
        table.entries.put(
                key,
                new Entry(
                        new Rejection(key.host(), user, key.service(), cause, reason, count),
                        former == null || former.state() == State.REJECTED ? State.REJECTED : State.SHARED,
                        now,
                        isDue ? now + LOG_PERIOD_MS : nextLogMs));
        return isDue;
    }

    private void sweepIfDue() {
        long now = nowMs.getAsLong();
        if (now - sweptMs >= SWEEP_MS) {
            sweptMs = now;
            sweep(authenticated, now);
            sweep(anonymous, now);
        }
    }

    private synchronized void sweep(Table table, long now) {
        table.entries.forEach((key, entry) -> {
            if (now - entry.atMs() >= KEPT_MS) {
                table.entries.remove(key);
                table.hosts.remove(key.host());
            }
        });
    }
}
