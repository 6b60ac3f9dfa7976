// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Place;
import io.roster.server.config.Place.Mark;
import io.roster.server.config.Place.Presence;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.config.Steps;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.RolloutText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Fixes the quota of a step and chooses its running clients, spread over the applications. Immutable. */
record CanarySelection(Steps steps, long revision, Fleet fleet, long nowMs) {

    private static final long NO_REVISION = -1;

    /**
     * The unchosen clients of an application, the best first.
     *
     * @param chosen how many of its {@code total} clients are chosen
     * @param givenUp its places that these may take
     */
    private record Candidates(Deque<ClientGroup> free, int chosen, int total, Deque<Place> givenUp) {

        ClientGroup best() {
            return free.element();
        }
    }

    /**
     * The first clients of a new rollout. A partial view chooses none.
     *
     * @throws RegistryException FAILED_PRECONDITION if clients listen and none fits
     */
    static Progress first(Steps steps, List<Rollout.Exclusion> excluded, Observation seen, long nowMs) {
        Progress empty = Progress.NONE.withExclusions(excluded);
        Fleet fleet = new Fleet(seen, empty);
        if (!seen.unsettled().isEmpty() || fleet.size() == 0) {
            return empty;
        }
        Progress first = new CanarySelection(steps, NO_REVISION, fleet, nowMs).begin(empty, 0);
        if (first.places().isEmpty()) {
            throw RegistryException.precondition(RolloutText.NEEDS_LARGER_STEP.of(
                    RolloutTexts.noneFits(fleet.size(), steps.all().get(0))));
        }
        return first;
    }

    /** Begins a step. Its quota stays open until it can reach a client. */
    Progress begin(Progress progress, int step) {
        List<Place> places = progress.places().stream()
                .map(place -> place.without(Mark.TESTS_STARTUP))
                .toList();
        int quota = Math.max(size(places), share(step));
        Progress begun = fill(progress.withStep(step, quota).withPlaces(places), List.of());
        return begun.places().isEmpty() ? begun.withStep(step, 0) : begun;
    }

    /** Gives the places to running clients, and uses the rest of the quota. A place that none takes lapses, except for the last. */
    Progress refill(Progress progress, List<Place> givenUp) {
        if (progress.quota() == 0) {
            return begin(progress, progress.step());
        }
        Progress next = fill(progress, givenUp);
        return next.places().isEmpty() ? progress : next;
    }

    boolean exceedsShare(Progress progress) {
        return size(progress.places().stream().filter(Place::isHeld).toList()) > share(progress.step());
    }

    /** Takes the newest places back until the share holds again. Each application keeps one. */
    Progress shrink(Progress progress) {
        List<Place> places = new ArrayList<>(progress.places());
        List<Place> held = places.stream().filter(Place::isHeld).toList();
        Multiset<Application> left =
                HashMultiset.create(held.stream().map(Application::of).toList());
        int surplus = size(held) - share(progress.step());
        for (int i = places.size() - 1; i >= 0 && surplus > 0; i--) {
            Place place = places.get(i);
            if (place.isHeld() && !place.has(Mark.TESTS_STARTUP) && left.count(Application.of(place)) > 1) {
                left.remove(Application.of(place));
                places.set(i, place.with(Mark.DISPLACED));
                surplus -= place.size();
            }
        }
        return progress.withPlaces(places);
    }

    private int share(int step) {
        return Math.min(Math.max(1, fleet.size() * steps.all().get(step).percent() / 100), Rollout.MAX_PLACES);
    }

    private Progress fill(Progress progress, List<Place> givenUp) {
        boolean isForAll = steps.all().get(progress.step()).percent() == 100;
        boolean isLastStep = progress.step() == steps.all().size() - 1;
        Map<ListenerIdentity, Place> places = new LinkedHashMap<>();
        progress.places().forEach(place -> places.put(place.client(), place));
        givenUp.forEach(place -> places.remove(place.client()));
        Queue<Candidates> turns = new PriorityQueue<>(
                Comparator.<Candidates, Boolean>comparing(each -> !each.best().isFit())
                        .thenComparing(each -> each.givenUp().isEmpty())
                        .thenComparingDouble(each -> (double) each.chosen() / each.total())
                        .thenComparing(each -> !each.best().has(revision))
                        .thenComparingInt(each -> -each.total()));
        turns.addAll(candidates(places, givenUp));
        int limit = isForAll ? Rollout.MAX_PLACES : Math.min(progress.quota(), share(progress.step()));
        int room = limit - size(places.values());
        while (room > 0 && !turns.isEmpty()) {
            Candidates turn = turns.remove();
            ClientGroup group = turn.free().remove();
            int chosen = turn.chosen();
            boolean sparesOne = !turn.free().isEmpty() && turn.best().isFit() == group.isFit();
            // A drained client that gives up its place has the stable version again.
            sparesOne |= turn.givenUp().stream().anyMatch(Place::isHeld);
            if (group.size() <= room && (sparesOne || chosen + group.size() == 1 || isLastStep)) {
                places.put(group.client(), place(group, turn.givenUp().poll()));
                room -= group.size();
                chosen += group.size();
            }
            if (!turn.free().isEmpty()) {
                turns.add(new Candidates(turn.free(), chosen, turn.total(), turn.givenUp()));
            }
        }
        return progress.withStep(progress.step(), Math.max(progress.quota(), size(places.values())))
                .withPlaces(List.copyOf(places.values()));
    }

    private List<Candidates> candidates(Map<ListenerIdentity, Place> places, List<Place> givenUp) {
        Map<Application, Integer> chosen = places.values().stream()
                .collect(Collectors.groupingBy(Application::of, Collectors.summingInt(Place::size)));
        // A deployment stops the old clients. One that has reconnected only looks young.
        Comparator<ClientGroup> bestFirst = Comparator.<ClientGroup, Boolean>comparing(group -> !group.isFit())
                .thenComparing(group -> !group.has(revision))
                .thenComparing(group -> !group.hasInstances())
                .thenComparing(ClientGroup::isResumed)
                .thenComparingLong(group -> -group.sinceMs());
        List<Candidates> all = new ArrayList<>();
        for (Application application : fleet.applications()) {
            List<ClientGroup> free = fleet.of(application).stream()
                    .filter(group -> !places.containsKey(group.client()))
                    .sorted(bestFirst)
                    .toList();
            if (!free.isEmpty()) {
                int held = chosen.getOrDefault(application, 0);
                all.add(new Candidates(
                        new ArrayDeque<>(free),
                        held,
                        held + free.stream().mapToInt(ClientGroup::size).sum(),
                        givenUp.stream()
                                .filter(place -> Application.of(place).equals(application))
                                .collect(Collectors.toCollection(ArrayDeque::new))));
            }
        }
        return all;
    }

    private Place place(ClientGroup group, @Nullable Place former) {
        return new Place(
                group.client(),
                group.size(),
                group.application().name(),
                group.healthyServices(List.of()),
                group.sessions(),
                nowMs,
                Presence.PRESENT,
                former != null && former.isFree() ? Set.of(Mark.SUCCESSOR) : Set.of());
    }

    private static int size(Collection<Place> places) {
        return places.stream()
                .filter(place -> !place.has(Mark.DISPLACED))
                .mapToInt(Place::size)
                .sum();
    }
}
