// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The operations of {@link ServiceRegistry} without waiting. Each future completes with the result or with the {@link
 * RosterException} that the blocking form throws, after the client's timeout at the latest. It completes on a thread of {@link
 * java.util.concurrent.ForkJoinPool#commonPool}. On a machine with one or two processors this pool may have only one thread: run
 * dependent stages that block for long on an executor of their own, or they delay other futures.
 *
 * <p>Cancelling the future of a registration or subscription has the effect of {@link RosterException.Code#INTERRUPTED}: the client
 * takes the operation back. The same holds if the program completes the future with an exception, as {@link
 * CompletableFuture#orTimeout} does. Cancelling a dependent stage has no effect on the operation.
 */
public interface AsyncServiceRegistry {
    /** See {@link ServiceRegistry#registerInstances(ServiceName, List)}. */
    CompletableFuture<Void> registerInstancesAsync(ServiceName service, List<Instance> instances);

    /** See {@link ServiceRegistry#registerInstance(ServiceName, Instance)}. */
    default CompletableFuture<Void> registerInstanceAsync(ServiceName service, Instance instance) {
        return registerInstancesAsync(service, List.of(instance));
    }

    /** See {@link ServiceRegistry#registerInstance(ServiceName, Instance)}. */
    default CompletableFuture<Void> registerInstanceAsync(String service, Instance instance) {
        return registerInstanceAsync(ServiceName.of(service), instance);
    }

    /** See {@link ServiceRegistry#registerInstance(ServiceName, Instance)}. */
    default CompletableFuture<Void> registerInstanceAsync(String service, String ip, int port) {
        return registerInstanceAsync(ServiceName.of(service), Instance.of(ip, port));
    }

    /** See {@link ServiceRegistry#deregisterInstance(ServiceName, Instance)}. */
    CompletableFuture<Void> deregisterInstanceAsync(ServiceName service, Instance instance);

    /** See {@link ServiceRegistry#deregisterInstance(ServiceName, Instance)}. */
    default CompletableFuture<Void> deregisterInstanceAsync(String service, String ip, int port) {
        return deregisterInstanceAsync(ServiceName.of(service), Instance.of(ip, port));
    }

    /** See {@link ServiceRegistry#getAllInstances(ServiceName)}. */
    CompletableFuture<InstanceList> getAllInstancesAsync(ServiceName service);

    /** See {@link ServiceRegistry#getAllInstances(ServiceName)}. */
    default CompletableFuture<InstanceList> getAllInstancesAsync(String service) {
        return getAllInstancesAsync(ServiceName.of(service));
    }

    /** See {@link ServiceRegistry#selectInstances(ServiceName, boolean)}. */
    CompletableFuture<List<Instance>> selectInstancesAsync(ServiceName service, boolean healthy);

    /** See {@link ServiceRegistry#selectInstances(ServiceName, boolean)}. */
    default CompletableFuture<List<Instance>> selectInstancesAsync(String service, boolean healthy) {
        return selectInstancesAsync(ServiceName.of(service), healthy);
    }

    /** See {@link ServiceRegistry#selectOneHealthyInstance(ServiceName)}. */
    CompletableFuture<Optional<Instance>> selectOneHealthyInstanceAsync(ServiceName service);

    /** See {@link ServiceRegistry#selectOneHealthyInstance(ServiceName)}. */
    default CompletableFuture<Optional<Instance>> selectOneHealthyInstanceAsync(String service) {
        return selectOneHealthyInstanceAsync(ServiceName.of(service));
    }

    /** See {@link ServiceRegistry#subscribe(ServiceName, View, ServiceListener)}. */
    CompletableFuture<Void> subscribeAsync(ServiceName service, View view, ServiceListener listener);

    /** See {@link ServiceRegistry#subscribe(ServiceName, View, ServiceListener)}. */
    default CompletableFuture<Void> subscribeAsync(String service, ServiceListener listener) {
        return subscribeAsync(ServiceName.of(service), View.ALL, listener);
    }

    /** See {@link ServiceRegistry#unsubscribe(ServiceName, View, ServiceListener)}. */
    CompletableFuture<Void> unsubscribeAsync(ServiceName service, View view, ServiceListener listener);

    /** See {@link ServiceRegistry#unsubscribe(ServiceName, View, ServiceListener)}. */
    default CompletableFuture<Void> unsubscribeAsync(String service, ServiceListener listener) {
        return unsubscribeAsync(ServiceName.of(service), View.ALL, listener);
    }

    /** See {@link ServiceRegistry#watch(ServiceName, View, ServiceListener)}. */
    default CompletableFuture<Subscription> watchAsync(ServiceName service, View view, ServiceListener listener) {
        ServiceListener unique = Watches.uniqueForService(listener);
        return Watches.opened(subscribeAsync(service, view, unique), () -> unsubscribeAsync(service, view, unique));
    }

    /** See {@link ServiceRegistry#watch(ServiceName, View, ServiceListener)}. */
    default CompletableFuture<Subscription> watchAsync(String service, ServiceListener listener) {
        return watchAsync(ServiceName.of(service), View.ALL, listener);
    }

    /** See {@link ServiceRegistry#getServices(String)}. */
    CompletableFuture<List<ServiceName>> getServicesAsync(String namePrefix);

    /** See {@link ServiceRegistry#getServices(String, int, String)}. */
    CompletableFuture<ServicePage> getServicesAsync(String namePrefix, int pageSize, String pageToken);
}
