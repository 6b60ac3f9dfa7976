// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.roster.server.client.ClientConnection;
import io.roster.server.transport.ConnectionMemory;
import io.roster.server.transport.UnreadResponses;
import io.roster.server.transport.netty.ConnectionMemoryHandler;
import io.roster.server.transport.netty.Connections;
import io.roster.server.transport.netty.NewConnections;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * One connection of the gRPC port, found in the attributes of its calls. It is also a handler in the connection's pipeline,
 * which notices when the client sends something. Thread: any.
 */
public final class GrpcConnection extends ChannelInboundHandlerAdapter implements ClientConnection {

    static final Attributes.Key<GrpcConnection> KEY = Attributes.Key.create("grpc-connection");

    /** The heap of a connection without calls, by estimate. With one stream and its client, 12.8 KiB were measured. */
    static final int BYTES = 8 << 10;

    /** Needs less memory than an object for each connection. */
    private static final AtomicIntegerFieldUpdater<GrpcConnection> UNREAD =
            AtomicIntegerFieldUpdater.newUpdater(GrpcConnection.class, "unreadBytes");

    /** When a silent outage is first noticed, all its connections have been silent for longer than this. */
    private static final long EARLY_PING_AFTER_MS = 2_000;

    private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

    private final UnreadResponses unread;
    private final NewConnections fresh;
    private final @Nullable Channel channel;
    private final ConnectionMemory.Charge charge;

    /** Whether it has made a call. */
    private boolean hasCalled;

    /** Whether it has made an authorized call. */
    private boolean isUsed;

    /** The account of its first authorized call; empty if that was anonymous, or if there is none. */
    private volatile String account = "";

    /** See {@link #countSilence}; confined to the loop of the connection. */
    private byte silence;

    /** When something last arrived. Written by the loop of the connection. */
    private volatile long readNs = System.nanoTime();

    /** Whether {@link #ping} waits for a response; confined to the loop of the connection. */
    private boolean isPinged;

    /** Unary calls since {@link #countedSince}; confined to the loop of the connection. */
    private int calls;

    private long countedSince;

    /** The memory of the responses of unary calls that the client has not read. */
    @SuppressWarnings("UnusedVariable") // UNREAD changes it.
    private volatile int unreadBytes;

    /** Created with the first long response: most connections never have one. */
    private volatile UnreadResponses.@Nullable Connection responses;

    GrpcConnection(UnreadResponses unread, NewConnections fresh, @Nullable Channel channel) {
        this.unread = unread;
        this.fresh = fresh;
        this.channel = channel;
        this.charge = ConnectionMemoryHandler.chargeOf(channel);
    }

    /** Creates the object of each connection of a port. */
    static final class Filter extends ServerTransportFilter {

        private final UnreadResponses unread;
        private final NewConnections fresh;
        private final KeepAlive keepAlive;

        Filter(UnreadResponses unread, NewConnections fresh, KeepAlive keepAlive) {
            this.unread = unread;
            this.fresh = fresh;
            this.keepAlive = keepAlive;
        }

        @Override
        public Attributes transportReady(Attributes transport) {
            Channel channel = fresh.find(
                    transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), transport.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
            GrpcConnection connection = new GrpcConnection(unread, fresh, channel);
            Attributes.Builder all = transport.toBuilder().set(KEY, connection);
            if (channel != null) {
                keepAlive.add(connection, channel);
                all.set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, Connections.client(channel));
            }
            SSLSession session = channel == null ? null : Connections.session(channel);
            return (session == null ? all : all.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session)).build();
        }
    }

    /** The connection of a call. In a server without ports, each call has a connection of its own without limits. */
    public static GrpcConnection of(Attributes call) {
        GrpcConnection connection = call.get(KEY);
        return connection == null
                ? new GrpcConnection(UnreadResponses.unlimited(), new NewConnections(), null)
                : connection;
    }

    /** A call was authorized: its connection is not closed to make room for others, if the account has room for it. */
    public static void onAuthorized(Attributes call, String account) {
        of(call).use(account);
    }

    /** The memory of the connection and its open calls. */
    public ConnectionMemory.Charge charge() {
        return charge;
    }

    String account() {
        return account;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        silence = 0;
        isPinged = false;
        readNs = System.nanoTime();
        context.fireChannelRead(message);
    }

    @Override
    public boolean isOpen() {
        return channel == null || channel.isOpen();
    }

    @Override
    public long silentMs() {
        return channel == null ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - readNs);
    }

    @Override
    public void ping() {
        if (channel != null) {
            channel.eventLoop().execute(() -> {
                if (!isPinged && silentMs() >= EARLY_PING_AFTER_MS && channel.isOpen()) {
                    isPinged = true;
                    KeepAlive.pingEarly(this, channel);
                }
            });
        }
    }

    /** See {@link Connections#client}; null without a socket. */
    @Nullable
    InetSocketAddress client() {
        return channel == null ? null : Connections.client(channel);
    }

    /** Whether the client has announced with GOAWAY that it closes the connection. */
    public boolean isClosedByClient() {
        Http2ConnectionHandler http2 =
                channel == null ? null : channel.pipeline().get(Http2ConnectionHandler.class);
        return http2 != null && http2.connection().goAwayReceived();
    }

    /** Sends GOAWAY, and closes the connection when its running calls have ended. */
    public void closeGracefully() {
        if (channel != null) {
            var unused = channel.close();
        }
    }

    /** Counts how often this was called since the client has last sent something. */
    int countSilence() {
        return ++silence;
    }

    /** The connection has made a call, authorized or not. */
    void onCall() {
        if (!hasCalled) {
            hasCalled = true;
            if (channel != null) {
                fresh.onCall(channel);
            }
        }
    }

    /**
     * Closes the connection after a time, unless it has made an authorized call by then.
     *
     * @return can be cancelled
     */
    Future<?> closeUnlessUsed(long ms) {
        return channel == null
                ? CompletableFuture.completedFuture(null)
                : channel.eventLoop()
                        .schedule(
                                () -> {
                                    if (!isUsed) {
                                        Connections.closeNow(channel);
                                    }
                                },
                                ms,
                                TimeUnit.MILLISECONDS);
    }

    /** Whether the connection has made an authorized call. */
    boolean isUsed() {
        return isUsed;
    }

    /** The connection has made an authorized call. */
    void use(String caller) {
        charge.tryAdmit(caller);
        if (!isUsed) {
            isUsed = true;
            setAccount(caller);
            if (channel != null) {
                fresh.remove(channel);
            }
        }
    }

    private synchronized void setAccount(String first) {
        account = first;
        UnreadResponses.Connection present = responses;
        if (present != null) {
            present.moveTo(first);
        }
    }

    /**
     * Counts a unary call.
     *
     * @param perSecond the maximum number of calls per second
     * @return false if there were too many
     */
    boolean countCall(int perSecond, long nowNanos) {
        if (nowNanos - countedSince >= NANOS_PER_SECOND) {
            countedSince = nowNanos;
            calls = 0;
        }
        return ++calls <= perSecond;
    }

    /**
     * A response of a unary call waits until the client reads it, or was read.
     *
     * @param more its size; negative if it was read
     * @return the size of all unread responses of unary calls
     */
    int countUnread(int more) {
        return UNREAD.addAndGet(this, more);
    }

    /** The long responses that the client has not read. */
    UnreadResponses.Connection responses() {
        UnreadResponses.Connection present = responses;
        return present == null ? createResponses() : present;
    }

    private synchronized UnreadResponses.Connection createResponses() {
        UnreadResponses.Connection present = responses;
        if (present == null) {
            present = unread.connection(
                    account, channel == null ? "a local client" : String.valueOf(channel.remoteAddress()), this::close);
            responses = present;
        }
        return present;
    }

    private void close() {
        if (channel != null) {
            Connections.closeNow(channel);
        }
    }
}
