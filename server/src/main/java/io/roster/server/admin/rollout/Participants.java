// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import io.roster.server.config.Application;
import io.roster.server.config.Delivery;
import io.roster.server.config.Participant;
import io.roster.server.config.Participant.Mark;
import io.roster.server.config.Participant.Role;
import io.roster.server.config.Place;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Progress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The applications of a rollout, and what each has shown so far. Serves one check, on one thread. */
final class Participants {

    private final Map<Application, Participant> all = new LinkedHashMap<>();
    private final Fleet fleet;

    /**
     * If none are stored, the present applications count as those of the start. So does one with a client that has
     * reconnected, which may have been away at that moment.
     */
    Participants(Progress progress, Fleet fleet) {
        this.fleet = fleet;
        progress.participants().forEach(each -> all.put(each.application(), each));
        boolean isFirstView = all.isEmpty();
        sizes(progress.places()).forEachEntry((application, clients) -> {
            boolean isUndecided =
                    !all.containsKey(application) || of(application).role() == Role.LONE;
            if (isUndecided && (isFirstView || fleet.of(application).stream().anyMatch(ClientGroup::isResumed))) {
                int deployed = of(application).clients() == 1 ? startedAfterReconnect(application) : 0;
                put(counted(of(application).with(Role.LONE), clients - deployed));
            }
        });
        if (isFirstView) {
            progress.places().forEach(this::onReached);
        }
    }

    Participant of(Application application) {
        Participant known = all.get(application);
        return known == null ? new Participant(application, Role.GUEST, 0, 0, Set.of()) : known;
    }

    Participant of(Place place) {
        return of(Application.of(place));
    }

    boolean isGuest(Place place) {
        return of(place).role() == Role.GUEST;
    }

    List<Participant> all() {
        return List.copyOf(all.values());
    }

    /** Beyond the limit, further applications remain unrecorded guests. */
    void put(Participant participant) {
        if (all.size() < Rollout.MAX_PLACES || all.containsKey(participant.application())) {
            all.put(participant.application(), participant);
        }
    }

    /** The client in a place has had the content. */
    void onReached(Place place) {
        Participant reached = of(place).with(Mark.REACHED);
        put(reached.role() == Role.LONE && !place.services().isEmpty() ? reached.with(Role.REQUIRED) : reached);
    }

    /** A client without a name has registered a service, under whose name it is judged from now on. */
    void onNamed(Place before, Place after) {
        if (!all.containsKey(Application.of(after))) {
            put(of(after).with(of(before).role()));
        }
    }

    /** The rollout has given up the last place of an application, for example because its clients are excluded. */
    void release(Application application) {
        put(of(application).without(Mark.REACHED).without(Mark.CIPHERTEXT));
    }

    /** Notes which parts of the content the chosen clients of an application have tested. */
    void onChecked(Application application, List<Canary> canaries, Rollout rollout, boolean hasSealedValues) {
        Participant next = of(application).without(Mark.CIPHERTEXT);
        for (Canary canary : canaries) {
            ClientGroup group = canary.seen();
            if (group == null || !group.has(rollout.revision())) {
                continue;
            }
            if (hasSealedValues && group.isWithoutSecrets()) {
                next = next.with(Mark.CIPHERTEXT);
            }
            if (group.count(Delivery.State.NEEDS_RESTART) > 0) {
                next = next.with(Mark.NEEDS_RESTART);
            } else if (canary.place().has(Place.Mark.TESTS_STARTUP)
                    && canary.heldMs() >= Rules.provenStartMs(canary.place(), rollout)) {
                next = next.with(Mark.STARTED);
            }
        }
        if (next.role() == Role.LONE && next.lacksStart() && rollout.criteria().requiresStart()) {
            // The operator is asked to restart it, so its end must not pass for that of a job.
            next = next.with(Role.REQUIRED);
        }
        put(next);
    }

    /** A step has passed. Counts the clients again for the shares of the next one. */
    void onStepPassed(List<Place> places) {
        Multiset<Application> sizes = sizes(places);
        all.replaceAll((application, each) ->
                counted(each.mustPass() ? each.with(Mark.PASSED) : each, sizes.count(application)));
    }

    /** The clients that have started since another one reconnected, as in a deployment. */
    private int startedAfterReconnect(Application application) {
        long reconnectedMs = fleet.of(application).stream()
                .filter(ClientGroup::isResumed)
                .mapToLong(ClientGroup::sinceMs)
                .min()
                .orElse(Long.MAX_VALUE);
        return fleet.of(application).stream()
                .filter(group -> !group.isResumed() && group.sinceMs() > reconnectedMs)
                .mapToInt(ClientGroup::size)
                .sum();
    }

    private Participant counted(Participant participant, int clients) {
        boolean isNoJob = (clients > 1 && !participant.hasEndedOnce())
                || fleet.of(participant.application()).stream().anyMatch(ClientGroup::hasInstances);
        Participant next = participant.withClients(clients);
        return next.role() == Role.LONE && isNoJob ? next.with(Role.REQUIRED) : next;
    }

    /** The clients that listen, and the chosen ones that are absent. */
    private Multiset<Application> sizes(List<Place> places) {
        Multiset<Application> sizes = LinkedHashMultiset.create();
        fleet.applications().forEach(each -> sizes.add(each, fleet.sizeOf(each)));
        places.stream()
                .filter(place -> fleet.find(place.client()) == null)
                .forEach(place -> sizes.add(Application.of(place), place.size()));
        return sizes;
    }
}
