// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.Comparators;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import io.roster.server.config.Application;
import io.roster.server.config.Participant;
import io.roster.server.config.Place;
import io.roster.server.config.Place.Mark;
import io.roster.server.config.Place.Presence;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.config.Steps;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.RolloutText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Chooses the running clients of a step: its share of each application, or an {@link ApplicationShare}. Serves one check. */
record CanarySelection(Steps steps, long revision, Fleet fleet, Participants participants, Circumstances now) {

    private static final long NO_REVISION = -1;

    /**
     * The first clients of a new rollout. A partial view chooses none.
     *
     * @throws RegistryException FAILED_PRECONDITION if clients listen and none fits
     */
    static Progress first(Steps steps, List<Rollout.Exclusion> excluded, Observation seen, Circumstances now) {
        Progress empty = Progress.NONE.withExclusions(excluded);
        Fleet fleet = new Fleet(seen, empty);
        if (!seen.unsettled().isEmpty() || fleet.size() == 0) {
            return empty;
        }
        Participants participants = new Participants(empty, fleet);
        Progress first = new CanarySelection(steps, NO_REVISION, fleet, participants, now).begin(empty, 0);
        if (first.places().isEmpty()) {
            throw RegistryException.precondition(RolloutText.NEEDS_LARGER_STEP.of(
                    RolloutTexts.noneFits(fleet.size(), steps.all().get(0))));
        }
        return first.withParticipants(participants.all());
    }

    Progress begin(Progress progress, int step) {
        List<Place> places = progress.places().stream()
                .map(place -> place.without(Mark.TESTS_STARTUP))
                .toList();
        return fill(progress.withStep(step, size(places)).withPlaces(places), Set.of());
    }

    /**
     * Gives places to running clients until each application has its share.
     *
     * @param givenUp places that lapse unless another client takes them. The last one of the rollout remains, and the
     *     last one of an application that must pass
     */
    Progress fill(Progress progress, Set<Place> givenUp) {
        PlaceAssignment assignment = new PlaceAssignment(this, progress, givenUp);
        Set<Application> applications = new LinkedHashSet<>(fleet.applications());
        givenUp.forEach(place -> applications.add(Application.of(place)));
        applications.stream().sorted(inTurn()).forEach(assignment::fill);
        List<Place> places = assignment.places();
        return places.isEmpty()
                ? progress
                : progress.withStep(progress.step(), Math.max(progress.quota(), size(places)))
                        .withPlaces(places);
    }

    /**
     * The largest applications first, then those in which harm would show. The one that has run longest is least
     * likely a job.
     */
    private Comparator<Application> inTurn() {
        Comparator<ClientGroup> clients =
                mostTellingFirst().thenComparing(group -> !group.isResumed()).thenComparingLong(ClientGroup::sinceMs);
        return Comparator.<Application>comparingInt(
                        each -> -participants.of(each).clients())
                .thenComparing(each -> participants.of(each).role() == Participant.Role.GUEST)
                .thenComparing(each -> fleet.of(each).stream().findFirst(), Comparators.emptiesLast(clients));
    }

    /** Takes the newest places back until no application exceeds its share. */
    Progress shrink(Progress progress) {
        List<Place> places = new ArrayList<>(progress.places());
        Multiset<Application> held = HashMultiset.create();
        places.stream().filter(Place::isHeld).forEach(place -> held.add(Application.of(place), place.size()));
        Map<Application, Integer> shares = Maps.toMap(held.elementSet(), each -> share(each, progress.step()));
        for (int i = places.size() - 1; i >= 0; i--) {
            Place place = places.get(i);
            Application application = Application.of(place);
            if (place.isHeld()
                    && !place.has(Mark.TESTS_STARTUP)
                    && held.count(application) > Math.max(place.size(), shares.getOrDefault(application, 0))) {
                held.remove(application, place.size());
                places.set(i, place.with(Mark.DISPLACED));
            }
        }
        return progress.withPlaces(places);
    }

    /** Below 100 %, clients that start during a step do not raise its share. */
    int share(Application application, int step) {
        int percent = steps.all().get(step).percent();
        int counted = participants.of(application).clients();
        int clients = counted == 0 ? fleet.sizeOf(application) : Math.min(counted, fleet.sizeOf(application));
        return percent == 100 ? Rollout.MAX_PLACES : Math.max(1, clients * percent / 100);
    }

    /** A deployment stops the old clients. One that has reconnected only looks young. */
    Comparator<ClientGroup> bestFirst() {
        return mostTellingFirst().thenComparing(ClientGroup::isResumed).thenComparingLong(group -> -group.sinceMs());
    }

    private Comparator<ClientGroup> mostTellingFirst() {
        return Comparator.<ClientGroup, Boolean>comparing(group -> !group.isFit())
                .thenComparing(group -> !group.has(revision))
                .thenComparing(group -> !group.hasInstances())
                .thenComparing(group -> !group.registrations().isByProcess());
    }

    Place place(ClientGroup group, @Nullable Place former) {
        return new Place(
                group.client(),
                group.size(),
                group.application().name(),
                group.instance(),
                group.healthyServices(List.of()),
                group.sessions(),
                now.nowMs(),
                Presence.PRESENT,
                former != null && former.isFree() ? Set.of(Mark.SUCCESSOR) : Set.of());
    }

    static int size(Collection<Place> places) {
        return places.stream()
                .filter(place -> !place.has(Mark.DISPLACED))
                .mapToInt(Place::size)
                .sum();
    }
}
