// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Flags;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameTypes;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;

/** One end of an HTTP/2 connection, which announces sizes of the header table and sees what the other end uses. */
final class HeaderTablePeer implements AutoCloseable {

    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1);

    private final Socket socket;
    private final DataInputStream input;
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
    private int nextStream = 1;
    private String lastBlock = "";

    private HeaderTablePeer(Socket socket) throws IOException {
        this.socket = socket;
        this.input = new DataInputStream(socket.getInputStream());
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
    }

    static HeaderTablePeer client(Socket socket) throws IOException {
        HeaderTablePeer peer = new HeaderTablePeer(socket);
        socket.getOutputStream().write(PREFACE);
        return peer;
    }

    static HeaderTablePeer server(Socket socket) throws IOException {
        HeaderTablePeer peer = new HeaderTablePeer(socket);
        peer.input.skipNBytes(PREFACE.length);
        return peer;
    }

    void announce(int tableBytes) throws IOException, Http2Exception {
        decoder.maxHeaderTableSize(tableBytes);
        byte[] setting = ByteBuffer.allocate(Http2CodecUtil.SETTING_ENTRY_LENGTH)
                .putChar(Http2CodecUtil.SETTINGS_HEADER_TABLE_SIZE)
                .putInt(tableBytes)
                .array();
        write(Http2FrameTypes.SETTINGS, 0, 0, setting);
    }

    /** Sends a request without a body, and returns the first headers of its response. */
    Http2Headers request(String method, String path, String contentType) throws IOException, Http2Exception {
        Http2Headers headers = new DefaultHttp2Headers()
                .method(method)
                .scheme("http")
                .authority("localhost")
                .path(path)
                .add("content-type", contentType)
                .add("te", "trailers");
        ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(nextStream, headers, block);
        write(
                Http2FrameTypes.HEADERS,
                Http2Flags.END_HEADERS | Http2Flags.END_STREAM,
                nextStream,
                ByteBufUtil.getBytes(block));
        nextStream += 2;
        return readHeaders();
    }

    /** Skips all other frames. */
    Http2Headers readHeaders() throws IOException, Http2Exception {
        while (true) {
            byte[] content = new byte[input.readUnsignedByte() << 16 | input.readUnsignedShort()];
            byte type = input.readByte();
            Http2Flags flags = new Http2Flags((short) input.readUnsignedByte());
            int stream = input.readInt();
            input.readFully(content);
            if (type == Http2FrameTypes.HEADERS) {
                int start = flags.getNumPriorityBytes();
                lastBlock = new String(content, ISO_8859_1);
                return decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(content, start, content.length - start));
            }
        }
    }

    /** The size of the other end's table, according to the headers that were read. */
    long tableBytes() {
        return decoder.maxHeaderTableSize();
    }

    /** The headers that were read last, as they were encoded, with one character for each byte. */
    String lastBlock() {
        return lastBlock;
    }

    private void write(byte type, int flags, int stream, byte[] content) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Http2CodecUtil.FRAME_HEADER_LENGTH + content.length)
                        .putInt(content.length << 8 | type)
                        .put((byte) flags)
                        .putInt(stream)
                        .put(content)
                        .array());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
