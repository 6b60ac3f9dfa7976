// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.junit.RosterExtension;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.json.JsonParserFactory;

/** Publishes to a real server, and reads what the application reports. */
abstract class ReportingTests {
    static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @RegisterExtension
    static final RosterExtension roster = new RosterExtension();

    final RosterClient operator =
            RosterClient.builder().servers(roster.address()).timeout(PATIENCE).build();

    /** That of the shared server, if another test has started it. */
    private String formerServer;

    @BeforeEach
    void setServer() {
        formerServer = System.setProperty("roster.server", roster.address());
    }

    @AfterEach
    void close() {
        operator.close();
        System.getProperties().compute("roster.server", (key, own) -> formerServer);
    }

    static SpringApplicationBuilder application(Class<?>... sources) {
        return new SpringApplicationBuilder(sources)
                .web(WebApplicationType.NONE)
                .properties("roster.timeout=1m", "spring.main.banner-mode=off");
    }

    /** The only listener, or an empty map. */
    static Map<?, ?> listener(String name) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + roster.address() + "/roster.v1.Config/ListListeners"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\": {\"dataId\": \"" + name + "\"}}"))
                .build();
        String body = HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
        return JsonParserFactory.getJsonParser().parseMap(body).get("listeners") instanceof List<?> all
                        && all.size() == 1
                ? (Map<?, ?>) all.get(0)
                : Map.of();
    }

    /** The first report about a revision, so that a wrong one cannot hide behind a later one. */
    static Map<?, ?> report(String name, long revision) {
        return await().atMost(PATIENCE)
                .until(
                        () -> listener(name),
                        each -> Long.toString(revision).equals(each.get("revision"))
                                && !"STATE_DELIVERED".equals(each.get("state")));
    }

    static void assertNeeds(Map<?, ?> report, String... properties) {
        assertThat(report.get("state"))
                .as("%s", report)
                .isEqualTo(properties.length == 0 ? "STATE_APPLIED" : "STATE_NEEDS_RESTART");
        assertThat(report.get("restartProperties")).isEqualTo(properties.length == 0 ? null : List.of(properties));
    }

    long publish(String name, String content, String... needRestart) {
        long revision = operator.configs().publish(name, content);
        assertNeeds(report(name, revision), needRestart);
        return revision;
    }

    void publishRejected(String name, String content) {
        assertThat(report(name, operator.configs().publish(name, content)).get("state"))
                .isEqualTo("STATE_REJECTED");
    }
}
