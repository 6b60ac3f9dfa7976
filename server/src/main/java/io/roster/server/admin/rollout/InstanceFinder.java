// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.proto.cluster.v1.ObserveInstancesRequest;
import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.proto.cluster.v1.ObservedInstances;
import io.roster.server.admin.configs.ListenerInstances;
import io.roster.server.cluster.member.Answers;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.text.Text;
import io.roster.server.worker.Lane;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Finds the instances of listeners for operators, by the same rule as rollouts. Thread: any. */
public record InstanceFinder(Observer observer, Lane searches) implements ListenerInstances.Finder {

    private static final Comparator<ObservedInstance> ORDER = Comparator.comparing(ObservedInstance::getApplication)
            .thenComparing(each -> Text.address(each.getIp(), each.getPort()));

    @Override
    public CompletableFuture<ListenerInstances> find(Set<ListenerIdentity> listeners) {
        if (listeners.isEmpty()) {
            return CompletableFuture.completedFuture(ListenerInstances.NONE);
        }
        return searches.submit(() -> request(listeners))
                .thenCompose(observer::instances)
                .thenApplyAsync(found -> join(listeners, found), searches);
    }

    /** Not for an event loop. */
    public static ListenerInstances join(Set<ListenerIdentity> listeners, Answers<ObservedInstances> found) {
        Stream<ObservedInstance> sorted = found.values().stream()
                .flatMap(each -> each.getRegisteredList().stream())
                .sorted(ORDER);
        return new ListenerInstances(new InstanceOwners(listeners).group(sorted), found.silent());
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
