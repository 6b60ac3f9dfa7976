// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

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
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.text.Host;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Makes the endpoints of a service from its instances. gRPC distributes calls by the weights of localities and ignores those of
 * endpoints. So all instances of one zone with the same weight form a locality, whose weight is the sum of theirs.
 */
final class EndpointList {

    private static final String REGION = "region";
    private static final String ZONE = "zone";

    /** Weights are whole numbers here: hundredths, or less if their sum would be too large. */
    private static final double PARTS_OF_WEIGHT = 100;

    private static final double MAX_SUM = 4_000_000_000d;

    private EndpointList() {}

    /** The instances that become one locality. */
    private record Place(String region, String zone, double weight) {

        static Place of(Instance instance) {
            return new Place(
                    instance.metadata().getOrDefault(REGION, ""),
                    instance.metadata().getOrDefault(ZONE, instance.key().cluster()),
                    instance.weight());
        }
    }

    /** The endpoints of a service. Instances with host names are left out: xDS has only IP addresses here. */
    static ClusterLoadAssignment of(ServiceSnapshot snapshot) {
        SelectedInstances all = snapshot.select(View.ALL, ListConsumer.Dialect.XDS);
        Map<Place, LocalityLbEndpoints.Builder> places = new LinkedHashMap<>();
        Collection<Instance> instances = oneForEachAddress(all.instances());
        double sum = instances.stream().mapToDouble(Instance::weight).sum();
        double parts = Math.min(PARTS_OF_WEIGHT, MAX_SUM / Math.max(1, sum));
        for (Instance instance : instances) {

            places.computeIfAbsent(Place.of(instance), EndpointList::locality)
                    .addLbEndpoints(LbEndpoint.newBuilder()
                            .setEndpoint(Endpoint.newBuilder()
                                    .setAddress(Address.newBuilder()
                                            .setSocketAddress(SocketAddress.newBuilder()
                                                    .setAddress(Host.bare(
                                                            instance.key().ip()))
                                                    .setPortValue(instance.key().port()))))
                            .setHealthStatus(instance.isHealthy() ? HealthStatus.HEALTHY : HealthStatus.UNHEALTHY)
                            .setLoadBalancingWeight(weight(instance.weight() * parts)));
        }
        ClusterLoadAssignment.Builder assignment =
                ClusterLoadAssignment.newBuilder().setClusterName(ResourceNames.of(snapshot.service()));
        places.forEach((place, endpoints) -> assignment.addEndpoints(
                endpoints.setLoadBalancingWeight(weight(place.weight() * parts * endpoints.getLbEndpointsCount()))));
        return assignment.build();
    }

    /**
     * An address can be in several clusters, but grpc-go refuses a list that has it twice. It gets the sum of their weights, or
     * of the healthy ones if there are such.
     */
    private static Collection<Instance> oneForEachAddress(List<Instance> listed) {
        Map<InetSocketAddress, Instance> merged = new LinkedHashMap<>();
        for (Instance instance : listed) {
            InetAddress ip = Host.address(instance.key().ip());
            if (ip != null && instance.weight() > 0) {
                merged.merge(new InetSocketAddress(ip, instance.key().port()), instance, EndpointList::merged);
            }
        }
        return merged.values();
    }

    private static Instance merged(Instance first, Instance next) {
        if (first.isHealthy() != next.isHealthy()) {
            return first.isHealthy() ? first : next;
        }
        return first.withWeight(first.weight() + next.weight());
    }

    private static LocalityLbEndpoints.Builder locality(Place place) {
        return LocalityLbEndpoints.newBuilder()
                .setLocality(Locality.newBuilder()
                        .setRegion(place.region())
                        .setZone(place.zone())
                        .setSubZone(place.weight() == 1 ? "" : "weight " + place.weight()));
    }

    private static UInt32Value weight(double parts) {
        return UInt32Value.of((int) Math.max(1, Math.round(parts)));
    }
}
