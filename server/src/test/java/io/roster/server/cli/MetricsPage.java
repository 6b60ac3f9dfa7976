// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static io.roster.server.cli.Reference.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.RosterServer;
import io.roster.server.fixture.Eventually;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates {@code metrics.md} from what a running server exposes. */
final class MetricsPage {

    private static final Path SOURCES = Path.of("src/main/java/io/roster/server/admin/metrics");

    /** The values of these labels depend on the deployment and its traffic. */
    private static final Set<String> OPEN_LABELS = Set.of(
            "lane",
            "member",
            "version",
            "command",
            "setting",
            "service_namespace",
            "service_group",
            "service_name",
            "user");

    private MetricsPage() {}

    static String text(Path folder) throws IOException {
        TestCertificates.Issued issued = new TestCertificates("CA").issue("CN=server");
        int port = Ports.free();
        // Some metrics have no series before there is a second member, a change and a subscriber.
        try (RosterServer server = RosterServer.builder()
                        .port(0)
                        .set(Setting.SHUTDOWN_GRACE, 0)
                        .set(Setting.LEAVE_GRACE, 0)
                        .set(Setting.TLS_CERT, issued.certificateIn(folder.resolve("server.pem")))
                        .set(Setting.TLS_KEY, issued.keyIn(folder.resolve("server.key")))
                        .set(Setting.ALLOW_PLAIN_TEXT, true)
                        .set(Setting.STARTUP_GRACE, 0)
                        .set(Setting.CHECK_LOST_CLIENTS, false)
                        .set(Setting.EUREKA_NAMESPACE, "public")
                        .set(Setting.CLUSTER_PORT, port)
                        .set(Setting.CLUSTER_MEMBERS, "127.0.0.1:" + port + ",127.0.0.1:" + Ports.free())
                        .start();
                DatagramSocket subscriber = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            assertThat(call(server, "POST", "/nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.1&port=" + port))
                    .isEqualTo("ok");
            call(
                    server,
                    "GET",
                    "/nacos/v1/ns/instance/list?serviceName=missing&clientIP=127.0.0.1&udpPort="
                            + subscriber.getLocalPort());
            Eventually.eventually(() -> scrape(server).contains("roster_service_unavailable{"));
            String own = table(scrape(server));
            String nacos = table(call(server, "GET", "/nacos/actuator/prometheus"));
            assertThat(find("\"((roster|nacos)_\\w+)\"", sources()).map(found -> found.group(1)))
                    .as("each metric needs a series on this server")
                    .isNotEmpty()
                    .allMatch(name -> (own + nacos).replace("_total`", "`").contains('`' + name + '`'));
            return page(own, nacos);
        }
    }

    private static String sources() throws IOException {
        StringBuilder all = new StringBuilder();
        try (var files = Files.newDirectoryStream(SOURCES, "*Metrics.java")) {
            for (Path file : files) {
                all.append(Files.readString(file));
            }
        }
        return all.toString();
    }

    private static String page(String own, String nacos) {
        return """
        # Metrics

        This page lists the metrics, beginning with those that answer the most common questions. To set up Prometheus, see
        [Monitor Roster](monitoring.md#prometheus-and-grafana), which also has alert rules and a Grafana dashboard.

        Each server exposes Prometheus metrics at `/metrics` on its main port, including the standard `jvm_` and `process_`
        metrics. Metric names are stable across releases.

        ## Key metrics

        | question | metric |
        |---|---|
        | Is there a [problem](problems.md)? | `roster_problem`, `roster_service_unavailable` |
        | How fast do changes reach subscribers? | `roster_push_delay_seconds` |
        | Why were instances removed? | `roster_removed_registrations_total` |
        | Do subscribers confirm deregistrations in time? | `roster_deregistrations_total` |
        | Do clients register wrong addresses? | `roster_address_problems` |
        | Are there slow consumers? | `roster_waiting_streams` |
        | Is replication healthy? | `roster_member_connected`, `roster_member_lag_seconds` |
        | Is the Raft log healthy? | `roster_durable_writable` (0 while writes fail), `roster_durable_silent_voters` |
        | Is the machine overloaded? | `roster_loop_delay_seconds` (long delays) |
        | Does background work pile up? | `roster_lane_waiting_tasks`, `roster_lane_rejected_tasks_total` |

        ## All metrics

        Only cluster members expose the metrics with the label `member`. The protocol `eureka` needs `--eureka-namespace`.

        A lane is a task queue of limited size for one kind of work, such as `http`, `snapshot` or `audit`.
        Which lanes exist depends on the features in use, and their names may change between releases.

        %s
        ## Nacos-compatible metrics

        Existing Nacos dashboards find the main figures under their Nacos names at `/nacos/actuator/prometheus`.

        %s""".formatted(own, nacos);
    }

    private static String table(String scraped) {
        return "| metric | type | labels | meaning |\n|---|---|---|---|\n"
                + find("# HELP ((?:roster|nacos)_\\w+) (.*)\n# TYPE \\1 (\\w+)\n([^#]*)", scraped)
                        .map(found ->
                                row('`' + found.group(1) + '`', found.group(3), labels(found.group(4)), found.group(2)))
                        .collect(Collectors.joining());
    }

    private static String labels(String series) {
        Map<String, Set<String>> labels = new TreeMap<>();
        find("(\\w+)=\"([^\"]*)\"", series)
                .forEach(found -> labels.computeIfAbsent(found.group(1), first -> new TreeSet<>())
                        .add(found.group(2)));
        labels.remove("le");
        return labels.entrySet().stream()
                .map(label -> '`'
                        + label.getKey()
                        + '`'
                        + (OPEN_LABELS.contains(label.getKey()) ? "" : ": " + String.join(", ", label.getValue())))
                .collect(Collectors.joining("; "));
    }

    private static Stream<MatchResult> find(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results();
    }

    private static String scrape(RosterServer server) {
        try {
            return call(server, "GET", "/metrics");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static String call(RosterServer server, String method, String path) throws IOException {
        HttpURLConnection http = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + server.port() + path).toURL().openConnection();
        http.setRequestMethod(method);
        try (InputStream body = http.getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            http.disconnect();
        }
    }
}
