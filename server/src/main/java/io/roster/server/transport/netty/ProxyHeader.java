// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.roster.server.client.ClientNetwork;
import io.roster.server.text.Host;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the optional header of HAProxy's PROXY protocol, version 1 or 2, and then leaves the pipeline. It is the first
 * handler of a connection from a trusted proxy. Confined to the loop of the connection.
 */
final class ProxyHeader extends ByteToMessageDecoder {
    private static final Logger log = LoggerFactory.getLogger(ProxyHeader.class);

    private static final String V1 = "PROXY ";
    private static final int V1_MAX_BYTES = 107;

    /** Followed by a byte for version and command, one for family and transport, and two for the remaining length. */
    private static final String V2 = "\r\n\r\n\0\r\nQUIT\n";

    private static final int V2_FIXED_BYTES = 16;
    private static final int V2_LOCAL = 0x20;
    private static final int V2_PROXY = 0x21;
    private static final int V2_TCP4 = 0x11;
    private static final int V2_TCP6 = 0x21;

    private final InetAddress proxy;
    private final Predicate<InetSocketAddress> admit;

    /** Stays null if the header names no client, as in a health check of the proxy. */
    private @Nullable InetSocketAddress client;

    /** @param admit gets the client's address; returns false if the connection must be closed */
    ProxyHeader(InetAddress proxy, Predicate<InetSocketAddress> admit) {
        this.proxy = proxy;
        this.admit = admit;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> unused) {
        try {
            if (!read(bytes)) {
                return;
            }
            if (client == null || admit.test(client)) {
                context.pipeline().remove(this);
                return;
            }
        } catch (IOException malformed) {
            String host = proxy.getHostAddress();
            log.warn(
                    ClientNetwork.logMarker(host),
                    "{} is disconnected: its PROXY header {}",
                    host,
                    malformed.getMessage());
        }
        bytes.skipBytes(bytes.readableBytes());
        var unusedResult = context.close();
    }

    /** Consumes the header if there is one; false if more bytes are needed. */
    private boolean read(ByteBuf bytes) throws IOException {
        String start = bytes.toString(
                bytes.readerIndex(), Math.min(bytes.readableBytes(), V1_MAX_BYTES), StandardCharsets.ISO_8859_1);
        if (start.startsWith(V1)) {
            return readVersion1(start, bytes);
        }
        if (start.startsWith(V2)) {
            return readVersion2(bytes);
        }
        return !V1.startsWith(start) && !V2.startsWith(start);
    }

    private boolean readVersion1(String start, ByteBuf bytes) throws IOException {
        int end = start.indexOf("\r\n");
        if (end < 0) {
            if (start.length() == V1_MAX_BYTES) {
                throw new ProtocolException("is too long (expected: at most " + V1_MAX_BYTES + " bytes)");
            }
            return false;
        }
        bytes.skipBytes(end + 2);
        String[] words = start.substring(0, end).split(" ", -1);
        if (words[1].equals("UNKNOWN")) {
            return true;
        }
        boolean isTcp = words.length == 6 && words[1].matches("TCP[46]") && words[4].matches("[0-9]{1,5}");
        InetAddress source = isTcp ? Host.address(words[2]) : null;
        if (source == null || Integer.parseInt(words[4]) > 65_535) {
            throw new ProtocolException("is malformed (expected: TCP4 or TCP6, two addresses and two ports)");
        }
        client = new InetSocketAddress(source, Integer.parseInt(words[4]));
        return true;
    }

    private boolean readVersion2(ByteBuf bytes) throws IOException {
        if (bytes.readableBytes() < V2_FIXED_BYTES) {
            return false;
        }
        int fields = bytes.readerIndex() + V2.length();
        int command = bytes.getUnsignedByte(fields);
        int family = bytes.getUnsignedByte(fields + 1);
        int length = bytes.getUnsignedShort(fields + 2);
        if (command != V2_LOCAL && command != V2_PROXY) {
            throw new ProtocolException("has an unknown version or command (expected: LOCAL or PROXY of version 2)");
        }
        if (bytes.readableBytes() < V2_FIXED_BYTES + length) {
            return false;
        }
        // Source and destination address, their ports, and extensions that do not matter here.
        ByteBuf body = bytes.skipBytes(V2_FIXED_BYTES).readSlice(length);
        if (command == V2_PROXY && (family == V2_TCP4 || family == V2_TCP6)) {
            byte[] source = new byte[family == V2_TCP4 ? 4 : 16];
            if (length < 2 * (source.length + Short.BYTES)) {
                throw new ProtocolException("is too short (expected: two addresses and two ports)");
            }
            body.readBytes(source).skipBytes(source.length);
            client = new InetSocketAddress(InetAddress.getByAddress(source), body.readUnsignedShort());
        }
        return true;
    }
}
