// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Servers;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.protocol.roster.call.NativeDecoder;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.protocol.roster.call.RosterContext;
import io.roster.server.protocol.roster.call.UnaryMethods;
import io.roster.server.protocol.roster.config.ConfigMethods;
import io.roster.server.protocol.roster.config.ConfigWatchers;
import io.roster.server.protocol.roster.operator.OperatorMethods;
import io.roster.server.protocol.roster.registry.ConnectStream;
import io.roster.server.protocol.roster.registry.InboundMarshaller;
import io.roster.server.protocol.roster.registry.RegistryCalls;
import io.roster.server.protocol.roster.registry.WatchStream;
import io.roster.server.security.Permission;
import io.roster.server.transport.grpc.GrpcServiceBuilder;
import io.roster.server.transport.grpc.OutboundMarshaller;
import io.roster.server.transport.grpc.ProtectedService;
import io.roster.server.transport.grpc.StreamLimits;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC services of Roster's native protocol. They use marshallers of their own, so that a list is encoded once for
 * all subscribers, and a malformed message is refused without ending its stream. Thread: any.
 */
public final class NativeServices {

    private static final Logger log = LoggerFactory.getLogger(NativeServices.class);

    private final RosterContext context;
    private final RegistryCalls calls;
    private final int maxMessageBytes;
    private final ConfigWatchers configWatchers;

    private static final long STEP_MS = 50;

    /** The addresses that were sent to the clients; confined to the loop of {@link #announceServers}. */
    private final Set<String> announced = new HashSet<>();

    /**
     * @param limits the limits of all gRPC streams
     * @param maxGracePeriodMs the longest grace period that a client gets
     * @param maxMessageBytes a longer message on a stream is refused
     */
    public NativeServices(ProtocolContext shared, StreamLimits limits, long maxGracePeriodMs, int maxMessageBytes) {
        this.context = new RosterContext(
                shared,
                new OpenStreams(),
                limits,
                new NativeDecoder(shared.registry().limits()),
                maxGracePeriodMs);
        this.calls = new RegistryCalls(context);
        this.maxMessageBytes = maxMessageBytes;
        shared.access().onChange(context.streams()::reauthorize);
        this.configWatchers = new ConfigWatchers(shared.operator().configs());
        shared.operator().configs().listen(configWatchers);
        shared.operator().configs().clients().add(configWatchers);
    }

    /** The services to add to a server. */
    public List<ProtectedService> definitions() {
        CallerContext callers = new CallerContext(context.shared().access());
        ServerServiceDefinition operator = new OperatorMethods(context.shared())
                .definition(context.shared().operator(), context.shared().registry(), context.decoder());
        ConfigMethods configs = new ConfigMethods(context, configWatchers);
        AuthCalls auth = new AuthCalls(context.shared().access());
        return List.of(
                new ProtectedService(registryService(), Permission.READ_ANY),
                new ProtectedService(operator, Permission.OPERATE_ANY),
                new ProtectedService(configs.definition(), Permission.READ_ANY),
                new ProtectedService(ServerInterceptors.intercept(auth, callers), Permission.NONE));
    }

    /** Asks every stream to end. */
    public void goAway(GoAway reason) {
        context.streams().goAway(reason);
    }

    /** Sends all clients the servers of the cluster if another one has connected. Called on one loop. */
    public void announceServers() {
        List<String> servers = context.servers();
        if (servers.size() > 1 && !announced.containsAll(servers)) {
            context.streams()
                    .announce(Servers.newBuilder().addAllServers(servers).build());
        }
        // Those that are missing now may return, and the clients keep them.
        announced.addAll(servers);
    }

    /** Asks some clients to connect to another server of the cluster. Their streams end when they have done so. */
    public void moveClients(int count) {
        int asked = context.streams()
                .askToLeave(
                        GoAway.newBuilder()
                                .setReason(GoAway.Reason.REASON_BALANCE)
                                .setMessage("other servers of the cluster have fewer clients")
                                .build(),
                        count);
        if (asked > 0) {
            log.info("asked {} clients to connect to other servers of the cluster, which have fewer", asked);
        }
    }

    /** Asks all clients to connect to another server of the cluster, one after the other within a time. Waits until it is over. */
    public void sendAway(long withinMs) throws InterruptedException {
        GoAway reason = GoAway.newBuilder()
                .setReason(GoAway.Reason.REASON_SHUTDOWN)
                .setMessage("the server is stopping")
                .build();
        long steps = Math.max(1, withinMs / STEP_MS);
        int each = (int) Math.ceil((double) context.streams().count() / steps);
        while (context.streams().askToLeave(reason, each) > 0) {
            TimeUnit.MILLISECONDS.sleep(STEP_MS);
        }
    }

    private ServerServiceDefinition registryService() {
        OutboundMarshaller messages = new OutboundMarshaller(ServerMessage.getDefaultInstance());
        GrpcServiceBuilder service = new GrpcServiceBuilder(RegistryGrpc.getServiceDescriptor());
        service.add(
                RegistryGrpc.getConnectMethod().toBuilder(new InboundMarshaller(maxMessageBytes), messages)
                        .build(),
                (call, headers) -> new ConnectStream(context, call).open());
        service.add(
                RegistryGrpc.getWatchMethod().toBuilder(
                                RegistryGrpc.getWatchMethod().getRequestMarshaller(), messages)
                        .build(),
                (call, headers) -> new WatchStream(context, call).open());
        UnaryMethods methods = new UnaryMethods(context.shared());
        methods.add(service, encoded(RegistryGrpc.getRegisterInstanceMethod()), calls::registerInstance);
        methods.add(service, encoded(RegistryGrpc.getDeregisterInstanceMethod()), calls::deregisterInstance);
        methods.add(service, encoded(RegistryGrpc.getHeartbeatMethod()), calls::heartbeat);
        methods.add(service, encoded(RegistryGrpc.getGetServiceMethod()), calls::getService);
        methods.add(service, encoded(RegistryGrpc.getListServicesMethod()), calls::listServices);
        methods.add(service, encoded(RegistryGrpc.getListInstancesMethod()), calls::listInstances);
        return service.build();
    }

    /** The same method with responses that may be encoded already. */
    private static <Q> MethodDescriptor<Q, Object> encoded(MethodDescriptor<Q, ? extends Message> generated) {
        return generated.toBuilder(generated.getRequestMarshaller(), new OutboundMarshaller(prototype(generated)))
                .build();
    }

    private static Message prototype(MethodDescriptor<?, ? extends Message> generated) {
        MethodDescriptor.Marshaller<? extends Message> marshaller = generated.getResponseMarshaller();
        return Objects.requireNonNull(
                ((MethodDescriptor.PrototypeMarshaller<? extends Message>) marshaller).getMessagePrototype());
    }
}
