// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import com.google.protobuf.ByteString;
import com.google.protobuf.UInt32Value;
import io.roster.proto.xds.Address;
import io.roster.proto.xds.ClusterLoadAssignment;
import io.roster.proto.xds.Endpoint;
import io.roster.proto.xds.HealthStatus;
import io.roster.proto.xds.LbEndpoint;
import io.roster.proto.xds.Locality;
import io.roster.proto.xds.LocalityLbEndpoints;
import io.roster.proto.xds.SocketAddress;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TrafficShare;
import io.roster.server.core.model.View;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import io.roster.server.transport.grpc.EncodedMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Makes the endpoints of a service from its instances. gRPC distributes calls by the weights of localities and ignores those of
 * endpoints. So all instances of one zone with the same weight form a locality, whose weight is the sum of theirs.
 */
final class EndpointList {

    private static final String REGION = "region";
    private static final String ZONE = "zone";

    private static final int LARGEST_WEIGHT = 1_000_000;

    /**
     * Marking an endpoint as unhealthy is not enough. Envoy ignores the mark if most endpoints have it, and gRPC gives its
     * share to the rest of its locality.
     */
    private static final View VIEW = View.of(List.of(), true);

    private EndpointList() {}

    /**
     * The field {@code endpoints} of a ClusterLoadAssignment.
     * All count as healthy, so that only the protection threshold decides about unhealthy ones.
     *
     * @param snapshot the list for a consumer with the dialect of xDS
     */
    static EncodedMessage of(ServiceSnapshot snapshot, EndpointPort port) {
        List<Instance> instances = Lists.transform(snapshot.select(VIEW).instances(), port::applyTo);
        // grpc-java reads the weight of a locality as a signed number.
        int scale = Math.min(LARGEST_WEIGHT, Integer.MAX_VALUE / Math.max(1, instances.size()));
        Map<Place, List<TrafficShare>> localities = new LinkedHashMap<>();
        for (TrafficShare share : TrafficShare.of(instances, scale)) {
            localities
                    .computeIfAbsent(Place.of(share.instance()), first -> new ArrayList<>(1))
                    .add(share);
        }
        return EncodedMessage.ofPieces(Iterables.transform(List.copyOf(localities.values()), EndpointList::encode));
    }

    /** The endpoints of one locality. */
    private static byte[] encode(List<TrafficShare> shares) {
        LocalityLbEndpoints.Builder endpoints = LocalityLbEndpoints.newBuilder()
                .setLocality(Place.of(shares.get(0).instance()).locality());
        int weight = 0;
        for (TrafficShare share : shares) {
            endpoints.addLbEndpoints(endpoint(share));
            weight += share.weight();
        }
        return ClusterLoadAssignment.newBuilder()
                .addEndpoints(endpoints.setLoadBalancingWeight(UInt32Value.of(weight)))
                .build()
                .toByteArray();
    }

    /** What the instances of a locality have in common. */
    private record Place(String region, String zone, double weight) {

        static Place of(Instance instance) {
            return new Place(
                    asSent(instance.metadata().getOrDefault(REGION, "")),
                    asSent(instance.metadata().getOrDefault(ZONE, instance.key().cluster())),
                    instance.weight());
        }

        /** Strings with unpaired surrogates may differ only until they are encoded. */
        private static String asSent(String text) {
            return Text.isValue(text) ? text : ByteString.copyFromUtf8(text).toStringUtf8();
        }

        Locality locality() {
            return Locality.newBuilder()
                    .setRegion(region)
                    .setZone(zone)
                    .setSubZone(weight == 1 ? "" : "weight " + weight)
                    .build();
        }
    }

    private static LbEndpoint endpoint(TrafficShare share) {
        InstanceKey key = share.instance().key();
        SocketAddress.Builder address = SocketAddress.newBuilder()
                .setAddress(InetAddresses.toAddrString(Objects.requireNonNull(Host.address(key.ip()))))
                .setPortValue(key.port());
        return LbEndpoint.newBuilder()
                .setEndpoint(
                        Endpoint.newBuilder().setAddress(Address.newBuilder().setSocketAddress(address)))
                .setHealthStatus(HealthStatus.HEALTHY)
                .setLoadBalancingWeight(UInt32Value.of(share.weight()))
                .build();
    }
}
