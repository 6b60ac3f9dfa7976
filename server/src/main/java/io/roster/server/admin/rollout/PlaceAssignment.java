// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.roster.server.config.Application;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Participant;
import io.roster.server.config.Participant.Mark;
import io.roster.server.config.Participant.Role;
import io.roster.server.config.Place;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Progress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** One round in which the applications get their places, the largest first. Used by one thread. */
final class PlaceAssignment {

    private final CanarySelection selection;
    private final int step;
    private final boolean isForAll;
    private final boolean isLastStep;
    private final Map<ListenerIdentity, Place> places = new LinkedHashMap<>();
    private final ListMultimap<Application, Place> kept = ArrayListMultimap.create();
    private final ListMultimap<Application, Place> givenUp = ArrayListMultimap.create();
    private final ApplicationShare applicationShare;

    /** How many more clients may be chosen, besides the first of each application. */
    private int room;

    /** Whether an application with several clients tests the content, so that those with one can wait. */
    private boolean isTestedByLarger;

    PlaceAssignment(CanarySelection selection, Progress progress, Set<Place> vacated) {
        this.selection = selection;
        step = progress.step();
        int percent = selection.steps().all().get(step).percent();
        isForAll = percent == 100;
        isLastStep = step == selection.steps().all().size() - 1;
        for (Place place : progress.places()) {
            places.put(place.client(), place);
            (vacated.contains(place) ? givenUp : kept).put(Application.of(place), place);
            isTestedByLarger |= isLarger(selection.participants().of(place));
        }
        applicationShare = new ApplicationShare(percent, selection.fleet(), selection.participants(), kept.keySet());
        room = Rollout.MAX_PLACES - selection.fleet().applications().size() - CanarySelection.size(kept.values());
    }

    List<Place> places() {
        return List.copyOf(places.values());
    }

    void fill(Application application) {
        Participant participant = selection.participants().of(application);
        List<ClientGroup> chosen = choose(participant);
        Deque<Place> former = new ArrayDeque<>(givenUp.get(application));
        if (chosen.isEmpty() && CanarySelection.size(kept.get(application)) == 0 && participant.mustPass()) {
            // This place remains for a starting client.
            former.poll();
        }
        former.forEach(place -> places.remove(place.client()));
        chosen.stream()
                .limit(Rollout.MAX_PLACES - places.size())
                .forEach(group -> places.put(group.client(), selection.place(group, former.poll())));
        if (!chosen.isEmpty()) {
            applicationShare.add(application);
            isTestedByLarger |= isLarger(participant);
        }
    }

    private List<ClientGroup> choose(Participant participant) {
        Application application = participant.application();
        // New clients without a name may be about to register the service of another application.
        if (participant.role() == Role.GUEST && application.name().isEmpty() && !isLastStep && !kept.isEmpty()) {
            return List.of();
        }
        Set<ListenerIdentity> vacating =
                givenUp.get(application).stream().map(Place::client).collect(Collectors.toSet());
        List<ClientGroup> free = selection.fleet().of(application).stream()
                .filter(group -> !places.containsKey(group.client()) || vacating.contains(group.client()))
                .sorted(selection.bestFirst())
                .toList();
        int share = selection.share(application, step);
        int held = CanarySelection.size(kept.get(application));
        if (isSingle(participant) && mustWait(participant)) {
            return List.of();
        }
        List<ClientGroup> chosen = new ArrayList<>();
        for (int index = 0; index < free.size(); index++) {
            ClientGroup group = free.get(index);
            boolean fits = held + group.size() <= share && (held == 0 || group.size() <= room);
            boolean sparesAnEqual =
                    index + 1 < free.size() && free.get(index + 1).isFit() == group.isFit();
            if (fits && (sparesAnEqual || mayChooseTheLast(participant, held))) {
                chosen.add(group);
                held += group.size();
                room -= group.size();
            }
        }
        return chosen;
    }

    /** During its deployment, an application with a single client has two. */
    private boolean isSingle(Participant participant) {
        return selection.fleet().of(participant.application()).size() <= (participant.clients() == 1 ? 2 : 1);
    }

    /** An application with a single client has no canary of its own, so other applications go first. */
    private boolean mustWait(Participant single) {
        if (isForAll || single.mustPass()) {
            return false;
        }
        return isTestedByLarger ? !isLastStep : !applicationShare.admits(single.application());
    }

    /** Whether a client may be chosen although no equally fit one of its application keeps the stable version. */
    private boolean mayChooseTheLast(Participant participant, int held) {
        // A drained client that gives up its place has the stable version again.
        if (isForAll || givenUp.get(participant.application()).stream().anyMatch(Place::isHeld)) {
            return true;
        }
        if (participant.mustPass()) {
            // Until a step has passed, the content may be what has ended the other clients.
            return (participant.has(Mark.PASSED) || participant.clients() == 1) && (held == 0 || isLastStep);
        }
        return isLastStep || held == 0;
    }

    private static boolean isLarger(Participant participant) {
        return participant.role() == Role.REQUIRED && participant.clients() > 1;
    }
}
