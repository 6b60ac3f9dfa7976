// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import static io.roster.server.fixture.ScriptedPrometheus.SERIES;
import static io.roster.server.fixture.ScriptedPrometheus.vector;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.admin.rollout.Analysis.State;
import io.roster.server.fixture.ScriptedPrometheus;
import io.roster.server.fixture.ScriptedPrometheus.Request;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is sent to Prometheus, and what its responses mean. */
class PrometheusTest {

    private static final Query QUERY = new Query("a{b=~\"$instances\"} + 1 > 0 # & é", "(x)");
    private static final long PATIENT_MS = 60_000;

    private final ScriptedPrometheus server;

    PrometheusTest() throws IOException {
        server = new ScriptedPrometheus();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void theQueryIsPostedBelowThePathPrefix() {
        assertThat(ask(Map.of("prometheus-url", server.url() + "/prefix/"))).isEqualTo(Analysis.PASSED);

        assertThat(server.requests())
                .containsExactly(new Request("POST", "/prefix/api/v1/query", "", "a{b=~\"(x)\"} + 1 > 0 # & é"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        200|'data': {'resultType': 'matrix', 'result': []}|PASSED|``
        200|'data': {'resultType': 'vector', 'result': []}, 'warnings': ['PromQL info: no counter']|PASSED|``
        200|'data': {'resultType': 'vector', 'result': [{'metric': {'a': 'b'}, 'value': [1, '0']}]}|FAILED|{a="b"} = 0
        200|'data': {'resultType': 'matrix', 'result': [{'values': [[1, '2'], [2, 'NaN']]}]}|FAILED|{} = NaN
        200|'data': {'resultType': 'vector', 'result': [{'histogram': []}]}, 'warnings': ['down']|FAILED|{} = ?
        200|'data': {'resultType': 'vector', 'result': []}, 'warnings': ['store is down']|ERROR|store is down
        200|'data': {'resultType': 'vector', 'result': []}, 'isPartial': true|ERROR|incomplete
        200|'data': {'resultType': 'scalar', 'result': [1, '0']}|ERROR|returns a scalar
        200|'data': {'resultType': 'string', 'result': [1, '']}|ERROR|returns a string
        200|'data': {'resultType': 'vector'}|ERROR|not a query result
        200|'data': {'resultType': 'vector', 'result': []|ERROR|not a query result
        400|'status': 'error', 'error': '1:3: parse error'|ERROR|1:3: parse error
        503|'data': {'resultType': 'vector', 'result': []}|ERROR|status 503
        401|<html>|ERROR|status 401
        """)
    void onlyACompleteAndEmptyResultPasses(int status, String fields, State state, String detail) {
        server.responds(status, "{'status': 'success', " + fields + '}');

        assertAnalysis(ask(), state, detail);
    }

    @Test
    void aResultOfAnySizeFailsWithAShortDetail() {
        String first = SERIES.replace("a:1", "a\\n" + "x".repeat(5_000));
        server.responds(200, vector(first + (',' + SERIES).repeat(50_000)));

        Analysis analysis = ask();

        assertAnalysis(analysis, State.FAILED, "errors{instance=\"a");
        assertThat(analysis.detail().text())
                .hasSizeLessThan(400)
                .endsWith("= 0.5")
                .hasLineCount(1);
    }

    @Test
    void anEmptyResultWhoseWarningsAreNotReadDoesNotPass() {
        server.responds(200, vector("").replaceFirst("}$", " ".repeat(2 << 20) + ", 'warnings': ['down']}"));

        assertAnalysis(ask(), State.ERROR, "not a query result");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aResponseThatStallsTimesOut(boolean hasBegun) {
        server.responds(exchange -> {
            if (hasBegun) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().flush();
            }
        });

        Analysis analysis = new Prometheus(Map.of("prometheus-url", server.url()), new Workers(), 500)
                .ask(QUERY)
                .join();

        assertAnalysis(analysis, State.ERROR, "did not respond within 500ms");
    }

    @Test
    void aBrokenConnectionIsAnErrorWithoutTheAddress() {
        server.responds(exchange -> exchange.close());

        Analysis analysis = ask();

        assertAnalysis(analysis, State.ERROR, "cannot be reached");
        assertThat(analysis.detail().text()).doesNotContain("127.0.0.1");
    }

    @Test
    void aRedirectIsNotFollowed() {
        server.responds(exchange -> {
            exchange.getResponseHeaders().set("Location", server.url() + "/elsewhere");
            exchange.sendResponseHeaders(307, -1);
            exchange.close();
        });

        assertAnalysis(ask(), State.ERROR, "status 307");
        assertThat(server.requests()).hasSize(1);
    }

    @Test
    void theSecretIsReadForEachQueryAndNeverShown(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("secret");
        Prometheus bearer = new Prometheus(
                Map.of("prometheus-url", server.url(), "prometheus-secret-file", file.toString()),
                new Workers(),
                PATIENT_MS);
        assertAnalysis(bearer.ask(QUERY).join(), State.ERROR, "prometheus-secret-file");
        Files.writeString(file, "two\nlines");
        assertThat(bearer.ask(QUERY).join().detail().text())
                .contains("prometheus-secret-file")
                .doesNotContain("lines");

        Files.writeString(file, "token\n");
        bearer.ask(QUERY).join();
        ask(Map.of("prometheus-url", server.url(), "prometheus-secret-file", file.toString(), "prometheus-user", "me"));

        assertThat(server.requests())
                .extracting(Request::authorization)
                .containsExactly("Bearer token", "Basic bWU6dG9rZW4=");
    }

    @Test
    void aHugeQueryIsNotSent() {
        Query huge = new Query("$instances".repeat(200), "x".repeat(1 << 20));

        assertAnalysis(
                new Prometheus(Map.of("prometheus-url", server.url()), new Workers())
                        .ask(huge)
                        .join(),
                State.ERROR,
                "more than");
        assertThat(server.requests()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"http://me:secret@host", "http://host?secret", "secret:9090", "ftp://secret", "http://a secret"})
    void aWrongUrlIsRejectedWithoutRepeatingIt(String url) {
        assertThatThrownBy(() -> ServerConfig.defaults().with(Setting.PROMETHEUS_URL, url))
                .hasMessageStartingWith("prometheus-url")
                .hasMessageNotContaining("secret");
    }

    private Analysis ask() {
        return ask(Map.of("prometheus-url", server.url()));
    }

    private static Analysis ask(Map<String, String> settings) {
        return new Prometheus(settings, new Workers(), PATIENT_MS).ask(QUERY).join();
    }

    private static void assertAnalysis(Analysis analysis, State state, String detail) {
        assertThat(analysis.state()).as("%s", analysis).isEqualTo(state);
        assertThat(analysis.detail().text()).contains(detail);
    }
}
