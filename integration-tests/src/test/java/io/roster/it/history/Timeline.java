// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.history;

import io.roster.it.history.Event.Acknowledged;
import io.roster.it.history.Event.ClientJoined;
import io.roster.it.history.Event.ClientLeft;
import io.roster.it.history.Event.FaultBegan;
import io.roster.it.history.Event.FaultEnded;
import io.roster.it.history.Event.Invoked;
import io.roster.it.history.Event.Reconnected;
import io.roster.it.history.Event.Refused;
import io.roster.it.history.Event.ServerDown;
import io.roster.it.history.Event.ServerPaused;
import io.roster.it.history.Event.ServerResumed;
import io.roster.it.history.Event.ServerUp;
import io.roster.it.history.Event.StreamLost;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An ordered view of a history: the server's runs, the faults of each place, and the operations with their outcomes.
 * Immutable.
 */
final class Timeline {

    private final List<Event> events;
    private final List<ServerRun> runs = new ArrayList<>();
    private final List<Span> pauses = new ArrayList<>();
    private final Map<String, List<Span>> disturbances = new HashMap<>();
    private final Map<String, Lifetime> lifetimes = new HashMap<>();
    private final Map<String, String> places = new HashMap<>();
    private final Map<String, Long> graces = new HashMap<>();
    private final Map<String, List<Long>> reconnects = new HashMap<>();
    private final Set<String> killed = new HashSet<>();
    private final Map<String, Long> lost = new HashMap<>();
    private final Map<String, Long> left = new HashMap<>();
    private final Map<Integer, Operation> operations = new HashMap<>();

    Timeline(List<Event> events) {
        this.events = List.copyOf(events);
        readRuns();
        pauses.addAll(pairs(
                all(ServerPaused.class).map(Event::atNs).toList(),
                all(ServerResumed.class).map(Event::atNs).toList()));
        readDisturbances();
        all(ClientJoined.class).forEach(joined -> {
            lifetimes.put(joined.client(), joined.lifetime());
            places.put(joined.client(), joined.place());
            // The grace period is for registrations that depend on a stream; others end when heartbeats are missing.
            graces.put(joined.client(), joined.lifetime() == Lifetime.HEARTBEATS ? 0 : joined.graceNs());
        });
        all(StreamLost.class).forEach(each -> lost.putIfAbsent(each.client(), each.atNs()));
        all(ClientLeft.class).forEach(each -> left.putIfAbsent(each.client(), each.atNs()));
        all(ClientLeft.class)
                .filter(each -> each.departure() == Departure.KILLED)
                .forEach(each -> killed.add(each.client()));
        all(Reconnected.class)
                .forEach(each -> reconnects
                        .computeIfAbsent(each.client(), any -> new ArrayList<>())
                        .add(each.atNs()));
        readOperations();
    }

    private void readRuns() {
        List<ServerUp> ups = all(ServerUp.class).toList();
        List<Long> downs = all(ServerDown.class).map(Event::atNs).toList();
        for (int i = 0; i < ups.size(); i++) {
            long next = i + 1 < ups.size() ? ups.get(i + 1).launchedNs() : Span.FOREVER;
            long from = ups.get(i).launchedNs();
            long down = downs.stream()
                    .filter(at -> at >= from && at < next)
                    .findFirst()
                    .orElse(Span.FOREVER);
            Span span = new Span(from, next);
            long graceEnd = all(Event.StartupGraceEnded.class)
                    .map(Event::atNs)
                    .filter(span::contains)
                    .findFirst()
                    .orElse(next);
            runs.add(new ServerRun(ups.get(i).epoch(), span, ups.get(i).isWarm(), down, new Span(from, graceEnd)));
        }
    }

    private static List<Span> pairs(List<Long> begins, List<Long> ends) {
        List<Span> spans = new ArrayList<>();
        for (int i = 0; i < begins.size(); i++) {
            spans.add(new Span(begins.get(i), i < ends.size() ? ends.get(i) : Span.FOREVER));
        }
        return spans;
    }

    private void readDisturbances() {
        List<String> places =
                all(FaultBegan.class).map(FaultBegan::place).distinct().toList();
        for (String place : places) {
            List<Long> begins = all(FaultBegan.class)
                    .filter(each -> each.place().equals(place))
                    .map(Event::atNs)
                    .toList();
            List<Long> ends = all(FaultEnded.class)
                    .filter(each -> each.place().equals(place))
                    .map(Event::atNs)
                    .toList();
            disturbances.put(place, pairs(begins, ends));
        }
    }

    private void readOperations() {
        all(Invoked.class).forEach(invoked -> put(invoked, Operation.Outcome.UNKNOWN, Span.FOREVER, 0, 0));
        all(Refused.class).forEach(each -> put(invoked(each.op()), Operation.Outcome.REFUSED, each.atNs(), 0, 0));
        all(Acknowledged.class)
                .forEach(each ->
                        put(invoked(each.op()), Operation.Outcome.DONE, each.atNs(), each.epoch(), each.revision()));
    }

    private Invoked invoked(int op) {
        return Objects.requireNonNull(operations.get(op), "an answer without a request: " + op)
                .invoked();
    }

    private void put(Invoked invoked, Operation.Outcome outcome, long answeredNs, long epoch, long revision) {
        operations.put(invoked.op(), new Operation(invoked, outcome, answeredNs, epoch, revision));
    }

    /** The events of one type, in order. */
    <E extends Event> Stream<E> all(Class<E> kind) {
        return events.stream().filter(kind::isInstance).map(kind::cast);
    }

    List<ServerRun> runs() {
        return runs;
    }

    List<Span> pauses() {
        return pauses;
    }

    /** The faults of a client or subscriber. */
    List<Span> disturbances(String who) {
        return disturbances.getOrDefault(places.getOrDefault(who, who), List.of());
    }

    Lifetime lifetime(String client) {
        return lifetimes.getOrDefault(client, Lifetime.STREAM);
    }

    /** How long a client's registrations outlive its stream. */
    long graceNs(String client) {
        return graces.getOrDefault(client, 0L);
    }

    /** Whether a client was seen connected again within this time. */
    boolean reconnectedWithin(String client, Span span) {
        return reconnects.getOrDefault(client, List.of()).stream().anyMatch(span::contains);
    }

    /** Whether a client ends by a kill. */
    boolean isKilled(String client) {
        return killed.contains(client);
    }

    /** When a client lost its only stream; {@link Span#FOREVER} if it has not. */
    long lostNs(String client) {
        return lost.getOrDefault(client, Span.FOREVER);
    }

    /** When a client ended; {@link Span#FOREVER} if it has not. */
    long leftNs(String client) {
        return left.getOrDefault(client, Span.FOREVER);
    }

    /** By number. */
    Map<Integer, Operation> operations() {
        return operations;
    }
}
