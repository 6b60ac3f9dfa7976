// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.history;

import io.roster.bench.wire.Address;
import io.roster.bench.wire.Listed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Builds a history in milliseconds for tests: one service, and a server whose first run starts at 0 with epoch 1. */
final class HistoryBuilder {

    static final String SERVICE = "orders";
    static final Rules RULES =
            Rules.ofMs(1_000, 8_000, 3_000, 500, 200, 500, 2_000).withWarmStarts(3_000);

    private static final long STARTUP_GRACE_MS = 2_000;

    /** The instances that operations 1, 2 and 3 register, on the hosts 1, 2 and 3. */
    static final Listed FIRST = listed(1, 1);

    static final Listed SECOND = listed(2, 2);
    static final Listed THIRD = listed(3, 3);

    private final List<Event> events = new ArrayList<>();

    HistoryBuilder() {
        started(0, 1);
    }

    /** One client registers one instance, and one subscriber receives it. */
    static HistoryBuilder oneRegistration() {
        return new HistoryBuilder()
                .joined("p", Lifetime.RECONNECTING)
                .subscribed(10, "s", SubscriberKind.VERSIONED)
                .received(20, "s", 1)
                .registered(1_000, 1_020, 1, "p", 1, 2)
                .received(1_015, "s", 2, FIRST);
    }

    /** A cold start whose startup grace nothing extends. */
    HistoryBuilder started(long ms, long epoch) {
        return launched(ms, epoch, false).startupGraceEnded(ms + STARTUP_GRACE_MS);
    }

    /** The same for a warm start. */
    HistoryBuilder startedWarm(long ms, long epoch) {
        return launched(ms, epoch, true).startupGraceEnded(ms + STARTUP_GRACE_MS);
    }

    /** A start whose startup grace lasts until {@link #startupGraceEnded}. */
    HistoryBuilder launched(long ms, long epoch, boolean isWarm) {
        return add(new Event.ServerUp(ns(ms) + 1, ns(ms), epoch, isWarm));
    }

    HistoryBuilder startupGraceEnded(long ms) {
        return add(new Event.StartupGraceEnded(ns(ms)));
    }

    HistoryBuilder serverKilled(long ms) {
        return add(new Event.ServerDown(ns(ms)));
    }

    HistoryBuilder serverPaused(long fromMs, long untilMs) {
        return add(new Event.ServerPaused(ns(fromMs))).add(new Event.ServerResumed(ns(untilMs)));
    }

    HistoryBuilder joined(String client, Lifetime lifetime) {
        return joined(client, lifetime, 0);
    }

    HistoryBuilder joined(String client, Lifetime lifetime, long graceMs) {
        return add(new Event.ClientJoined(1, client, client, lifetime, ns(graceMs)));
    }

    HistoryBuilder reconnected(long ms, String client) {
        return add(new Event.Reconnected(ns(ms), client));
    }

    HistoryBuilder killed(long ms, String client) {
        return add(new Event.ClientLeft(ns(ms), client, Departure.KILLED));
    }

    /** A registration that is acknowledged with a revision of epoch 1. */
    HistoryBuilder registered(long ms, long ackMs, int op, String client, int host, long revision) {
        return invoked(ms, op, client, host).add(new Event.Acknowledged(ns(ackMs), op, 1, revision));
    }

    HistoryBuilder invoked(long ms, int op, String client, int host) {
        return add(new Event.Invoked(ns(ms), op, client, SERVICE, address(host), listed(op, host)));
    }

    HistoryBuilder deregistered(long ms, long ackMs, int op, String client, int host, long revision) {
        return add(new Event.Invoked(ns(ms), op, client, SERVICE, address(host), null))
                .add(new Event.Acknowledged(ns(ackMs), op, 1, revision));
    }

    HistoryBuilder faultBetween(long fromMs, long untilMs, String place) {
        return add(new Event.FaultBegan(ns(fromMs), place, "cut")).add(new Event.FaultEnded(ns(untilMs), place));
    }

    HistoryBuilder left(long ms, String client) {
        return add(new Event.ClientLeft(ns(ms), client, Departure.GRACEFUL));
    }

    HistoryBuilder subscribed(long ms, String subscriber, SubscriberKind kind) {
        return add(new Event.Subscribed(ns(ms), subscriber, SERVICE, kind));
    }

    HistoryBuilder received(long ms, String subscriber, long revision, Listed... list) {
        return received(ms, subscriber, 1, revision, list);
    }

    HistoryBuilder received(long ms, String subscriber, long epoch, long revision, Listed... list) {
        return add(new Event.ListReceived(ns(ms), subscriber, SERVICE, listing(epoch, revision, list)));
    }

    HistoryBuilder receivedUnversioned(long ms, String subscriber, Listed... list) {
        return add(new Event.ListReceived(ns(ms), subscriber, SERVICE, Listing.plain(List.of(list))));
    }

    HistoryBuilder shownStale(long ms, String subscriber, Listed... list) {
        return add(new Event.StaleListShown(ns(ms), subscriber, SERVICE, List.of(list)));
    }

    /** A query that is answered within 10 ms. */
    HistoryBuilder queried(long ms, long revision, Listed... list) {
        return add(new Event.QueryAnswered(ns(ms + 10), ns(ms), SERVICE, listing(1, revision, list)));
    }

    HistoryBuilder checkedAt(long quietMs, long ms) {
        return add(new Event.FaultsStopped(ns(quietMs))).add(new Event.ConvergenceDue(ns(ms)));
    }

    HistoryBuilder add(Event event) {
        events.add(event);
        return this;
    }

    static Listing listing(long epoch, long revision, Listed... list) {
        return new Listing(
                epoch, revision, Arrays.stream(list).mapToLong(Listed::digest).sum(), false, List.of(list));
    }

    /** The instance that operation {@code op} has registered. */
    static Listed listed(int op, int host) {
        return new Listed(address(host), "DEFAULT", 1, true, Map.of(Listed.VERSION, Integer.toString(op)));
    }

    static Address address(int host) {
        return new Address("10.0.0." + host, 80);
    }

    static long ns(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /** The violated guarantees, each once. */
    List<Guarantee> violated() {
        return violations().stream()
                .map(Violation::guarantee)
                .distinct()
                .sorted()
                .toList();
    }

    List<Violation> violations() {
        List<Event> inOrder = new ArrayList<>(events);
        inOrder.sort(Comparator.comparingLong(Event::atNs));
        return new Checker(RULES).check(inOrder);
    }
}
