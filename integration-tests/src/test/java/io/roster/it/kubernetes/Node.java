// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Takes the place of scheduler, kubelet and DNS, which need a container runtime. It starts and stops the pods that the
 * real StatefulSet controller creates and deletes, and reports their readiness. Used by one thread.
 */
final class Node implements AutoCloseable {

    private static final String PREFIX = "roster-";

    /** The ports are those of the chart, so test runs on one machine differ in their addresses. */
    private static final String NETWORK = "127.55." + ProcessHandle.current().pid() % 256 + '.';

    private final Release release;
    private final Path folder;
    private final ReadyCheck check;
    private final Map<Integer, Pod> pods = new TreeMap<>();

    /** What must hold from the moment at which the Service sends clients to a pod. */
    interface ReadyCheck {
        void onReady(Pod pod) throws IOException, InterruptedException;
    }

    Node(Release release, Path folder, ReadyCheck check) {
        this.release = release;
        this.folder = folder;
        this.check = check;
    }

    static String address(int ordinal) {
        return NETWORK + (ordinal + 1);
    }

    Pod pod(int ordinal) {
        return Objects.requireNonNull(pods.get(ordinal));
    }

    int size() {
        return pods.size();
    }

    /** Follows the controller until a condition holds. */
    void runUntil(String what, Callable<Boolean> condition) {
        await(what)
                .atMost(Timeouts.PROCESS.multipliedBy(2))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(250))
                .until(() -> {
                    for (JsonNode manifest : release.list("pods")) {
                        sync(manifest);
                    }
                    return condition.call();
                });
    }

    /** Follows the controller until exactly the wanted pods run, and all are updated and ready. */
    void rollOut() {
        runUntil("the rollout is complete", () -> {
            JsonNode set = release.get("statefulsets/roster");
            return set.at("/status/observedGeneration").equals(set.at("/metadata/generation"))
                    && Stream.of("replicas", "updatedReplicas", "readyReplicas")
                            .allMatch(count -> set.path("status").path(count).equals(set.at("/spec/replicas")));
        });
    }

    /** A kubelet does this about once a minute, so long after the controller has acted. */
    void updateVolumes() throws IOException, InterruptedException {
        for (Pod pod : pods.values()) {
            pod.updateVolumes();
        }
    }

    void printLogs() {
        pods.forEach((ordinal, pod) ->
                pod.server().output().forEach(line -> System.out.println(PREFIX + ordinal + ": " + line)));
    }

    @Override
    public void close() {
        pods.values().forEach(Pod::close);
    }

    private void sync(JsonNode manifest) throws IOException, InterruptedException {
        String name = manifest.at("/metadata/name").asText();
        int ordinal = Integer.parseInt(name.substring(PREFIX.length()));
        Pod pod = pods.get(ordinal);
        if (manifest.at("/spec/containers/0").has("command")) {
            syncIdle(name, manifest);
        } else if (pod == null) {
            // The API server waits for the end of a deleted pod only if it has a node.
            release.call(
                    "POST",
                    "pods/" + name + "/binding",
                    "{metadata: {name: '%s'}, target: {name: 'node'}}".formatted(name));
            pods.put(ordinal, new Pod(release, manifest, folder.resolve(name), address(ordinal), updateDns()));
        } else if (!manifest.path("metadata").has("deletionTimestamp")) {
            assertThat(pod.isRunning())
                    .as("%s runs: %s", name, pod.server().output())
                    .isTrue();
            probe(name, pod, manifest.at("/status/conditions/0"));
        } else if (pod.isRunning()) {
            pod.terminate();
        } else {
            release.call("DELETE", "pods/" + name, "{gracePeriodSeconds: 0}");
            pods.remove(ordinal);
            updateDns();
        }
    }

    /** A pod in maintenance runs no server. It has no node either, so the API server deletes it at once. */
    private void syncIdle(String name, JsonNode manifest) throws IOException, InterruptedException {
        assertThat(manifest.at("/spec/containers/0").fieldNames())
                .toIterable()
                .noneMatch(field -> field.endsWith("Probe"));
        if (!manifest.at("/status/phase").asText().equals("Running")) {
            markReady(name);
        }
    }

    private void probe(String name, Pod pod, JsonNode condition) throws IOException, InterruptedException {
        if (!condition.path("type").asText().equals("Ready") && pod.passes("readinessProbe")) {
            check.onReady(pod);
            markReady(name);
        }
    }

    private void markReady(String name) throws IOException, InterruptedException {
        release.call(
                "PATCH",
                "pods/" + name + "/status",
                "{status: {phase: 'Running', conditions: [{type: 'Ready', status: 'True'}]}}");
    }

    /** Only existing pods have names. */
    private Path updateDns() throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (JsonNode manifest : release.list("pods")) {
            String host = manifest.at("/spec/hostname").asText();
            String address = address(Integer.parseInt(host.substring(PREFIX.length())));
            lines.add(
                    address + ' ' + host + '.' + manifest.at("/spec/subdomain").asText());
        }
        return Files.move(
                Files.write(folder.resolve("next"), lines), folder.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }
}
