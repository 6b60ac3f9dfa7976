// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.bench.process.FreePort;
import io.roster.client.AcknowledgingConfigListener;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.server.TestServer;
import io.roster.server.cli.command.ClientCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Prometheus reads the metrics and finds instances; the dashboard and the alert rules use metrics that exist. */
@Tag("server")
@Execution(ExecutionMode.CONCURRENT)
class PrometheusIT {

    private static final Path MONITORING = Path.of("..", "server", "docs", "monitoring");

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private final int port = FreePort.withNeighbour(0);

    private Process startPrometheus(int serverPort) throws IOException {
        String program = DebianProgram.find("prometheus");
        String jobs = Document.read(Document.MANUAL.resolve("monitoring.md")).blocks().stream()
                .map(Document.Block::text)
                .filter(text -> text.startsWith("scrape_configs:"))
                .findFirst()
                .orElseThrow()
                .replace("8848", Integer.toString(serverPort))
                .replace("metrics_path: /actuator/prometheus", "metrics_path: /metrics")
                .replace("refresh_interval: 15s", "refresh_interval: 1s");
        Path configuration = Files.writeString(folder.resolve("prometheus.yml"), """
                global:
                  scrape_interval: 1s
                  evaluation_interval: 1s
                rule_files:
                  - %s
                %s""".formatted(
                        MONITORING.resolve("alerts.yml").toAbsolutePath(), jobs));
        return DebianProgram.start(
                program,
                "--config.file=" + configuration,
                "--storage.tsdb.path=" + folder.resolve("data"),
                "--web.listen-address=127.0.0.1:" + port,
                "--log.level=warn");
    }

    private JsonNode get(String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/" + path))
                .timeout(Duration.ofSeconds(10))
                .build();
        HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return JSON.readTree(answer.body()).get("data");
    }

    private JsonNode query(String expression) throws Exception {
        return get("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                .get("result");
    }

    private void awaitResult(String expression) {
        await(expression)
                .atMost(Timeouts.EVENT)
                .ignoreExceptions()
                .until(() -> !query(expression).isEmpty());
    }

    private static List<String> dashboardQueries() throws IOException {
        List<String> queries = new ArrayList<>();
        for (JsonNode panel : JSON.readTree(Files.readString(MONITORING.resolve("grafana-dashboard.json")))
                .get("panels")) {
            for (JsonNode target : panel.get("targets")) {
                queries.add(target.get("expr").asText().replace("$__rate_interval", "10s"));
            }
        }
        return queries;
    }

    /** Other programs have the metrics of processes and JVMs, too. */
    @Test
    void theDashboardShowsNoOtherJobs() throws IOException {
        assertThat(dashboardQueries()).isNotEmpty().allMatch(query -> query.contains("roster"));
    }

    @Test
    void aDisabledInstanceIsScrapedWithTheLabelsOfTheManual() throws Exception {
        try (TestServer server = TestServer.start();
                RosterClient client = server.client().build()) {
            client.registerInstance(
                    "orders",
                    Instance.builder("127.0.0.1", server.port())
                            .enabled(false)
                            .metadata(Map.of("zone", "a", "version", "1.2"))
                            .build());
            Process prometheus = startPrometheus(server.port());
            try {
                awaitResult("up{service='orders', zone='a', version='1.2'} == 1");
            } finally {
                prometheus.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void theMetadataOfTheStarterLeadsToActuator() throws Exception {
        try (TestServer server = TestServer.start();
                RosterClient client = server.client().build()) {
            List<Map<String, String>> metadata = List.of(
                    Map.of(
                            "management.port",
                            "" + server.port(),
                            "management.context-path",
                            "/nacos/actuator",
                            "secure",
                            "true",
                            "management.scheme",
                            "http"),
                    Map.of("management.context-path", "/", "secure", "true"),
                    Map.of("management.port", "4", "management.scheme", "https"));
            for (int i = 0; i < metadata.size(); i++) {
                client.registerInstance(
                        "orders",
                        Instance.builder("127.0.0.1", i + 1)
                                .metadata(metadata.get(i))
                                .build());
            }
            Process prometheus = startPrometheus(server.port());
            try {
                awaitResult("up{service='orders'} == 1");
                assertThat(get("targets").findValuesAsText("scrapeUrl"))
                        .contains(
                                "http://127.0.0.1:" + server.port() + "/nacos/actuator/prometheus",
                                "https://127.0.0.1:2/prometheus",
                                "https://127.0.0.1:4/metrics");
            } finally {
                prometheus.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void aRollbackBeforeTheFirstScrapeRaisesItsAlert() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace=0");
                RosterClient client = server.client().build()) {
            client.configs().subscribe("a", (AcknowledgingConfigListener) (config, report) -> report.rejected("bad"));
            Path file = Files.writeString(folder.resolve("a"), "bad");
            List<String> words =
                    List.of("rollout", "start", "a", file.toString(), "--server=127.0.0.1:" + server.port());
            PrintWriter out = new PrintWriter(new StringWriter());
            assertThat(ClientCommands.run("rollout start", words, out, out)).isEqualTo(3);
            Process prometheus = startPrometheus(server.port());
            try {
                awaitResult("ALERTS{alertname='RosterRolloutRolledBack', alertstate='firing'}");
            } finally {
                prometheus.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void eachQueryOfTheDashboardAndTheAlertsHasAResult() throws Exception {
        try (TestServer server = TestServer.start();
                RosterClient client = server.client().build()) {
            client.subscribe("orders", change -> {});
            Process prometheus = startPrometheus(server.port());
            try {
                awaitResult("up{job=\"roster\"} == 1");
                awaitResult("ALERTS{alertname=\"RosterServiceUnavailable\", service_name=\"orders\"}");
                // Each kind of problem has its alert.
                List<String> kinds = Pattern.compile("kind=~?\"(.*?)\"")
                        .matcher(Files.readString(MONITORING.resolve("alerts.yml")))
                        .results()
                        .flatMap(found -> Stream.of(found.group(1).split("\\|")))
                        .toList();
                assertThat(query("roster_problem").findValuesAsText("kind")).containsExactlyInAnyOrderElementsOf(kinds);
                // The server itself is the instance: it has metrics to read.
                client.registerInstance("orders", Instance.of("127.0.0.1", server.port()));
                awaitResult("up{job=\"services\"} == 1");
                List<String> queries = dashboardQueries();
                assertThat(queries).hasSizeGreaterThan(20);
                for (String each : queries) {
                    if (each.contains("roster_member_")) {
                        assertThat(query(each))
                                .as("one server has no other members")
                                .isEmpty();
                    } else {
                        awaitResult(each);
                    }
                }
                await().atMost(Timeouts.EVENT)
                        .untilAsserted(() -> assertThat(get("rules").findValuesAsText("health"))
                                .hasSizeGreaterThan(5)
                                .containsOnly("ok"));
            } finally {
                prometheus.destroyForcibly().waitFor();
            }
        }
    }
}
