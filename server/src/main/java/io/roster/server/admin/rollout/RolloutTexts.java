// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.config.ConfigChange;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Failure;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Rollout.Place;
import io.roster.server.config.Steps;
import io.roster.server.text.CommonText;
import io.roster.server.text.Durations;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Says why a rollout waits or has ended. All readers see the messages in the history, so these name no client. */
record RolloutTexts(Rollout rollout) {

    private static final int MAX_NAMED = 3;

    static Sentence partialView(Observation seen) {
        return RolloutText.PARTIAL_VIEW.of(String.join(", ", seen.silent()));
    }

    static Sentence noneFits(int listening, Steps.Step step) {
        return listening == 0 ? RolloutText.NONE_LISTENS.of() : RolloutText.NONE_FITS.of(listening, step.percent());
    }

    static Sentence releasedForm(int percent) {
        return RolloutText.RUN_BY_OLDER_SERVER.of(percent);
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
    Sentence waiting(List<Canary> awaited, Fleet fleet) {
        List<Sentence> problems = new ArrayList<>();
        List<Sentence> delays = new ArrayList<>();
        for (Canary canary : awaited) {
            Place place = canary.place();
            ClientGroup group = fleet.find(place.client());
            if (canary.condition() != Canary.Condition.HEALTHY) {
                problems.add(about(place.client(), canary.detail()));
            } else if (group != null && group.sinceMs() > place.chosenMs()) {
                Sentence delay = RolloutText.CANARY_RESTARTED.of();
                delays.add(about(place.client(), delay));
            }
        }
        return some(problems.isEmpty() ? delays : problems);
    }

    Sentence failure(Failure failure) {
        return about(failure.client(), failure.detail());
    }

    Sentence tooMany(Application application, int count, int reached, List<Failure> failures) {
        boolean isNamed = !application.name().isEmpty();
        return RolloutText.TOO_MANY_FAILED.of(
                count,
                reached,
                isNamed ? application.name() : RolloutText.ONE_APPLICATION.of(),
                some(failures.stream().map(this::failure).toList()));
    }

    Outcome rolledBack(Sentence cause, long nowMs) {
        int percent = rollout.step().percent();
        return outcome(
                Outcome.Kind.ROLLED_BACK,
                RolloutText.AT_STEP.of(percent, cause),
                RolloutText.ROLLED_BACK.of(percent),
                nowMs);
    }

    Outcome promoted(
            Collection<Canary> canaries, Fleet fleet, List<Failure> failures, List<String> silent, long nowMs) {
        long stepMs = rollout.step().timeMs();
        int healthy = 0;
        long applied = 0;
        int incomplete = 0;
        for (Canary canary : canaries) {
            ClientGroup group = fleet.find(canary.place().client());
            if (group != null && canary.hasPassed(stepMs)) {
                healthy += group.size();
                applied += group.listeners().stream()
                        .filter(each -> each.delivery().state() == Delivery.State.APPLIED)
                        .count();
            } else if (canary.isRestarting()) {
                incomplete += canary.place().size();
            }
        }
        Sentence text = clauses(
                RolloutText.STAYED_HEALTHY.of(
                        healthy, fleet.size(), Durations.canonical(stepMs), applied, healthy - applied),
                incomplete == 0 ? Sentence.EMPTY : RolloutText.LEFT_EARLY.of(incomplete),
                silent.isEmpty() ? Sentence.EMPTY : CommonText.NO_ANSWER.of(String.join(", ", silent)),
                tolerated(failures));
        return outcome(Outcome.Kind.PROMOTED, text, RolloutText.ALL_STEPS_PASSED.of(), nowMs);
    }

    Outcome byOperator(Outcome.Kind kind, ConfigChange change) {
        return new Outcome(
                kind, clauses(message(change), tolerated(rollout.progress().failures())), change);
    }

    /** The history stores only English. A message that is none of the rollout's own, such as a user's, stays as it is. */
    Sentence message(ConfigChange change) {
        return Stream.of(
                        RolloutText.PAUSED_BY_OPERATOR.of(),
                        RolloutText.FINISHED_BY_OPERATOR.of(),
                        RolloutText.STOPPED_BY_OPERATOR.of(),
                        RolloutText.ALL_STEPS_PASSED.of(),
                        RolloutText.ROLLED_BACK.of(rollout.step().percent()))
                .filter(own -> own.text().equals(change.message()))
                .findFirst()
                .orElse(Sentence.of(change.message()));
    }

    private static Sentence clauses(Sentence... parts) {
        return Sentence.join(CommonText.SEMICOLON, List.of(parts));
    }

    private Sentence tolerated(List<Failure> failures) {
        return failures.isEmpty()
                ? Sentence.EMPTY
                : RolloutText.TOLERATED.of(
                        some(failures.stream().map(this::failure).toList()));
    }

    private Outcome outcome(Outcome.Kind kind, Sentence text, Sentence message, long nowMs) {
        return new Outcome(
                kind, text, new ConfigChange(rollout.version().change().author(), "", message.text(), nowMs));
    }

    private static Sentence about(ListenerIdentity client, Sentence detail) {
        CharSequence name =
                client.app().isEmpty() ? client.address() : RolloutText.CANARY_HOST.of(client.app(), client.address());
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
