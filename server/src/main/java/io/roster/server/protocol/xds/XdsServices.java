// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import io.grpc.ServerServiceDefinition;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.server.admin.clients.DiscoveryClients;
import io.roster.server.client.ClientManager;
import io.roster.server.core.model.Budget;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.Protocol;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Permission;
import io.roster.server.transport.grpc.GrpcServiceBuilder;
import io.roster.server.transport.grpc.OutboundMarshaller;
import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.transport.grpc.StreamLimits;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** The gRPC service that xDS clients call. Thread: any. */
public final class XdsServices implements Protocol {

    private final DiscoveryParts parts;

    /** Whether the clients were asked to move during the present fault. Confined to the loop of {@link #balance}. */
    private boolean hasRedirected;

    /**
     * @param listening the memory of what clients listen to
     * @param limits the limits of all gRPC streams
     */
    public XdsServices(
            Registry registry,
            AccessControl access,
            ClientManager clients,
            Fanouts fanouts,
            Budget listening,
            StreamLimits limits,
            DiscoveryClients discoveryClients) {
        parts = new DiscoveryParts(
                registry,
                access,
                clients,
                fanouts,
                listening,
                limits,
                discoveryClients,
                ConcurrentHashMap.newKeySet(),
                new AtomicLong());

        access.onChange(() -> parts.streams().forEach(DiscoveryStream::reauthorize));
    }

    @Override
    public List<ProtectedService> definitions() {
        ServerServiceDefinition service = new GrpcServiceBuilder(AggregatedDiscoveryServiceGrpc.getServiceDescriptor())
                .add(
                        OutboundMarshaller.of(AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod()),
                        (call, headers) -> new FullDiscoveryStream(parts, call).open())
                .add(
                        OutboundMarshaller.of(AggregatedDiscoveryServiceGrpc.getDeltaAggregatedResourcesMethod()),
                        (call, headers) -> new DeltaDiscoveryStream(parts, call).open())
                .build();
        return List.of(new ProtectedService(service, Permission.READ_ANY)
                .forClients(
                        AggregatedDiscoveryServiceGrpc.getStreamAggregatedResourcesMethod(),
                        AggregatedDiscoveryServiceGrpc.getDeltaAggregatedResourcesMethod()));
    }

    /** Ends the streams once when this member can no longer serve them. The clients keep their lists, and reconnect. */
    @Override
    public void balance(int leaving) {
        String reason = parts.clients().situation().redirectReason();
        if (!reason.isEmpty() && !hasRedirected) {
            parts.streams().forEach(stream -> stream.end(reason));
        }
        hasRedirected = !reason.isEmpty();
    }

    @Override
    public void dismiss() {
        parts.streams().forEach(stream -> stream.end("the server was removed from its cluster, or lacks its data"));
    }

    /** Ends all streams: the clients connect to another server. */
    @Override
    public void beforeDrain() {
        parts.streams().forEach(stream -> stream.end("the server is stopping"));
    }
}
