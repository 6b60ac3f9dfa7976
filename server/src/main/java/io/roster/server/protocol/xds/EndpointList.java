// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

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
     * The endpoints of a service. All count as healthy, so that only the protection threshold decides about unhealthy ones.
     *
     * @param snapshot the list for a consumer with the dialect of xDS
     */
    static ClusterLoadAssignment of(ServiceSnapshot snapshot) {
        List<Instance> instances = snapshot.select(VIEW).instances();
        // grpc-java reads the weight of a locality as a signed number.
        int scale = Math.min(LARGEST_WEIGHT, Integer.MAX_VALUE / Math.max(1, instances.size()));
        // The key is encoded, because strings with unpaired surrogates may differ only before that.
        Map<ByteString, LocalityLbEndpoints.Builder> localities = new LinkedHashMap<>();
        for (TrafficShare share : TrafficShare.of(instances, scale)) {
            Locality locality = locality(share.instance());
            LocalityLbEndpoints.Builder endpoints = localities.computeIfAbsent(
                    locality.toByteString(),
                    first -> LocalityLbEndpoints.newBuilder().setLocality(locality));
            endpoints
                    .addLbEndpoints(endpoint(share))
                    .setLoadBalancingWeight(
                            UInt32Value.of(endpoints.getLoadBalancingWeight().getValue() + share.weight()));
        }
        ClusterLoadAssignment.Builder assignment =
                ClusterLoadAssignment.newBuilder().setClusterName(ResourceNames.of(snapshot.service()));
        localities.values().forEach(assignment::addEndpoints);
        return assignment.build();
    }

    private static Locality locality(Instance instance) {
        return Locality.newBuilder()
                .setRegion(instance.metadata().getOrDefault(REGION, ""))
                .setZone(instance.metadata().getOrDefault(ZONE, instance.key().cluster()))
                .setSubZone(instance.weight() == 1 ? "" : "weight " + instance.weight())
                .build();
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
