// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.config.Application;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Participant;
import io.roster.server.config.Place;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Failure;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Steps;
import io.roster.server.text.CommonText;
import io.roster.server.text.Durations;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Says why a rollout waits or has ended. All readers see the messages in the history, so these name no client. */
record RolloutTexts(Rollout rollout) {

    private static final int MAX_NAMED = 3;

    static Sentence noneFits(int listening, Steps.Step step) {
        return listening == 0 ? RolloutText.NONE_LISTENS.of() : RolloutText.NONE_FITS.of(listening, step.percent());
    }

    /** The outcome, or the operator's pause and what else the rollout waits for. */
    Sentence status(Sentence waiting) {
        Outcome outcome = rollout.outcome();
        if (outcome != null) {
            return outcome.text();
        }
        ConfigChange pause = rollout.progress().pause();
        return pause == null ? waiting : clauses(message(pause), waiting);
    }

    /** Empty if the step only needs more time. */
    Sentence waiting(StepTally.Awaited awaited) {
        return clauses(
                some(awaited.places().stream()
                        .filter(each -> !each.detail().isEmpty())
                        .map(each -> about(each.place(), each.detail()))
                        .toList()),
                awaited.places().stream().anyMatch(each -> each.condition() == Canary.Condition.BROKEN)
                        ? RolloutText.AWAITS_RECONNECT.of(Durations.canonical(Rules.RETURN_MS))
                        : Sentence.EMPTY,
                some(awaited.toRestart().stream()
                        .map(each -> about(each, RolloutText.CANARY_MUST_RESTART.of()))
                        .toList()),
                some(awaited.unrepresented().stream()
                        .map(each -> RolloutText.NONE_CHOSEN.of(name(each)))
                        .toList()));
    }

    Sentence nonePassed(Failure last) {
        return RolloutText.NONE_PASSED.of(name(Application.of(last)), failure(last));
    }

    Sentence deadline(Sentence reason) {
        return RolloutText.DEADLINE_PASSED.of(
                Durations.canonical(Rules.deadlineMs(rollout)),
                reason.isEmpty()
                        ? RolloutText.TIMER_RESTARTED.of(
                                Durations.canonical(rollout.step().timeMs()))
                        : reason);
    }

    Sentence failure(Failure failure) {
        return about(failure.client(), failure.application(), failure.instance(), failure.detail());
    }

    Sentence tooMany(Application application, int chosen, List<Failure> failures) {
        Sentence name = name(application);
        int all = Math.max(chosen, failures.size());
        return all == 1
                ? RolloutText.ONLY_CHOSEN_FAILED.of(name, named(failures))
                : RolloutText.TOO_MANY_FAILED.of(failures.size(), all, name, named(failures));
    }

    /** The history's message for a rollback that this failure has caused. */
    Sentence historyMessage(Failure cause) {
        RolloutText text = switch (cause.kind()) {
            case REJECTED -> RolloutText.ROLLED_BACK_REJECTED;
            case CRASHED, CRASH_LOOP, LOST, STOPPED_EARLY -> RolloutText.ROLLED_BACK_GONE;
            case UNHEALTHY -> RolloutText.ROLLED_BACK_UNHEALTHY;
        };
        return text.of(rollout.step().percent());
    }

    /** @param message for the history */
    Outcome rolledBack(Sentence cause, List<Failure> failures, Sentence message, long nowMs) {
        Sentence text = clauses(RolloutText.AT_STEP.of(rollout.step().percent(), cause), advice(failures));
        return outcome(Outcome.Kind.ROLLED_BACK, text, message, nowMs);
    }

    Outcome promoted(
            List<Canary> canaries,
            Fleet fleet,
            List<Participant> participants,
            List<OverriddenProperty> overridden,
            Failures failures,
            List<String> silent,
            long nowMs) {
        long stepMs = rollout.step().timeMs();
        int healthy = 0;
        int applied = 0;
        int needsRestart = 0;
        int incomplete = 0;
        Set<Application> passed = new HashSet<>();
        for (Canary canary : canaries) {
            ClientGroup group = fleet.find(canary.place().client());
            if (failures.hasFailed(canary.place().client())) {
                continue;
            }
            if (group != null && canary.hasPassed(stepMs)) {
                healthy += group.size();
                passed.add(Application.of(canary.place()));
                applied += group.count(Delivery.State.APPLIED);
                needsRestart += group.count(Delivery.State.NEEDS_RESTART);
            } else if (!canary.place().isFree()) {
                incomplete += canary.place().size();
            }
        }
        String time = Durations.canonical(stepMs);
        String query = rollout.criteria().failIf();
        int unreported = healthy - applied - needsRestart;
        Sentence text = clauses(
                healthy == 1 && fleet.size() == 1
                        ? RolloutText.ONLY_CLIENT_HEALTHY.of(time)
                        : RolloutText.HEALTHY_FOR.of(healthy, fleet.size(), time),
                unreported == 0 ? Sentence.EMPTY : RolloutText.NOT_REPORTED.of(unreported),
                query.isEmpty() || Query.hasGuard(query) ? Sentence.EMPTY : RolloutText.QUERY_UNGUARDED.of(),
                jobs(participants, passed),
                failures.stops() == 0 ? Sentence.EMPTY : RolloutText.STOPPED_IN_ORDER.of(failures.stops()),
                incomplete == 0 ? Sentence.EMPTY : RolloutText.LEFT_EARLY.of(incomplete),
                silent.isEmpty() ? Sentence.EMPTY : CommonText.NO_ANSWER.of(String.join(", ", silent)),
                tolerated(failures.stored()),
                advice(failures.stored()));
        return outcome(
                Outcome.Kind.PROMOTED,
                untestedFirst(participants, overridden, text),
                RolloutText.ALL_STEPS_PASSED.of(),
                nowMs);
    }

    Outcome byOperator(Outcome.Kind kind, ConfigChange change, List<OverriddenProperty> overridden) {
        Sentence text = clauses(message(change), tolerated(rollout.progress().failures()));
        return new Outcome(
                kind,
                kind == Outcome.Kind.PROMOTED
                        ? untestedFirst(rollout.progress().participants(), overridden, text)
                        : text,
                change);
    }

    /** The history stores only English. A message that is none of the rollout's own, such as a user's, stays as it is. */
    Sentence message(ConfigChange change) {
        return Stream.of(
                        RolloutText.PAUSED_BY_OPERATOR.of(),
                        RolloutText.FINISHED_BY_OPERATOR.of(),
                        RolloutText.STOPPED_BY_OPERATOR.of(),
                        RolloutText.ALL_STEPS_PASSED.of(),
                        RolloutText.ROLLED_BACK.of(rollout.step().percent()),
                        RolloutText.ROLLED_BACK_REJECTED.of(rollout.step().percent()),
                        RolloutText.ROLLED_BACK_GONE.of(rollout.step().percent()),
                        RolloutText.ROLLED_BACK_UNHEALTHY.of(rollout.step().percent()),
                        RolloutText.ROLLED_BACK_BY_QUERY.of(rollout.step().percent()),
                        RolloutText.ROLLED_BACK_AT_DEADLINE.of(rollout.step().percent()))
                .filter(own -> own.text().equals(change.message()))
                .findFirst()
                .orElse(Sentence.of(change.message()));
    }

    /** An outcome for a user who may not see all clients. */
    Sentence withoutNames(Outcome outcome) {
        boolean isUntested = outcome.text().code().equals(RolloutText.UNTESTED_FIRST.name());
        return clauses(isUntested ? RolloutText.PARTLY_UNTESTED.of() : Sentence.EMPTY, message(outcome.change()));
    }

    static Sentence untested(List<OverriddenProperty> overridden) {
        return some(overridden.stream()
                .sorted(OverriddenProperty.UNTESTED_FIRST)
                .map(each -> (each.isPartial() ? RolloutText.VALUE_OVERRIDDEN_IN_SOME : RolloutText.VALUE_OVERRIDDEN)
                        .of(each.name(), name(each.application()), each.source()))
                .distinct()
                .toList());
    }

    static Sentence clauses(Sentence... parts) {
        return Sentence.join(CommonText.SEMICOLON, List.of(parts));
    }

    private static Sentence untestedFirst(
            List<Participant> participants, List<OverriddenProperty> overridden, Sentence rest) {
        Sentence unstarted = names(participants, Participant::lacksStart);
        Sentence withCiphertext = names(participants, each -> each.has(Participant.Mark.CIPHERTEXT));
        Sentence untested = clauses(
                unstarted.isEmpty() ? Sentence.EMPTY : RolloutText.START_UNTESTED.of(unstarted),
                withCiphertext.isEmpty() ? Sentence.EMPTY : RolloutText.SECRETS_UNTESTED.of(withCiphertext),
                untested(OverriddenProperty.among(overridden, participants)));
        return untested.isEmpty() ? rest : RolloutText.UNTESTED_FIRST.of(untested, rest);
    }

    private static Sentence jobs(List<Participant> participants, Set<Application> passed) {
        Sentence ended = names(participants, each -> each.hasEndedOnce() && !passed.contains(each.application()));
        return ended.isEmpty() ? Sentence.EMPTY : RolloutText.TAKEN_FOR_JOBS.of(ended);
    }

    private static Sentence names(List<Participant> participants, Predicate<Participant> wanted) {
        List<Sentence> all = participants.stream()
                .filter(wanted)
                .map(each -> name(each.application()))
                .distinct()
                .toList();
        Sentence first =
                Sentence.join(CommonText.COMMA, all.stream().limit(MAX_NAMED).toList());
        return all.size() <= MAX_NAMED ? first : RolloutText.MORE_APPLICATIONS.of(first, all.size() - MAX_NAMED);
    }

    private static Sentence name(Application application) {
        if (!application.name().isEmpty()) {
            return Sentence.of(application.name());
        }
        return application.user().isEmpty()
                ? RolloutText.ONE_APPLICATION.of()
                : RolloutText.APPLICATION_OF_USER.of(application.user());
    }

    private Sentence tolerated(List<Failure> failures) {
        return failures.isEmpty() ? Sentence.EMPTY : RolloutText.TOLERATED.of(named(failures));
    }

    private Sentence named(List<Failure> failures) {
        return some(failures.stream().distinct().map(this::failure).toList());
    }

    private static Sentence advice(List<Failure> failures) {
        return failures.stream()
                        .anyMatch(each -> each.kind() == Failure.Kind.LOST || each.kind() == Failure.Kind.CRASHED)
                ? RolloutText.HOW_TO_STOP.of()
                : Sentence.EMPTY;
    }

    private Outcome outcome(Outcome.Kind kind, Sentence text, Sentence message, long nowMs) {
        return new Outcome(
                kind, text, new ConfigChange(rollout.version().change().author(), "", message.text(), nowMs));
    }

    private static Sentence about(Place place, Sentence detail) {
        return about(place.client(), place.application(), place.instance(), detail);
    }

    private static Sentence about(ListenerIdentity client, String application, String instance, Sentence detail) {
        String address = instance.isEmpty() ? client.address() : instance;
        CharSequence name = application.isEmpty() ? address : RolloutText.CANARY_HOST.of(application, address);
        return client.user().isEmpty()
                ? RolloutText.CANARY.of(name, client.id(), detail)
                : RolloutText.CANARY_OF_USER.of(name, client.id(), client.user(), detail);
    }

    private static Sentence some(List<Sentence> all) {
        return all.size() <= MAX_NAMED
                ? Sentence.join(CommonText.SEMICOLON, all)
                : RolloutText.MORE_CLIENTS.of(
                        Sentence.join(CommonText.SEMICOLON, all.subList(0, MAX_NAMED)), all.size() - MAX_NAMED);
    }
}
