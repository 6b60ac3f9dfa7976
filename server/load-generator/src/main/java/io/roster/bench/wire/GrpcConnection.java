// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection for gRPC, bound to one event loop. It can be closed normally or fail like a real machine or
 * network. Thread: any.
 */
public final class GrpcConnection {

    /** A fixed flow-control window. With a dynamic one, gRPC would send pings to measure the connection. */
    private static final int WINDOW_BYTES = 1 << 20;

    private static final int MAX_MESSAGE_BYTES = 64 << 20;

    private final EventLoop loop;
    private final ManagedChannel channel;
    private volatile @Nullable Channel socket;

    GrpcConnection(ConnectionFactory factory, EventLoop loop, Security security) {
        this.loop = loop;
        InetSocketAddress server = factory.nextServer();
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(server)
                .eventLoopGroup(loop)
                .channelFactory(() -> {
                    Channel opened = ClientLoops.newSocket();
                    opened.pipeline().addFirst(factory.traffic());
                    socket = opened;
                    return opened;
                })
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public @Nullable SocketAddress createSocketAddress(
                            SocketAddress remote, @EquivalentAddressGroup.Attr Attributes attributes) {
                        return factory.nextSource(server);
                    }
                })
                .withOption(ChannelOption.TCP_NODELAY, true)
                .directExecutor()
                .disableRetry()
                .decompressorRegistry(Gzip.REGISTRY)
                .flowControlWindow(WINDOW_BYTES)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES);
        security.applyTo(builder);
        this.channel = builder.build();
    }

    public EventLoop loop() {
        return loop;
    }

    public ClientCall<byte[], byte[]> call(MethodDescriptor<byte[], byte[]> method) {
        return channel.newCall(method, CallOptions.DEFAULT);
    }

    /** Receives the response to one call. Called on the connection's loop. */
    @FunctionalInterface
    public interface ResponseListener {
        void onResponse(byte[] response);
    }

    /**
     * Sends a unary request.
     *
     * @param failures its {@link TransportListener#onEnd} receives the status if the call fails
     */
    public void request(
            MethodDescriptor<byte[], byte[]> method,
            byte[] request,
            TransportListener failures,
            ResponseListener responses) {
        ClientCall<byte[], byte[]> call = start(method, responses, status -> {
            if (!status.isOk()) {
                failures.onEnd(Statuses.text(status));
            }
        });
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
    }

    /** Opens a stream. The listener's {@link TransportListener#onEnd} receives the status when it ends. */
    public ClientCall<byte[], byte[]> open(
            MethodDescriptor<byte[], byte[]> method, TransportListener listener, ResponseListener responses) {
        ClientCall<byte[], byte[]> stream = start(method, responses, status -> listener.onEnd(Statuses.text(status)));
        stream.request(Integer.MAX_VALUE);
        return stream;
    }

    private ClientCall<byte[], byte[]> start(
            MethodDescriptor<byte[], byte[]> method, ResponseListener responses, Consumer<Status> onClose) {
        ClientCall<byte[], byte[]> call = call(method);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] response) {
                        responses.onResponse(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        onClose.accept(status);
                    }
                },
                new Metadata());
        return call;
    }

    /**
     * Closes the connection with a TCP reset, without GOAWAY and FIN, like a process that is killed while the server
     * sends to it.
     */
    public void reset() {
        loop.execute(() -> {
            Channel opened = socket;
            if (opened != null && opened.isRegistered()) {
                opened.config().setOption(ChannelOption.SO_LINGER, 0);
                opened.unsafe().closeForcibly();
            }
            channel.shutdownNow();
        });
    }

    /** Stops reading and therefore answering, like a frozen machine. The socket stays open. */
    public void freeze() {
        Channel opened = socket;
        if (opened != null) {
            opened.config().setAutoRead(false);
        }
    }

    /** Closes the connection normally. */
    public void close() {
        channel.shutdownNow();
    }
}
