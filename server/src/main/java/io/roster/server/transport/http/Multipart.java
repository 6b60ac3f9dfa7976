// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.handler.codec.DecoderException;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.multipart.Attribute;
import io.grpc.netty.shaded.io.netty.handler.codec.http.multipart.DefaultHttpDataFactory;
import io.grpc.netty.shaded.io.netty.handler.codec.http.multipart.FileUpload;
import io.grpc.netty.shaded.io.netty.handler.codec.http.multipart.HttpPostMultipartRequestDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.multipart.HttpPostRequestDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.multipart.InterfaceHttpData;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * A form that contains files. Immutable.
 *
 * @param files the contents of the files by the names of their fields
 */
public record Multipart(Parameters fields, Map<String, byte[]> files) {

    private static final int MAX_PARTS = 64;

    /**
     * Reads the body of a request.
     *
     * @throws HttpError if it is no such form
     */
    public static Multipart of(Exchange exchange) {
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.POST, "/", Unpooled.wrappedBuffer(exchange.body()));
        String type = exchange.header("Content-Type");
        request.headers().set(HttpHeaderNames.CONTENT_TYPE, type == null ? "" : type);
        if (!HttpPostRequestDecoder.isMultipart(request)) {
            throw HttpError.invalid("expected: a multipart/form-data body");
        }
        HttpPostMultipartRequestDecoder decoder = null;
        try {
            // Without files on the disk. The length of the whole body is limited.
            decoder = new HttpPostMultipartRequestDecoder(
                    new DefaultHttpDataFactory(false),
                    request,
                    StandardCharsets.UTF_8,
                    MAX_PARTS,
                    exchange.body().length);
            return read(decoder, exchange.parameters());
        } catch (DecoderException | IOException malformed) {
            throw HttpError.invalid("the multipart/form-data body is malformed");
        } finally {
            if (decoder != null) {
                decoder.destroy();
            }
        }
    }

    private static Multipart read(HttpPostMultipartRequestDecoder decoder, Parameters parameters) throws IOException {
        Map<String, String> fields = new HashMap<>(parameters.values());
        Map<String, byte[]> files = new HashMap<>();
        for (InterfaceHttpData part : decoder.getBodyHttpDatas()) {
            if (part instanceof FileUpload file) {
                files.put(file.getName(), file.get());
            } else if (part instanceof Attribute field) {
                fields.put(field.getName(), field.getValue());
            }
        }
        return new Multipart(new Parameters(Map.copyOf(fields)), files);
    }
}
