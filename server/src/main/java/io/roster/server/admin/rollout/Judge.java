// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.roster.server.admin.rollout.Canary.Condition;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Place;
import io.roster.server.config.Place.Mark;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Failure;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    private final long nowMs;
    private final long stepMs;
    private final Fleet fleet;
    private final Failures failures;
    private final RolloutTexts texts;
    private final List<Canary> canaries = new ArrayList<>();

    /** How long the step has run beyond what is stored. */
    private long unstoredMs;

    /** How long more clients have had places than the share, as after a scale-down. Others may only be reconnecting. */
    private long surplusMs;

    private Judge(Rollout rollout, Observation seen, Analysis analysis, long nowMs) {
        this.rollout = rollout;
        this.seen = seen;
        this.analysis = analysis;
        this.nowMs = nowMs;
        stepMs = rollout.step().timeMs();
        fleet = new Fleet(seen, rollout.progress());
        failures = new Failures(rollout.progress());
        texts = new RolloutTexts(rollout);
    }

    /**
     * Checks a running rollout.
     *
     * @param seen must have been collected after the rollout was read
     * @param timers from the previous verdict
     * @param elapsedMs the time since then, on a monotonic clock
     * @param nowMs the rising clock, which also gives the times of sessions and endings
     */
    static Verdict check(
            Rollout rollout, Observation seen, Analysis analysis, Verdict.Timers timers, long elapsedMs, long nowMs) {
        Judge judge = new Judge(rollout, seen, analysis, nowMs);
        judge.follow(timers, elapsedMs);
        return judge.decide();
    }

    private void follow(Verdict.Timers timers, long elapsedMs) {
        boolean isExposing = rollout.progress().quota() > 0 && !isPaused();
        unstoredMs = timers.unstoredMs(rollout) + (isExposing ? elapsedMs : 0);
        surplusMs = timers.surplusMs() + elapsedMs;
        rejections().findFirst().ifPresent(failures::addFatal);
        boolean isStepRunning = !isPaused() && analysis.state() != Analysis.State.ERROR;
        PlaceChecker checker = new PlaceChecker(rollout, seen, fleet, failures, elapsedMs, isStepRunning, nowMs);
        for (Place place : rollout.progress().places()) {
            checker.check(place, timers.of(rollout, place)).ifPresent(canaries::add);
        }
    }

    /** A client that has lost its place may still report on the content. */
    private Stream<Failure> rejections() {
        return Stream.concat(
                        seen.listeners().stream().map(each -> Map.entry(each.client(), each.delivery())),
                        seen.endings().stream().map(each -> Map.entry(each.client(), each.delivery())))
                .filter(each -> each.getValue().state() == Delivery.State.REJECTED
                        && each.getValue().revision() == rollout.revision()
                        && !rollout.progress().excludes(each.getKey()))
                .map(each -> new Failure(
                        each.getKey(),
                        each.getKey().app(),
                        Failure.Kind.REJECTED,
                        RolloutText.CANARY_REJECTED.of(
                                rollout.revision(), each.getValue().error())));
    }

    private Verdict decide() {
        Optional<Sentence> harm = failures.fatal()
                .map(texts::failure)
                .or(this::tooManyFailures)
                .or(() -> failures.failedStart().map(each -> RolloutText.STARTUP_FAILED.of(texts.failure(each))));
        if (harm.isPresent()) {
            return rollBack(
                    harm.get(), RolloutText.ROLLED_BACK.of(rollout.step().percent()));
        }
        if (analysis.state() == Analysis.State.FAILED) {
            return rollBack(
                    analysis.detail(),
                    RolloutText.ROLLED_BACK_BY_QUERY.of(rollout.step().percent()));
        }
        List<Canary> awaited = awaited();
        Progress progress = progress();
        CanarySelection selection = new CanarySelection(rollout.steps(), rollout.revision(), fleet, nowMs);
        surplusMs = mayExpose() && selection.exceedsShare(progress) ? surplusMs : 0;
        Progress next = mayExpose() ? selection.refill(progress, givenUp()) : progress;
        if (surplusMs >= Rules.RETURN_MS) {
            next = selection.shrink(next);
        }
        boolean hasPassed = mayExpose()
                && analysis.state() == Analysis.State.PASSED
                && awaited.isEmpty()
                && next.places().equals(progress.places())
                && canaries.stream().anyMatch(each -> each.hasPassed(stepMs));
        if (hasPassed && rollout.isLastStep()) {
            return verdict(
                    progress, texts.promoted(canaries, fleet, failures, seen.silent(), nowMs), Sentence.EMPTY, stepMs);
        }
        if (hasPassed) {
            return verdict(selection.begin(progress, progress.step() + 1), null, Sentence.EMPTY, 0);
        }
        Sentence reason = reason(next, awaited);
        if (rollout.progress().stepMs() + unstoredMs >= Rules.deadlineMs(rollout) && !isPaused()) {
            return rollBack(
                    texts.deadline(reason),
                    RolloutText.ROLLED_BACK_AT_DEADLINE.of(rollout.step().percent()));
        }
        long healthyMs = awaited.stream().mapToLong(Canary::healthyMs).min().orElse(canaries.isEmpty() ? 0 : stepMs);
        return verdict(next, null, reason, healthyMs);
    }

    private Optional<Sentence> tooManyFailures() {
        Multiset<Application> chosen = chosen();
        return failures.counted().entrySet().stream()
                .filter(each ->
                        failures.isFull() || each.getValue().size() * Rules.TOLERATED_OF > chosen.count(each.getKey()))
                .map(each -> texts.tooMany(each.getKey(), chosen.count(each.getKey()), each.getValue()))
                .findFirst();
    }

    /** The clients in places, and the failed ones that have left theirs. */
    private Multiset<Application> chosen() {
        Multiset<Application> chosen = HashMultiset.create();
        Set<ListenerIdentity> clients = new HashSet<>();
        for (Canary canary : canaries) {
            if (!canary.place().has(Mark.DISPLACED)) {
                chosen.add(Application.of(canary.place()), canary.place().size());
                clients.add(canary.place().client());
            }
        }
        failures.counted()
                .forEach((application, all) -> all.stream()
                        .filter(each -> clients.add(each.client()))
                        .forEach(each -> chosen.add(application)));
        return chosen;
    }

    /**
     * The places that the step waits for. In a large application some clients are always new: these are not awaited if
     * all of them could fail without a rollback.
     */
    private List<Canary> awaited() {
        List<Canary> open = canaries.stream()
                .filter(each -> !each.hasPassed(stepMs) && !failures.isCounted(each))
                .toList();
        Multiset<Application> chosen = chosen();
        Multiset<Application> atRisk = HashMultiset.create();
        open.forEach(
                each -> atRisk.add(Application.of(each.place()), each.place().size()));
        failures.counted().forEach((application, all) -> atRisk.add(application, all.size()));
        return open.stream()
                .filter(each -> {
                    Application application = Application.of(each.place());
                    return !isNew(each) || atRisk.count(application) * Rules.TOLERATED_OF > chosen.count(application);
                })
                .toList();
    }

    private boolean isNew(Canary canary) {
        if (failures.isUntestedStart(canary.place())) {
            return false;
        }
        return switch (canary.condition()) {
            case HEALTHY, FREE -> true;
            case STARTING -> fleet.emptied(canary.place()).isEmpty();
            default -> false;
        };
    }

    /** The places that running clients may take now. */
    private List<Place> givenUp() {
        return canaries.stream()
                .filter(each -> each.condition() == Condition.FREE || each.condition() == Condition.IDLE)
                .filter(each -> each.conditionMs() >= Rules.reservedMs(rollout))
                .map(Canary::place)
                .toList();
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
    private Sentence reason(Progress next, List<Canary> awaited) {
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
                texts.rolledBack(cause, isOrderly ? List.of() : failures.stored(), message, nowMs),
                Sentence.EMPTY,
                0);
    }

    private Verdict verdict(Progress progress, @Nullable Outcome outcome, Sentence reason, long healthyMs) {
        return new Verdict(
                progress,
                outcome,
                reason,
                Math.min(healthyMs, stepMs),
                outcome == null && mayExpose(),
                Verdict.Timers.of(rollout, canaries, unstoredMs, surplusMs));
    }
}
