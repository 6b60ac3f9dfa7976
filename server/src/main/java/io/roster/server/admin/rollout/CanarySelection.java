// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Observation.Instance;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Place;
import io.roster.server.config.Rollout.Presence;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.config.Steps;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.RolloutText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Collectors;

/** Fixes the quota of a step and chooses its clients, spread over the applications. Immutable. */
record CanarySelection(Steps steps, long revision, Fleet fleet, Departures departures, long nowMs) {

    private static final long NO_REVISION = -1;

    /** The unchosen clients of an application, the best first, and how many of all its clients are chosen. */
    private record Candidates(Deque<ClientGroup> free, int chosen, int total) {}

    /**
     * The first clients of a new rollout. A partial view chooses none.
     *
     * @throws RegistryException FAILED_PRECONDITION if clients listen and none fits
     */
    static Progress first(Steps steps, List<Rollout.Exclusion> excluded, Observation seen, long nowMs) {
        Progress empty = Progress.NONE.withExclusions(excluded);
        Fleet fleet = new Fleet(seen, empty);
        if (!seen.silent().isEmpty() || fleet.size() == 0) {
            return empty;
        }
        Progress first = new CanarySelection(steps, NO_REVISION, fleet, new Departures(seen, empty, NO_REVISION), nowMs)
                .begin(empty, 0);
        if (first.places().isEmpty()) {
            throw RegistryException.precondition(RolloutText.NEEDS_LARGER_STEP.of(
                    RolloutTexts.noneFits(fleet.size(), steps.all().get(0))));
        }
        return first;
    }

    /** Begins a step. Its quota stays open until it can reach a client. */
    Progress begin(Progress progress, int step) {
        int share = Math.max(1, fleet.size() * steps.all().get(step).percent() / 100);
        int quota = Math.max(size(progress.places()), Math.min(share, Rollout.MAX_PLACES));
        Progress begun = fill(progress.withStep(step, quota));
        return begun.places().isEmpty() ? begun.withStep(step, 0) : begun;
    }

    /** Chooses clients as far as the quota allows. */
    Progress fill(Progress progress) {
        boolean isLastStep = progress.step() == steps.all().size() - 1;
        Queue<Candidates> turns = new PriorityQueue<>(
                Comparator.<Candidates>comparingDouble(each -> (double) each.chosen() / each.total())
                        .thenComparing(each -> !each.free().element().has(revision))
                        .thenComparingInt(each -> -each.total()));
        turns.addAll(candidates(progress));
        List<Place> places = new ArrayList<>(progress.places());
        int room = progress.quota() - size(places);
        while (room > 0 && !turns.isEmpty()) {
            Candidates turn = turns.remove();
            ClientGroup group = turn.free().remove();
            int chosen = turn.chosen();
            boolean sparesOne = chosen + group.size() < turn.total();
            if (group.size() <= room && (sparesOne || turn.total() == 1 || isLastStep)) {
                places.add(place(group));
                room -= group.size();
                chosen += group.size();
            }
            if (!turn.free().isEmpty()) {
                turns.add(new Candidates(turn.free(), chosen, turn.total()));
            }
        }
        return progress.withPlaces(places);
    }

    /** A step of 100 % also tests the applications that were not listening when it began, on one client each. */
    Progress addLateApplications(Progress progress) {
        List<Place> places = new ArrayList<>(progress.places());
        candidates(progress).stream()
                .filter(each -> each.chosen() == 0)
                .limit(Rollout.MAX_PLACES - places.size())
                .forEach(each -> places.add(place(each.free().element())));
        return progress.withStep(progress.step(), Math.max(progress.quota(), size(places)))
                .withPlaces(places);
    }

    private List<Candidates> candidates(Progress progress) {
        Map<Application, Integer> chosen = progress.places().stream()
                .collect(Collectors.groupingBy(Application::of, Collectors.summingInt(Place::size)));
        // A healthy client that has run for long is the least likely to fail for another reason.
        Comparator<ClientGroup> bestFirst = Comparator.<ClientGroup, Boolean>comparing(group -> !group.has(revision))
                .thenComparing(group -> !group.instances().allMatch(Instance::isHealthy))
                .thenComparingLong(ClientGroup::sinceMs);
        List<Candidates> all = new ArrayList<>();
        for (Application application : fleet.applications()) {
            List<ClientGroup> free = fleet.of(application).stream()
                    .filter(group -> !progress.reaches(group.client()) && !crashesAlready(group))
                    .sorted(bestFirst)
                    .toList();
            if (!free.isEmpty()) {
                int held = chosen.getOrDefault(application, 0);
                all.add(new Candidates(
                        new ArrayDeque<>(free),
                        held,
                        held + free.stream().mapToInt(ClientGroup::size).sum()));
            }
        }
        return all;
    }

    /** Only its present version counts: it may have crashed on the content of an earlier rollout. */
    private boolean crashesAlready(ClientGroup group) {
        return group.size() == 1
                && isAlone(group)
                && departures.crashes(group.client(), group, had -> had != revision && group.has(had))
                        > Judge.TOLERATED_CRASHES;
    }

    private boolean isAlone(ClientGroup group) {
        return fleet.atAddressOf(group.client()).size() == 1;
    }

    private Place place(ClientGroup group) {
        return new Place(
                group.client(),
                group.size(),
                group.application().name(),
                group.healthyServices(List.of()),
                group.sessions(),
                nowMs,
                Presence.PRESENT,
                isAlone(group),
                0,
                0,
                "");
    }

    static int size(List<Place> places) {
        return places.stream().mapToInt(Place::size).sum();
    }
}
