// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.ceiling;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.grpc.stub.ServerCalls;
import io.roster.bench.process.LogLevel;
import io.roster.bench.wire.RawMessages;
import io.roster.server.security.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A server without a registry: it answers each request with a recorded response. It uses the same number of threads and
 * the same message sizes as a registry server, and for gRPC also the same transport. So its rate is the upper limit of
 * what a registry server can reach on this machine.
 */
public final class CeilingServer {

    private static final int BACKLOG = 8_192;

    private static final MethodDescriptor<byte[], byte[]> UPLOAD =
            RawMessages.method(MethodDescriptor.MethodType.UNARY, RecordedResponse.METHOD);

    private static final MethodDescriptor<byte[], PreparedMessage> CONNECT =
            MethodDescriptor.<byte[], PreparedMessage>newBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName("roster.v1.Registry/Connect")
                    .setRequestMarshaller(RawMessages.INSTANCE)
                    .setResponseMarshaller(new PreparedMessageMarshaller())
                    .build();

    private final CeilingOptions options;
    private final EventLoopGroup group;
    private final Class<? extends ServerChannel> listenerType;
    private final Ceiling ceiling;

    private CeilingServer(CeilingOptions options) {
        this.options = options;
        boolean epoll = Epoll.isAvailable();
        this.group = new MultiThreadIoEventLoopGroup(
                options.loops(),
                new DefaultThreadFactory("ceiling-loop", true),
                epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        this.listenerType = epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
        List<CeilingLoop> loops = new ArrayList<>();
        List<InetSocketAddress> followers = options.followers().stream()
                .map(port -> address(port + CeilingOptions.UPLOAD_OFFSET))
                .toList();
        for (EventExecutor executor : group) {
            loops.add(new CeilingLoop(executor, loops, new Replication((EventLoop) executor, followers)));
        }
        this.ceiling = new Ceiling(loops);
    }

    /** Listens until the process ends. The arguments are those of {@link CeilingOptions}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        LogLevel.warningsOnly();
        new CeilingServer(CeilingOptions.parse(arguments)).run();
    }

    /** Opens the port for uploads first: the harness uses it as soon as the other one is open. */
    private void run() throws IOException, InterruptedException {
        restoreResponses();
        var uploads = grpc(options.port() + CeilingOptions.UPLOAD_OFFSET)
                .addService(uploads())
                .build()
                .start();
        if (options.isHttp()) {
            listenForHttp();
        } else {
            listenForGrpc();
        }
        uploads.awaitTermination();
    }

    private void restoreResponses() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Files.createDirectories(options.data()))) {
            for (Path file : files) {
                ceiling.add(RecordedResponse.decode(Files.readAllBytes(file)));
            }
        }
    }

    private void onUploaded(RecordedResponse response) {
        ceiling.add(response);
        try {
            Files.write(options.data().resolve(Integer.toHexString(response.kind())), response.encoded());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private NettyServerBuilder grpc(int port) {
        return NettyServerBuilder.forAddress(address(port))
                .bossEventLoopGroup(group)
                .workerEventLoopGroup(group)
                .channelType(listenerType)
                .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
                .withChildOption(ChannelOption.TCP_NODELAY, true)
                .directExecutor()
                .compressorRegistry(PreparedMessage.compressors())
                .maxInboundMessageSize(64 << 20);
    }

    private void listenForGrpc() throws IOException {
        NacosCeiling nacos = new NacosCeiling(ceiling);
        NettyServerBuilder builder = grpc(options.port())
                .addService(streams())
                .addTransportFilter(nacos)
                .addService(nacos.calls())
                .addService(nacos.streams());
        TlsFiles tls = options.tls();
        if (tls != null) {
            builder.sslContext(CeilingTls.grpc(tls));
        }
        builder.build().start();
    }

    private void listenForHttp() throws IOException, InterruptedException {
        TlsFiles tls = options.tls();
        var unused = new ServerBootstrap()
                .group(group)
                .channel(listenerType)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new HttpCeiling(ceiling, tls == null ? null : CeilingTls.http(tls)))
                .bind(address(options.port()))
                .sync();
    }

    private ServerServiceDefinition streams() {
        ServerCallHandler<byte[], PreparedMessage> handler =
                (call, headers) -> new CeilingStream(ceiling, ceiling.here(), call);
        return ServerServiceDefinition.builder("roster.v1.Registry")
                .addMethod(CONNECT, handler)
                .build();
    }

    private ServerServiceDefinition uploads() {
        return ServerServiceDefinition.builder("roster.bench.Ceiling")
                .addMethod(UPLOAD, ServerCalls.asyncUnaryCall((recorded, replies) -> {
                    onUploaded(RecordedResponse.decode(recorded));
                    replies.onNext(new byte[0]);
                    replies.onCompleted();
                }))
                .addMethod(Follower.REPLICATE, (call, headers) -> {
                    call.request(Integer.MAX_VALUE);
                    return new ServerCall.Listener<>() {};
                })
                .build();
    }
}
