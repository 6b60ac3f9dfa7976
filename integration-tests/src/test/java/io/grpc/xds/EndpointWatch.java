// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.grpc.xds;

import io.grpc.MetricRecorder;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.internal.ObjectPool;
import io.grpc.xds.client.XdsClient;
import io.grpc.xds.client.XdsInitializationException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Shows the endpoints that grpc-java's xDS client accepts. Only this package can read them. */
public final class EndpointWatch implements AutoCloseable {

    private final ObjectPool<XdsClient> pool;
    private final XdsClient client;

    /** Passes on the IP addresses of the healthy endpoints of a service after each change. */
    public EndpointWatch(List<Integer> ports, String service, Consumer<List<String>> lists)
            throws XdsInitializationException {
        List<Map<String, Object>> servers = ports.stream()
                .map(port -> Map.<String, Object>of(
                        "server_uri", "127.0.0.1:" + port,
                        "channel_creds", List.of(Map.of("type", "insecure")),
                        "server_features", List.of("xds_v3")))
                .toList();
        pool = new SharedXdsClientPoolProvider()
                .getOrCreate(
                        service,
                        new GrpcBootstrapperImpl()
                                .bootstrap(Map.of("node", Map.of("id", "fleet"), "xds_servers", servers)),
                        new MetricRecorder() {});
        client = pool.getObject();
        client.watchXdsResource(
                XdsEndpointResource.getInstance(),
                service,
                new XdsClient.ResourceWatcher<>() {

                    private boolean hasList;

                    @Override
                    public void onResourceChanged(StatusOr<XdsEndpointResource.EdsUpdate> update) {
                        hasList |= update.hasValue();
                        if (hasList) {
                            lists.accept(update.hasValue() ? healthy(update.getValue()) : List.of());
                        }
                    }

                    /** The client keeps its endpoints. */
                    @Override
                    public void onAmbientError(Status error) {}
                },
                Runnable::run);
    }

    private static List<String> healthy(XdsEndpointResource.EdsUpdate update) {
        return update.localityLbEndpointsMap.values().stream()
                .flatMap(locality -> locality.endpointCollection().endpoints().stream())
                .filter(Endpoints.LbEndpoint::isHealthy)
                .map(endpoint ->
                        ((InetSocketAddress) endpoint.eag().getAddresses().get(0)).getHostString())
                .toList();
    }

    @Override
    public void close() {
        var unused = pool.returnObject(client);
    }
}
