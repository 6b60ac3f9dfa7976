// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.roster.bench.process.FreePort;
import io.roster.client.Config;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.TestServer;
import io.roster.server.cli.command.ClientCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The manual's query judges rollouts with a real Prometheus, which scrapes applications with the SDK. */
@Tag("server")
class RolloutMetricsIT {

    private static final String CONFIG = "orders.properties";
    private static final String OLD = "pool=10";
    private static final String GOOD = "pool=20";
    private static final String BAD = "pool=1";

    @TempDir
    private Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private final int port = FreePort.withNeighbour(0);
    private final String url = "http://127.0.0.1:" + port + "/prometheus";

    /** The label of the other application begins like the canary's, and their metrics have a port of their own. */
    @ParameterizedTest
    @CsvSource({"127.0.1.1, 127.0.1.1:9100", "0:0:0:0:0:0:0:1, [::1]:9100"})
    void aRisingErrorRateRollsBackUnlessItIsThatOfAnUnchosenInstance(String host, String label) throws Exception {
        String program = DebianProgram.find("prometheus");
        String query = queryOfTheManual();
        try (TestServer server =
                        TestServer.start("--prometheus-url=" + url, "--check-lost-clients=false", "--startup-grace=0");
                Application canary = new Application(server, "orders", Instance.of(host, 8080), BAD);
                Application other = new Application(server, "reports", Instance.of("127.0.1.11", 8080), OLD)) {
            canary.client.configs().publish(CONFIG, OLD);
            canary.awaitContent(OLD);
            other.awaitContent(OLD);
            Process prometheus = start(program, canary.target(label) + other.target("127.0.1.11:9100"));
            try {
                awaitSeries(query.replace("$instances", ".+"), "127.0.1.11:9100");
                awaitSeries("rate(http_server_requests_seconds_count[4m])", label);

                assertThat(rollOut(server, GOOD, "50%:2s", query + " >", 1)).contains("not started", "parse error");
                assertThat(rollOut(server, GOOD, "50%:2s", query.replace("_count", "_cuont"), 1))
                        .contains("even without the new content");
                // A range below the scrape interval has at most one sample, although the metric exists.
                assertThat(rollOut(server, BAD, "50%:2s", query.replace("[4m]", "[500ms]"), 1))
                        .contains("even without the new content");

                assertThat(rollOut(server, GOOD, "50%:2s", query, 0))
                        .contains("Published for all")
                        .doesNotContain("no guard");
                canary.client.configs().publish(CONFIG, OLD);
                other.awaitContent(OLD);

                assertThat(rollOut(server, BAD, "50%:1m,100%:1m", query, 3))
                        .contains("at 50 %, the query returned {instance=\"" + label + "\"} = 0.");
                canary.awaitContent(OLD);
            } finally {
                prometheus.destroyForcibly().waitFor();
            }
        }
    }

    /** Prometheus's own test tool supplies the samples, so the minutes take no time. */
    @Test
    void atTheDefaultScrapeIntervalTheQueryFindsErrorsAndMissingSamples() throws Exception {
        Path test = Files.writeString(folder.resolve("test.yml"), """
            tests:
              - interval: 1m
                input_series:
                  - {series: 'http_server_requests_seconds_count{instance="a",status="200"}', values: 0+60x5 300+0x5}
                  - {series: 'http_server_requests_seconds_count{instance="a",status="500"}', values: _x6 60+60x5}
                promql_expr_test:
                  - {expr: 'QUERY', eval_time: 30s, exp_samples: [{labels: '{}', value: 1}]}
                  - {expr: 'QUERY', eval_time: 4m30s, exp_samples: []}
                  - {expr: 'QUERY', eval_time: 9m30s, exp_samples: [{labels: '{instance="a"}', value: 1}]}
            """.replace(
                        "QUERY", queryOfTheManual().replace("$instances", "a").replace('\n', ' ')));

        try (ExternalProgram tool =
                ExternalProgram.start(List.of(DebianProgram.find("promtool"), "test", "rules", test.toString()))) {
            assertThat(tool.awaitEnd(Timeouts.PROCESS)).isTrue();
            assertThat(tool.exitCode()).as("%s", tool).isZero();
        }
    }

    private static String queryOfTheManual() throws IOException {
        return Pattern.compile("(?s)```promql\n(.*?)\n```")
                .matcher(Files.readString(Path.of("../server/docs/rollouts.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    private Process start(String program, String targets) throws IOException {
        Path configuration = Files.writeString(folder.resolve("prometheus.yml"), """
                global:
                  scrape_interval: 1s
                scrape_configs:
                  - job_name: applications
                    static_configs:
                """ + targets);
        return DebianProgram.start(
                program,
                "--config.file=" + configuration,
                "--storage.tsdb.path=" + folder.resolve("data"),
                "--web.listen-address=127.0.0.1:" + port,
                "--web.external-url=" + url,
                "--log.level=warn");
    }

    private void awaitSeries(String query, String label) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(url + "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8)))
                .timeout(Timeouts.EVENT)
                .build();
        await(query)
                .atMost(Timeouts.PROCESS)
                .ignoreExceptions()
                .until(() -> http.send(request, HttpResponse.BodyHandlers.ofString())
                        .body()
                        .contains(label));
    }

    private String rollOut(TestServer server, String content, String steps, String query, int exitCode)
            throws IOException {
        Path file = Files.writeString(folder.resolve(CONFIG), content);
        List<String> words = List.of(
                "rollout",
                "start",
                CONFIG,
                file.toString(),
                "--steps=" + steps,
                "--fail-if=" + query,
                "--exclude=app:reports",
                "--server=127.0.0.1:" + server.port());
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        assertThat(ClientCommands.run("rollout start", words, out, out))
                .as("%s", printed)
                .isEqualTo(exitCode);
        return printed.toString();
    }

    /** Accepts each content and stays healthy, but fails half of its requests while it has a certain one. */
    private static final class Application implements AutoCloseable {

        private final RosterClient client;
        private final HttpServer metrics =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        private final String harmful;
        private volatile String content = "";

        /** Owned by the thread of the HTTP server. */
        private long succeeded;

        private long failed;

        Application(TestServer server, String name, Instance instance, String harmful) throws IOException {
            this.harmful = harmful;
            client = server.client().app(name).build();
            client.registerInstance(name, instance);
            client.configs()
                    .subscribe(
                            CONFIG,
                            config -> content = config.map(Config::content).orElse(""));
            metrics.createContext("/metrics", this::onScrape);
            metrics.start();
        }

        String target(String label) {
            return "      - {targets: ['127.0.0.1:%d'], labels: {instance: '%s'}}\n"
                    .formatted(metrics.getAddress().getPort(), label);
        }

        void awaitContent(String expected) {
            await().atMost(Timeouts.EVENT).until(() -> content.equals(expected));
        }

        private void onScrape(HttpExchange exchange) throws IOException {
            succeeded += 100;
            failed += content.equals(harmful) ? 100 : 0;
            byte[] body = """
                    http_server_requests_seconds_count{status="200"} %d
                    http_server_requests_seconds_count{status="500"} %d
                    """.formatted(succeeded, failed).getBytes(StandardCharsets.UTF_8);
            try (exchange) {
                exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        }

        @Override
        public void close() {
            metrics.stop(0);
            client.close();
        }
    }
}
