// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.net.InetAddresses;
import io.grpc.Attributes;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.stub.MetadataUtils;
import io.roster.server.transport.netty.NettyEventLoops;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A client or a proxy on a host of 127.0.0.0/8, as the server sees it.
 *
 * @param preamble what it sends first on each connection, one byte for each character
 * @param headers what it adds to each request
 */
record Peer(String host, String preamble, Map<String, String> headers) {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    static Peer at(String host) {
        return new Peer(host, "", Map.of());
    }

    Peer sending(String header, String value) {
        return new Peer(host, preamble, Map.of(header, value));
    }

    Peer forwarding(String hops) {
        return sending("x-forwarded-for", hops);
    }

    Peer proxyV1(String client) {
        return new Peer(host, "PROXY TCP4 " + client + " 127.0.0.1 4660 80\r\n", headers);
    }

    Peer proxyV2(String client) {
        String source = new String(InetAddresses.forString(client).getAddress(), ISO_8859_1);
        return new Peer(host, "\r\n\r\n\0\r\nQUIT\n\041\021\0\014" + source + "\177\0\0\1\022\064\0\120", headers);
    }

    Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddresses.forString("127.0.0.1"), port, InetAddresses.forString(host), 0);
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(preamble.getBytes(ISO_8859_1));
        return socket;
    }

    /** The whole response to a request such as {@code GET /}; empty if the server only closes the connection. */
    String http(int port, String request) {
        try (Socket socket = connect(port)) {
            return http(socket, request);
        } catch (SocketException reset) {
            return "";
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    String http(Socket socket, String request) throws IOException {
        StringBuilder head = new StringBuilder(request + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n");
        headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        socket.getOutputStream().write((head + "\r\n").getBytes(ISO_8859_1));
        return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }

    /** The body of a response over HTTP/2 with prior knowledge, which the JDK's client does not speak. */
    String http2(int port, String method, String path) throws IOException {
        StringBuilder fields = new StringBuilder();
        // Literal fields of HPACK, each string shorter than 127 bytes.
        BiConsumer<String, String> add =
                (name, value) -> fields.append("\0" + (char) name.length() + name + (char) value.length() + value);
        Map.of(":method", method, ":scheme", "http", ":authority", "127.0.0.1", ":path", path)
                .forEach(add);
        headers.forEach(add);
        try (Socket socket = connect(port)) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
            writeFrame(out, SETTINGS, 0, 0, "");
            writeFrame(out, HEADERS, END_STREAM | END_HEADERS, 1, fields.toString());
            return readBody(new DataInputStream(socket.getInputStream()));
        }
    }

    private static void writeFrame(DataOutputStream out, int type, int flags, int stream, String payload)
            throws IOException {
        out.writeInt(payload.length() << 8 | type);
        out.write(flags);
        out.writeInt(stream);
        out.writeBytes(payload);
    }

    private static String readBody(DataInputStream in) throws IOException {
        StringBuilder body = new StringBuilder();
        while (true) {
            int lengthAndType = in.readInt();
            int flags = in.readByte();
            int stream = in.readInt();
            byte[] payload = in.readNBytes(lengthAndType >>> 8);
            if ((byte) lengthAndType == DATA) {
                body.append(new String(payload, ISO_8859_1));
            }
            if (stream == 1 && (flags & END_STREAM) != 0) {
                return body.toString();
            }
        }
    }

    Grpc grpc(int port) {
        return grpc(port, InsecureChannelCredentials.create());
    }

    Grpc grpc(int port, ChannelCredentials credentials) {
        Metadata metadata = new Metadata();
        headers.forEach((name, value) -> metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        NettyEventLoops loops = new NettyEventLoops("peer", 1, 1);
        DuplexChannel socket = (DuplexChannel) withPreamble(loops.newConnection(true));
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port, credentials)
                .eventLoopGroup(loops.group())
                .channelFactory(() -> socket)
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
                        return new InetSocketAddress(host, 0);
                    }
                })
                .intercept(MetadataUtils.newAttachHeadersInterceptor(metadata))
                .build();
        return new Grpc(channel, socket, loops);
    }

    private Channel withPreamble(Channel connection) {
        connection.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelActive(ChannelHandlerContext context) {
                var unused = context.writeAndFlush(Unpooled.copiedBuffer(preamble, ISO_8859_1));
                context.fireChannelActive();
            }
        });
        return connection;
    }

    /** One connection for gRPC. */
    record Grpc(ManagedChannel channel, DuplexChannel socket, NettyEventLoops loops) implements AutoCloseable {
        /** Ends the connection after these bytes, without ending its calls. */
        @SuppressWarnings("FutureReturnValueIgnored") // Both have completed.
        void endWith(byte[] last) {
            socket.pipeline()
                    .firstContext()
                    .writeAndFlush(Unpooled.wrappedBuffer(last))
                    .syncUninterruptibly();
            socket.shutdownOutput().syncUninterruptibly();
        }

        @Override
        public void close() {
            channel.shutdownNow();
            loops.close();
        }
    }
}
