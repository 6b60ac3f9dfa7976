// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Observation.Ending;
import io.roster.server.admin.rollout.Observation.Instance;
import io.roster.server.admin.rollout.Observation.Listener;
import io.roster.server.config.Application;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Place;
import io.roster.server.config.Rollout.Progress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The listeners of an observation, indexed for one rollout. Immutable. */
final class Fleet {

    /** Those that the rollout may reach. */
    private final Map<ListenerIdentity, ClientGroup> groups = new LinkedHashMap<>();

    private final Map<Application, List<ClientGroup>> applications = new LinkedHashMap<>();
    private final Set<Application> withSpareInTraffic = new HashSet<>();
    private final Set<ListenerIdentity> listening = new HashSet<>();
    private final Set<Service> withHealthyInstance = new HashSet<>();
    private final Map<ListenerIdentity, List<Ending>> endings;

    private record Service(String namespace, String name) {}

    Fleet(Observation seen, Progress progress) {
        for (Listener listener : seen.listeners()) {
            ListenerIdentity client = listener.client();
            if (listening.add(client)) {
                listener.instances().stream()
                        .filter(Instance::isHealthy)
                        .forEach(each ->
                                withHealthyInstance.add(new Service(client.namespace(), ClientGroup.service(each))));
            }
            if (listener.isEligible()) {
                groups.computeIfAbsent(client, first -> new ClientGroup(client, new ArrayList<>()))
                        .listeners()
                        .add(listener);
            }
        }
        groups.values()
                .removeIf(group ->
                        progress.excludes(group.client(), group.application().name()));
        for (ClientGroup group : groups.values()) {
            Application application = group.application();
            applications
                    .computeIfAbsent(application, first -> new ArrayList<>())
                    .add(group);
            if (group.hasInstances() && group.isFit() && !progress.reaches(group.client())) {
                withSpareInTraffic.add(application);
            }
        }
        endings = seen.endings().stream().collect(Collectors.groupingBy(Ending::client));
    }

    /** How many clients the rollout may reach. */
    int size() {
        return groups.values().stream().mapToInt(ClientGroup::size).sum();
    }

    int sizeOf(Application application) {
        return of(application).stream().mapToInt(ClientGroup::size).sum();
    }

    @Nullable
    ClientGroup find(ListenerIdentity client) {
        return groups.get(client);
    }

    /** The oldest first. */
    List<Ending> endingsOf(ListenerIdentity client) {
        return endings.getOrDefault(client, List.of());
    }

    Set<Application> applications() {
        return applications.keySet();
    }

    List<ClientGroup> of(Application application) {
        return applications.getOrDefault(application, List.of());
    }

    /** Whether an unchosen client of an application gets calls. */
    boolean hasSpareInTraffic(Application application) {
        return withSpareInTraffic.contains(application);
    }

    /** Whether a client listens, but gets another version whatever the rollout does. */
    boolean isOutOfReach(ListenerIdentity client) {
        return !groups.containsKey(client) && listening.contains(client);
    }

    /** A service of a place in which no listener has a healthy instance. */
    Optional<String> emptied(Place place) {
        return place.services().stream()
                .filter(each ->
                        !withHealthyInstance.contains(new Service(place.client().namespace(), each)))
                .findFirst();
    }
}
