// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.transport.http.Exchange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** A list that is compressed once and sent to many clients. Only the rare client without gzip costs more than a copy. */
final class CompressedResponse {

    private static final int BUFFER_BYTES = 16 << 10;

    private CompressedResponse() {}

    static byte[] encode(EurekaFormat format, Map<String, ?> document) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes, BUFFER_BYTES)) {
            format.write(document, gzip);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    static void send(Exchange exchange, EurekaFormat format, byte[] gzipped) {
        exchange.setHeader("Vary", "Accept, Accept-Encoding");
        if (Objects.requireNonNullElse(exchange.header("Accept-Encoding"), "").contains("gzip")) {
            exchange.setHeader("Content-Encoding", "gzip");
            exchange.send(200, format.contentType, gzipped);
            return;
        }
        exchange.encode(200, format.contentType, body -> {
            try (InputStream plain = new GZIPInputStream(new ByteArrayInputStream(gzipped), BUFFER_BYTES)) {
                plain.transferTo(body);
            }
        });
    }
}
