// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.session.OwnAddress;
import java.util.List;
import java.util.Optional;

/**
 * The operations of a registry. Any thread may call them, except the client's own. Without a connection an operation waits for
 * one until the client's timeout.
 *
 * <p>Operations throw {@link RosterException}: with the server's code and field if it refuses the request, with {@link
 * RosterException.Code#TIMEOUT} if no answer arrives in time, with {@link RosterException.Code#RESOURCE_EXHAUSTED} if too many
 * operations are waiting.
 *
 * <p>To register an ephemeral instance means to keep it registered, so programs and servers can start in any order. After {@link
 * RosterException.Code#TIMEOUT}, the client goes on and registers each instance as soon as a server answers; {@link
 * #deregisterInstance(ServiceName, Instance)} withdraws it. If that server refuses an instance, the client logs a warning and gives it up.
 *
 * <p>After any other exception a registration has no lasting effect, and neither has a subscription that fails. After {@link
 * RosterException.Code#INTERRUPTED}, the server may still carry it out, because the request may be on its way. The client then takes it
 * back as soon as the server answers: it deregisters the instance, or registers the earlier one with the same key again. Until then,
 * other programs may see the instance.
 *
 * <p>A deregistration without an answer in time continues: the client deregisters the instance as soon as it can.
 */
public interface ServiceRegistry {
    /**
     * Registers instances of one service: all of them or, if one is refused, none. When it returns, every list that the server
     * returns contains them. The client registers them again after each reconnect until they are deregistered or the client is
     * closed. An instance replaces the client's earlier one with the same ip, port and cluster.
     */
    void registerInstances(ServiceName service, List<Instance> instances);

    /** {@link #registerInstances(ServiceName, List)} of one. */
    default void registerInstance(ServiceName service, Instance instance) {
        registerInstances(service, List.of(instance));
    }

    /** {@link #registerInstances(ServiceName, List)} in the default group. */
    default void registerInstances(String service, List<Instance> instances) {
        registerInstances(ServiceName.of(service), instances);
    }

    /** {@link #registerInstances(ServiceName, List)} of one, in the default group. */
    default void registerInstance(String service, Instance instance) {
        registerInstance(ServiceName.of(service), instance);
    }

    /** {@link #registerInstances(ServiceName, List)} of {@link Instance#of}, in the default group. */
    default void registerInstance(String service, String ip, int port) {
        registerInstance(ServiceName.of(service), Instance.of(ip, port));
    }

    /**
     * Registers this program at a port, in the default group. As in Spring Cloud, its address is the IPv4 address of the first
     * network interface that is up and not the loopback one; else an IPv6 address, else one of the loopback interface. The log
     * names it.
     *
     * @return the instance, with the chosen address
     */
    default Instance registerInstance(String service, int port) {
        Instance instance = Instance.of(OwnAddress.find(), port);
        registerInstance(service, instance);
        return instance;
    }

    /**
     * Deregisters this client's instance with the same ip, port and cluster; if the given instance is not {@linkplain
     * Instance#ephemeral ephemeral}, the persistent instance, whichever client has registered it. Returns normally if there is
     * none.
     */
    void deregisterInstance(ServiceName service, Instance instance);

    /** {@link #deregisterInstance(ServiceName, Instance)} in the default group. */
    default void deregisterInstance(String service, Instance instance) {
        deregisterInstance(ServiceName.of(service), instance);
    }

    /** {@link #deregisterInstance(ServiceName, Instance)} in the default group and cluster. */
    default void deregisterInstance(String service, String ip, int port) {
        deregisterInstance(ServiceName.of(service), Instance.of(ip, port));
    }

    /**
     * The list of a service. If this client is subscribed to the whole list ({@link View#ALL}), it returns the last known list
     * at once, also without a connection; otherwise it asks the server. An unknown service has an empty list.
     *
     * <p>If no server responds, it returns the result of the last lookup, marked {@linkplain InstanceList#isStale
     * stale}, unless a server has denied access since. Without a connection, it does so at once. The client keeps the
     * most recently used lists for this: at most 1,000, with 100,000 instances in total.
     */
    InstanceList getAllInstances(ServiceName service);

    /** {@link #getAllInstances(ServiceName)} in the default group. */
    default InstanceList getAllInstances(String service) {
        return getAllInstances(ServiceName.of(service));
    }

    /**
     * The healthy or the unhealthy instances of {@link #getAllInstances(ServiceName)}, without those of weight 0. While the
     * list {@linkplain InstanceList#isProtected is protected}, all instances count as healthy.
     */
    List<Instance> selectInstances(ServiceName service, boolean healthy);

    /** {@link #selectInstances(ServiceName, boolean)} in the default group. */
    default List<Instance> selectInstances(String service, boolean healthy) {
        return selectInstances(ServiceName.of(service), healthy);
    }

    /**
     * The next healthy instance by smooth weighted round robin: over time each instance is returned as often as its weight
     * says. Empty if there is none. It chooses from {@link #getAllInstances(ServiceName)}, also during an outage.
     */
    Optional<Instance> selectOneHealthyInstance(ServiceName service);

    /** {@link #selectOneHealthyInstance(ServiceName)} in the default group. */
    default Optional<Instance> selectOneHealthyInstance(String service) {
        return selectOneHealthyInstance(ServiceName.of(service));
    }

    /**
     * Subscribes a listener to the list of a service, which need not exist yet. The listener receives the list and every change
     * of it, across reconnects, until it is unsubscribed or the client is closed. The first list may arrive after this method
     * has returned. Subscribing an equal listener again has no effect.
     *
     * @see RosterClientBuilder#subscribeOffline
     */
    void subscribe(ServiceName service, View view, ServiceListener listener);

    /** {@link #subscribe(ServiceName, View, ServiceListener)} to the whole list. */
    default void subscribe(ServiceName service, ServiceListener listener) {
        subscribe(service, View.ALL, listener);
    }

    /** {@link #subscribe(ServiceName, View, ServiceListener)} to the whole list, in the default group. */
    default void subscribe(String service, ServiceListener listener) {
        subscribe(ServiceName.of(service), View.ALL, listener);
    }

    /** Ends a subscription. The listener may still receive one event. Returns normally if there is no subscription. */
    void unsubscribe(ServiceName service, View view, ServiceListener listener);

    /** {@link #unsubscribe(ServiceName, View, ServiceListener)} from the whole list. */
    default void unsubscribe(ServiceName service, ServiceListener listener) {
        unsubscribe(service, View.ALL, listener);
    }

    /** {@link #unsubscribe(ServiceName, View, ServiceListener)} from the whole list, in the default group. */
    default void unsubscribe(String service, ServiceListener listener) {
        unsubscribe(ServiceName.of(service), View.ALL, listener);
    }

    /**
     * Like {@link #subscribe(ServiceName, View, ServiceListener)}, but returns a subscription to close. Each call opens a new one,
     * also for an equal listener, and {@code unsubscribe} does not end it.
     */
    default Subscription watch(ServiceName service, View view, ServiceListener listener) {
        ServiceListener unique = Watches.uniqueForService(listener);
        subscribe(service, view, unique);
        return Watches.endedBy(() -> unsubscribe(service, view, unique));
    }

    /** {@link #watch(ServiceName, View, ServiceListener)} of the whole list. */
    default Subscription watch(ServiceName service, ServiceListener listener) {
        return watch(service, View.ALL, listener);
    }

    /** {@link #watch(ServiceName, View, ServiceListener)} of the whole list, in the default group. */
    default Subscription watch(String service, ServiceListener listener) {
        return watch(ServiceName.of(service), View.ALL, listener);
    }

    /** All services of the client's namespace whose names start with a prefix, sorted; "" means every service. */
    List<ServiceName> getServices(String namePrefix);

    /**
     * One page of {@link #getServices(String)}.
     *
     * @param pageSize 1 to 1,000
     * @param pageToken "" for the first page, then {@link ServicePage#nextPageToken} of the page before
     */
    ServicePage getServices(String namePrefix, int pageSize, String pageToken);

    /** The services that this client is subscribed to, sorted. Sends no request. */
    List<ServiceName> getSubscribedServices();

    /** The state of this client's connection. Sends no request. */
    ServerStatus serverStatus();
}
