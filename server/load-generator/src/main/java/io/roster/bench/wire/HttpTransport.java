// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseDecoder;
import java.nio.charset.StandardCharsets;

/**
 * A persistent HTTP connection with at most one outstanding request. A reply consists of the three digits of the HTTP
 * status and the body. Confined to its loop.
 */
public final class HttpTransport extends TcpTransport<FullHttpResponse> {

    private static final int MAX_BODY_BYTES = 64 << 20;

    private final TcpConnection connection;
    private final boolean keepsHeaders;
    private final TransportListener listener;
    private int slot;

    private HttpTransport(TcpConnection connection, boolean keepsHeaders, TransportListener listener) {
        super(connection, listener);
        this.connection = connection;
        this.keepsHeaders = keepsHeaders;
        this.listener = listener;
    }

    /** Opens a connection. */
    public static HttpTransport connect(ConnectionFactory factory, Security security, TransportListener listener) {
        return connect(factory, security, false, listener);
    }

    /**
     * Opens a connection.
     *
     * @param keepsHeaders whether replies contain the headers
     */
    public static HttpTransport connect(
            ConnectionFactory factory, Security security, boolean keepsHeaders, TransportListener listener) {
        TcpConnection connection = factory.tcpConnection(security);
        HttpTransport transport = new HttpTransport(connection, keepsHeaders, listener);
        connection.connect(listener, new HttpResponseDecoder(), new HttpObjectAggregator(MAX_BODY_BYTES), transport);
        return transport;
    }

    /** Encodes a request with a body of JSON. */
    public static byte[] request(String method, String path, String body) {
        return (method + ' ' + path + " HTTP/1.1\r\nHost: localhost\r\nAccept: application/json\r\n"
                        + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                .getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void send(byte[] request, int newSlot) {
        slot = newSlot;
        connection.send(request);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
        String status = response.status().codeAsText().toString();
        byte[] head = (keepsHeaders ? head(response) : status).getBytes(StandardCharsets.US_ASCII);
        int bodyLength = response.content().readableBytes();
        byte[] reply = new byte[head.length + bodyLength];
        System.arraycopy(head, 0, reply, 0, head.length);
        response.content().readBytes(reply, head.length, bodyLength);
        listener.onReply(slot, reply);
    }

    /** The status and the headers, as they were sent. */
    private static String head(FullHttpResponse response) {
        StringBuilder head = new StringBuilder().append(response.status()).append("\r\n");
        response.headers()
                .forEach(header -> head.append(header.getKey())
                        .append(": ")
                        .append(header.getValue())
                        .append("\r\n"));
        return head.append("\r\n").toString();
    }
}
