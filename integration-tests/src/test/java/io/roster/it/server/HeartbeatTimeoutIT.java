// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.Buf;
import io.roster.it.fixture.server.TestServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Heartbeat timeouts in real time, over gRPC and over HTTP. HeartbeatCheckTest shows the defaults on a manual clock. */
@Tag("server")
@Execution(ExecutionMode.CONCURRENT)
class HeartbeatTimeoutIT {

    private static final String CURL_LINE = "/nacos/v1/ns/instance?port=8848&healthy=true&ip=11.11.11.11&weight=1.0"
            + "&serviceName=nacos.test.3&encoding=GBK&namespaceId=n1";
    private static final String LIST = "/nacos/v1/ns/instance/list?serviceName=nacos.test.3&namespaceId=n1";

    /** The server counts whole milliseconds: its seconds may be one millisecond less. */
    private static final double CLOCK_STEP = 0.002;

    @Test
    void anInstanceWithoutHeartbeatsBecomesUnhealthyAndIsThenRemoved() throws Exception {
        try (TestServer server =
                TestServer.start("--heartbeat-timeout=4000", "--delete-timeout=10000", "--health-check-period=200")) {
            Buf buf = new Buf(server.grpcPort());
            try (Buf.Stream watch = buf.stream("roster.v1.Registry/Watch", "{\"service\":{\"name\":\"silent\"}}")) {
                watch.next();

                long sentAt = System.nanoTime();
                buf.call(
                        "roster.v1.Registry/RegisterInstance",
                        "{\"service\":{\"name\":\"silent\"},\"instance\":{\"ip\":\"10.0.0.1\",\"port\":1}}");
                watch.next();
                assertThat(http(server, "POST", CURL_LINE)).isEqualTo("ok");
                assertThat(http(server, "GET", LIST)).contains("\"healthy\":true");

                JsonNode unhealthy = watch.next().at("/diff/upserted/0");
                assertThat(unhealthy.path("healthy").asBoolean()).isFalse();
                assertSecondsSince(sentAt, 4);
                awaitHttp(server, "\"healthy\":false");
                JsonNode removed = watch.next().at("/diff/removed/0");
                assertThat(removed.path("port").asInt()).isEqualTo(1);
                assertSecondsSince(sentAt, 10);
                awaitHttp(server, "\"hosts\":[]");
            }
        }
    }

    /** A busy machine may take longer, but never less. */
    private static void assertSecondsSince(long sentAt, double least) {
        assertThat((System.nanoTime() - sentAt) / 1e9).isGreaterThanOrEqualTo(least - CLOCK_STEP);
    }

    /** The instance registered over HTTP is a little younger, so it changes later. */
    private static void awaitHttp(TestServer server, String expected) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(http(server, "GET", LIST)).contains(expected));
    }

    private static String http(TestServer server, String method, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
