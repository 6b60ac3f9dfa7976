// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Observation.Ending;
import io.roster.server.admin.rollout.Observation.Listener;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Place;
import io.roster.server.config.Rollout.Presence;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Follows the chosen clients through reconnects and restarts. Serves one check, on one thread. */
final class Succession {

    /** Clients that start further apart than this belong to different deployments. */
    private static final long GENERATION_MS = 30_000;

    private final Rollout rollout;
    private final Fleet fleet;
    private final Departures departures;
    private final Set<ListenerIdentity> taken = new HashSet<>();

    /** The addresses at which successors wait for vacant places. */
    private final Set<String> waiting = new HashSet<>();

    /** For each application, the unchosen clients that no vacant place has claimed in this check. */
    private final Map<Application, List<ClientGroup>> unclaimed = new HashMap<>();

    Succession(Rollout rollout, Fleet fleet, Departures departures) {
        this.rollout = rollout;
        this.fleet = fleet;
        this.departures = departures;
        for (Place place : rollout.progress().places()) {
            taken.add(place.client());
            waiting.add(place.successorAddress());
        }
    }

    /**
     * A place as it is now: with its client, with a successor, or vacant.
     *
     * @param vacantMs how long it has been vacant in a complete view
     */
    Place follow(Place place, long vacantMs) {
        ClientGroup group = fleet.find(place.client());
        List<String> gone = new ArrayList<>(place.sessions());
        if (group != null) {
            gone.removeAll(group.sessions());
        }
        Ending ending = gone.isEmpty() ? null : departures.last(place.client(), gone);
        // A member forgets its endings when it restarts; the place remembers.
        Presence left = ending == null && place.isVacant() ? place.presence() : departures.presenceAfter(ending);
        if (group != null) {
            return group.size() < place.size() ? vacated(place, left) : occupied(place, group, left);
        }
        ClientGroup successor = atSameAddress(place);
        if (successor == null) {
            successor = atOtherAddress(place, ending, vacantMs);
            if (successor != null && vacantMs < Timeouts.of(rollout.step()).reconnectMs()) {
                // The client may still return with the content. After a reconnect, the successor would not look new.
                return with(
                        place,
                        left,
                        place.crashes(),
                        place.restarts(),
                        successor.client().address());
            }
        }
        if (successor == null) {
            return vacated(place, left);
        }
        taken.add(successor.client());
        return occupied(place, successor, left);
    }

    private @Nullable ClientGroup atSameAddress(Place place) {
        return !place.isAlone()
                ? null
                : fleet.atAddressOf(place.client()).stream()
                        .filter(client -> !taken.contains(client))
                        .map(fleet::find)
                        .filter(group -> group != null && group.size() <= place.size())
                        .findFirst()
                        .orElse(null);
    }

    /** Only a new client succeeds: otherwise a bad content would go through the application, one client at a time. */
    private @Nullable ClientGroup atOtherAddress(Place place, @Nullable Ending ending, long vacantMs) {
        Timeouts timeouts = Timeouts.of(rollout.step());
        List<ClientGroup> free = unclaimed.computeIfAbsent(
                Application.of(place),
                application -> fleet.of(application).stream()
                        .filter(group -> !taken.contains(group.client()))
                        .collect(Collectors.toCollection(ArrayList::new)));
        if (free.size() == 1 && fleet.of(Application.of(place)).size() > 1 && !rollout.isLastStep()) {
            return null;
        }
        // Before an orderly stop counts as a failure, a client of uncertain age may succeed: once, or in a deployment.
        boolean isLastChance = place.presence() == Presence.STOPPED
                && vacantMs >= timeouts.restartMs()
                && (place.restarts() == 0 || departures.isBeingDeployed(place.client()));
        ClientGroup successor = free.stream()
                .filter(group -> isNew(group, place) || (isLastChance && mayReplace(group, ending)))
                .filter(group -> group.client().user().equals(place.client().user()) && group.size() <= place.size())
                .filter(group -> !taken.contains(group.client()))
                .max(Comparator.<ClientGroup, Boolean>comparing(group -> isNew(group, place))
                        .thenComparing(group -> group.client().address().equals(place.successorAddress()))
                        .thenComparing(group -> !waiting.contains(group.client().address()))
                        .thenComparingLong(ClientGroup::sinceMs))
                .orElse(null);
        free.remove(successor);
        return successor;
    }

    private boolean isNew(ClientGroup group, Place place) {
        return group.sinceMs() > place.chosenMs()
                && (!group.isResumed()
                        || departures.startedAfter(group.client(), place.chosenMs())
                        || waiting.contains(group.client().address()));
    }

    /** A deployment may have started the replacement before the choice, and reconnects and polls hide a client's age. */
    private static boolean mayReplace(ClientGroup group, @Nullable Ending ending) {
        return ending == null
                || ending.session().isResumed()
                || group.isResumed()
                || group.sinceMs() > ending.session().sinceMs() + GENERATION_MS;
    }

    private Place occupied(Place place, ClientGroup group, Presence left) {
        if (group.size() > place.size()) {
            // The old connection may not be closed yet. Its ending will tell a crash from a reconnect.
            return with(place, Presence.PRESENT, place.crashes(), place.restarts(), "");
        }
        boolean isSameClient = group.client().equals(place.client());
        int started = (int) group.listeners().stream()
                .map(Listener::session)
                .filter(session -> !isSameClient
                        || (!place.sessions().contains(session.id())
                                && Departures.isNewProcess(group.client(), session)))
                .count();
        // A neighbor that is away for a moment must not be taken for a successor later.
        boolean isAlone = fleet.atAddressOf(group.client()).size() == 1
                && (place.isAlone()
                        || !group.client().address().equals(place.client().address()));
        return new Place(
                group.client(),
                group.size(),
                place.application().isEmpty() ? group.application().name() : place.application(),
                group.healthyServices(place.services()),
                group.sessions(),
                place.chosenMs(),
                Presence.PRESENT,
                isAlone,
                place.crashes() + (left == Presence.BROKEN ? started : 0),
                place.restarts() + (left == Presence.BROKEN ? 0 : started),
                "");
    }

    private static Place vacated(Place place, Presence left) {
        return with(place, left, place.crashes(), place.restarts(), place.successorAddress());
    }

    /** After a whole step in good health, earlier crashes and restarts are no part of a loop. */
    static Place recovered(Place place) {
        return with(place, place.presence(), 0, 0, "");
    }

    private static Place with(Place place, Presence presence, int crashes, int restarts, String successorAddress) {
        return new Place(
                place.client(),
                place.size(),
                place.application(),
                place.services(),
                place.sessions(),
                place.chosenMs(),
                presence,
                place.isAlone(),
                crashes,
                restarts,
                successorAddress);
    }
}
