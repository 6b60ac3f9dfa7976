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
import io.roster.server.text.Durations;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Says why a rollout waits or has ended. All readers see the messages in the history, so these name no client. */
record RolloutTexts(Rollout rollout) {

    private static final int MAX_NAMED = 3;

    static String partialView(Observation seen) {
        return "not all clients are known, because servers are silent or have just started: "
                + String.join(", ", seen.silent());
    }

    static String noneFits(int listening, Steps.Step step) {
        return listening == 0
                ? "no client that it may reach is listening"
                : "none of the " + listening + " clients fits a step of " + step.percent()
                        + " %: they cannot be told apart, or crash already";
    }

    static String releasedForm(int percent) {
        return "until all servers are upgraded, an older one takes the steps; it reaches " + percent
                + " % of the addresses";
    }

    /** The outcome, or the operator's pause and what else the rollout waits for. */
    String status(String waiting) {
        Outcome outcome = rollout.outcome();
        if (outcome != null) {
            return outcome.text();
        }
        ConfigChange pause = rollout.progress().pause();
        return pause == null ? waiting : pause.message() + (waiting.isEmpty() ? "" : "; " + waiting);
    }

    /** Empty if the step only needs more time. */
    String waiting(List<Canary> awaited, Fleet fleet) {
        List<String> problems = new ArrayList<>();
        List<String> delays = new ArrayList<>();
        for (Canary canary : awaited) {
            Place place = canary.place();
            ClientGroup group = fleet.find(place.client());
            if (canary.condition() != Canary.Condition.HEALTHY) {
                problems.add(about(place.client(), canary.detail()));
            } else if (group != null && group.sinceMs() > place.chosenMs()) {
                String delay = "has restarted or reconnected, and has yet to complete the step";
                delays.add(about(place.client(), delay));
            }
        }
        return some(problems.isEmpty() ? delays : problems);
    }

    String failure(Failure failure) {
        return about(failure.client(), failure.detail());
    }

    String tooMany(Application application, int count, int reached, List<Failure> failures) {
        boolean isNamed = !application.name().isEmpty();
        return count + " of " + reached + " chosen clients of " + (isNamed ? application.name() : "one application")
                + " failed: " + some(failures.stream().map(this::failure).toList());
    }

    Outcome rolledBack(String cause, long nowMs) {
        String step = "at " + rollout.step().percent() + " %";
        return outcome(
                Outcome.Kind.ROLLED_BACK, step + ", " + cause, "rolled back " + step + ": clients failed", nowMs);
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
        String text = "finished: " + healthy + " of " + fleet.size() + " clients stayed healthy for "
                + Durations.canonical(stepMs)
                + " (" + applied + " applied, " + (healthy - applied) + " delivered)"
                + (incomplete == 0 ? "" : "; " + incomplete + " stopped or restarted before the end")
                + (silent.isEmpty() ? "" : "; no answer from " + String.join(", ", silent));
        return outcome(Outcome.Kind.PROMOTED, text + tolerated(failures), "finished: all steps passed", nowMs);
    }

    Outcome byOperator(Outcome.Kind kind, ConfigChange change) {
        return new Outcome(kind, change.message() + tolerated(rollout.progress().failures()), change);
    }

    private String tolerated(List<Failure> failures) {
        return failures.isEmpty()
                ? ""
                : "; tolerated: " + some(failures.stream().map(this::failure).toList());
    }

    private Outcome outcome(Outcome.Kind kind, String text, String message, long nowMs) {
        return new Outcome(
                kind, text, new ConfigChange(rollout.version().change().author(), "", message, nowMs));
    }

    private static String about(ListenerIdentity client, String detail) {
        return client + " (client " + client.id() + (client.user().isEmpty() ? "" : ", user " + client.user()) + ") "
                + detail;
    }

    private static String some(List<String> all) {
        return all.size() <= MAX_NAMED
                ? String.join("; ", all)
                : String.join("; ", all.subList(0, MAX_NAMED)) + "; and " + (all.size() - MAX_NAMED) + " more";
    }
}
