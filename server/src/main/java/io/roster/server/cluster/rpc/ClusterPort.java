// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.server.cluster.member.Member;
import io.roster.server.outcome.Futures;
import io.roster.server.security.tls.ServerTls;
import io.roster.server.storage.raft.CommandLog;
import io.roster.server.transport.ConnectionLimit;
import io.roster.server.transport.netty.HeaderTableLimit;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.transport.netty.NewConnections;
import io.roster.server.transport.netty.RejectedCertificates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The port on which a server receives the calls of the other members, and how members recognize each other. Thread: any. */
public final class ClusterPort {

    private static final int MAX_CONNECTIONS = 1_000;

    /** The longest entry of the durable log, and what a call adds to it. */
    private static final int MAX_REQUEST_BYTES = CommandLog.MAX_COMMAND_BYTES + (1 << 20);

    /** Finds members that have vanished without closing their connections. */
    private static final long PING_EVERY_S = 10;

    private final CallerAddresses addresses;
    private final ReleaseCheck releases = new ReleaseCheck();
    private final NettyEventLoops loops;
    private final @Nullable ServerTls tls;
    private final @Nullable SslContext calls;
    private final @Nullable KeyProofs proofs;
    private volatile @Nullable Server server;

    /**
     * @param tls null for plain text
     * @param proofs null if this server does not use its key
     */
    public ClusterPort(Member self, NettyEventLoops loops, @Nullable ServerTls tls, @Nullable KeyProofs proofs)
            throws IOException {
        this.addresses = new CallerAddresses(self);
        this.loops = loops;
        this.tls = tls;
        this.proofs = proofs;
        this.calls = tls == null ? null : ClusterTls.client(tls);
    }

    /** A connection to the port of another member. */
    public GrpcTransport connect(Member member) {
        GrpcTransport transport = new GrpcTransport(
                member,
                loops,
                calls,
                releases,
                proofs == null ? List.of(addresses) : List.of(addresses, proofs.callsTo(member.name())));
        addresses.add(member, transport);
        return transport;
    }

    /**
     * Binds the port.
     *
     * @param log null if this server keeps no durable data
     * @param startMs a time that distinguishes this run from earlier ones
     * @throws IOException if the port cannot be bound
     */
    public void open(InetSocketAddress bind, FeedService feeds, @Nullable LogMembers log, long startMs)
            throws IOException {
        ConnectionLimit limit = new ConnectionLimit(
                "connections of the cluster port", MAX_CONNECTIONS, MAX_CONNECTIONS, System::nanoTime);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(bind)
                .bossEventLoopGroup(loops.group())
                .workerEventLoopGroup(loops.group())
                .channelFactory(() -> newListener(limit))
                .directExecutor()
                .maxInboundMessageSize(MAX_REQUEST_BYTES)
                .keepAliveTime(PING_EVERY_S, TimeUnit.SECONDS)
                .addService(ServerInterceptors.intercept(
                        SharedMarshaller.of(feeds, FeedMessage.class), new MemberPeer(), addresses));
        if (log != null) {
            builder.addService(log);
        }
        if (tls != null) {
            builder.sslContext(ClusterTls.server(tls));
        }
        // The last interceptor runs first.
        builder.intercept(releases);
        if (proofs != null) {
            builder.intercept(proofs);
        }
        server = builder.build().start();
        addresses.onBound(bind.getAddress(), startMs);
    }

    private ServerChannel newListener(ConnectionLimit limit) {
        ServerChannel listener = loops.newListener(limit, new NewConnections());
        listener.pipeline().addLast(new RejectedCertificates("the cluster port"));
        return HeaderTableLimit.addToAccepted(listener);
    }

    /** Asks members for their versions. Completes when {@link #checkReleases} has all the answers that it can need. */
    public CompletableFuture<?> askVersions(List<GrpcTransport> members, int size) {
        CompletableFuture<Void> known = new CompletableFuture<>();
        Runnable hasEnded = Futures.afterCalls(members.size() + 1, () -> known.complete(null));
        for (GrpcTransport member : members) {
            var unused = member.askVersion().thenRun(() -> {
                if (releases.hasUpgradedMajority(size)) {
                    known.complete(null);
                }
                hasEnded.run();
            });
        }
        hasEnded.run();
        return known;
    }

    /** See {@link ReleaseCheck#checkStart}. It uses what the members have answered until now. */
    public void checkReleases(int size) throws IOException {
        releases.checkStart(size);
    }

    /** Why the other members refuse this server; empty if they do not. */
    public String problem() {
        return tls == null ? "" : tls.problem();
    }

    public void close() {
        Server open = server;
        try {
            if (open != null) {
                open.shutdownNow().awaitTermination(1, TimeUnit.SECONDS);
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }
}
