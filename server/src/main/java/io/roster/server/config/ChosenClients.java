// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.AbstractList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The places of a rollout, indexed so that a read takes constant time. Immutable. */
final class ChosenClients extends AbstractList<Rollout.Place> {

    private final List<Rollout.Place> places;
    private final Set<Rollout.Exclusion> exclusions;
    private final Set<ListenerIdentity> clients = new HashSet<>();

    /** The places that a successor may take, without their processes. */
    private final Set<ListenerIdentity> vacant = new HashSet<>();

    ChosenClients(List<Rollout.Place> places, List<Rollout.Exclusion> exclusions) {
        this.places = List.copyOf(places);
        this.exclusions = Set.copyOf(exclusions);
        for (Rollout.Place place : places) {
            if (excludes(place.client())) {
                continue;
            }
            clients.add(place.client());
            if (place.isVacant() && place.isAlone() && !place.client().process().isEmpty()) {
                vacant.add(place.client().withoutProcess());
            }
        }
    }

    boolean includes(ListenerIdentity client) {
        return clients.contains(client)
                || (!client.process().isEmpty() && vacant.contains(client.withoutProcess()) && !excludes(client));
    }

    boolean excludes(ListenerIdentity client) {
        return !exclusions.isEmpty()
                && (exclusions.contains(new Rollout.Exclusion(Rollout.Exclusion.Kind.USER, client.user()))
                        || exclusions.contains(new Rollout.Exclusion(Rollout.Exclusion.Kind.CLIENT, client.id())));
    }

    boolean includesSameAs(ChosenClients other) {
        return clients.equals(other.clients) && vacant.equals(other.vacant) && exclusions.equals(other.exclusions);
    }

    @Override
    public Rollout.Place get(int index) {
        return places.get(index);
    }

    @Override
    public int size() {
        return places.size();
    }
}
