// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.config.Application;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Participant;
import io.roster.server.config.Place;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Failure;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The failures of a rollout, counted for each application over all steps. Serves one check, on one thread. */
final class Failures {

    private static final Sentence FAILED_START = RolloutText.CANARY_STOPPED_STARTING.of();

    private final List<Failure> all = new ArrayList<>();

    /** The clients with a failure that counts. */
    private final Set<ListenerIdentity> failed = new HashSet<>();

    private final Set<ListenerIdentity> unhealthy = new HashSet<>();
    private final Set<Application> withEarlyStop = new HashSet<>();
    private final Map<Application, List<Failure>> counted = new LinkedHashMap<>();

    /** Why the rollout ends however many clients it has; null if nothing like that has happened. */
    private @Nullable Failure fatal;

    /** The applications of which a process has started with the content in this step, and has become healthy. */
    private final Set<Application> started = new HashSet<>();

    /** A failure of the process that tests the startup of its application; null if there is none. */
    private @Nullable Failure failedStart;

    private final Participants participants;
    private int stops;

    /** The failures of excluded clients are forgotten. */
    Failures(Progress progress, Participants participants) {
        this.participants = participants;
        stops = progress.stops();
        progress.places().stream()
                .filter(place -> place.has(Place.Mark.TESTS_STARTUP) && !place.has(Place.Mark.STARTING))
                .forEach(place -> started.add(Application.of(place)));
        progress.failures().stream()
                .filter(each -> !progress.excludes(each.client(), each.application()))
                .forEach(this::add);
    }

    /** Records a failure of some clients of a place. One that stays unhealthy counts once. */
    void add(Place place, int clients, Failure.Kind kind, Sentence detail) {
        if (kind != Failure.Kind.UNHEALTHY || !unhealthy.contains(place.client())) {
            Failure failure = Failure.of(place, kind, detail);
            Collections.nCopies(clients, failure).forEach(this::add);
            if (isUntestedStart(place) && hasFailed(place.client())) {
                failedStart = failure;
            }
        }
    }

    /** Records a graceful stop soon after the content. The first of each application is tolerated. */
    void addEarlyStop(Place place, int clients) {
        add(place, clients, Failure.Kind.STOPPED_EARLY, RolloutText.CANARY_STOPPED_EARLY.of());
    }

    /** Records a graceful stop during the startup, which always counts. */
    void addFailedStart(Place place, int clients) {
        add(place, clients, Failure.Kind.STOPPED_EARLY, FAILED_START);
    }

    void addFatal(Failure failure) {
        if (fatal == null) {
            fatal = failure;
            add(failure);
        }
    }

    private void add(Failure failure) {
        all.add(failure);
        Application application = Application.of(failure);
        if (failure.kind() == Failure.Kind.STOPPED_EARLY
                && !failure.detail().code().equals(FAILED_START.code())
                && withEarlyStop.add(application)) {
            return;
        }
        counted.computeIfAbsent(application, first -> new ArrayList<>()).add(failure);
        failed.add(failure.client());
        if (failure.kind() == Failure.Kind.UNHEALTHY) {
            unhealthy.add(failure.client());
        }
    }

    void countStops(int clients) {
        stops += clients;
    }

    int stops() {
        return stops;
    }

    /** Whether a client is starting, and none of its application has started well before it. */
    boolean isUntestedStart(Place place) {
        return (place.has(Place.Mark.STARTING) && !started.contains(Application.of(place)))
                || (place.has(Place.Mark.TESTS_STARTUP)
                        && !participants.of(place).has(Participant.Mark.STARTED));
    }

    Optional<Failure> failedStart() {
        return Optional.ofNullable(failedStart);
    }

    Optional<Failure> fatal() {
        return Optional.ofNullable(fatal);
    }

    /** The failure that ends the rollout: a fatal one, a failed start, or else the latest. There must be one. */
    Failure decisive() {
        return fatal().or(this::failedStart).orElseGet(() -> all.get(all.size() - 1));
    }

    /** Without the first early stop of each application. */
    Map<Application, List<Failure>> counted() {
        return counted;
    }

    boolean hasFailed(ListenerIdentity client) {
        return failed.contains(client);
    }

    /** Whether the problem of a client is counted already, so that nothing waits for it. */
    boolean isCounted(Canary canary) {
        return canary.isOverdue() && unhealthy.contains(canary.place().client());
    }

    /** Whether more failures would not fit into the stored progress. */
    boolean isFull() {
        return all.size() > Rollout.MAX_FAILURES;
    }

    List<Failure> stored() {
        return all.subList(Math.max(0, all.size() - Rollout.MAX_FAILURES), all.size());
    }
}
