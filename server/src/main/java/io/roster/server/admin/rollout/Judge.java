// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Observation.Ending;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession.End;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Failure;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Rollout.Place;
import io.roster.server.config.Rollout.Presence;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a rollout does next, as a pure function of its state, an observation and the time. Each application is
 * judged alone. In a partial view, only a rejection or a crash loop decides anything: these were observed, and
 * all else is concluded from what is missing. An object serves one call of {@link #check}.
 */
final class Judge {

    /** One more makes a crash loop. */
    static final int TOLERATED_CRASHES = 1;

    private static final int TOLERATED_RESTARTS = 3;

    /** In a large application, some clients always fail or restart for other reasons: one of so many may. */
    private static final int TOLERATED_OF = 10;

    private final Rollout rollout;
    private final Observation seen;
    private final long nowMs;
    private final long silentMs;
    private final long stepMs;
    private final Timeouts timeouts;
    private final Fleet fleet;
    private final Departures departures;
    private final RolloutTexts texts;
    private final Map<ListenerIdentity, Canary> canaries = new LinkedHashMap<>();

    /** The worst failure of each client. */
    private final Map<ListenerIdentity, Failure> failures = new LinkedHashMap<>();

    private Judge(Rollout rollout, Observation seen, long silentMs, long nowMs) {
        this.rollout = rollout;
        this.seen = seen;
        this.nowMs = nowMs;
        this.silentMs = silentMs;
        stepMs = rollout.step().timeMs();
        timeouts = Timeouts.of(rollout.step());
        fleet = new Fleet(seen, rollout.progress());
        departures = new Departures(seen, rollout.progress(), rollout.revision());
        texts = new RolloutTexts(rollout);
        rollout.progress().failures().stream()
                .filter(each -> !rollout.progress().excludes(each.client()))
                .forEach(this::record);
    }

    /**
     * Checks a running rollout.
     *
     * @param seen must have been collected after the rollout was read
     * @param timers from the previous verdict
     * @param elapsedMs the time since then, on a monotonic clock
     * @param nowMs the rising clock, which also gives the times of sessions and endings
     */
    static Verdict check(Rollout rollout, Observation seen, Verdict.Timers timers, long elapsedMs, long nowMs) {
        long silentMs = seen.silent().equals(timers.silent()) ? timers.silentMs() + elapsedMs : 0;
        Judge judge = new Judge(rollout, seen, silentMs, nowMs);
        judge.followCanaries(timers, elapsedMs);
        return judge.decide();
    }

    private void followCanaries(Verdict.Timers timers, long elapsedMs) {
        boolean isComplete = isViewComplete();
        Succession succession = new Succession(rollout, fleet, departures);
        Set<Application> reconnecting = reconnecting();
        for (Place stored : rollout.progress().places()) {
            Canary before = timers.of(rollout, stored.client());
            if (isComplete && !isPaused() && isReleased(stored, before)) {
                continue;
            }
            boolean hasRecovered =
                    before != null && before.hasPassed(stepMs) && before.place().equals(stored);
            // A missing client may still be listening on a silent member.
            boolean isGone = seen.silent().isEmpty() || (isComplete && stored.presence() != Presence.UNKNOWN);
            boolean awaitsOthers = stored.isVacant() && reconnecting.contains(Application.reportedBy(stored.client()));
            long countedMs = isComplete && !awaitsOthers ? elapsedMs : 0;
            long vacantMs =
                    isGone && before != null && before.place().isVacant() ? before.conditionMs() + countedMs : 0;
            Place place = succession.follow(stored, vacantMs);
            if (hasRecovered && place.equals(stored)) {
                place = Succession.recovered(place);
            }
            ClientGroup group = fleet.find(place.client());
            Canary canary = Canary.of(place, group, rollout, nowMs).withDrains(group, before);
            if (before != null) {
                canary = canary.after(before, countedMs, stepMs, isPaused());
            }
            boolean isTimed = isComplete && !isOutOfReach(place);
            canaries.put(place.client(), isTimed ? canary : canary.withTimers(0, canary.healthyMs()));
            if (place.crashes() > stored.crashes() && !hasFailed(canary)) {
                record(canary.failure(Failure.Kind.CRASHED, RolloutText.CANARY_CRASHED.of()));
            }
        }
    }

    /** The applications with unchosen clients that have just lost their connections. A successor may be among these. */
    private Set<Application> reconnecting() {
        return seen.endings().stream()
                .filter(each -> each.kind() != End.ORDERLY && nowMs - each.atMs() < timeouts.reconnectMs())
                .filter(each -> each.delivery().revision() != rollout.revision()
                        && fleet.atAddressOf(each.client()).isEmpty())
                .map(each -> Application.reportedBy(each.client()))
                .collect(Collectors.toSet());
    }

    /** A member that stays silent is taken to be down once its clients have had the time to reconnect. */
    private boolean isViewComplete() {
        return seen.silent().isEmpty() || (seen.starting().isEmpty() && silentMs >= timeouts.reconnectMs());
    }

    private boolean isPaused() {
        return rollout.progress().pause() != null;
    }

    /** Whether a place says nothing about the content, so that another client should get it. */
    private boolean isReleased(Place place, @Nullable Canary before) {
        Ending ending = fleet.find(place.client()) == null ? departures.last(place.client(), place.sessions()) : null;
        boolean leftBefore = ending != null
                && ending.kind() == End.ORDERLY
                && ending.atMs() <= place.chosenMs()
                && ending.delivery().revision() != rollout.revision();
        boolean staysCrowded = before != null
                && before.condition() == Canary.Condition.CROWDED
                && before.conditionMs() >= timeouts.reconnectMs();
        boolean staysRetired = before != null && before.isRetired() && before.conditionMs() >= timeouts.restartMs();
        return isOutOfReach(place) || leftBefore || staysCrowded || staysRetired;
    }

    private boolean isOutOfReach(Place place) {
        return rollout.progress().excludes(place.client())
                || fleet.isOutOfReach(place.client())
                || !seen.namespaces().contains(place.client().namespace());
    }

    private Verdict decide() {
        Optional<Failure> fatal = rejection().or(this::crashLoop);
        if (fatal.isPresent()) {
            record(fatal.get());
            return rollBack(texts.failure(fatal.get()));
        }
        if (!isViewComplete()) {
            long healthyMs = canaries.values().stream()
                    .mapToLong(Canary::healthyMs)
                    .min()
                    .orElse(0);
            return verdict(progress(), null, RolloutTexts.partialView(seen), healthyMs);
        }
        Map<Application, List<Canary>> applications = canaries.values().stream()
                .collect(Collectors.groupingBy(
                        each -> Application.of(each.place()), LinkedHashMap::new, Collectors.toList()));
        List<Canary> awaited = new ArrayList<>();
        for (Map.Entry<Application, List<Canary>> each : applications.entrySet()) {
            Optional<Sentence> damage = damage(each.getKey(), each.getValue());
            if (damage.isPresent()) {
                return rollBack(damage.get());
            }
            awaited.addAll(awaited(each.getValue()));
        }
        return proceed(awaited);
    }

    private Optional<Failure> rejection() {
        return Stream.concat(
                        seen.listeners().stream().map(each -> rejection(each.client(), each.delivery())),
                        seen.endings().stream().map(each -> rejection(each.client(), each.delivery())))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<Failure> rejection(ListenerIdentity client, Delivery delivery) {
        return delivery.state() == Delivery.State.REJECTED
                        && delivery.revision() == rollout.revision()
                        && rollout.progress().reaches(client)
                ? Optional.of(new Failure(
                        client,
                        client.app(),
                        Failure.Kind.REJECTED,
                        RolloutText.CANARY_REJECTED.of(delivery.revision(), delivery.error())))
                : Optional.empty();
    }

    private Optional<Failure> crashLoop() {
        for (Canary canary : canaries.values()) {
            Place place = canary.place();
            if (isOutOfReach(place)) {
                continue;
            }
            int crashes = place.crashes();
            if (place.size() == 1 && place.isAlone()) {
                crashes = Math.max(
                        crashes,
                        departures.crashes(
                                place.client(), fleet.find(place.client()), had -> had == rollout.revision()));
            }
            if (crashes > TOLERATED_CRASHES * place.size()) {
                return Optional.of(canary.failure(Failure.Kind.CRASH_LOOP, RolloutText.CRASH_LOOP.of(crashes)));
            }
            if (place.restarts() > TOLERATED_RESTARTS * place.size()) {
                return Optional.of(
                        canary.failure(Failure.Kind.CRASH_LOOP, RolloutText.RESTART_LOOP.of(place.restarts())));
            }
        }
        return Optional.empty();
    }

    /** Records the failures of an application, and describes them if they are too many or have emptied a service. */
    private Optional<Sentence> damage(Application application, List<Canary> reached) {
        List<Canary> overdue =
                reached.stream().filter(each -> each.isOverdue(timeouts)).toList();
        // Orderly stops are a scale-down as long as half of the chosen clients stay.
        boolean isScaleDown = size(overdue) * 2 <= size(reached);
        for (Canary canary : overdue) {
            Place place = canary.place();
            Optional<String> emptied = place.services().stream()
                    .filter(service ->
                            !fleet.provides(application.namespace(), service) && !mayReturn(reached, service))
                    .findFirst();
            Failure.Kind kind = place.isVacant() ? Failure.Kind.LOST : Failure.Kind.UNHEALTHY;
            if (emptied.isPresent()) {
                Failure failure = canary.failure(kind, RolloutText.CANARY_WAS_LAST.of(canary.detail(), emptied.get()));
                record(failure);
                return Optional.of(texts.failure(failure));
            }
            if (canary.condition() != Canary.Condition.STOPPED || !isScaleDown) {
                record(canary.failure(kind, canary.detail()));
            }
        }
        List<Failure> failed = failures.values().stream()
                .filter(each -> each.kind() != Failure.Kind.CRASHED
                        && Application.of(each).equals(application))
                .toList();
        int count = failed.stream()
                .map(each -> canaries.get(each.client()))
                .mapToInt(each -> each == null ? 1 : each.place().size())
                .sum();
        return count * TOLERATED_OF > size(reached)
                ? Optional.of(texts.tooMany(application, count, size(reached), failed))
                : Optional.empty();
    }

    /** Whether a provider of a service still has time to return. */
    private boolean mayReturn(List<Canary> reached, String service) {
        return reached.stream()
                .anyMatch(each ->
                        !each.isOverdue(timeouts) && each.place().services().contains(service));
    }

    /** The clients of an application that the step still waits for. */
    private List<Canary> awaited(List<Canary> reached) {
        List<Canary> open = reached.stream()
                .filter(each -> !each.hasPassed(stepMs) && !each.isOverdue(timeouts))
                .toList();
        boolean isChurn = size(open) * TOLERATED_OF <= size(reached)
                && open.stream()
                        .allMatch(each -> each.isRestarting()
                                && each.place().services().stream()
                                        .allMatch(service -> fleet.provides(
                                                each.place().client().namespace(), service)));
        return isChurn ? List.of() : open;
    }

    private Verdict proceed(List<Canary> awaited) {
        Progress progress = progress();
        long healthyMs = awaited.stream().mapToLong(Canary::healthyMs).min().orElse(canaries.isEmpty() ? 0 : stepMs);
        if (isPaused()) {
            return verdict(progress, null, Sentence.EMPTY, healthyMs);
        }
        CanarySelection selection = new CanarySelection(rollout.steps(), rollout.revision(), fleet, departures, nowMs);
        if (progress.quota() == 0) {
            progress = selection.begin(progress, progress.step());
        } else if (canaries.isEmpty()
                || canaries.size() < rollout.progress().places().size()) {
            progress = selection.fill(progress);
        } else if (awaited.isEmpty() && rollout.step().percent() == 100) {
            progress = selection.addLateApplications(progress);
        }
        if (progress.places().isEmpty()) {
            return verdict(progress, null, RolloutTexts.noneFits(fleet.size(), rollout.step()), 0);
        }
        if (progress.places().size() > canaries.size()) {
            return verdict(progress, null, Sentence.EMPTY, 0);
        }
        if (!awaited.isEmpty()) {
            return verdict(progress, null, texts.waiting(awaited, fleet), healthyMs);
        }
        if (!rollout.isLastStep()) {
            return verdict(selection.begin(progress, progress.step() + 1), null, Sentence.EMPTY, 0);
        }
        return verdict(
                progress,
                texts.promoted(canaries.values(), fleet, progress.failures(), seen.silent(), nowMs),
                Sentence.EMPTY,
                stepMs);
    }

    private void record(Failure failure) {
        failures.put(failure.client(), failure);
        if (failures.size() > Rollout.MAX_FAILURES) {
            failures.remove(failures.keySet().iterator().next());
        }
    }

    private boolean hasFailed(Canary canary) {
        return failures.containsKey(canary.place().client());
    }

    private static int size(List<Canary> some) {
        return some.stream().mapToInt(each -> each.place().size()).sum();
    }

    private Progress progress() {
        Progress stored = rollout.progress();
        return new Progress(
                stored.step(),
                stored.quota(),
                canaries.values().stream().map(Canary::place).toList(),
                List.copyOf(failures.values()),
                stored.exclusions(),
                stored.pause());
    }

    private Verdict rollBack(Sentence cause) {
        return verdict(progress(), texts.rolledBack(cause, nowMs), Sentence.EMPTY, 0);
    }

    private Verdict verdict(Progress progress, @Nullable Outcome outcome, Sentence reason, long healthyMs) {
        return new Verdict(
                progress,
                outcome,
                reason,
                Math.min(healthyMs, stepMs),
                new Verdict.Timers(rollout.revision(), rollout.progress().step(), canaries, seen.silent(), silentMs));
    }
}
