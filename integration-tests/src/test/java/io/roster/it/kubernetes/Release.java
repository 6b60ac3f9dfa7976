// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.Timeouts;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The Helm release {@code roster} in a namespace of its own. */
record Release(ControlPlane plane, String namespace) {

    /** Creates the namespace with a Pod Security level. */
    static Release in(ControlPlane plane, String level) throws IOException, InterruptedException {
        JsonNode created = plane.api().call("POST", "/api/v1/namespaces", "{metadata: {generateName: 'test-'}}");
        Release release = new Release(plane, created.at("/metadata/name").asText());
        release.enforce(level);
        await().atMost(Timeouts.PROCESS).until(() -> plane.api().isOk(release.path("serviceaccounts/default")));
        return release;
    }

    void enforce(String level) throws IOException, InterruptedException {
        plane.api()
                .call(
                        "PATCH",
                        "/api/v1/namespaces/" + namespace,
                        "{metadata: {labels: {'pod-security.kubernetes.io/enforce': '%s'}}}".formatted(level));
    }

    /** Installs a chart or upgrades to it, and keeps the earlier values. */
    Tool.Result apply(ChartVersion chart, String options) throws IOException, InterruptedException {
        return plane.helm("upgrade --install --reuse-values -n %s roster %s %s".formatted(namespace, chart, options));
    }

    void createSecret(String name, Map<String, String> files) throws IOException, InterruptedException {
        call(
                "POST",
                "secrets",
                "{metadata: {name: '%s'}, stringData: %s}".formatted(name, JsonApi.JSON.writeValueAsString(files)));
    }

    /** An object such as {@code pods/roster-0}. */
    JsonNode get(String resource) throws IOException, InterruptedException {
        return plane.api().get(path(resource));
    }

    List<JsonNode> list(String resource) throws IOException, InterruptedException {
        return get(resource).path("items").valueStream().toList();
    }

    List<String> uids(String resource) throws IOException, InterruptedException {
        return list(resource).stream()
                .map(each -> each.at("/metadata/uid").asText())
                .toList();
    }

    /** Waits until the controller has created this many pods, and returns the first. */
    JsonNode awaitPods(int count) throws IOException, InterruptedException {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() ->
                        assertThat(uids("pods")).as("pods after %s", events()).hasSize(count));
        return get("pods/roster-0");
    }

    List<String> events() throws IOException, InterruptedException {
        return get("events").findValuesAsText("message");
    }

    JsonNode call(String method, String resource, String body) throws IOException, InterruptedException {
        return plane.api().call(method, path(resource), body);
    }

    private String path(String resource) {
        String group = switch (resource.replaceFirst("[/?].*", "")) {
            case "cronjobs" -> "/apis/batch";
            case "statefulsets" -> "/apis/apps";
            case "poddisruptionbudgets" -> "/apis/policy";
            case "ingresses" -> "/apis/networking.k8s.io";
            case "servicemonitors" -> "/apis/monitoring.coreos.com";
            default -> "/api";
        };
        return group + "/v1/namespaces/" + namespace + '/' + resource;
    }
}
