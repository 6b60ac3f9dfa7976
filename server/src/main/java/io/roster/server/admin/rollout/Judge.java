// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Canary.Condition;
import io.roster.server.config.Application;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Participant;
import io.roster.server.config.Place;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Failure;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a rollout does next, as a pure function of its state, the evidence and the time. Doubt never promotes,
 * and never exposes more clients. An object serves one call of {@link #check}.
 */
final class Judge {

    /** The clock of the deadline is stored so often, so that it survives restarts. */
    private static final long STORE_CLOCK_MS = 60_000;

    private final Rollout rollout;
    private final Observation seen;
    private final Analysis analysis;
    private final Circumstances now;
    private final long stepMs;
    private final Fleet fleet;
    private final Participants participants;
    private final Failures failures;
    private final RolloutTexts texts;
    private final List<Canary> canaries = new ArrayList<>();
    private final List<OverriddenProperty> overridden = new ArrayList<>();

    /** How long the step has run beyond what is stored. */
    private long unstoredMs;

    /** How long more clients have had places than the share, as after a scale-down. Others may only be reconnecting. */
    private long surplusMs;

    private Judge(Rollout rollout, Observation seen, Analysis analysis, Circumstances now) {
        this.rollout = rollout;
        this.seen = seen;
        this.analysis = analysis;
        this.now = now;
        stepMs = rollout.step().timeMs();
        fleet = new Fleet(seen, rollout.progress());
        participants = new Participants(rollout.progress(), fleet);
        failures = new Failures(rollout.progress(), participants);
        texts = new RolloutTexts(rollout);
    }

    /**
     * Checks a running rollout.
     *
     * @param seen must have been collected after the rollout was read
     * @param timers from the previous verdict
     * @param elapsedMs the time since then, on a monotonic clock
     */
    static Verdict check(
            Rollout rollout,
            Observation seen,
            Analysis analysis,
            Verdict.Timers timers,
            long elapsedMs,
            Circumstances now) {
        Judge judge = new Judge(rollout, seen, analysis, now);
        judge.follow(timers, elapsedMs);
        return judge.decide();
    }

    private void follow(Verdict.Timers timers, long elapsedMs) {
        boolean isExposing = rollout.progress().quota() > 0 && !isPaused();
        unstoredMs = timers.unstoredMs(rollout) + (isExposing ? elapsedMs : 0);
        surplusMs = timers.surplusMs() + elapsedMs;
        rejections().findFirst().ifPresent(failures::addFatal);
        boolean isStepRunning = !isPaused() && analysis.state() != Analysis.State.ERROR;
        canaries.addAll(
                new PlaceChecker(rollout, seen, fleet, participants, failures, elapsedMs, isStepRunning, now.nowMs())
                        .checkAll(timers));
        canaries.stream()
                .collect(Collectors.groupingBy(
                        each -> Application.of(each.place()), LinkedHashMap::new, Collectors.toList()))
                .forEach((application, its) -> {
                    participants.onChecked(application, its, rollout, now.hasSealedValues());
                    OverriddenProperty.find(application, its, rollout.revision())
                            .forEach(overridden::add);
                });
    }

    /** A client that has lost its place may still report on the content. */
    private Stream<Failure> rejections() {
        return Stream.concat(
                        seen.listeners().stream().map(each -> Map.entry(each.client(), each.delivery())),
                        seen.endings().stream().map(each -> Map.entry(each.client(), each.delivery())))
                .filter(each -> each.getValue().state() == Delivery.State.REJECTED
                        && each.getValue().revision() == rollout.revision())
                .map(each -> rejection(each.getKey(), each.getValue()))
                .filter(each -> !rollout.progress().excludes(each.client(), each.application()));
    }

    private Failure rejection(ListenerIdentity client, Delivery report) {
        Sentence detail = RolloutText.CANARY_REJECTED.of(rollout.revision(), report.error());
        return rollout.progress().places().stream()
                .filter(place -> place.client().equals(client))
                .map(place -> Failure.of(place, Failure.Kind.REJECTED, detail))
                .findFirst()
                .orElseGet(() -> new Failure(client, client.app(), "", Failure.Kind.REJECTED, detail));
    }

    private Verdict decide() {
        StepTally tally = new StepTally(rollout, fleet, participants, failures, canaries);
        Optional<Sentence> harm = failures.fatal()
                .map(texts::failure)
                .or(tally::tooManyFailures)
                .or(() -> failures.failedStart().map(each -> RolloutText.STARTUP_FAILED.of(texts.failure(each))));
        if (harm.isPresent()) {
            return rollBack(harm.get(), texts.historyMessage(failures.decisive()));
        }
        if (analysis.state() == Analysis.State.FAILED) {
            return rollBack(
                    analysis.detail(),
                    RolloutText.ROLLED_BACK_BY_QUERY.of(rollout.step().percent()));
        }
        Progress progress = progress();
        CanarySelection selection = new CanarySelection(rollout.steps(), rollout.revision(), fleet, participants, now);
        Progress next = select(selection, progress);
        Optional<Canary> last = mayExpose() ? tally.lastOfItsApplication(next) : Optional.empty();
        if (last.isPresent()) {
            return rollBackWithout(last.get());
        }
        boolean isAtDeadline = rollout.progress().stepMs() + unstoredMs >= Rules.deadlineMs(rollout) && !isPaused();
        StepTally.Awaited awaited = tally.awaited(isAtDeadline);
        boolean hasPassed = mayExpose()
                && analysis.state() == Analysis.State.PASSED
                && awaited.isEmpty()
                && (isAtDeadline ? tally.hasOnlyNewGuests(next) : next.places().equals(progress.places()))
                && canaries.stream().anyMatch(each -> each.hasPassed(stepMs));
        if (hasPassed) {
            return pass(selection, progress);
        }
        Sentence reason = reason(next, awaited);
        if (isAtDeadline) {
            awaited.applications()
                    .forEach(each -> participants.put(participants.of(each).with(Participant.Mark.AWAITED)));
            return rollBack(
                    texts.deadline(reason),
                    RolloutText.ROLLED_BACK_AT_DEADLINE.of(rollout.step().percent()));
        }
        long healthyMs =
                awaited.places().stream().mapToLong(Canary::healthyMs).min().orElse(canaries.isEmpty() ? 0 : stepMs);
        return verdict(next, null, reason, healthyMs);
    }

    private Progress select(CanarySelection selection, Progress progress) {
        if (!mayExpose() || selection.shrink(progress).equals(progress)) {
            surplusMs = 0;
        }
        Progress next = mayExpose() ? selection.fill(progress, givenUp()) : progress;
        return surplusMs >= Rules.RETURN_MS ? selection.shrink(next) : next;
    }

    private Verdict pass(CanarySelection selection, Progress progress) {
        if (rollout.isLastStep()) {
            return verdict(
                    progress,
                    texts.promoted(
                            canaries, fleet, participants.all(), overridden, failures, seen.silent(), now.nowMs()),
                    Sentence.EMPTY,
                    stepMs);
        }
        participants.onStepPassed(progress.places());
        return verdict(selection.begin(progress, progress.step() + 1), null, Sentence.EMPTY, 0);
    }

    /** The places that running clients may take now. */
    private Set<Place> givenUp() {
        return canaries.stream()
                .filter(each -> each.condition() == Condition.FREE || each.condition() == Condition.IDLE)
                .filter(each -> each.conditionMs() >= Rules.reservedMs(rollout))
                .map(Canary::place)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private boolean mayExpose() {
        return !isPaused()
                && seen.unsettled().isEmpty()
                && analysis.state() != Analysis.State.ERROR
                && canaries.stream().noneMatch(each -> each.condition().isDoubt() && !failures.isCounted(each));
    }

    private boolean isPaused() {
        return rollout.progress().pause() != null;
    }

    /** Empty if the step only needs more time. */
    private Sentence reason(Progress next, StepTally.Awaited awaited) {
        if (!seen.unsettled().isEmpty()) {
            return RolloutText.PARTIAL_VIEW.of(String.join(", ", seen.unsettled()));
        }
        if (next.places().isEmpty() && analysis.state() != Analysis.State.ERROR) {
            return isPaused() && fleet.size() > 0
                    ? Sentence.EMPTY
                    : RolloutTexts.noneFits(fleet.size(), rollout.step());
        }
        boolean isAnalysisAwaited = analysis.state() == Analysis.State.ERROR || awaited.isEmpty();
        return RolloutTexts.clauses(isAnalysisAwaited ? analysis.detail() : Sentence.EMPTY, texts.waiting(awaited));
    }

    private Progress progress() {
        Progress stored = rollout.progress();
        return stored.withPlaces(canaries.stream().map(Canary::place).toList())
                .withFailures(failures.stored())
                .withStops(failures.stops())
                .withStepMs(stored.stepMs() + (unstoredMs >= STORE_CLOCK_MS ? unstoredMs : 0));
    }

    private Verdict rollBack(Sentence cause, Sentence message) {
        // The last client of a service may have stopped in order, and then needs no advice on that.
        boolean isOrderly =
                canaries.stream().anyMatch(each -> each.condition() == Condition.EMPTIED && each.isOverdue());
        return verdict(
                progress(),
                texts.rolledBack(cause, isOrderly ? List.of() : failures.stored(), message, now.nowMs()),
                Sentence.EMPTY,
                0);
    }

    private Verdict rollBackWithout(Canary last) {
        Failure failure = Failure.of(last.place(), Failure.Kind.LOST, last.detail());
        failures.addFatal(failure);
        Sentence message = texts.historyMessage(failure);
        return verdict(
                progress(),
                texts.rolledBack(texts.nonePassed(failure), List.of(), message, now.nowMs()),
                Sentence.EMPTY,
                0);
    }

    /** Only a complete view can show which applications were there at the start. */
    private Progress storable(Progress progress) {
        boolean areKnown = !progress.participants().isEmpty()
                || (progress.quota() > 0 && seen.unsettled().isEmpty());
        return areKnown ? progress.withParticipants(participants.all()) : progress;
    }

    private Verdict verdict(Progress progress, @Nullable Outcome outcome, Sentence reason, long healthyMs) {
        boolean isPromoted = outcome != null && outcome.kind() == Outcome.Kind.PROMOTED;
        Progress next = storable(progress);
        return new Verdict(
                isPromoted ? OverriddenProperty.keepApplications(overridden, next) : next,
                outcome,
                reason,
                List.copyOf(overridden),
                Math.min(healthyMs, stepMs),
                outcome == null && mayExpose(),
                Verdict.Timers.of(rollout, canaries, unstoredMs, surplusMs));
    }
}
