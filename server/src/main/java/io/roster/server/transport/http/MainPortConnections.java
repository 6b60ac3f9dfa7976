// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.ConnectionLimit;
import io.roster.server.transport.ConnectionMemory;
import io.roster.server.transport.PortConfig;
import io.roster.server.transport.netty.ConnectionMemoryHandler;
import io.roster.server.transport.netty.Connections;
import io.roster.server.transport.netty.FirstBytes;
import io.roster.server.transport.netty.Http2Server;
import io.roster.server.transport.netty.RejectedCertificates;
import io.roster.server.transport.netty.TlsContexts;
import java.io.IOException;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Sets up each connection of the main port: for HTTP/1.1, or for gRPC and other requests over HTTP/2. Thread: the loop of the
 * connection.
 */
final class MainPortConnections extends ChannelInitializer<Channel> {

    /** The heap of a request over HTTP/2 with the 8 KiB of headers that gRPC allows, by estimate. */
    private static final int HTTP_2_REQUEST_BYTES = 16 << 10;

    private final PortConfig port;
    private final @Nullable SslContext tls;
    private final RejectedCertificates rejected = new RejectedCertificates("the main port");
    private final HttpDecoderConfig decoding;
    private final HttpConnections connections;
    private final RequestHandler handler;
    private final Http2Server http2;

    MainPortConnections(
            PortConfig port, HttpLimits limits, HttpConnections connections, RequestHandler handler, Http2Server http2)
            throws IOException {
        this.port = port;
        this.tls = port.tls() == null ? null : TlsContexts.forHttp(port.tls());
        this.decoding = new HttpDecoderConfig()
                .setMaxInitialLineLength(limits.lineBytes())
                .setMaxHeaderSize(limits.headerBytes());
        this.connections = connections;
        this.handler = handler;
        this.http2 = http2;
    }

    @Override
    protected void initChannel(Channel connection) {
        ChannelPipeline pipeline = connection.pipeline();
        ReadSize size = new ReadSize();
        connection.config().setRecvByteBufAllocator(size);
        if (tls != null) {
            pipeline.addLast(TlsContexts.handler(tls, port.plainText(), connection));
            rejected.watch(connection);
        }
        ConnectionMemory.Charge charge = ConnectionMemoryHandler.chargeOf(connection);
        // From the start, so that a connection which says nothing is closed like an idle one.
        RequestDecoder decoder = new RequestDecoder(decoding, charge);
        HttpConnection requests = new HttpConnection(connections, handler, connection, charge);
        ResponseEncoder encoder = new ResponseEncoder(requests);
        FirstBytes first = new FirstBytes((isHttp2, proceed) -> {
            if (isHttp2) {
                pipeline.remove(decoder).remove(encoder).remove(requests);
                connections.remove(requests);
                size.useHttp2();
                handOver(connection, proceed);
            } else {
                proceed.run();
            }
        });
        pipeline.addLast(first, decoder, encoder, requests);
    }

    private void handOver(Channel connection, Runnable proceed) {
        connection.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
        Connections.leave(connection);
        http2.take(connection, () -> {
            Http2Requests.addTo(connection, stream -> open(connection, stream));
            proceed.run();
        });
    }

    /** A request over HTTP/2 is served and limited like a connection with one request. Returns false if there are too many. */
    private boolean open(Channel connection, Channel stream) {
        InetAddress from = Connections.client(connection).getAddress();
        boolean isProxy = port.proxies().contains(from);
        ConnectionLimit limit = port.limits().connections();
        Connections.whenLeft(stream, () -> {
            connections.leave();
            limit.leave(from, isProxy);
        });
        boolean hasRoom = connections.enter();
        if (!limit.enter(from, isProxy, () -> false) || !hasRoom) {
            return false;
        }
        ConnectionMemory.Charge charge = ConnectionMemoryHandler.chargeOf(connection);
        try {
            charge.add(HTTP_2_REQUEST_BYTES);
        } catch (RegistryException full) {
            return false;
        }
        Connections.whenLeft(stream, () -> charge.remove(HTTP_2_REQUEST_BYTES));
        http2.onRequest(connection);
        stream.pipeline().addLast(new HttpConnection(connections, handler, stream, charge));
        return true;
    }
}
