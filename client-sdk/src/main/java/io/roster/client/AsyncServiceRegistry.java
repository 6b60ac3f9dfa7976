// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The non-blocking form of {@link ServiceRegistry}, implemented by {@link RosterClient}. Thread-safe. Each future
 * completes with the result, or with the {@link RosterException} that the blocking method throws. It waits for a server
 * for at most the client's {@linkplain RosterClientBuilder#timeout timeout}.
 *
 * <p>Futures complete on the client's own threads, never on the JVM's common pool. A dependent stage that blocks
 * occupies one of them, but delays no other future.
 *
 * <p>If you cancel the future of a subscription or of an ephemeral registration, the client undoes the operation. It
 * also does so if you complete the future with an exception, as {@link CompletableFuture#orTimeout} does. Cancelling a
 * dependent stage has no effect on the operation.
 */
public interface AsyncServiceRegistry {
    /**
     * Registers instances of one service without blocking.
     *
     * @see ServiceRegistry#registerInstances(ServiceName, List)
     */
    CompletableFuture<Void> registerInstancesAsync(ServiceName service, List<Instance> instances);

    /**
     * Registers one instance without blocking.
     *
     * @see ServiceRegistry#registerInstances(ServiceName, List)
     */
    default CompletableFuture<Void> registerInstanceAsync(ServiceName service, Instance instance) {
        return registerInstancesAsync(service, List.of(instance));
    }

    /**
     * Registers one instance in a service of the default group without blocking.
     *
     * @see ServiceRegistry#registerInstances(ServiceName, List)
     */
    default CompletableFuture<Void> registerInstanceAsync(String service, Instance instance) {
        return registerInstanceAsync(ServiceName.of(service), instance);
    }

    /**
     * Registers an address with the defaults of {@link Instance#of} in a service of the default group, without
     * blocking.
     *
     * @see ServiceRegistry#registerInstances(ServiceName, List)
     */
    default CompletableFuture<Void> registerInstanceAsync(String service, String ip, int port) {
        return registerInstanceAsync(ServiceName.of(service), Instance.of(ip, port));
    }

    /**
     * Deregisters an instance without blocking.
     *
     * @see ServiceRegistry#deregisterInstance(ServiceName, Instance)
     */
    CompletableFuture<Void> deregisterInstanceAsync(ServiceName service, Instance instance);

    /**
     * Deregisters an ephemeral instance of the default cluster from a service of the default group, without blocking.
     *
     * @see ServiceRegistry#deregisterInstance(ServiceName, Instance)
     */
    default CompletableFuture<Void> deregisterInstanceAsync(String service, String ip, int port) {
        return deregisterInstanceAsync(ServiceName.of(service), Instance.of(ip, port));
    }

    /**
     * Gets the instances of a service without blocking.
     *
     * @see ServiceRegistry#getAllInstances(ServiceName)
     */
    CompletableFuture<InstanceList> getAllInstancesAsync(ServiceName service);

    /**
     * Gets the instances of a service of the default group without blocking.
     *
     * @see ServiceRegistry#getAllInstances(ServiceName)
     */
    default CompletableFuture<InstanceList> getAllInstancesAsync(String service) {
        return getAllInstancesAsync(ServiceName.of(service));
    }

    /**
     * Gets the healthy or the unhealthy instances of a service without blocking.
     *
     * @see ServiceRegistry#selectInstances(ServiceName, boolean)
     */
    CompletableFuture<List<Instance>> selectInstancesAsync(ServiceName service, boolean healthy);

    /**
     * Gets the healthy or the unhealthy instances of a service of the default group without blocking.
     *
     * @see ServiceRegistry#selectInstances(ServiceName, boolean)
     */
    default CompletableFuture<List<Instance>> selectInstancesAsync(String service, boolean healthy) {
        return selectInstancesAsync(ServiceName.of(service), healthy);
    }

    /**
     * Selects a healthy instance of a service by weight, without blocking.
     *
     * @see ServiceRegistry#selectOneHealthyInstance(ServiceName)
     */
    CompletableFuture<Optional<Instance>> selectOneHealthyInstanceAsync(ServiceName service);

    /**
     * Selects a healthy instance of a service of the default group by weight, without blocking.
     *
     * @see ServiceRegistry#selectOneHealthyInstance(ServiceName)
     */
    default CompletableFuture<Optional<Instance>> selectOneHealthyInstanceAsync(String service) {
        return selectOneHealthyInstanceAsync(ServiceName.of(service));
    }

    /**
     * Gets the healthy or the unhealthy instances in a view of a service without blocking.
     *
     * @see ServiceRegistry#selectInstances(ServiceName, View, boolean)
     */
    default CompletableFuture<List<Instance>> selectInstancesAsync(ServiceName service, View view, boolean healthy) {
        return selectInstancesAsync(service, healthy).thenApply(all -> ViewDefaults.filter(all, view, healthy));
    }

    /**
     * Selects a healthy instance in a view of a service by weight, without blocking.
     *
     * @see ServiceRegistry#selectOneHealthyInstance(ServiceName, View)
     */
    default CompletableFuture<Optional<Instance>> selectOneHealthyInstanceAsync(ServiceName service, View view) {
        return selectInstancesAsync(service, view, true).thenApply(ViewDefaults::chooseAtRandom);
    }

    /**
     * Subscribes a listener to a view of a service without blocking.
     *
     * @see ServiceRegistry#subscribe(ServiceName, View, ServiceListener)
     */
    CompletableFuture<Void> subscribeAsync(ServiceName service, View view, ServiceListener listener);

    /**
     * Subscribes a listener to all instances of a service of the default group without blocking.
     *
     * @see ServiceRegistry#subscribe(ServiceName, View, ServiceListener)
     */
    default CompletableFuture<Void> subscribeAsync(String service, ServiceListener listener) {
        return subscribeAsync(ServiceName.of(service), View.ALL, listener);
    }

    /**
     * Unsubscribes a listener from a view of a service without blocking.
     *
     * @see ServiceRegistry#unsubscribe(ServiceName, View, ServiceListener)
     */
    CompletableFuture<Void> unsubscribeAsync(ServiceName service, View view, ServiceListener listener);

    /**
     * Unsubscribes a listener from {@link View#ALL} of a service of the default group without blocking.
     *
     * @see ServiceRegistry#unsubscribe(ServiceName, View, ServiceListener)
     */
    default CompletableFuture<Void> unsubscribeAsync(String service, ServiceListener listener) {
        return unsubscribeAsync(ServiceName.of(service), View.ALL, listener);
    }

    /**
     * Opens a closeable subscription to a view of a service without blocking.
     *
     * @see ServiceRegistry#watch(ServiceName, View, ServiceListener)
     */
    default CompletableFuture<Subscription> watchAsync(ServiceName service, View view, ServiceListener listener) {
        ServiceListener unique = Watches.uniqueForService(listener);
        return Watches.opened(subscribeAsync(service, view, unique), () -> unsubscribeAsync(service, view, unique));
    }

    /**
     * Opens a closeable subscription to all instances of a service of the default group without blocking.
     *
     * @see ServiceRegistry#watch(ServiceName, View, ServiceListener)
     */
    default CompletableFuture<Subscription> watchAsync(String service, ServiceListener listener) {
        return watchAsync(ServiceName.of(service), View.ALL, listener);
    }

    /**
     * Lists the services whose names start with a prefix, without blocking.
     *
     * @see ServiceRegistry#getServices(String)
     */
    CompletableFuture<List<ServiceName>> getServicesAsync(String namePrefix);

    /**
     * Lists one page of the services whose names start with a prefix, without blocking.
     *
     * @see ServiceRegistry#getServices(String, int, String)
     */
    CompletableFuture<ServicePage> getServicesAsync(String namePrefix, int pageSize, String pageToken);

    /**
     * Opens a watch on the services of a group without blocking.
     *
     * @see ServiceRegistry#watchServices(String, Consumer)
     */
    default CompletableFuture<Subscription> watchServicesAsync(String group, Consumer<ServiceNamesEvent> listener) {
        return CompletableFuture.failedFuture(new RosterException(
                RosterException.Code.UNIMPLEMENTED, getClass().getName() + " lacks watchServicesAsync"));
    }

    /**
     * Opens a watch on the services of the default group without blocking.
     *
     * @see ServiceRegistry#watchServices(String, Consumer)
     */
    default CompletableFuture<Subscription> watchServicesAsync(Consumer<ServiceNamesEvent> listener) {
        return watchServicesAsync(ServiceName.DEFAULT_GROUP, listener);
    }
}
