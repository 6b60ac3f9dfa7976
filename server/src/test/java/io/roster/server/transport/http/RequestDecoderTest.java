// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import org.junit.jupiter.api.Test;

class RequestDecoderTest {

    private static final String CHUNKED = "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";

    @Test
    void exactlyTheChunkSizesAreCheckedHoweverTheBytesArrive() {
        String requests = CHUNKED + "5\r\n3 9\r\n\r\n0a;x=y\r\n0123456789\r\n0\r\nX: 3 9\r\n\r\n"
                + "POST / HTTP/1.1\r\nContent-Length: 5\r\n\r\n3 9\r\n"
                + CHUNKED + "1\r\na\r\n3 9\r\nbcd\r\n0\r\n\r\n"
                + CHUNKED + "1\r\ne\r\n0\r\n\r\n";
        for (int readBytes = 1; readBytes <= requests.length(); readBytes++) {
            assertThat(bodies(requests, readBytes))
                    .as("reads of %d bytes", readBytes)
                    .isEqualTo("3 9\r\n0123456789<end>3 9\r\n<end>a<malformed>");
        }
    }

    private static String bodies(String requests, int readBytes) {
        EmbeddedChannel connection =
                new EmbeddedChannel(new RequestDecoder(new HttpDecoderConfig().setMaxChunkSize(4)));
        for (int i = 0; i < requests.length(); i += readBytes) {
            String read = requests.substring(i, Math.min(requests.length(), i + readBytes));
            connection.writeInbound(Unpooled.copiedBuffer(read, US_ASCII));
        }
        StringBuilder bodies = new StringBuilder();
        for (Object part : connection.inboundMessages()) {
            if (part instanceof HttpContent content) {
                bodies.append(content.content().toString(US_ASCII));
            }
            if (part instanceof LastHttpContent last) {
                bodies.append(last.decoderResult().isSuccess() ? "<end>" : "<malformed>");
            }
        }
        connection.finishAndReleaseAll();
        return bodies.toString();
    }
}
