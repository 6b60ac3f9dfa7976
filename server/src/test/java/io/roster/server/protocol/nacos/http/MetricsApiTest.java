// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.server.fixture.Eventually;
import io.roster.server.settings.Setting;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What Prometheus reads from the main port. */
@Execution(ExecutionMode.CONCURRENT)
class MetricsApiTest {

    private final HttpServer server = HttpServer.start(Map.of(Setting.STARTUP_GRACE, 0));

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void theCountersOfTheServerAreMetrics() {
        server.post("/v1/ns/instance?serviceName=orders&ip=10.0.0.1&port=80");
        server.post("/v1/ns/instance?serviceName=orders&ip=10.0.0.2&port=80");
        HttpServer.Answer answer = server.bare("GET", "/metrics", "");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.whole().headers().firstValue("Content-Type"))
                .hasValueSatisfying(type -> assertThat(type).startsWith("text/plain; version=0.0.4"));
        assertThat(answer.body())
                .contains(
                        "# TYPE roster_services gauge",
                        "roster_services 1.0",
                        "roster_registrations 2.0",
                        "roster_commands_total{command=\"ReplaceInstances\",outcome=\"applied\"} 2.0",
                        "roster_push_delay_seconds_bucket{protocol=\"nacos-grpc\",le=\"+Inf\"} 0",
                        "roster_added_registrations_total 2.0",
                        "roster_removed_registrations_total{reason=\"expired\"} 0.0",
                        "roster_published_lists_total 2.0",
                        "roster_logins_total{outcome=\"refused\"} 0.0",
                        "roster_loop_delay_seconds_count",
                        "roster_refusals_total{of=\"stream\"} 0.0",
                        "jvm_memory_used_bytes");
    }

    @Test
    void theLanesAreMeasured() {
        server.bare("GET", "/metrics", "");

        Eventually.eventually(() -> server.bare("GET", "/metrics", "")
                .body()
                .lines()
                .anyMatch(line -> line.matches("roster_lane_finished_tasks_total\\{lane=\"http\"} [1-9].*")));
        assertThat(server.bare("GET", "/metrics", "").body())
                .contains(
                        "roster_lane_waiting_tasks{lane=\"http\"} 0.0",
                        "roster_lane_rejected_tasks_total{lane=\"http\"} 0.0")
                // The request for the metrics runs in this lane.
                .containsPattern("roster_lane_running_tasks\\{lane=\"http\"} [1-9]")
                .containsPattern("roster_lane_wait_seconds_total\\{lane=\"http\"} (?!0\\.0\n)");
    }

    @Test
    void theFormatFollowsTheRequest() {
        HttpServer.Answer answer =
                server.bare("GET", "/metrics", "", "Accept", "application/openmetrics-text; version=1.0.0");
        assertThat(answer.whole().headers().firstValue("Content-Type").orElse(""))
                .startsWith("application/openmetrics-text");
        assertThat(answer.body()).endsWith("# EOF\n");
    }

    @Test
    void theAnswerIsTextIfPrometheusPrefersProtobuf() {
        String accept =
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.7,"
                        + "text/plain;version=0.0.4;q=0.5,*/*;q=0.1";
        HttpServer.Answer answer = server.bare("GET", "/metrics", "", "Accept", accept);
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.whole().headers().firstValue("Content-Type").orElse(""))
                .startsWith("text/plain");
        assertThat(answer.body()).contains("roster_services 0.0");
    }

    @Test
    void dashboardsForNacosFindTheirMetrics() {
        server.post("/v1/ns/instance?serviceName=orders&ip=10.0.0.1&port=80");
        assertThat(server.get("/actuator/prometheus").body())
                .contains(
                        "nacos_monitor{module=\"naming\",name=\"serviceCount\"} 1.0",
                        "nacos_monitor{module=\"naming\",name=\"ipCount\"} 1.0",
                        "nacos_monitor{module=\"config\",name=\"configCount\"} 0.0",
                        "nacos_config_subscriber{version=\"v2\"} 0.0",
                        "jvm_threads_current");
    }

    @Test
    void prometheusCanDiscoverInstances() {
        server.post("/v1/ns/instance?serviceName=orders&ip=10.0.0.1&port=80&metadata=scrape.path=/m");
        server.post("/v1/ns/instance?serviceName=bills&ip=::1&port=81&namespaceId=dev");
        assertThat(server.bare("GET", "/v1/roster/targets", "").json()).hasSize(2);
        JsonNode target = server.bare("GET", "/v1/roster/targets?serviceName=orders", "")
                .json()
                .get(0);
        assertThat(target.get("targets").get(0).asText()).isEqualTo("10.0.0.1:80");
        assertThat(target.get("labels").get("__meta_roster_service").asText()).isEqualTo("orders");
        assertThat(target.get("labels")
                        .get("__meta_roster_metadata_scrape_path")
                        .asText())
                .isEqualTo("/m");

        assertThat(server.get("/prometheus").json()).hasSize(2);
        JsonNode ofNacos =
                server.get("/prometheus/namespaceId/dev/service/bills").json();
        assertThat(ofNacos.toString())
                .isEqualTo("[{\"targets\":[\"[::1]:81\"],\"labels\":{\"__meta_clusterName\":\"DEFAULT\"}}]");
        assertThat(server.get("/prometheus/namespaceId/dev/service/orders").json())
                .isEmpty();
    }

    @Test
    void eachKeyOfTheMetadataBecomesAValidLabel() {
        server.post(
                "/v1/ns/instance?serviceName=orders&ip=10.0.0.1&port=80&metadata=%7B%221st%22:%22a%22,%22%22:%22b%22%7D");
        assertThat(server.get("/prometheus").json().get(0).get("labels").toString())
                .isEqualTo("{\"_1st\":\"a\",\"__meta_clusterName\":\"DEFAULT\"}");
    }

    @Test
    void whoRegistersAnInstanceDoesNotChooseWhatPrometheusReads() {
        server.post("/v1/ns/instance?serviceName=orders&ip=10.0.0.1&port=80&metadata="
                + "-_address__=10.0.0.2,__metrics_path__=/admin,job=other,instance=x,team=a");
        assertThat(server.get("/prometheus").json().get(0).toString())
                .isEqualTo("{\"targets\":[\"10.0.0.1:80\"],\"labels\":{\"__meta_clusterName\":\"DEFAULT\","
                        + "\"__meta_roster_metadata___address__\":\"10.0.0.2\","
                        + "\"__meta_roster_metadata___metrics_path__\":\"/admin\","
                        + "\"__meta_roster_metadata_instance\":\"x\",\"__meta_roster_metadata_job\":\"other\","
                        + "\"team\":\"a\"}}");
    }

    /** After an error, Prometheus keeps the targets that it has. */
    @Test
    void thereAreNoTargetsWhileInstancesMayBeMissing() {
        try (HttpServer restarted = HttpServer.start(Map.of(Setting.STARTUP_GRACE, 600_000))) {
            assertThat(restarted.bare("GET", "/v1/roster/targets", "").status()).isEqualTo(503);
            assertThat(restarted.get("/prometheus").status()).isEqualTo(503);
        }
    }

    @Test
    void aDisabledInstanceStaysATarget() {
        server.post("/v1/ns/instance?serviceName=orders&ip=10.0.0.1&port=80&enabled=false");
        server.post("/v1/ns/instance?serviceName=orders&ip=10.0.0.2&port=80");
        server.post("/v1/ns/instance?serviceName=bills&ip=10.0.0.3&port=80");
        server.put("/v1/ns/instance?serviceName=bills&ip=10.0.0.3&port=80&enabled=false");

        assertThat(server.bare("GET", "/v1/roster/targets", "").json().findValuesAsText("__meta_roster_enabled"))
                .containsExactly("false", "false", "true");
        assertThat(server.get("/prometheus").json()).hasSize(3);
    }

    @Test
    void eachOfManyServicesHasItsTarget() {
        for (int i = 0; i < 40; i++) {
            server.post("/v1/ns/instance?ip=10.0.0.1&port=80&serviceName=s" + i);
        }

        assertThat(server.bare("GET", "/v1/roster/targets", "").json().findValuesAsText("__meta_roster_service"))
                .hasSize(40)
                .doesNotHaveDuplicates();
    }
}
