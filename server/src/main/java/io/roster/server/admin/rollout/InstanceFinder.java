// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.ListMultimap;
import io.roster.proto.cluster.v1.ObserveInstancesRequest;
import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.proto.cluster.v1.ObservedInstances;
import io.roster.server.admin.configs.ListenerInstances;
import io.roster.server.cluster.member.Answers;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.core.model.ServiceName;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Finds the instances of listeners for operators, by the same rule as rollouts. Thread: any. */
public record InstanceFinder(Observer observer, Lane searches) implements ListenerInstances.Finder {

    private static final Comparator<ObservedInstance> ORDER = Comparator.comparing(ObservedInstance::getApplication)
            .thenComparing(each -> Text.address(each.getIp(), each.getPort()));

    @Override
    public CompletableFuture<ListenerInstances> find(Set<ListenerIdentity> listeners) {
        if (listeners.isEmpty()) {
            return CompletableFuture.completedFuture(ListenerInstances.NONE);
        }
        return ask(() -> request(listeners))
                .thenApplyAsync(
                        found -> new ListenerInstances(join(listeners, sorted(found), List.of()), found.silent()),
                        searches);
    }

    /** The instances of a service, each from the member that knows its client. */
    public CompletableFuture<Answers<ObservedInstances>> of(ServiceName service) {
        return ask(() -> ObserveInstancesRequest.newBuilder()
                .setService(StoredMapper.name(service))
                .build());
    }

    /** The instances that some processes have registered. */
    public CompletableFuture<Answers<ObservedInstances>> ofProcesses(String namespace, Set<String> processes) {
        return ask(() -> ObserveInstancesRequest.newBuilder()
                .addNamespaces(namespace)
                .addAllProcesses(processes)
                .build());
    }

    /** By application and address. Not for an event loop. */
    public static List<ObservedInstance> sorted(Answers<ObservedInstances> found) {
        return found.values().stream()
                .flatMap(each -> each.getRegisteredList().stream())
                .sorted(ORDER)
                .toList();
    }

    /**
     * The instances that each listener owns. Not for an event loop.
     *
     * @param others what else the processes of the listeners have registered
     */
    public static ListMultimap<ListenerIdentity, ObservedInstance> join(
            Set<ListenerIdentity> listeners, List<ObservedInstance> instances, List<ObservedInstance> others) {
        return new InstanceOwners(listeners).match(instances, others).owned();
    }

    /** Waits for this server's scan, so that there are no more scans than threads. */
    private CompletableFuture<Answers<ObservedInstances>> ask(Supplier<ObserveInstancesRequest> wanted) {
        return searches.submit(wanted::get)
                .thenComposeAsync(
                        request -> observer.instances()
                                .askOthers(
                                        request,
                                        observer.instances().askHere(request).join()),
                        searches);
    }

    private static ObserveInstancesRequest request(Set<ListenerIdentity> listeners) {
        InstanceOwners owners = new InstanceOwners(listeners);
        return ObserveInstancesRequest.newBuilder()
                .addAllNamespaces(listeners.stream()
                        .map(ListenerIdentity::namespace)
                        .distinct()
                        .toList())
                .addAllAddresses(owners.addresses())
                .addAllProcesses(owners.processes())
                .build();
    }
}
