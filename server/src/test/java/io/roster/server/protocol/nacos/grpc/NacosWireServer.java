// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import com.google.common.net.HostAndPort;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ServerTransportFilter;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.server.NacosFeature;
import io.roster.server.client.ClientManager;
import io.roster.server.client.EarlierState;
import io.roster.server.core.model.Limits;
import io.roster.server.core.state.Registry;
import io.roster.server.fixture.GrpcCleanup;
import io.roster.server.fixture.TestNode;
import io.roster.server.loop.ManualLoops;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.transport.grpc.AuthInterceptors;
import io.roster.server.transport.grpc.ConnectRateLimiter;
import io.roster.server.transport.grpc.StreamLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The Nacos gRPC services on an in-process server, with a clock that the test controls. Each client has a connection of its
 * own.
 */
final class NacosWireServer implements AutoCloseable {

    final TestNode node;
    final ManualLoops loops;
    final Registry registry;
    final ClientManager clients;
    private final NacosServices services;
    private final String name = InProcessServerBuilder.generateName();
    private final GrpcCleanup cleanup = new GrpcCleanup();
    private final List<Client> connected = new ArrayList<>();
    private int nextPort = 40_000;

    NacosWireServer() {
        this(Limits.DEFAULT, 0, AccessControl.off());
    }

    /** A server that has just started, with a startup grace. */
    NacosWireServer(long startupGraceMs) {
        this(Limits.DEFAULT, startupGraceMs, AccessControl.off());
    }

    /** A server that has just started with what it knows of the time before. */
    NacosWireServer(long startupGraceMs, EarlierState earlier) {
        this(new TestNode(2, Limits.DEFAULT, startupGraceMs, TestNode.EPOCH, node -> {}, earlier), AccessControl.off());
    }

    NacosWireServer(Limits limits) {
        this(limits, 0, AccessControl.off());
    }

    /** A server with authentication. */
    NacosWireServer(AccessControl access) {
        this(Limits.DEFAULT, 0, access);
    }

    private NacosWireServer(Limits limits, long startupGraceMs, AccessControl access) {
        this(new TestNode(2, limits, startupGraceMs), access);
    }

    NacosWireServer(TestNode started, AccessControl access) {
        node = started;
        loops = node.loops();
        registry = node.registry();
        clients = node.clients();
        StreamLimits streams =
                new StreamLimits(100, 1_000, new ConnectRateLimiter(1_000_000, System::nanoTime), Integer.MAX_VALUE);
        services = new NacosFeature(
                        node.node(), node.parts(access, streams), new InstanceKinds(node.registry(), true, false))
                .grpc(4 << 20);
        InProcessServerBuilder builder = InProcessServerBuilder.forName(name)
                .directExecutor()
                .maxInboundMessageSize(64 << 20)
                .addTransportFilter(new ClientAddresses())
                .addTransportFilter(services.connections());
        services.definitions().forEach(service -> builder.addService(AuthInterceptors.before(service, access)));
        try {
            cleanup.register(builder.build().start());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Gives each connection an address of its own, as TCP does. */
    private final class ClientAddresses extends ServerTransportFilter {
        @Override
        public Attributes transportReady(Attributes transport) {
            return transport.toBuilder()
                    .set(
                            Grpc.TRANSPORT_ATTR_REMOTE_ADDR,
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), nextPort++))
                    .build();
        }
    }

    @Override
    public void close() {
        connected.forEach(Client::disconnect);
        cleanup.close();
    }

    /** Sets the port from which the next client connects; it is a part of the id of the client. */
    void nextPort(int port) {
        nextPort = port;
    }

    /** Asks every client to connect to another server. */
    void reset() {
        services.reset(0);
        loops.settle();
    }

    /** The time for leaving is over, and the port is about to close. */
    void drain() {
        services.drain();
        loops.settle();
    }

    /** Asks every client to connect to a certain server or, with null, to any other one. */
    void moveTo(@Nullable String address) {
        Set<String> ids = clients.after("").stream().map(each -> each.id()).collect(Collectors.toSet());
        services.move(ids, address == null ? null : HostAndPort.fromString(address));
        loops.settle();
    }

    boolean hasJavaClients() {
        return services.hasJavaClients();
    }

    /** A connection that is not set up. */
    Client connect() {
        Client client = new Client();
        loops.settle();
        return client;
    }

    /** A connection of a Java client that is set up; the answer to that was read. */
    Client client() {
        return client("Nacos-Java-Client:v3.2.1");
    }

    /** The same for a client with another name and version. */
    Client client(String version) {
        Client client = connect();
        client.send("ConnectionSetupRequest", "{\"clientVersion\":\"" + version + "\",\"abilityTable\":{}}");
        client.received();
        return client;
    }

    /** One connection, seen from its client. */
    final class Client {

        private final ManagedChannel channel = cleanup.register(InProcessChannelBuilder.forName(name)
                .directExecutor()
                .maxInboundMessageSize(64 << 20)
                .build());

        final SetupCall stream = new SetupCall(channel);

        private Client() {
            connected.add(this);
        }

        /** Sends a message on the stream. */
        void send(String type, String json) {
            stream.send(NacosPayloads.of(type, json));
            loops.settle();
        }

        /**
         * Stops reading. The client still takes one message that it has requested before, so the test sends that one here; it
         * is dropped.
         */
        void stopReading(Runnable send) {
            stream.stopReading();
            send.run();
            loops.settle();
            if (received().size() != 1) {
                throw new AssertionError("the client did not receive the one message that it had requested");
            }
        }

        /** Reads again. */
        void resumeReading() {
            stream.resumeReading();
            loops.settle();
        }

        /** What was received on the stream since the last call, each as {@code type json}. */
        List<String> received() {
            return stream.received();
        }

        /** Lets the delay of a new subscription's first push pass, and returns the same as {@link #received}. */
        List<String> receivedAfterDelay() {
            loops.advance(500);
            return received();
        }

        /** Sends a request and returns the response as {@code type json}. */
        String ask(String type, String json) {
            return ask(NacosPayloads.of(type, json));
        }

        /** The same with a token. */
        String ask(ApiToken token, String type, String json) {
            return ask(NacosPayloads.of(token, type, json));
        }

        String ask(Payload request) {
            Future<Payload> response = start(request);
            if (!response.isDone()) {
                throw new AssertionError(NacosPayloads.text(request) + " was not answered");
            }
            return answer(response);
        }

        /** Sends a request that the server may answer later. */
        Future<Payload> start(Payload request) {
            Future<Payload> response = ClientCalls.futureUnaryCall(
                    channel.newCall(RequestGrpc.getRequestMethod(), CallOptions.DEFAULT), request);
            loops.settle();
            return response;
        }

        /** The answer to a request as {@code type json}. */
        String answer(Future<Payload> response) {
            try {
                return NacosPayloads.text(response.get());
            } catch (ExecutionException | InterruptedException failure) {
                throw new AssertionError(failure);
            }
        }

        String register(String service, String ip) {
            return ask(
                    "InstanceRequest",
                    "{'serviceName':'%s','type':'registerInstance','instance':{'ip':'%s','port':80}}"
                            .formatted(service, ip)
                            .replace('\'', '"'));
        }

        String subscribe(String service, String clusters) {
            return ask(
                    "SubscribeServiceRequest",
                    "{'serviceName':'%s','subscribe':true,'clusters':'%s'}"
                            .formatted(service, clusters)
                            .replace('\'', '"'));
        }

        /** Closes the connection; the server has not noticed it yet. */
        void vanish() {
            channel.shutdownNow();
        }

        void disconnect() {
            channel.shutdownNow();
            loops.settle();
        }
    }
}
