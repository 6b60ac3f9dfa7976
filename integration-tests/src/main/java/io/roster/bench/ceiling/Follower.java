// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.ceiling;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.roster.bench.wire.RawMessages;
import java.net.InetSocketAddress;

/** The stream from one event loop to a server that receives its changes and ignores them. Confined to the loop. */
final class Follower extends ClientCall.Listener<byte[]> {

    /** The gRPC method that receives changes. */
    static final MethodDescriptor<byte[], byte[]> REPLICATE =
            RawMessages.method(MethodDescriptor.MethodType.CLIENT_STREAMING, "roster.bench.Ceiling/Replicate");

    /** What a server sends to each other member for one registration, as {@code ss -ti} counts it. */
    static final int CHANGE_BYTES = 75;

    /** The maximum number of changes in one message of a real server. */
    private static final int MAX_CHANGES = 500;

    /** A real server keeps the changes for a member that has left so many bytes unread. */
    private static final int UNREAD_BYTES = 1 << 20;

    private static final byte[] FULL = new byte[MAX_CHANGES * CHANGE_BYTES];

    private final ClientCall<byte[], byte[]> call;
    private int unsent;

    Follower(EventLoop loop, InetSocketAddress address) {
        this.call = NettyChannelBuilder.forAddress(address)
                .eventLoopGroup(loop)
                .channelType(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                .directExecutor()
                .usePlaintext()
                .build()
                .newCall(REPLICATE, CallOptions.DEFAULT.withWaitForReady().withOnReadyThreshold(UNREAD_BYTES));
        call.start(this, new Metadata());
    }

    void send(int changes) {
        unsent += changes;
        onReady();
    }

    @Override
    public void onReady() {
        while (unsent > 0 && call.isReady()) {
            int count = Math.min(unsent, MAX_CHANGES);
            unsent -= count;
            call.sendMessage(count == MAX_CHANGES ? FULL : new byte[count * CHANGE_BYTES]);
        }
    }
}
