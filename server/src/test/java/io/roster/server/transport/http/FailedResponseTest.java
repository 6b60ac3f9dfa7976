// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.NoHttp2;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Permission;
import io.roster.server.transport.ConnectionLimit;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.PortConfig;
import io.roster.server.transport.PortLimits;
import io.roster.server.transport.UnreadResponses;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Whatever fails while a response is written ends in an error or a closed connection. */
class FailedResponseTest {

    /** Cannot even write errors. */
    private static final HttpApi BROKEN = new HttpApi() {
        @Override
        public void writeData(Exchange exchange, @Nullable Object data) {
            throw new IllegalStateException("no data");
        }

        @Override
        public void writeError(Exchange exchange, HttpError error) {
            throw new IllegalStateException("no error");
        }

        @Override
        public HttpError error(RegistryException refusal) {
            throw new IllegalStateException("no refusal");
        }
    };

    private static String answer(HttpApi api, RequestCall call) throws IOException {
        Router router = new Router(PlainApi.INSTANCE, (exchange, allowed) -> {});
        router.add("GET", "/", api, Permission.NONE, call);
        PartialMessageBudget memory = new PartialMessageBudget(1_000, UnreadResponses.unlimited());
        PortConfig port = new PortConfig(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                null,
                new PortLimits(
                        new ConnectionLimit("port", 10, 10, System::nanoTime), memory, UnreadResponses.unlimited()));
        HttpLimits limits = new HttpLimits(8_192, 8_192, 1_000, 60_000, CorsOrigins.NONE, Set.of());
        try (NettyEventLoops loops = new NettyEventLoops(1, 100);
                HttpEndpoint http = HttpEndpoint.open(
                        port, 10, limits, AccessControl.off(), loops, new Workers(), () -> router, new NoHttp2())) {
            http.accept();
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), http.port())) {
                socket.setSoTimeout(60_000);
                socket.getOutputStream()
                        .write("GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
                return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }

    @Test
    void aHeaderWithALineEndBecomesAnError() throws IOException {
        for (String value : new String[] {"a\nb", "a\r\nb: c", "a\0b"}) {
            assertThat(answer(PlainApi.INSTANCE, exchange -> {
                        exchange.setHeader("Before", "kept");
                        exchange.setHeader("Encrypted-Data-Key", value);
                        exchange.text(200, "content");
                    }))
                    .startsWith("HTTP/1.1 500")
                    .containsIgnoringCase("before: kept")
                    .doesNotContain("content\"");
        }
    }

    @Test
    void aContentTypeWithALineEndBecomesAnError() throws IOException {
        assertThat(answer(PlainApi.INSTANCE, exchange -> exchange.text(200, "text/plain\r\nX: y", "content")))
                .startsWith("HTTP/1.1 500");
    }

    @Test
    void aConnectionIsClosedIfNotEvenAnErrorCanBeWritten() throws IOException {
        assertThat(answer(BROKEN, exchange -> exchange.data("content"))).isEmpty();
        assertThat(answer(BROKEN, exchange -> {
                    throw RegistryException.of(RegistryException.Code.NOT_FOUND, "nothing");
                }))
                .isEmpty();
    }

    @Test
    void anErrorAfterTheFirstEventEndsTheConnection() throws IOException {
        assertThat(answer(PlainApi.INSTANCE, exchange -> {
                    exchange.events().send("open", "1", "{}");
                    throw new IllegalStateException("after the headers");
                }))
                .startsWith("HTTP/1.1 200")
                .doesNotContain("500");
    }
}
