// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.AbstractList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The places of a rollout, indexed so that a read takes constant time. Immutable. */
final class ChosenClients extends AbstractList<Place> {

    private final List<Place> places;
    private final Set<Rollout.Exclusion> exclusions;
    private final Set<ListenerIdentity> clients = new HashSet<>();

    ChosenClients(List<Place> places, List<Rollout.Exclusion> exclusions) {
        this.places = List.copyOf(places);
        this.exclusions = Set.copyOf(exclusions);
        for (Place place : places) {
            if (place.isHeld() && !excludes(place.client(), place.application())) {
                clients.add(place.client());
            }
        }
    }

    boolean includes(ListenerIdentity client) {
        return clients.contains(client);
    }

    boolean excludes(ListenerIdentity client, String application) {
        return !exclusions.isEmpty()
                && (exclusions.contains(new Rollout.Exclusion(Rollout.Exclusion.Kind.USER, client.user()))
                        || exclusions.contains(new Rollout.Exclusion(Rollout.Exclusion.Kind.APP, application))
                        || exclusions.contains(new Rollout.Exclusion(Rollout.Exclusion.Kind.CLIENT, client.id())));
    }

    boolean includesSameAs(ChosenClients other) {
        return clients.equals(other.clients) && exclusions.equals(other.exclusions);
    }

    @Override
    public Place get(int index) {
        return places.get(index);
    }

    @Override
    public int size() {
        return places.size();
    }
}
