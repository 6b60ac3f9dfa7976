// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.roster.server.admin.rollout.Canary.Condition;
import io.roster.server.config.Application;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Participant;
import io.roster.server.config.Place;
import io.roster.server.config.Place.Mark;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts the chosen clients of each application: whether too many have failed, and which ones a step waits for. */
record StepTally(Rollout rollout, Fleet fleet, Participants participants, Failures failures, List<Canary> canaries) {

    /**
     * What a step waits for.
     *
     * @param toRestart one client of each application in which a start must test the content
     * @param unrepresented the applications that must pass and have no chosen client
     */
    record Awaited(List<Canary> places, List<Place> toRestart, List<Application> unrepresented) {

        boolean isEmpty() {
            return applications().findAny().isEmpty();
        }

        Stream<Application> applications() {
            Stream<Place> all = Stream.concat(places.stream().map(Canary::place), toRestart.stream());
            return Stream.concat(all.map(Application::of), unrepresented.stream());
        }
    }

    Optional<Sentence> tooManyFailures() {
        Multiset<Application> chosen = chosen();
        return failures.counted().entrySet().stream()
                .filter(each ->
                        failures.isFull() || each.getValue().size() * Rules.TOLERATED_OF > chosen.count(each.getKey()))
                .map(each -> RolloutTexts.clauses(
                        new RolloutTexts(rollout).tooMany(each.getKey(), chosen.count(each.getKey()), each.getValue()),
                        adviceOn(each.getKey())))
                .findFirst();
    }

    private Sentence adviceOn(Application failed) {
        return participants.of(failed).role() == Participant.Role.REQUIRED
                ? Sentence.EMPTY
                : RolloutText.HOW_TO_EXCLUDE.of();
    }

    /** A place that has been free for too long, in an application that must pass and has no other. */
    Optional<Canary> lastOfItsApplication(Progress next) {
        Multiset<Application> places =
                HashMultiset.create(next.places().stream().map(Application::of).toList());
        return canaries.stream()
                .filter(each -> each.condition() == Condition.FREE && each.conditionMs() >= Rules.vacancyMs(rollout))
                .filter(each -> participants.of(each.place()).mustPass())
                .filter(each -> places.count(Application.of(each.place())) == 1
                        && next.places().contains(each.place()))
                .findFirst();
    }

    /** Whether all clients that have just been chosen are guests. */
    boolean hasOnlyNewGuests(Progress next) {
        Set<Place> checked = canaries.stream().map(Canary::place).collect(Collectors.toSet());
        return next.places().stream().allMatch(each -> checked.contains(each) || participants.isGuest(each));
    }

    /** @param isAtDeadline then no guest is awaited, because it must not cause a rollback by being late */
    Awaited awaited(boolean isAtDeadline) {
        Set<Application> represented =
                canaries.stream().map(each -> Application.of(each.place())).collect(Collectors.toSet());
        return new Awaited(
                open().filter(each -> !participants.isGuest(each.place()) || (!isAtDeadline && isWorthWaiting(each)))
                        .toList(),
                rollout.criteria().requiresStart() && rollout.progress().pause() == null ? toRestart() : List.of(),
                participants.all().stream()
                        .filter(Participant::mustPass)
                        .map(Participant::application)
                        .filter(each -> !represented.contains(each))
                        .toList());
    }

    /** A guest may still reject the content or crash. But the runs of a job would delay the step again and again. */
    private boolean isWorthWaiting(Canary guest) {
        return guest.condition().isDoubt()
                || (guest.condition() != Condition.UNJUDGED
                        && !participants.of(guest.place()).hasEndedOnce());
    }

    /** While a client of an application is starting, the step waits for that one instead. */
    private List<Place> toRestart() {
        Map<Application, Place> named = new LinkedHashMap<>();
        Set<Application> restarting = new HashSet<>();
        for (Canary canary : canaries) {
            Place place = canary.place();
            if (place.has(Mark.TESTS_STARTUP)
                    && place.isHeld()
                    && canary.heldMs() < Rules.provenStartMs(place, rollout)) {
                restarting.add(Application.of(place));
            } else if (place.isHeld()
                    && !participants.isGuest(place)
                    && participants.of(place).lacksStart()) {
                named.putIfAbsent(Application.of(place), place);
            }
        }
        named.keySet().removeAll(restarting);
        return List.copyOf(named.values());
    }

    /**
     * The places that have not passed. In a large application some clients are always new: these are left out if all
     * of them could fail without a rollback.
     */
    private Stream<Canary> open() {
        List<Canary> open = canaries.stream()
                .filter(each -> !each.hasPassed(rollout.step().timeMs()) && !failures.isCounted(each))
                .toList();
        Multiset<Application> chosen = chosen();
        Multiset<Application> atRisk = HashMultiset.create();
        open.forEach(
                each -> atRisk.add(Application.of(each.place()), each.place().size()));
        failures.counted().forEach((application, all) -> atRisk.add(application, all.size()));
        return open.stream().filter(each -> {
            Application application = Application.of(each.place());
            return !isNew(each) || atRisk.count(application) * Rules.TOLERATED_OF > chosen.count(application);
        });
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
}
