// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.grpc;

import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection to each instance and distributes the calls by weight among those that are connected. Instances that leave the
 * list get no new calls; running calls go on. The synchronization context of the channel owns all state.
 */
final class WeightedLoadBalancer extends LoadBalancer {
    /** The weight of an address; 1 if another name resolver has found it. */
    @EquivalentAddressGroup.Attr
    static final Attributes.Key<Double> WEIGHT = Attributes.Key.create("io.roster.client.grpc.weight");

    /** The cluster of an address. */
    @EquivalentAddressGroup.Attr
    static final Attributes.Key<String> CLUSTER = Attributes.Key.create("io.roster.client.grpc.cluster");

    /** The error for calls if there are no addresses, although the service may have instances. */
    static final Attributes.Key<String> WHY_EMPTY = Attributes.Key.create("io.roster.client.grpc.whyEmpty");

    /** The cluster that the target prefers. It is no part of the service config, which a channel may ignore. */
    static final Attributes.Key<String> PREFERRED_CLUSTER = Attributes.Key.create("io.roster.client.grpc.prefer");

    /** How long the first calls wait for the preferred cluster, whose addresses may drop all packets. */
    private static final long PREFERRED_WAIT_MS = 1_000;

    private static final Status NO_INSTANCES = Status.UNAVAILABLE.withDescription("the service has no instances");

    private final Helper helper;
    private final Map<List<SocketAddress>, Connection> connections = new LinkedHashMap<>();
    private String preferredCluster = "";
    /** Whether calls have gone out. From then on, none waits while any instance is connected. */
    private boolean hasServed;

    private SynchronizationContext.@Nullable ScheduledHandle preferredWait;
    private Status failure = NO_INSTANCES;

    /** The connection to one instance. */
    private static final class Connection {
        private final Subchannel subchannel;
        private ConnectivityState state = ConnectivityState.IDLE;
        private double weight;
        private String cluster = "";
        private boolean hasEnded;

        Connection(Subchannel subchannel) {
            this.subchannel = subchannel;
        }

        void end() {
            hasEnded = true;
            subchannel.shutdown();
        }
    }

    WeightedLoadBalancer(Helper helper) {
        this.helper = helper;
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        String configured = resolved.getLoadBalancingPolicyConfig() instanceof String cluster ? cluster : "";
        preferredCluster = Objects.requireNonNullElse(resolved.getAttributes().get(PREFERRED_CLUSTER), configured);
        Map<List<SocketAddress>, Connection> former = new HashMap<>(connections);
        connections.values().forEach(connection -> connection.weight = 0);
        for (EquivalentAddressGroup address : resolved.getAddresses()) {
            former.remove(address.getAddresses());
            Connection connection = connections.get(address.getAddresses());
            if (connection == null) {
                connection = connect(address);
            }
            // One address can belong to several instances, in several clusters.
            Double weight = address.getAttributes().get(WEIGHT);
            String cluster = address.getAttributes().get(CLUSTER);
            connection.weight += weight == null ? 1 : weight;
            connection.cluster = cluster == null ? "" : cluster;
        }
        former.forEach((address, connection) -> {
            connections.remove(address);
            connection.end();
        });
        if (connections.isEmpty()) {
            String why = resolved.getAttributes().get(WHY_EMPTY);
            failure = why == null ? NO_INSTANCES : Status.UNAVAILABLE.withDescription(why);
        }
        update();
        return Status.OK;
    }

    private Connection connect(EquivalentAddressGroup address) {
        Subchannel subchannel = helper.createSubchannel(
                CreateSubchannelArgs.newBuilder().setAddresses(address).build());
        Connection connection = new Connection(subchannel);
        connections.put(address.getAddresses(), connection);
        subchannel.start(state -> onState(connection, state));
        subchannel.requestConnection();
        return connection;
    }

    private void onState(Connection connection, ConnectivityStateInfo info) {
        if (connection.hasEnded) {
            return;
        }
        if (info.getState() == ConnectivityState.IDLE) {
            // The next call must not wait for a connection.
            connection.subchannel.requestConnection();
        }
        if (info.getState() == ConnectivityState.TRANSIENT_FAILURE) {
            failure = info.getStatus();
            helper.refreshNameResolution();
        }
        // An instance that cannot be reached counts as such until it is connected, so that calls do not wait for it.
        if (connection.state != ConnectivityState.TRANSIENT_FAILURE || info.getState() == ConnectivityState.READY) {
            connection.state = info.getState();
            update();
        }
    }

    private void update() {
        List<Connection> ready = new ArrayList<>();
        boolean isConnecting = false;
        for (Connection connection : connections.values()) {
            if (connection.state == ConnectivityState.READY) {
                ready.add(connection);
            }
            isConnecting |= connection.state != ConnectivityState.TRANSIENT_FAILURE;
        }
        if (!ready.isEmpty() && !awaitsPreferred()) {
            hasServed = true;
            helper.updateBalancingState(ConnectivityState.READY, picker(ready));
        } else if (isConnecting) {
            helper.updateBalancingState(ConnectivityState.CONNECTING, new FixedResultPicker(PickResult.withNoResult()));
        } else {
            fail(failure);
        }
    }

    /** Otherwise the first connection would get the first calls, also whenever a rarely used channel wakes up. */
    private boolean awaitsPreferred() {
        if (hasServed) {
            return false;
        }
        List<ConnectivityState> preferred = connections.values().stream()
                .filter(connection -> connection.cluster.equals(preferredCluster))
                .map(connection -> connection.state)
                .filter(state -> state != ConnectivityState.TRANSIENT_FAILURE)
                .toList();
        if (preferred.isEmpty() || preferred.contains(ConnectivityState.READY)) {
            return false;
        }
        if (preferredWait == null) {
            preferredWait = helper.getSynchronizationContext()
                    .schedule(
                            this::update,
                            PREFERRED_WAIT_MS,
                            TimeUnit.MILLISECONDS,
                            helper.getScheduledExecutorService());
        }
        return preferredWait.isPending();
    }

    private void fail(Status status) {
        helper.updateBalancingState(
                ConnectivityState.TRANSIENT_FAILURE, new FixedResultPicker(PickResult.withError(status)));
    }

    private SubchannelPicker picker(List<Connection> ready) {
        List<Connection> preferred = ready.stream()
                .filter(connection -> connection.cluster.equals(preferredCluster))
                .toList();
        List<Connection> used = preferred.isEmpty() ? ready : preferred;
        return new WeightedPicker(
                used.stream().map(connection -> connection.subchannel).toList(),
                used.stream().mapToDouble(connection -> connection.weight).toArray());
    }

    /** The known instances are still good. */
    @Override
    public void handleNameResolutionError(Status error) {
        if (connections.isEmpty()) {
            failure = error;
            fail(error);
        }
    }

    @Override
    public void shutdown() {
        if (preferredWait != null) {
            preferredWait.cancel();
        }
        connections.values().forEach(Connection::end);
        connections.clear();
    }
}
