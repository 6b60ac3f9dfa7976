// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import com.google.common.net.HostAndPort;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.stub.ServerCalls;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.server.admin.api.StaleMarker;
import io.roster.server.protocol.nacos.model.ClientMover;
import io.roster.server.push.Fanouts;
import io.roster.server.security.principal.Permission;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.grpc.GrpcServiceBuilder;
import io.roster.server.transport.grpc.OutboundMarshaller;
import io.roster.server.transport.grpc.ProtectedService;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The gRPC services that Nacos 2.x and 3.x clients call. Thread: any. */
public final class NacosServices {

    private final SessionParts parts;
    private final SharedSessionState shared;
    private final Fanouts fanouts;
    private final RequestDispatcher dispatcher;
    private final int maxMessageBytes;

    /** @param maxMessageBytes a longer message is refused */
    public NacosServices(SessionParts parts, Fanouts fanouts, RequestHandlers handlers, int maxMessageBytes) {
        this.parts = parts;
        this.fanouts = fanouts;
        this.maxMessageBytes = maxMessageBytes;
        this.shared = SharedSessionState.open(parts, fanouts);
        this.dispatcher = new RequestDispatcher(
                parts.registry(),
                parts.access(),
                parts.clients().usages(),
                shared.serverChecks(),
                handlers,
                maxMessageBytes);
    }

    /** The services to add to a server. */
    public List<ProtectedService> definitions() {

        var request = OutboundMarshaller.of(RequestGrpc.getRequestMethod(), new PayloadMarshaller(maxMessageBytes));
        var stream = OutboundMarshaller.of(
                BiRequestStreamGrpc.getRequestBiStreamMethod(),
                new PayloadMarshaller(PartialMessageBudget.PUBLIC_BYTES));
        ServerServiceDefinition requests = new GrpcServiceBuilder(RequestGrpc.getServiceDescriptor())
                .add(request, this::startRequest)
                .build();
        ServerServiceDefinition streams = new GrpcServiceBuilder(BiRequestStreamGrpc.getServiceDescriptor())
                .add(stream, (call, headers) -> new SetupStream(parts, shared, fanouts.here(), call).open())
                .build();
        return List.of(
                new ProtectedService(requests, Permission.PER_REQUEST),
                new ProtectedService(streams, Permission.PER_REQUEST));
    }

    private ServerCall.Listener<InboundPayload> startRequest(
            ServerCall<InboundPayload, Object> call, Metadata headers) {
        StaleMarker<InboundPayload, Object> marked = new StaleMarker<>(call);
        return ServerCalls.<InboundPayload, Object>asyncUnaryCall(
                        (payload, response) -> dispatcher.dispatch(marked, payload, response))
                .startCall(marked, headers);
    }

    /**
     * The filter that the gRPC server needs for these services: it assigns the calls of one connection to one client.
     */
    public ServerTransportFilter connections() {
        return new NacosConnection.Filter();
    }

    /** This server stops: asks every client to connect to another server, one after the other within a time. */
    public void reset(long withinMs) {
        shared.serverChecks().onStopping();
        shared.keepAlives().values().forEach(sessions -> sessions.reset(withinMs));
    }

    /** The port is about to close: asks the remaining clients to leave at once. */
    public void drain() {
        shared.keepAlives().values().forEach(SessionKeepAlive::drain);
    }

    public boolean hasJavaClients() {
        return shared.keepAlives().values().stream().anyMatch(SessionKeepAlive::hasJavaClients);
    }

    /** Asks all clients to connect to another server. This one goes on checking those that stay. */
    public void dismiss() {
        shared.keepAlives().values().forEach(SessionKeepAlive::dismiss);
    }

    /** See {@link ClientMover#move}. */
    public void move(Set<String> clients, @Nullable HostAndPort server) {
        shared.keepAlives().values().forEach(sessions -> sessions.move(clients, server));
    }
}
