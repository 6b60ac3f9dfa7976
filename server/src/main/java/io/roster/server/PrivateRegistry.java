// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.roster.server.admin.api.ServerState;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.transport.grpc.GrpcEndpoint;
import io.roster.server.transport.grpc.GrpcServices;
import io.roster.server.transport.grpc.RequestLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A registry for the warm-up, which shares only its code with the server. It writes no files and probes no instances. Its
 * one port is on loopback and has no authentication, so it admits only the latest {@link #connect}. Used by one thread.
 */
public final class PrivateRegistry implements AutoCloseable {
    private final Resources resources = new Resources();
    private final ServerBase base;
    final InetSocketAddress address;
    private volatile @Nullable Channel admitted;

    public PrivateRegistry() throws IOException {
        ServerConfig config = ServerConfig.defaults()
                .with(Setting.WARM_START, false)
                .with(Setting.DURABLE, false)
                .with(Setting.DATA_DIR, "unused-" + UUID.randomUUID())
                .with(Setting.BIND, "127.0.0.1")
                .with(Setting.PORT, 0)
                .with(Setting.EVENT_LOOPS, 1)
                .with(Setting.STARTUP_GRACE, 0);
        try {
            base = ServerBase.open(config, resources, ServerGroup.ALONE::log, UnaryOperator.identity());
            ServerData data = ServerData.open(base, ServerGroup.ALONE);
            PortConfigs ports = PortConfigs.of(base);
            GrpcServices services = new Features(
                            base, ServerGroup.ALONE, data, ports, () -> ServerState.READY, () -> 0, true)
                    .onGrpcPort(() -> true, () -> false);
            List<ServerTransportFilter> filters = new ArrayList<>(services.connections());
            filters.add(new OwnConnections());
            GrpcEndpoint grpc = GrpcEndpoint.open(
                    ports.grpc(),
                    base.access(),
                    base.loops(),
                    new RequestLimits(config.count(Setting.MAX_MESSAGE_BYTES), Integer.MAX_VALUE),
                    new GrpcServices(services.all(), filters, services.isServing(), services.gate()));
            resources.add(() -> grpc.close(0));
            address = new InetSocketAddress(ports.grpc().address().getAddress(), grpc.port());
            base.node().start(data.saved().earlier());
            grpc.accept();
        } catch (IOException | RuntimeException failure) {
            resources.close();
            throw failure;
        }
    }

    /** Opens a channel, which the caller must shut down. */
    public ManagedChannel connect() {
        return NettyChannelBuilder.forAddress(address)
                .eventLoopGroup(base.loops().group())
                .channelFactory(() -> admitted = base.loops().newConnection(/* isIpv4= */ true))
                .directExecutor()
                .usePlaintext()
                .build();
    }

    @Override
    public void close() {
        resources.close();
    }

    private final class OwnConnections extends ServerTransportFilter {
        @Override
        public Attributes transportReady(Attributes transport) {
            Channel own = admitted;
            SocketAddress remote = transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            if (own == null || remote == null || !remote.equals(own.localAddress())) {
                throw new IllegalStateException("this port is private");
            }
            return transport;
        }
    }
}
