// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.probe;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpClientCodec;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.health.probe.ProbeResult;
import io.roster.server.health.probe.ProbeResult.Outcome;
import io.roster.server.health.probe.Prober;
import io.roster.server.health.probe.Prober.Closing;
import io.roster.server.outcome.RegistryException;
import io.roster.server.shared.HostResolver;
import io.roster.server.text.Host;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/**
 * Connects to instances on the event loops of the server. Thread: any; does not block.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Listeners get the results.
public final class NetworkProber implements Prober, AutoCloseable {

    private static final int MAX_RESPONSE_LINE = 4_096;
    private static final int MAX_RESPONSE_HEADERS = 16_384;

    /** Resolving a name blocks. Further host names are not checked this time. */
    private static final Purpose NAMES = new Purpose("resolver", "host names", 4, 100);

    private final NettyEventLoops loops;
    private final CheckedNetworks networks;

    private final Lane names;

    /** Created at the first use, because it takes long. */
    private final Map<HealthCheck.Type, SslContext> tlsByType = new ConcurrentHashMap<>();

    /**
     * @param networks the addresses to which connections are allowed; host names are checked when they are resolved
     */
    public NetworkProber(NettyEventLoops loops, CheckedNetworks networks, Workers workers) {
        this.loops = loops;
        this.networks = networks;
        this.names = workers.open(NAMES);
    }

    @Override
    public void probe(String host, int port, HealthCheck check, Closing closing, Consumer<ProbeResult> done) {
        InetAddress address = Host.address(host);
        // A link-local address needs its zone, which the JDK looks up.
        if (address != null && !(address.isLinkLocalAddress() && host.contains("%"))) {
            connect(new Probe(host, new InetSocketAddress(address, port), check, closing, done));
            return;
        }
        try {
            names.execute(() -> resolve(host, port, check, closing, done));
        } catch (RegistryException busy) {
            done.accept(ProbeResult.notRun("too many host names are waiting to be resolved"));
        }
    }

    private void resolve(String host, int port, HealthCheck check, Closing closing, Consumer<ProbeResult> done) {
        try {
            connect(new Probe(host, new InetSocketAddress(InetAddress.getByName(host), port), check, closing, done));
        } catch (UnknownHostException unknown) {
            done.accept(new ProbeResult(Outcome.NO_ANSWER, "the host name cannot be resolved", 0));
        } catch (RuntimeException failure) {
            done.accept(ProbeResult.notRun(
                    "this server failed: " + failure.getClass().getSimpleName()));
        }
    }

    private void connect(Probe probe) {
        if (!networks.allows(probe.address().getAddress())) {
            probe.end(Outcome.NOT_RUN, "the server may not connect to this address; see --checked-networks");
            return;
        }
        try {
            EventLoopGroup loop = loops.current();
            switch (probe.check().type()) {
                case NONE -> probe.end(Outcome.NOT_RUN, "there is no health check");
                case TCP -> open(probe, loop, new TcpProbeHandler(probe));
                case HTTP, HTTPS -> request(probe, loop);
                case GRPC -> GrpcProbe.start(probe, newChannel(probe, loop), null);
                case GRPCS -> GrpcProbe.start(probe, newChannel(probe, loop), tls(probe));
            }
        } catch (RuntimeException | SSLException failure) {
            probe.end(
                    Outcome.NOT_RUN,
                    "this server could not connect: " + failure.getClass().getSimpleName());
        }
    }

    /** Opens a connection. If it fails, the probe ends before the listeners of the result are called. */
    private ChannelFuture open(Probe probe, EventLoopGroup loop, ChannelHandler handler) {
        return new Bootstrap()
                .group(loop)
                .option(ChannelOption.SO_LINGER, probe.linger())
                .channelFactory(() -> loops.newConnection(probe.address().getAddress() instanceof Inet4Address))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) probe.remainingMs())
                .handler(handler)
                .connect(probe.address())
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        probe.endUnconnected(connected.cause());
                    }
                });
    }

    private void request(Probe probe, EventLoopGroup loop) throws SSLException {
        ProbeTls tls = probe.check().type() == HealthCheck.Type.HTTPS ? tls(probe) : null;
        HttpProbeHandler handler = new HttpProbeHandler(probe, tls);
        open(probe, loop, new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null) {
                            channel.pipeline().addLast(tls.newHandler(channel.alloc()));
                        }
                        channel.pipeline()
                                .addLast(
                                        new HttpClientCodec(
                                                MAX_RESPONSE_LINE, MAX_RESPONSE_HEADERS, MAX_RESPONSE_HEADERS),
                                        handler);
                    }
                })
                .addListener(opened -> {
                    Channel channel = ((ChannelFuture) opened).channel();
                    if (opened.isSuccess()) {
                        // Also ends connections that the instance does not close after its answer.
                        var timeout = channel.eventLoop()
                                .schedule(
                                        () -> {
                                            probe.endLate();
                                            channel.close();
                                        },
                                        probe.remainingMs(),
                                        TimeUnit.MILLISECONDS);
                        channel.closeFuture().addListener(closed -> timeout.cancel(false));
                    }
                });
    }

    private NettyChannelBuilder newChannel(Probe probe, EventLoopGroup loop) {
        return HostResolver.channelTo(probe.address())
                .overrideAuthority(probe.authority().text())
                .eventLoopGroup(loop)
                .channelFactory(loops::newGrpcConnection, InetSocketAddress.class)
                .withOption(ChannelOption.SO_LINGER, probe.linger());
    }

    /** Certificates are not verified: they name services, not the addresses of instances. */
    private ProbeTls tls(Probe probe) throws SSLException {
        HealthCheck.Type type = probe.check().type();
        SslContext present = tlsByType.get(type);
        if (present == null) {
            present = (type == HealthCheck.Type.GRPCS ? GrpcSslContexts.forClient() : SslContextBuilder.forClient())
                    .keyManager(new CertificateRequests())
                    .trustManager(InsecureTrustManagerFactory.INSTANCE)
                    .endpointIdentificationAlgorithm(null)
                    .build();
            tlsByType.put(type, present);
        }
        return new ProbeTls(probe, present);
    }

    @Override
    public void close() {
        names.close();
    }
}
