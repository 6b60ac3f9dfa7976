// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Configuration clients at a server without durable data, which stores no configurations. Many applications start such a client
 * beside the one for services.
 */
class ConfigApiTest {

    private static final String LISTENER = "/v1/cs/configs/listener";
    private static final String KEYS = "Listening-Configs=app.yaml%02DEFAULT_GROUP%02%01&";

    /** At least as many as the port has. */
    private static final int THREADS = 6;

    private static HttpServer server;

    @BeforeAll
    static void start() {
        server = HttpServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void aLongPollIsAnsweredWithoutAChangeWhenItsTimeHasPassed() {
        HttpServer.Answer answer = server.bare("POST", "/nacos" + LISTENER, KEYS, "Long-Pulling-Timeout", "50");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.body()).isEmpty();
    }

    @Test
    void aPollWithoutAWaitingTimeIsAnsweredAtOnce() {
        assertThat(server.call("POST", LISTENER, KEYS).status()).isEqualTo(200);
        assertThat(server.bare(
                                "POST",
                                "/nacos" + LISTENER,
                                KEYS,
                                "Long-Pulling-Timeout",
                                "30000",
                                "Long-Pulling-Timeout-No-Hangup",
                                "true")
                        .body())
                .isEmpty();
    }

    @Test
    void longPollsOccupyNoThread() throws IOException {
        List<Socket> waiting = new ArrayList<>();
        for (int i = 0; i < 2 * THREADS; i++) {
            waiting.add(poll());
        }
        // Each thread of the port could still handle a request.
        for (int i = 0; i < 2 * THREADS; i++) {
            assertThat(server.bare("GET", "/health/live", "").status()).isEqualTo(200);
        }
        for (Socket each : waiting) {
            assertThat(each.getInputStream().available()).as("answered bytes").isZero();
            each.close();
        }
    }

    private static Socket poll() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.getOutputStream()
                .write(("POST /nacos" + LISTENER + " HTTP/1.1\r\nHost: localhost\r\nLong-Pulling-Timeout: 30000\r\n"
                                + "Content-Type: application/x-www-form-urlencoded;charset=utf8\r\nContent-Length: "
                                + KEYS.length() + "\r\n\r\n" + KEYS)
                        .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    @Test
    void noConfigurationExists() {
        HttpServer.Answer version1 = server.get("/v1/cs/configs?dataId=app.yaml&group=DEFAULT_GROUP");
        assertThat(version1.status()).isEqualTo(404);
        assertThat(version1.body()).isEqualTo("config data not exist");
        assertThat(server.get("/v2/cs/config?dataId=a&group=g").code()).isEqualTo(20_004);
        HttpServer.Answer version3 = server.get("/v3/client/cs/config?dataId=a&groupName=g");
        assertThat(version3.status()).isEqualTo(200);
        assertThat(version3.code()).isEqualTo(20_004);
    }

    @Test
    void publishingIsRefusedWithTheReason() {
        HttpServer.Answer version1 = server.call("POST", "/v1/cs/configs", "dataId=a&group=g&content=x");
        assertThat(version1.status()).isEqualTo(501);
        assertThat(version1.body()).contains("keeps no durable data");
        assertThat(server.post("/v3/admin/cs/config?dataId=a&groupName=g&content=x")
                        .data()
                        .asText())
                .contains("keeps no durable data");
    }
}
