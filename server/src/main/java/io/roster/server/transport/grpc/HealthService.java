// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import com.google.common.collect.Maps;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.roster.proto.health.HealthCheckRequest;
import io.roster.proto.health.HealthCheckResponse;
import io.roster.proto.health.HealthCheckResponse.ServingStatus;
import io.roster.proto.health.HealthGrpc;
import io.roster.proto.health.HealthListRequest;
import io.roster.proto.health.HealthListResponse;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The standard health service of gRPC ({@code grpc.health.v1}). All services of the server have the same status. The
 * library's own implementation does not end open watches when the server stops, and it has no List. Thread: any.
 */
final class HealthService extends HealthGrpc.HealthImplBase {

    /** Clients need one watch for each service that they use. The number of connections is limited elsewhere. */
    static final int MAX_WATCHES_PER_CONNECTION = 16;

    private static final Status STOPPING = Status.UNAVAILABLE.withDescription("the server is stopping");

    private static final Context.Key<SocketAddress> PEER = Context.key("roster-health-peer");

    private final Set<String> services = new HashSet<>(Set.of(""));
    private final BooleanSupplier isServing;

    /** The open watches by the address of their connection. Guarded by this object's lock. */
    private final Map<SocketAddress, List<Watch>> watches = new HashMap<>();

    private volatile boolean isStopped;

    /**
     * @param services the full names of the services; the empty name, which stands for the whole server, is added
     * @param isServing whether the server can handle calls; called on event loops, must not block
     */
    HealthService(List<String> services, BooleanSupplier isServing) {
        this.services.addAll(services);
        this.isServing = isServing;
    }

    /** The service with its three methods. */
    ServerServiceDefinition definition() {
        return ServerInterceptors.intercept(this, new PeerInterceptor());
    }

    /** Makes the address of the connection available to {@link #watch}. */
    private static final class PeerInterceptor implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            Attributes connection = call.getAttributes();
            return Contexts.interceptCall(
                    Context.current().withValue(PEER, connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                    call,
                    headers,
                    next);
        }
    }

    private ServingStatus status() {
        return !isStopped && isServing.getAsBoolean() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    }

    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> call) {
        if (services.contains(request.getService())) {
            call.onNext(response(status()));
            call.onCompleted();
        } else {
            call.onError(Status.NOT_FOUND
                    .withDescription("service: unknown (expected: a service of this server, or empty)")
                    .asRuntimeException());
        }
    }

    @Override
    public void list(HealthListRequest request, StreamObserver<HealthListResponse> call) {
        HealthCheckResponse status = response(status());
        call.onNext(HealthListResponse.newBuilder()
                .putAllStatuses(Maps.toMap(services, name -> status))
                .build());
        call.onCompleted();
    }

    @Override
    public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> call) {
        Watch watch = new Watch(
                (ServerCallStreamObserver<HealthCheckResponse>) call, services.contains(request.getService()));
        SocketAddress peer = PEER.get();
        watch.call.setOnReadyHandler(() -> watch.update(status()));
        watch.call.setOnCancelHandler(() -> remove(peer, watch));
        if (!add(peer, watch)) {
            watch.end(Status.RESOURCE_EXHAUSTED.withDescription("health watches on this connection: limit of "
                    + MAX_WATCHES_PER_CONNECTION + " reached (reuse one, or open another connection)"));
            return;
        }
        watch.update(status());
        if (isStopped) {
            watch.end(STOPPING);
        }
    }

    /** Adds a watch; returns false if its connection has too many. */
    private synchronized boolean add(@Nullable SocketAddress peer, Watch watch) {
        List<Watch> ofPeer = watches.computeIfAbsent(peer, unused -> new ArrayList<>());
        if (ofPeer.size() >= MAX_WATCHES_PER_CONNECTION) {
            return false;
        }
        ofPeer.add(watch);
        return true;
    }

    private synchronized void remove(@Nullable SocketAddress peer, Watch watch) {
        List<Watch> ofPeer = watches.get(peer);
        if (ofPeer != null && ofPeer.remove(watch) && ofPeer.isEmpty()) {
            watches.remove(peer);
        }
    }

    private synchronized List<Watch> openWatches() {
        return watches.values().stream().flatMap(List::stream).toList();
    }

    /** Sends the present status to the watches that have another one. Must be called periodically. */
    void refresh() {
        ServingStatus status = status();
        openWatches().forEach(watch -> watch.update(status));
    }

    /** Reports that the server does not serve any more, and ends all watches. Calling it again has no effect. */
    void stop() {
        isStopped = true;
        for (Watch watch : openWatches()) {
            watch.update(ServingStatus.NOT_SERVING);
            watch.end(STOPPING);
        }
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }

    /** A client that receives the status at each change. One that does not read gets only the latest. Thread: any. */
    private static final class Watch {

        private final ServerCallStreamObserver<HealthCheckResponse> call;
        private final boolean isKnown;
        private @Nullable ServingStatus sent;
        private boolean hasEnded;

        Watch(ServerCallStreamObserver<HealthCheckResponse> call, boolean isKnown) {
            this.call = call;
            this.isKnown = isKnown;
        }

        synchronized void update(ServingStatus present) {
            ServingStatus status = isKnown ? present : ServingStatus.SERVICE_UNKNOWN;
            if (status != sent && !hasEnded && call.isReady()) {
                sent = status;
                call.onNext(response(status));
            }
        }

        synchronized void end(Status reason) {
            if (!hasEnded && !call.isCancelled()) {
                hasEnded = true;
                call.onError(reason.asRuntimeException());
            }
        }
    }
}
