// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.DecoderResult;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultLastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequestDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.ConnectionMemory;
import io.roster.server.transport.PartialMessageBudget;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Netty's decoder of HTTP/1.1 requests, with a stricter check of chunk sizes. Netty ignores what follows a space, so it
 * reads {@code 3 9} as 3 (CVE-2026-93574). A proxy that reads another size would disagree on where the next request
 * begins.
 *
 * <p>It also charges the connection for its largest head and small body. The charge does not shrink, because Netty keeps
 * the buffer of the longest line. Confined to the loop of its connection.
 */
final class RequestDecoder extends HttpRequestDecoder {

    /** RFC 9112, section 7.1, with the padding that some clients add. Netty checks the extensions. */
    private static final Pattern SIZE_LINE = Pattern.compile("[ \t]*+0*(\\p{XDigit}{1,8})[ \t]*+(?:;[^\r]*+)?\r\n");

    private static final int CRLF_BYTES = 2;
    private static final long NO_CHUNK = -1;

    /** The memory of a header without its characters, by estimate. */
    private static final int HEADER_BYTES = 100;

    /** {@link HttpConnection#BYTES} includes this much of a request. */
    private static final int INCLUDED_BYTES = 2_048;

    private final ConnectionMemory.Charge charge;

    /** The memory of the present request, without a body that {@link PartialMessageBudget} counts. */
    private long requestBytes;

    private long chargedBytes = INCLUDED_BYTES;

    /** Whether the request line, headers or trailers come next. */
    private boolean isInHead = true;

    /** How many bytes Netty has to read before the next chunk size, or {@link #NO_CHUNK} if none follows. */
    private long bytesBeforeSize = NO_CHUNK;

    private boolean isMalformed;

    RequestDecoder(HttpDecoderConfig config, ConnectionMemory.Charge charge) {
        super(config);
        this.charge = charge;
    }

    /** Each call of Netty's method stops at the end of the headers or of a chunk, so no size is read unchecked. */
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> parts) throws Exception {
        if (bytesBeforeSize == 0 && !isMalformed) {
            checkSize(bytes, parts);
        }
        if (isMalformed) {
            bytes.skipBytes(bytes.readableBytes());
            return;
        }
        int start = bytes.readerIndex();
        int known = parts.size();
        super.decode(context, bytes, parts);
        if (bytesBeforeSize > 0) {
            bytesBeforeSize -= bytes.readerIndex() - start;
        }
        if (isInHead) {
            // A line is in Netty's buffer and in a string.
            requestBytes += 2L * (bytes.readerIndex() - start);
        }
        long neededBytes = 0;
        for (int i = known; i < parts.size(); i++) {
            if (parts.get(i) instanceof HttpRequest head) {
                onHead(head);
            }
            if (parts.get(i) instanceof LastHttpContent) {
                neededBytes = requestBytes;
                bytesBeforeSize = NO_CHUNK;
                requestBytes = 0;
                isInHead = true;
            }
        }
        long incompleteLine = isInHead && parts.size() == known ? bytes.readableBytes() : 0;
        charge(Math.max(neededBytes, requestBytes + incompleteLine), parts, known);
    }

    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
        requestBytes += HEADER_BYTES;
        return super.splitHeaderName(line, start, length);
    }

    private void onHead(HttpRequest head) {
        isInHead = false;
        if (head.decoderResult().isFailure()) {
            return;
        }
        if (HttpUtil.isTransferEncodingChunked(head)) {
            bytesBeforeSize = 0;
            requestBytes += PartialMessageBudget.SMALL_BYTES;
        } else {
            requestBytes += Math.min(HttpUtil.getContentLength(head, 0L), PartialMessageBudget.SMALL_BYTES);
        }
    }

    /** If there is no memory, the request fails: with the first of its new parts, or with an additional one. */
    private void charge(long neededBytes, List<Object> parts, int known) {
        if (neededBytes <= chargedBytes) {
            return;
        }
        try {
            charge.add(neededBytes - chargedBytes);
            chargedBytes = neededBytes;
        } catch (RegistryException full) {
            isMalformed = true;
            if (parts.size() == known) {
                parts.add(createInvalidMessage());
            }
            ((HttpObject) parts.get(known)).setDecoderResult(DecoderResult.failure(full));
        }
    }

    private void checkSize(ByteBuf bytes, List<Object> parts) {
        int length = bytes.bytesBefore((byte) '\n') + 1;
        if (length == 0) {
            // Netty also waits for the rest of the line, and limits its length.
            return;
        }
        Matcher line = SIZE_LINE.matcher(bytes.toString(bytes.readerIndex(), length, StandardCharsets.ISO_8859_1));
        if (line.matches()) {
            long size = Long.parseLong(line.group(1), 16);
            isInHead = size == 0;
            bytesBeforeSize = size == 0 ? NO_CHUNK : length + size + CRLF_BYTES;
        } else {
            isMalformed = true;
            LastHttpContent end = new DefaultLastHttpContent();
            end.setDecoderResult(DecoderResult.failure(new IllegalArgumentException("invalid chunk size")));
            parts.add(end);
        }
    }
}
