// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.ConnectionMemory;
import io.roster.server.transport.netty.ConnectionMemoryHandler;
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

    @Test
    void aLargeHeadCountsBeforeItIsComplete() {
        assertThat(chargeFor("GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(100)))
                .isZero();
        assertThat(chargeFor("GET /" + "a".repeat(60_000))).isBetween(55_000L, 65_000L);
        assertThat(chargeFor("GET / HTTP/1.1\r\n" + "a:\r\n".repeat(1_000))).isGreaterThan(100_000);
        assertThat(chargeFor(CHUNKED + "0\r\n" + "a:\r\n".repeat(1_000))).isGreaterThan(100_000);
    }

    @Test
    void aHeadWithoutMemoryFailsWithATimeToTryAgain() {
        EmbeddedChannel connection = connection(Budget.ofHeap(1_000));
        connection.writeInbound(Unpooled.copiedBuffer("GET / HTTP/1.1\r\n" + "a:\r\n".repeat(3_000), US_ASCII));

        assertThat(connection.<HttpRequest>readInbound().decoderResult().cause())
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        full -> assertThat(full.retryAfterMs()).isPositive());
        connection.finishAndReleaseAll();
    }

    private static long chargeFor(String bytes) {
        Budget heap = Budget.unlimited();
        EmbeddedChannel connection = connection(heap);
        connection.writeInbound(Unpooled.copiedBuffer(bytes, US_ASCII));
        long used = heap.used();
        connection.finishAndReleaseAll();
        return used;
    }

    private static EmbeddedChannel connection(Budget heap) {
        return new EmbeddedChannel(new RequestDecoder(
                new HttpDecoderConfig().setMaxInitialLineLength(HttpLimits.LINE_BYTES),
                new ConnectionMemory(heap, () -> 0).open(0, "client", () -> {})));
    }

    private static String bodies(String requests, int readBytes) {
        EmbeddedChannel connection = new EmbeddedChannel(
                new RequestDecoder(new HttpDecoderConfig().setMaxChunkSize(4), ConnectionMemoryHandler.chargeOf(null)));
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
