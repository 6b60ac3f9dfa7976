// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos;

import com.google.common.net.HostAndPort;
import io.grpc.ServerTransportFilter;
import io.roster.server.protocol.Protocol;
import io.roster.server.protocol.nacos.grpc.NacosServices;
import io.roster.server.protocol.nacos.http.NacosHttpApi;
import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.transport.http.Router;
import java.util.List;
import java.util.Set;

/** What Nacos clients use: gRPC, HTTP and UDP. Thread: any. */
public record NacosProtocol(NacosServices grpc, NacosHttpApi http) implements Protocol {

    @Override
    public List<ProtectedService> definitions() {
        return grpc.definitions();
    }

    @Override
    public List<ServerTransportFilter> connectionFilters() {
        return List.of(grpc.connections());
    }

    @Override
    public void addHealthRoutes(Router router) {
        http.addHealthRoutes(router);
    }

    @Override
    public void addRoutes(Router router) {
        http.addRoutes(router);
    }

    @Override
    public void redirect(String clientId, HostAndPort server) {
        grpc.move(Set.of(clientId), server);
    }

    @Override
    public void sendAway(long withinMs) {
        grpc.reset(withinMs);
    }

    @Override
    public boolean awaitsLeavingClients() {
        return grpc.hasJavaClients();
    }

    @Override
    public void dismiss() {
        grpc.dismiss();
    }

    @Override
    public void beforeDrain() {
        grpc.drain();
    }

    @Override
    public void close() {
        http.close();
    }
}
