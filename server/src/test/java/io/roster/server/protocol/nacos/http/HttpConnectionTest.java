// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the main port does with requests that follow each other, are incomplete, or are no HTTP/1.1. */
class HttpConnectionTest {

    private static final String LIVE = "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private static final String LONG_POLL = """
            POST /nacos/v1/cs/configs/listener HTTP/1.1
            Host: localhost
            Long-Pulling-Timeout: 30000
            Content-Type: application/x-www-form-urlencoded
            Content-Length: 34

            Listening-Configs=orders%02G%02%01""".replace("\n", "\r\n");

    private static final String CHUNKED = """
            POST /nacos/v1/ns/instance?serviceName=chunked HTTP/1.1
            Host: localhost
            Content-Type: application/x-www-form-urlencoded
            Transfer-Encoding: chunked

            """.replace("\n", "\r\n");

    private static final String LAST = "GET /health/live HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";

    private static HttpServer server;

    @BeforeAll
    static void start() {
        server = HttpServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static Socket send(String text) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    /** Everything that the server sends until it closes the connection. */
    private static String answer(String text) throws IOException {
        try (Socket socket = send(text)) {
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String readUntil(InputStream input, String end) throws IOException {
        StringBuilder read = new StringBuilder();
        while (read.indexOf(end) < 0) {
            int next = input.read();
            if (next < 0) {
                break;
            }
            read.append((char) next);
        }
        return read.toString();
    }

    /** The last request asks the server to close the connection. */
    @Test
    void requestsThatAreSentAtOnceAreAnsweredInTheirOrder() throws IOException {
        String answers = answer(LIVE
                + "GET /nothing HTTP/1.1\r\nHost: localhost\r\n\r\n"
                + LIVE
                + "PUT /health/live HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
        assertThat(Pattern.compile("HTTP/1\\.1 ([0-9]+)")
                        .matcher(answers)
                        .results()
                        .map(answer -> answer.group(1)))
                .containsExactly("200", "404", "200", "405");
    }

    @Test
    void aClientThatClosesItsSideStillGetsAllAnswers() throws IOException {
        try (Socket socket = send(LIVE + "GET /nothing HTTP/1.1\r\nHost: localhost\r\n\r\n")) {
            socket.shutdownOutput();
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains("HTTP/1.1 200", "HTTP/1.1 404");
        }
    }

    @Test
    void manyRequestsAtOnceAreAnsweredOneAfterTheOther() throws IOException {
        String last = "GET /health/live HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
        assertThat(answer(LIVE.repeat(2_000) + last).split("HTTP/1.1 200", -1)).hasSize(2_002);
    }

    @Test
    void aLongPollEndsWhenItsClientClosesItsSide() throws IOException {
        try (Socket socket = send(LONG_POLL)) {
            socket.shutdownOutput();
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void aClientOfVersion10KeepsItsConnectionOnlyIfItAsksForIt() throws IOException {
        assertThat(answer("GET /health/live HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200");
        try (Socket socket = send("GET /health/live HTTP/1.0\r\nConnection: keep-alive\r\n\r\n")) {
            assertThat(readUntil(socket.getInputStream(), "\r\n\r\n")).containsIgnoringCase("connection: keep-alive");
        }
    }

    /** As nginx asks for them. */
    @Test
    void eventsForAClientOfVersion10HaveNoChunksAndAreNotBuffered() throws IOException {
        try (Socket socket = send("GET /ui/events HTTP/1.0\r\nHost: localhost\r\n\r\n")) {
            assertThat(readUntil(socket.getInputStream(), "event: open"))
                    .containsIgnoringCase("X-Accel-Buffering: no")
                    .doesNotContainIgnoringCase("chunked");
        }
    }

    @Test
    void theServerAsksForABodyThatTheClientHoldsBack() throws IOException {
        String head = """
                POST /nacos/v1/ns/instance?serviceName=held HTTP/1.1
                Host: localhost
                Connection: close
                Expect: 100-continue
                Content-Type: application/x-www-form-urlencoded
                """.replace("\n", "\r\n");
        try (Socket socket = send(head + "Content-Length: 18\r\n\r\n")) {
            InputStream input = socket.getInputStream();
            assertThat(readUntil(input, "\r\n\r\n")).startsWith("HTTP/1.1 100 ");
            socket.getOutputStream().write("ip=1.1.1.1&port=80".getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(input.readAllBytes(), StandardCharsets.UTF_8)).startsWith("HTTP/1.1 200");
        }
        assertThat(answer(head + "Content-Length: 999999999\r\n\r\n")).startsWith("HTTP/1.1 413");
    }

    @Test
    void theAnswerToHeadHasNoBody() throws IOException {
        String answer = answer("HEAD /health/live HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
        assertThat(answer)
                .startsWith("HTTP/1.1 200")
                .containsIgnoringCase("content-length: ")
                .endsWith("\r\n\r\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET / HTTP/1.1|X: y|400|Host: 0 headers (expected: 1)",
                "GET / HTTP/1.1|Host: localhost~Host: localhost|400|Host: 2 headers (expected: 1)",
                "GET / HTTP/2.0|Host: localhost|505|HTTP/2.0 (expected: HTTP/1.1)",
                "GET /%zz HTTP/1.1|Host: localhost|400|a % in the path is not followed by two hex digits",
                "POST / HTTP/1.1|Host: localhost~Transfer-Encoding: gzip, chunked|501|Transfer-Encoding: gzip, chunked (expected: chunked)",
                "POST / HTTP/1.1|Host: localhost~Transfer-Encoding: chunked~Transfer-Encoding: gzip~~0|400|Transfer-Encoding: 2 headers (expected: 1)",
                "POST / HTTP/1.1|Host: localhost~Transfer-Encoding: chunked~Transfer-Encoding: chunked~~0|400|Transfer-Encoding: 2 headers (expected: 1)",
                "POST / HTTP/1.1|Host: localhost~Content-Length: one|400|the request is malformed",
                "POST / HTTP/1.1|Host: localhost~Content-Length: 99999999999|413|the body is too large",
                "nonsense|Host: localhost|400|the request is malformed",
            })
    void aRequestThatTheServerCannotReadGetsAnError(String line, String headers, int status, String message)
            throws IOException {
        assertThat(answer(line + "\r\n" + headers.replace("~", "\r\n") + "\r\n\r\n"))
                .startsWith("HTTP/1.1 " + status)
                .contains("\"message\":\"" + message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3 9", "3\t9", "3 9;a=b", "3 x", "3\0", "3\r9", "\u000b3", "0x3", "+3", ""})
    void aMalformedChunkSizeEndsTheConnection(String size) throws IOException {
        for (String before : List.of("", "5\r\nx=1&y\r\n")) {
            assertThat(answer(CHUNKED + before + size + "\r\n=2&\r\n12\r\nip=1.1.1.1&port=80\r\n0\r\n\r\n" + LAST))
                    .startsWith("HTTP/1.1 400")
                    .contains("the request is malformed: invalid chunk size")
                    .containsOnlyOnce("HTTP/1.1 ");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "B", "0000000000b", "b  ", "  b", "b;a=b", "b ; a=\"3 9\""})
    void chunksMayHavePaddingExtensionsAndTrailers(String size) throws IOException {
        String request = CHUNKED + size + "\r\nip=1.1.1.1&\r\n7\r\nport=80\r\n0\r\nX: 3 9\r\n\r\n";

        assertThat(answer(request + request + LAST).split("HTTP/1.1 200", -1)).hasSize(4);
    }

    @Test
    void onlyTheAnswerToHeadLacksItsBodyAmongRequestsThatAreSentAtOnce() throws IOException {
        String get = "GET /nothing HTTP/1.1\r\nHost: localhost\r\n\r\n";

        String[] answers = answer(get + get.replace("GET", "HEAD") + get + LAST).split("(?=HTTP/1\\.1 )", -1);

        assertThat(answers).extracting(answer -> answer.endsWith("\r\n\r\n")).startsWith(false, true, false);
    }

    @Test
    void tooLongLinesAndHeadersGetAnError() throws IOException {
        String rest = " HTTP/1.1\r\nHost: localhost\r\n";
        assertThat(answer("GET /" + "x".repeat(1 << 20) + rest + "\r\n")).startsWith("HTTP/1.1 414");
        assertThat(answer("GET /" + rest + "X: " + "x".repeat(1 << 20) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 431");
    }
}
