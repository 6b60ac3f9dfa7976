// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What all ports do with their connections. Thread: any. */
public final class Connections {

    private static final AttributeKey<CompletableFuture<Void>> LEFT = AttributeKey.valueOf("left");

    private static final AttributeKey<InetSocketAddress> CLIENT = AttributeKey.valueOf("client");
    private static final Logger log = LoggerFactory.getLogger(Connections.class);

    private Connections() {}

    /** The address in the PROXY header of a connection, or of that of an HTTP/2 stream; without one, its peer. */
    public static InetSocketAddress client(Channel channel) {
        Channel connection = socket(channel);
        return connection.hasAttr(CLIENT)
                ? connection.attr(CLIENT).get()
                : (InetSocketAddress) connection.remoteAddress();
    }

    static void client(Channel connection, InetSocketAddress client) {
        connection.attr(CLIENT).set(client);
    }

    private static Channel socket(Channel channel) {
        return channel instanceof DuplexChannel || channel.parent() == null ? channel : channel.parent();
    }

    /**
     * Finds gRPC's handler, on which keepalive pings and plain HTTP/2 requests depend. gRPC does not promise that it is
     * in the pipeline.
     *
     * @return null if it is missing; the connection is closed then
     */
    public static @Nullable ChannelHandlerContext grpcHandler(Channel connection) {
        ChannelHandlerContext http2 = connection.pipeline().context(Http2ConnectionHandler.class);
        if (http2 == null && connection.isOpen()) {
            log.error(
                    "{} is disconnected: gRPC's HTTP/2 handler is not among {} (expected: a compatible grpc-netty)",
                    connection.remoteAddress(),
                    connection.pipeline().names());
            closeNow(connection);
        }
        return http2;
    }

    /**
     * Closes a connection at once. gRPC's own way to close would first wait until the client has read all its messages,
     * and some clients never do.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the result of closing.
    public static void closeNow(Channel connection) {
        connection.eventLoop().execute(() -> {
            // The close operation begins below the first handler, so that no handler can delay it.
            ChannelHandlerContext first = connection.pipeline().firstContext();
            if (first == null) {
                connection.close();
            } else {
                first.close();
            }
        });
    }

    /** The trusted certificate of the client, or null if it has sent none. */
    public static @Nullable X509Certificate certificate(Channel connection) {
        return certificate(session(connection));
    }

    /** The TLS session of a connection, or of that of an HTTP/2 stream; null for plain text. */
    public static @Nullable SSLSession session(Channel channel) {
        SslHandler tls = socket(channel).pipeline().get(SslHandler.class);
        return tls == null ? null : tls.engine().getSession();
    }

    /** Lets a connection {@link #leave} its port before it ends. */
    public static void mayLeave(Channel connection) {
        CompletableFuture<Void> left = new CompletableFuture<>();
        connection.attr(LEFT).set(left);
        var unused = connection.closeFuture().addListener(end -> left.complete(null));
    }

    /** The connection counts for another port from now on. */
    public static void leave(Channel connection) {
        connection.attr(LEFT).getAndSet(null).complete(null);
    }

    /** Runs a task when a connection no longer counts for the port that has it now. */
    @SuppressWarnings("FutureReturnValueIgnored") // The task does not fail.
    public static void whenLeft(Channel connection, Runnable task) {
        CompletableFuture<Void> left =
                connection.hasAttr(LEFT) ? connection.attr(LEFT).get() : null;
        if (left == null) {
            connection.closeFuture().addListener(end -> task.run());
        } else {
            left.thenRun(task);
        }
    }

    /** The certificate that the peer of a TLS session has presented; null if there is none. */
    public static @Nullable X509Certificate certificate(@Nullable SSLSession session) {
        try {
            Certificate[] chain = session == null ? new Certificate[0] : session.getPeerCertificates();
            return chain.length > 0 && chain[0] instanceof X509Certificate certificate ? certificate : null;
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
    }
}
