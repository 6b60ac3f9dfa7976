// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Observation.Listener;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Rollout.Progress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The listeners of an observation, indexed for one rollout. Immutable. */
final class Fleet {

    private final List<Listener> listeners;

    /** Those that the rollout may reach. */
    private final Map<ListenerIdentity, ClientGroup> groups = new LinkedHashMap<>();

    private final Map<Application, List<ClientGroup>> applications = new LinkedHashMap<>();

    /** All clients, by their identities without the process. */
    private final Map<ListenerIdentity, Set<ListenerIdentity>> addresses = new HashMap<>();

    Fleet(Observation seen, Progress progress) {
        listeners = seen.listeners();
        for (Listener listener : listeners) {
            ListenerIdentity client = listener.client();
            addresses
                    .computeIfAbsent(client.withoutProcess(), first -> new HashSet<>())
                    .add(client);
            if (listener.isEligible() && !progress.excludes(client)) {
                groups.computeIfAbsent(client, first -> new ClientGroup(client, new ArrayList<>()))
                        .listeners()
                        .add(listener);
            }
        }
        for (ClientGroup group : groups.values()) {
            applications
                    .computeIfAbsent(group.application(), first -> new ArrayList<>())
                    .add(group);
        }
    }

    /** How many clients the rollout may reach. */
    int size() {
        return groups.values().stream().mapToInt(ClientGroup::size).sum();
    }

    @Nullable
    ClientGroup find(ListenerIdentity client) {
        return groups.get(client);
    }

    Set<Application> applications() {
        return applications.keySet();
    }

    List<ClientGroup> of(Application application) {
        return applications.getOrDefault(application, List.of());
    }

    /** The listening processes of a client's user and application at its address. */
    Set<ListenerIdentity> atAddressOf(ListenerIdentity client) {
        return addresses.getOrDefault(client.withoutProcess(), Set.of());
    }

    /** Whether a client listens, but gets another version whatever the rollout does. */
    boolean isOutOfReach(ListenerIdentity client) {
        return !groups.containsKey(client) && atAddressOf(client).contains(client);
    }

    /** Whether any listener has a healthy instance of a service. */
    boolean provides(String namespace, String service) {
        return listeners.stream()
                .filter(each -> each.client().namespace().equals(namespace))
                .flatMap(each -> each.instances().stream())
                .anyMatch(each -> each.isHealthy() && ClientGroup.service(each).equals(service));
    }
}
