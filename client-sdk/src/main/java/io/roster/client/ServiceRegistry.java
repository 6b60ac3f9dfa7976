// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.session.OwnAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Registers instances and discovers services. {@link RosterClient} is the implementation. Thread-safe. A method that
 * takes the service as a string uses the client's namespace and {@link ServiceName#DEFAULT_GROUP}.
 *
 * <p>Unless stated otherwise, a method blocks until a server responds, for at most the client's
 * {@linkplain RosterClientBuilder#timeout timeout}. {@link AsyncServiceRegistry} has the non-blocking forms. A failed
 * operation throws {@link RosterException}: with the server's code if the server rejects the request, with
 * {@link RosterException.Code#TIMEOUT} if no response arrives in time, and with
 * {@link RosterException.Code#RESOURCE_EXHAUSTED} if 10,000 operations are already waiting.
 *
 * <p>If the registration of an ephemeral instance times out, the client keeps trying, so applications and servers can
 * start in any order. Call {@link #deregisterInstance(ServiceName, Instance)} to cancel that. If a server then rejects
 * the instance, the client logs a warning and stops trying. The deregistration of an ephemeral instance also continues
 * after a timeout.
 *
 * <p>After any other exception, an ephemeral registration has no lasting effect, and a failed subscription never has
 * one. After {@link RosterException.Code#INTERRUPTED}, the request may still reach the server. The client then undoes
 * it when the server responds: it deregisters the instance, or restores the instance that was replaced. Until then,
 * consumers may see the instance.
 */
public interface ServiceRegistry {
    /**
     * Registers instances of one service atomically: if the server rejects one, it registers none. When this method
     * returns, lookups at the same server reflect the change. An instance replaces the client's earlier one with the
     * same ip, port and cluster.
     *
     * <p>The client keeps ephemeral instances registered across reconnects, until they are deregistered or the client
     * is closed. It also keeps trying to register them after {@link RosterException.Code#TIMEOUT}.
     *
     * @param instances one or more distinct instances, either all ephemeral or all persistent
     * @throws RosterException INVALID_ARGUMENT if a value is invalid; RESOURCE_EXHAUSTED at a limit of the server, or
     *     at the client's limit of 10,000 ephemeral instances
     */
    void registerInstances(ServiceName service, List<Instance> instances);

    /** Registers one instance; see {@link #registerInstances(ServiceName, List)}. */
    default void registerInstance(ServiceName service, Instance instance) {
        registerInstances(service, List.of(instance));
    }

    /** Registers instances in a service of the default group; see {@link #registerInstances(ServiceName, List)}. */
    default void registerInstances(String service, List<Instance> instances) {
        registerInstances(ServiceName.of(service), instances);
    }

    /** Registers one instance in a service of the default group; see {@link #registerInstances(ServiceName, List)}. */
    default void registerInstance(String service, Instance instance) {
        registerInstance(ServiceName.of(service), instance);
    }

    /**
     * Registers an address with the defaults of {@link Instance#of} in a service of the default group; see
     * {@link #registerInstances(ServiceName, List)}.
     */
    default void registerInstance(String service, String ip, int port) {
        registerInstance(ServiceName.of(service), Instance.of(ip, port));
    }

    /**
     * Registers {@linkplain Instance#ownAddress this host's IP address} and a port in a service of the default group,
     * with the defaults of {@link Instance#of}; see {@link #registerInstances(ServiceName, List)}.
     *
     * @return the registered instance, which you can pass to {@link #deregisterInstance(String, Instance)}
     */
    default Instance registerInstance(String service, int port) {
        Instance instance = Instance.of(OwnAddress.find(), port);
        registerInstance(service, instance);
        return instance;
    }

    /**
     * Deregisters the instance with the same ip, port and cluster. If the argument is
     * {@linkplain Instance#ephemeral ephemeral}, this removes the client's own registration. Otherwise it removes the
     * persistent instance, whichever client has registered it. Returns normally if there is no such instance.
     */
    void deregisterInstance(ServiceName service, Instance instance);

    /**
     * Deregisters an instance from a service of the default group; see
     * {@link #deregisterInstance(ServiceName, Instance)}.
     */
    default void deregisterInstance(String service, Instance instance) {
        deregisterInstance(ServiceName.of(service), instance);
    }

    /**
     * Deregisters an ephemeral instance of the default cluster from a service of the default group; see
     * {@link #deregisterInstance(ServiceName, Instance)}.
     */
    default void deregisterInstance(String service, String ip, int port) {
        deregisterInstance(ServiceName.of(service), Instance.of(ip, port));
    }

    /**
     * Returns the enabled instances of a service, healthy or not. If this client is subscribed to the whole list
     * ({@link View#ALL}), it returns the last known list at once, even without a connection; otherwise it asks the
     * server. An unknown service has an empty list.
     *
     * <p>If no server responds, it returns the result of the last lookup, marked
     * {@linkplain InstanceList#isStale stale}, unless a server has denied access since. Without a connection, it does
     * so at once. The client keeps the most recently used lists for this: at most 1,000, with 100,000 instances in
     * total. For other services, it falls back to its {@linkplain RosterClientBuilder#localCache local cache}, if it
     * has one.
     */
    InstanceList getAllInstances(ServiceName service);

    /** Returns the instances of a service of the default group; see {@link #getAllInstances(ServiceName)}. */
    default InstanceList getAllInstances(String service) {
        return getAllInstances(ServiceName.of(service));
    }

    /**
     * Returns the healthy or the unhealthy instances of {@link #getAllInstances(ServiceName)}, without those of weight
     * 0. While the list {@linkplain InstanceList#isProtected is protected}, all instances count as healthy.
     *
     * @param healthy true for the healthy instances, false for the unhealthy ones
     */
    List<Instance> selectInstances(ServiceName service, boolean healthy);

    /**
     * Returns the healthy or the unhealthy instances of a service of the default group; see
     * {@link #selectInstances(ServiceName, boolean)}.
     */
    default List<Instance> selectInstances(String service, boolean healthy) {
        return selectInstances(ServiceName.of(service), healthy);
    }

    /**
     * Returns the healthy or the unhealthy instances in a view of a service. It uses a subscription to the same view, and
     * otherwise asks the server; see {@link #selectInstances(ServiceName, boolean)}.
     */
    default List<Instance> selectInstances(ServiceName service, View view, boolean healthy) {
        return ViewDefaults.filter(selectInstances(service, healthy), view, healthy);
    }

    /** Returns instances in a view of a service of the default group; see {@link #selectInstances(ServiceName, View, boolean)}. */
    default List<Instance> selectInstances(String service, View view, boolean healthy) {
        return selectInstances(ServiceName.of(service), view, healthy);
    }

    /**
     * Selects a healthy instance in proportion to its weight. Instances with equal weights take turns. It also works
     * during an outage, from the last known list.
     *
     * <p>The first call asks the server, and subscribes to the service. Later calls choose from memory, without a lock,
     * until five minutes pass without a call. No other method uses that subscription. Each call asks the server if the
     * service has no healthy instance, if the client cannot subscribe, or if it follows 500 other lists in this way; see
     * also {@link RosterClientBuilder#implicitSubscriptions}. If the application has subscribed, its list is used.
     *
     * <p>The result reflects this client's own registrations at once, and those of other clients once the server has
     * pushed them. While the list {@linkplain InstanceList#isProtected is protected}, all instances count as healthy.
     *
     * @return the instance, or empty if no healthy instance has a weight above 0
     */
    Optional<Instance> selectOneHealthyInstance(ServiceName service);

    /**
     * Selects a healthy instance of a service of the default group by weight; see
     * {@link #selectOneHealthyInstance(ServiceName)}.
     */
    default Optional<Instance> selectOneHealthyInstance(String service) {
        return selectOneHealthyInstance(ServiceName.of(service));
    }

    /** Selects a healthy instance in a view of a service by weight; see {@link #selectOneHealthyInstance(ServiceName)}. */
    default Optional<Instance> selectOneHealthyInstance(ServiceName service, View view) {
        return ViewDefaults.chooseAtRandom(selectInstances(service, view, true));
    }

    /**
     * Selects a healthy instance in a view of a service of the default group; see
     * {@link #selectOneHealthyInstance(ServiceName)}.
     */
    default Optional<Instance> selectOneHealthyInstance(String service, View view) {
        return selectOneHealthyInstance(ServiceName.of(service), view);
    }

    /**
     * Subscribes a listener to the list of a service, which need not exist yet. The listener receives the list and
     * every change of it, across reconnects, until it is unsubscribed or the client is closed. The first list may
     * arrive after this method has returned. Subscribing an equal listener again has no effect.
     *
     * <p>If no server responds, the subscription starts with the stale list of an earlier lookup or subscription of the
     * same view, if the client still has it in memory.
     *
     * @param view the part of the list that the listener receives
     * @throws RosterException RESOURCE_EXHAUSTED at a limit of the server, or at the client's limit of 10,000 service
     *     listeners
     * @see RosterClientBuilder#subscribeOffline
     */
    void subscribe(ServiceName service, View view, ServiceListener listener);

    /**
     * Subscribes a listener to all instances of a service; see {@link #subscribe(ServiceName, View, ServiceListener)}.
     */
    default void subscribe(ServiceName service, ServiceListener listener) {
        subscribe(service, View.ALL, listener);
    }

    /**
     * Subscribes a listener to all instances of a service of the default group; see
     * {@link #subscribe(ServiceName, View, ServiceListener)}.
     */
    default void subscribe(String service, ServiceListener listener) {
        subscribe(ServiceName.of(service), View.ALL, listener);
    }

    /**
     * Unsubscribes a listener from a view of a service, without waiting for the server. The listener may still receive
     * one event. Returns normally if no equal listener is subscribed to that view.
     */
    void unsubscribe(ServiceName service, View view, ServiceListener listener);

    /**
     * Unsubscribes a listener from {@link View#ALL} of a service; see
     * {@link #unsubscribe(ServiceName, View, ServiceListener)}.
     */
    default void unsubscribe(ServiceName service, ServiceListener listener) {
        unsubscribe(service, View.ALL, listener);
    }

    /**
     * Unsubscribes a listener from {@link View#ALL} of a service of the default group; see
     * {@link #unsubscribe(ServiceName, View, ServiceListener)}.
     */
    default void unsubscribe(String service, ServiceListener listener) {
        unsubscribe(ServiceName.of(service), View.ALL, listener);
    }

    /**
     * Subscribes a listener to a view of a service until the returned subscription is closed. Each call opens a new
     * subscription, even for an equal listener, and {@code unsubscribe} does not end it.
     *
     * @see #subscribe(ServiceName, View, ServiceListener)
     */
    default Subscription watch(ServiceName service, View view, ServiceListener listener) {
        ServiceListener unique = Watches.uniqueForService(listener);
        subscribe(service, view, unique);
        return Watches.endedBy(() -> unsubscribe(service, view, unique));
    }

    /**
     * Opens a closeable subscription to all instances of a service; see
     * {@link #watch(ServiceName, View, ServiceListener)}.
     */
    default Subscription watch(ServiceName service, ServiceListener listener) {
        return watch(service, View.ALL, listener);
    }

    /**
     * Opens a closeable subscription to all instances of a service of the default group; see
     * {@link #watch(ServiceName, View, ServiceListener)}.
     */
    default Subscription watch(String service, ServiceListener listener) {
        return watch(ServiceName.of(service), View.ALL, listener);
    }

    /**
     * Lists the services of the client's namespace whose names start with a prefix, sorted by group and name. An empty
     * prefix matches every service.
     */
    List<ServiceName> getServices(String namePrefix);

    /**
     * Lists one page of the services of the client's namespace whose names start with a prefix.
     *
     * @param pageSize the maximum number of services on the page, 1 to 1,000
     * @param pageToken "" for the first page, then {@link ServicePage#nextPageToken} of the previous page
     */
    ServicePage getServices(String namePrefix, int pageSize, String pageToken);

    /**
     * Reports the services of a group in the client's namespace as they appear and disappear, until the returned
     * subscription is closed. They are those of {@link #getServices(String)}: a service exists while it has an
     * instance, an override or settings. The listener sees only services that the client may read, also when its
     * permissions change.
     *
     * <p>This method returns when the server has sent the services that exist. The first event has them, even if there
     * are none, and may arrive later. During an outage, the listener gets no event; afterwards it gets the differences.
     * No service is removed while the server may lack some, as during its startup grace or without a quorum. The local
     * cache does not keep the names.
     *
     * @param listener runs like a {@link ServiceListener}: one call at a time, and with merged changes if it is slow
     * @throws RosterException PERMISSION_DENIED if the client may read no service of its namespace; UNIMPLEMENTED if
     *     the server is older than 0.10, or if an application's own implementation lacks this method
     * @see RosterClientBuilder#subscribeOffline
     */
    default Subscription watchServices(String group, Consumer<ServiceNamesEvent> listener) {
        throw new RosterException(RosterException.Code.UNIMPLEMENTED, getClass().getName() + " lacks watchServices");
    }

    /** Reports the services of the default group; see {@link #watchServices(String, Consumer)}. */
    default Subscription watchServices(Consumer<ServiceNamesEvent> listener) {
        return watchServices(ServiceName.DEFAULT_GROUP, listener);
    }

    /** The services that the application has subscribed to, sorted. Sends no request. */
    List<ServiceName> getSubscribedServices();

    /** The state of this client's connection. Sends no request. */
    ServerStatus serverStatus();
}
