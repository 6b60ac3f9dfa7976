// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.history;

import io.roster.it.history.Event.QueryAnswered;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Computes for each registration of a history when it may be listed and when it must be. */
final class RegistrationWindows {

    private final Timeline timeline;
    private final Rules rules;
    private final Map<Integer, Operation> operations;
    private final Map<String, List<QueryAnswered>> answers;

    private RegistrationWindows(Timeline timeline, Rules rules) {
        this.timeline = timeline;
        this.rules = rules;
        this.operations = new TreeMap<>(timeline.operations());
        this.answers = timeline.all(QueryAnswered.class).collect(Collectors.groupingBy(QueryAnswered::service));
    }

    /** The result by service. */
    static Map<String, List<RegistrationWindow>> of(Timeline timeline, Rules rules) {
        RegistrationWindows claims = new RegistrationWindows(timeline, rules);
        List<RegistrationWindow> alone = claims.operations.values().stream()
                .filter(Operation::isRegistration)
                .map(claims::claim)
                .toList();
        return alone.stream()
                .map(claim -> overlaid(claim, alone))
                .collect(Collectors.groupingBy(RegistrationWindow::service, TreeMap::new, Collectors.toList()));
    }

    /** Excludes the times at which another client's registration of the same address may be the visible one. */
    private static RegistrationWindow overlaid(RegistrationWindow claim, List<RegistrationWindow> all) {
        List<Span> others = all.stream()
                .filter(other -> other.service().equals(claim.service())
                        && other.address().equals(claim.address())
                        && !other.operation().hasSameTargetAs(claim.operation()))
                .map(RegistrationWindow::possible)
                .toList();
        List<Span> shown = claim.shown().stream()
                .flatMap(span -> span.without(others).stream())
                .toList();
        return new RegistrationWindow(
                claim.operation(), claim.possible(), shown, claim.present(), others.isEmpty() ? claim.end() : null);
    }

    private RegistrationWindow claim(Operation operation) {
        List<Operation> later = operations.values().stream()
                .filter(other -> other.hasSameTargetAs(operation)
                        && other.invoked().op() > operation.invoked().op()
                        && other.outcome() != Operation.Outcome.REFUSED)
                .toList();
        long askedNs = operation.invoked().atNs();
        if (operation.outcome() == Operation.Outcome.REFUSED) {
            return new RegistrationWindow(operation, new Span(askedNs, askedNs), List.of(), List.of(), null);
        }
        String client = operation.invoked().client();
        Optional<Operation> end = later.stream()
                .findFirst()
                .filter(Operation::isDone)
                .filter(next -> splits(client, askedNs).noneMatch(at -> at <= next.answeredNs()))
                .filter(next -> timeline.runs().stream()
                        .noneMatch(run -> run.isWarm()
                                && run.span().fromNs() > next.answeredNs()
                                && run.span().fromNs() - rules.staleNs() < next.answeredNs()));
        return new RegistrationWindow(
                operation,
                new Span(askedNs, latestEnd(operation, later)),
                certain(
                        operation,
                        later.stream().mapToLong(next -> next.invoked().atNs())),
                certain(
                        operation,
                        later.stream()
                                .filter(next -> !next.isRegistration())
                                .mapToLong(next -> next.invoked().atNs())),
                end.orElse(null));
    }

    private long latestEnd(Operation operation, List<Operation> later) {
        String client = operation.invoked().client();
        long askedNs = operation.invoked().atNs();
        long end = Math.min(removedBy(client, timeline.leftNs(client)), removedBy(client, timeline.lostNs(client)));
        for (Operation next : later) {
            if (next.isDone()) {
                boolean isSound = splits(client, askedNs).noneMatch(at -> at <= next.answeredNs());
                end = Math.min(end, isSound ? next.answeredNs() + 1 : latestRemoval(client, next.answeredNs()));
                break;
            }
        }
        boolean diesWithTheServer = timeline.lifetime(client) == Lifetime.STREAM;
        for (ServerRun run : timeline.runs()) {
            long start = run.span().fromNs();
            if (start > askedNs && run.isWarm() && end > start - rules.staleNs()) {
                // A restored client has until the end of startup grace, or of its own grace period if that is later.
                long restoredUntil = Math.max(
                        latestRemoval(client, run.startupGrace().untilNs()),
                        extended(client, start, rules.departureNs() + timeline.graceNs(client)));
                end = diesWithTheServer ? restoredUntil : Math.max(end, restoredUntil);
            } else if (start > askedNs && diesWithTheServer) {
                end = Math.min(end, start);
            }
        }
        return end;
    }

    /** The time after which nothing is listed of a client that ended at this time. */
    private long removedBy(String client, long atNs) {
        if (atNs == Span.FOREVER) {
            return Span.FOREVER;
        }
        long end = latestRemoval(client, atNs);
        boolean mayBreak = timeline.isKilled(client)
                || disturbances(client, atNs - rules.departureNs()).findAny().isPresent();
        for (ServerRun run : timeline.runs()) {
            // A stream that breaks during startup grace may be a failed reconnect, whose client stays until its end.
            if (mayBreak && run.startupGrace().contains(atNs)) {
                end = Math.max(end, extended(client, run.startupGrace().untilNs(), rules.departureNs()));
            }
        }
        return end;
    }

    /** The time after which even data held back on another connection has no effect any more. */
    private long latestRemoval(String client, long atNs) {
        if (timeline.lifetime(client) == Lifetime.HEARTBEATS) {
            return extended(client, atNs, rules.silenceNs());
        }
        boolean isGraceful = !timeline.isKilled(client)
                && disturbances(client, atNs - rules.departureNs()).count() == 0;
        long grace = isGraceful ? 0 : timeline.graceNs(client);
        return extended(client, atNs, rules.departureNs() + grace);
    }

    /** Extends a bound by server pauses and by the time in which the client's data was held back. */
    private long extended(String client, long atNs, long boundNs) {
        long end = Span.later(atNs, boundNs);
        for (int round = 0; round < 3; round++) {
            for (Span fault : timeline.disturbances(client)) {
                if (fault.meets(new Span(atNs - rules.aftermathNs(), end))) {
                    end = Math.max(end, Span.later(fault.untilNs(), boundNs));
                }
            }
            for (Span pause : timeline.pauses()) {
                // A client that ends shortly after a pause has the same time to return as one that ended during the
                // pause.
                if (pause.meets(new Span(atNs - rules.aftermathNs() - rules.forgivenNs(), end))) {
                    long late = Math.max(atNs, pause.untilNs());
                    end = Math.max(end, Span.later(late, boundNs + rules.forgivenNs()));
                }
            }
        }
        return end;
    }

    /**
     * The times at which the registration is certain: from its acknowledgement, or from a query without faults that
     * contained it, to the first event that may end it.
     */
    private List<Span> certain(Operation operation, LongStream ends) {
        String client = operation.invoked().client();
        long undone = LongStream.concat(ends, LongStream.of(timeline.leftNs(client)))
                .min()
                .orElse(Span.FOREVER);
        List<Span> spans = new ArrayList<>();
        long covered = Long.MIN_VALUE;
        if (operation.isDone()) {
            long until = Math.min(undone, soundUntil(client, operation.invoked().atNs()));
            spans.add(new Span(operation.answeredNs(), until));
            covered = until;
        }
        if (timeline.lifetime(client) != Lifetime.STREAM) {
            for (QueryAnswered answer : answers.getOrDefault(operation.invoked().service(), List.of())) {
                long sinceNs = answer.askedNs() - rules.departureNs();
                long until = Math.min(undone, soundUntil(client, sinceNs));
                if (!operation.isDone()) {
                    until = Math.min(
                            until, firstBreak(client, operation.invoked().atNs()));
                }
                if (answer.atNs() > covered
                        && until > answer.atNs()
                        && splits(client, sinceNs).noneMatch(at -> at <= answer.atNs())
                        && answer.listing().instances().stream().anyMatch(operation::matches)) {
                    spans.add(new Span(answer.atNs(), until));
                    covered = until;
                }
            }
        }
        return spans.stream().filter(span -> !span.isEmpty()).toList();
    }

    /**
     * The earliest time from then on at which the client may open another stream, even within its grace period. There
     * the server removes what it does not repeat.
     */
    private long firstBreak(String client, long sinceNs) {
        return timeline.disturbances(client).stream()
                .filter(fault -> Span.later(fault.untilNs(), rules.aftermathNs()) >= sinceNs)
                .mapToLong(Span::fromNs)
                .min()
                .orElse(Span.FOREVER);
    }

    /** The time until which nothing can remove the client's registrations. */
    private long soundUntil(String client, long sinceNs) {
        long undone = interruptions(client, sinceNs).min().orElse(Span.FOREVER);
        if (timeline.lifetime(client) != Lifetime.HEARTBEATS) {
            return undone;
        }
        long down = downs(sinceNs).min().orElse(Span.FOREVER);
        return Math.min(down, Span.later(undone, rules.earliestSilenceNs()));
    }

    /**
     * The times from then on at which a fault may first affect the client's registrations. A fault that is still
     * active counts from then.
     */
    private LongStream interruptions(String client, long sinceNs) {
        long grace = Math.max(0, timeline.graceNs(client) - rules.graceSlackNs());
        return LongStream.concat(
                disturbances(client, sinceNs).mapToLong(fault -> Math.max(sinceNs, fault.fromNs() + grace)),
                beyondItsLink(sinceNs));
    }

    /** The times from then on at which a fault begins that may spread the client's requests over two connections. */
    private LongStream splits(String client, long sinceNs) {
        return LongStream.concat(
                disturbances(client, sinceNs).mapToLong(fault -> Math.max(sinceNs, fault.fromNs())),
                beyondItsLink(sinceNs));
    }

    private LongStream beyondItsLink(long sinceNs) {
        LongStream pauses = timeline.pauses().stream()
                .filter(pause -> !rules.isPauseForgiven() && pause.untilNs() + rules.aftermathNs() >= sinceNs)
                .mapToLong(pause -> Math.max(sinceNs, pause.fromNs()));
        return LongStream.concat(pauses, downs(sinceNs));
    }

    /**
     * The client's faults from then on, without those after which it reconnected within its grace period: these must
     * have no visible effect.
     */
    private Stream<Span> disturbances(String client, long sinceNs) {
        long grace = timeline.graceNs(client) - rules.graceSlackNs();
        return timeline.disturbances(client).stream()
                .filter(fault -> Span.later(fault.untilNs(), rules.aftermathNs()) >= sinceNs)
                .filter(fault -> grace <= 0
                        || !timeline.reconnectedWithin(client, new Span(fault.untilNs(), fault.fromNs() + grace)));
    }

    private LongStream downs(long sinceNs) {
        return timeline.runs().stream().mapToLong(ServerRun::downNs).filter(at -> at != Span.FOREVER && at >= sinceNs);
    }
}
