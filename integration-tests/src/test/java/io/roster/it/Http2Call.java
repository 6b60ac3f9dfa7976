// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;

/**
 * A gRPC call as single HTTP/2 frames (RFC 9113), so that a test can send what no library sends. The call is the only
 * one of its connection.
 */
public final class Http2Call {

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private final OutputStream output;
    private final DataInputStream input;
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();

    /**
     * Begins a call on a new connection.
     *
     * @param method the service and the method, with a slash between them
     */
    public Http2Call(Socket socket, String method) throws IOException {
        this.output = socket.getOutputStream();
        this.input = new DataInputStream(socket.getInputStream());
        output.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        write(SETTINGS, 0, 0, new byte[0]);
        ByteArrayOutputStream headers = new ByteArrayOutputStream();
        add(headers, ":method", "POST");
        add(headers, ":scheme", "http");
        add(headers, ":path", '/' + method);
        add(headers, ":authority", "test");
        add(headers, "content-type", "application/grpc");
        add(headers, "te", "trailers");
        write(HEADERS, END_HEADERS, 1, headers.toByteArray());
    }

    /** Adds a header as a literal without compression (RFC 7541, section 6.2.2). */
    private static void add(ByteArrayOutputStream headers, String name, String value) {
        headers.write(0);
        for (String text : new String[] {name, value}) {
            headers.write(text.length());
            headers.writeBytes(text.getBytes(US_ASCII));
        }
    }

    private void write(int type, int flags, int stream, byte[] content) throws IOException {
        output.write(ByteBuffer.allocate(9 + content.length)
                .put((byte) (content.length >> 16))
                .putShort((short) content.length)
                .put((byte) type)
                .put((byte) flags)
                .putInt(stream)
                .put(content)
                .array());
    }

    /** Sends a part of the request: at most 16,384 bytes. */
    public void send(byte[] part) throws IOException {
        write(DATA, 0, 1, part);
    }

    /**
     * Waits until the server ends the call. Fails if it closes the connection.
     *
     * @return the status and its message, or the error code of HTTP/2
     */
    public String awaitEnd() throws IOException, Http2Exception {
        while (true) {
            int length = input.readUnsignedByte() << 16 | input.readUnsignedShort();
            int type = input.readUnsignedByte();
            int flags = input.readUnsignedByte();
            input.readInt();
            byte[] content = input.readNBytes(length);
            if (content.length < length) {
                throw new EOFException("in a frame of type " + type);
            }
            if (type == RST_STREAM) {
                return "reset: " + ByteBuffer.wrap(content).getInt();
            }
            if (type == HEADERS) {
                Http2Headers headers = decoder.decodeHeaders(1, Unpooled.wrappedBuffer(content));
                if ((flags & END_STREAM) != 0) {
                    return headers.get("grpc-status") + " " + headers.get("grpc-message");
                }
            }
        }
    }
}
