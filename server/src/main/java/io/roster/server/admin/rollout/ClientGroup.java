// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.admin.rollout.Observation.Instance;
import io.roster.server.admin.rollout.Observation.Listener;
import io.roster.server.config.Application;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The listeners with one identity: usually one. A rollout reaches all of them or none. */
record ClientGroup(ListenerIdentity client, List<Listener> listeners) {

    /** Places are stored, and one application can register thousands of services. */
    private static final int MAX_SERVICES = 16;

    int size() {
        return listeners.size();
    }

    Application application() {
        String name = !client.app().isEmpty()
                ? client.app()
                : instances()
                        .map(each ->
                                each.application().isEmpty() ? each.service().name() : each.application())
                        .min(Comparator.naturalOrder())
                        .orElse("");
        return Application.of(client, name);
    }

    /** See {@link Registrations#address}. */
    String instance() {
        return registrations().address();
    }

    boolean isWithoutSecrets() {
        return listeners.stream().anyMatch(Listener::isWithoutSecrets);
    }

    List<String> sessions() {
        return listeners.stream().map(each -> each.session().id()).sorted().toList();
    }

    /** When the oldest of them began to listen. */
    long sinceMs() {
        return listeners.stream()
                .mapToLong(each -> each.session().sinceMs())
                .min()
                .orElseThrow();
    }

    /** Whether all have reconnected, so that the age of their processes is unknown. */
    boolean isResumed() {
        return listeners.stream().allMatch(each -> each.session().isResumed());
    }

    boolean has(long revision) {
        return listeners.stream().allMatch(each -> each.delivery().revision() == revision);
    }

    int count(Delivery.State state) {
        return (int) listeners.stream()
                .filter(each -> each.delivery().state() == state)
                .count();
    }

    /** Clients with one identity share their instances. */
    Registrations registrations() {
        return listeners.get(0).registrations();
    }

    Stream<Instance> instances() {
        return registrations().instances().stream();
    }

    /**
     * Whether its instances are not those of a client with the known services. While a process starts or stops, it has
     * no instance, and is matched with its neighbors by address.
     */
    boolean hasOnlyNeighbors(List<String> known) {
        return !client.process().isEmpty()
                && !registrations().isByProcess()
                && !known.isEmpty()
                && instances().map(ClientGroup::service).noneMatch(known::contains);
    }

    List<Instance> instancesOf(String service) {
        return instances().filter(each -> service(each).equals(service)).toList();
    }

    boolean hasInstances() {
        return instances().findAny().isPresent();
    }

    boolean isHealthy() {
        return instances().allMatch(Instance::isHealthy);
    }

    /** Whether it has instances, and none of them gets calls. */
    boolean isDrained() {
        return hasInstances() && instances().allMatch(Instance::isDrained);
    }

    /** Whether harm would show in it. */
    boolean isFit() {
        return isHealthy() && !isDrained();
    }

    /** The known services that have not turned out to be a neighbor's, and those in which it is healthy now. */
    List<String> healthyServices(List<String> known) {
        Set<String> unhealthy = instances()
                .filter(each -> !each.isHealthy())
                .map(ClientGroup::service)
                .collect(Collectors.toSet());
        Stream<String> healthy = instances()
                .map(ClientGroup::service)
                .filter(each -> !unhealthy.contains(each))
                .sorted();
        Set<String> ofNeighbors =
                registrations().neighbors().stream().map(ClientGroup::service).collect(Collectors.toSet());
        Stream<String> own = known.stream()
                .filter(each ->
                        !ofNeighbors.contains(each) || !instancesOf(each).isEmpty());
        return Stream.concat(own, healthy).distinct().limit(MAX_SERVICES).toList();
    }

    /** The name of a service within its namespace. */
    static String service(Instance instance) {
        return instance.service().group() + '/' + instance.service().name();
    }
}
