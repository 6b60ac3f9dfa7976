// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import com.google.protobuf.Any;
import io.roster.proto.xds.AggregatedConfigSource;
import io.roster.proto.xds.ApiListener;
import io.roster.proto.xds.ApiVersion;
import io.roster.proto.xds.Cluster;
import io.roster.proto.xds.ConfigSource;
import io.roster.proto.xds.HttpConnectionManager;
import io.roster.proto.xds.HttpFilter;
import io.roster.proto.xds.Listener;
import io.roster.proto.xds.Rds;
import io.roster.proto.xds.Route;
import io.roster.proto.xds.RouteAction;
import io.roster.proto.xds.RouteConfiguration;
import io.roster.proto.xds.RouteMatch;
import io.roster.proto.xds.Router;
import io.roster.proto.xds.VirtualHost;
import io.roster.server.outcome.RegistryException;
import java.util.Collection;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The types of resources. A client asks for one after the other: the listener names the routes, these name the cluster, and the
 * cluster the endpoints. The first three only depend on the name of the service.
 */
enum DiscoveryType {
    LISTENER("envoy.config.listener.v3.Listener"),
    ROUTES("envoy.config.route.v3.RouteConfiguration"),
    CLUSTER("envoy.config.cluster.v3.Cluster"),
    ENDPOINTS("envoy.config.endpoint.v3.ClusterLoadAssignment");

    private static final String PREFIX = "type.googleapis.com/";

    /** The same stream. */
    private static final ConfigSource HERE = ConfigSource.newBuilder()
            .setAds(AggregatedConfigSource.getDefaultInstance())
            .setResourceApiVersion(ApiVersion.V3)
            .build();

    private final String url;

    DiscoveryType(String messageType) {
        this.url = PREFIX + messageType;
    }

    /** The URL by which requests name the type. */
    String url() {
        return url;
    }

    /** Rejects a request for all resources: the name {@code *}, or a first one for listeners or clusters without names. */
    void rejectWildcard(Collection<String> names, boolean isFirst) {
        if (names.contains("*") || (isFirst && names.isEmpty() && (this == LISTENER || this == CLUSTER))) {
            throw RegistryException.of(
                    RegistryException.Code.UNIMPLEMENTED,
                    "a request for all resources of the type " + url
                            + " (expected: their names; in Envoy, static clusters of the type EDS)");
        }
    }

    /** The type with a URL; null if this server has no such resources. */
    static @Nullable DiscoveryType of(String url) {
        return Stream.of(values())
                .filter(type -> type.url.equals(url))
                .findAny()
                .orElse(null);
    }

    /**
     * The resource for a service. Not for {@link #ENDPOINTS}.
     *
     * @param name the name by which the client asks for it
     * @param service the name by which the next resource is found; see {@link ResourceNames#of}
     */
    Any resource(String name, String service) {
        return switch (this) {
            case LISTENER -> Any.pack(listener(name, service));
            case ROUTES -> Any.pack(routes(name, service));
            case CLUSTER ->
                Any.pack(Cluster.newBuilder()
                        .setName(name)
                        .setType(Cluster.DiscoveryType.EDS)
                        .setEdsClusterConfig(Cluster.EdsClusterConfig.newBuilder()
                                .setEdsConfig(HERE)
                                .setServiceName(service))
                        .build());
            case ENDPOINTS -> throw new IllegalArgumentException("endpoints change with the service");
        };
    }

    private static Listener listener(String name, String service) {
        HttpConnectionManager manager = HttpConnectionManager.newBuilder()
                .setStatPrefix(service)
                .setRds(Rds.newBuilder().setConfigSource(HERE).setRouteConfigName(service))
                .addHttpFilters(HttpFilter.newBuilder()
                        .setName("envoy.filters.http.router")
                        .setTypedConfig(Any.pack(Router.getDefaultInstance())))
                .build();
        return Listener.newBuilder()
                .setName(name)
                .setApiListener(ApiListener.newBuilder().setApiListener(Any.pack(manager)))
                .build();
    }

    private static RouteConfiguration routes(String name, String service) {
        return RouteConfiguration.newBuilder()
                .setName(name)
                .addVirtualHosts(VirtualHost.newBuilder()
                        .setName(name)
                        .addDomains("*")
                        .addRoutes(Route.newBuilder()
                                .setMatch(RouteMatch.newBuilder().setPrefix(""))
                                .setRoute(RouteAction.newBuilder().setCluster(service))))
                .build();
    }
}
