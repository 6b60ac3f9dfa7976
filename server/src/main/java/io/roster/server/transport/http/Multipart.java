// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledHeapByteBuf;
import io.grpc.netty.shaded.io.netty.handler.codec.DecoderException;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultLastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.multipart.Attribute;
import io.grpc.netty.shaded.io.netty.handler.codec.http.multipart.DefaultHttpDataFactory;
import io.grpc.netty.shaded.io.netty.handler.codec.http.multipart.FileUpload;
import io.grpc.netty.shaded.io.netty.handler.codec.http.multipart.HttpPostMultipartRequestDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.multipart.HttpPostRequestDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.multipart.InterfaceHttpData;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A form with parts: {@code multipart/form-data}. Immutable.
 *
 * @param fields the values as they were sent, in their order
 * @param files the contents of the files by the names of their fields
 */
record Multipart(List<Map.Entry<String, byte[]>> fields, Map<String, byte[]> files) {
    static final Multipart NONE = new Multipart(List.of(), Map.of());
    private static final String TYPE = "multipart/form-data";
    private static final int MAX_PARTS = 64;

    /** A decoder that gets the body in such slices rejects larger headers of a part before it splits them. */
    private static final int SLICE_BYTES = 64 << 10;

    /** The decoder copies with the allocator of its input, and does not release the copies of some malformed bodies. */
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

    /**
     * Reads the body of a request; {@link #NONE} if it has another type.
     *
     * @throws HttpError if it is malformed
     */
    static Multipart of(@Nullable String type, byte[] body) {
        if (type == null || !type.regionMatches(true, 0, TYPE, 0, TYPE.length()) || body.length == 0) {
            return NONE;
        }
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/");
        request.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        if (!hasBoundary(request)) {
            throw HttpError.invalid("Content-Type: " + TYPE + " has no boundary");
        }
        if (body.length >= 2 * SLICE_BYTES) {
            // Only a check: if a slice ends within a boundary, the decoder can add a carriage return to the part
            // before.
            Multipart unused = decode(request, body, SLICE_BYTES);
        }
        return decode(request, body, body.length);
    }

    private static boolean hasBoundary(HttpRequest request) {
        try {
            return HttpPostRequestDecoder.isMultipart(request);
        } catch (DecoderException | IndexOutOfBoundsException malformed) {
            return false;
        }
    }

    private static Multipart decode(HttpRequest request, byte[] body, int sliceBytes) {
        ByteBuf whole = new UnpooledHeapByteBuf(HEAP, body, body.length) {};
        HttpPostMultipartRequestDecoder decoder = null;
        try {
            // Without files on the disk. The length of the whole body is limited.
            decoder = new HttpPostMultipartRequestDecoder(
                    new DefaultHttpDataFactory(false), request, StandardCharsets.UTF_8, MAX_PARTS, sliceBytes);
            for (int at = 0; at < body.length; ) {
                // The last slice is never short: the decoder must see the closing boundary as a whole.
                boolean isLast = body.length - at < 2 * sliceBytes;
                ByteBuf slice = whole.slice(at, isLast ? body.length - at : sliceBytes);
                at += slice.readableBytes();
                decoder.offer(isLast ? new DefaultLastHttpContent(slice) : new DefaultHttpContent(slice));
            }
            return read(decoder);
        } catch (DecoderException | IOException | IllegalArgumentException | IndexOutOfBoundsException malformed) {
            throw HttpError.invalid("the multipart/form-data body is malformed");
        } finally {
            if (decoder != null) {
                decoder.destroy();
            }
        }
    }

    private static Multipart read(HttpPostMultipartRequestDecoder decoder) throws IOException {
        List<Map.Entry<String, byte[]>> fields = new ArrayList<>();
        Map<String, byte[]> files = new HashMap<>();
        for (InterfaceHttpData part : decoder.getBodyHttpDatas()) {
            if (part instanceof FileUpload file) {
                files.put(file.getName(), file.get());
            } else if (part instanceof Attribute field) {
                fields.add(Map.entry(field.getName(), field.get()));
            }
        }
        return new Multipart(fields, files);
    }
}
