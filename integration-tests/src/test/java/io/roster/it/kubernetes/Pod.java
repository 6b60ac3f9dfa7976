// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.kubernetes;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/**
 * A real server with the arguments, variables and volumes of a pod. Without a container, two things differ: it binds to
 * its own loopback address instead of all addresses, and its mount paths are below a folder. Used by one thread.
 */
final class Pod implements AutoCloseable {

    private final Release release;
    private final JsonNode manifest;
    private final JsonNode container;
    private final Path root;
    private final String address;
    private final boolean hadData;
    private final RosterProcess server;

    /**
     * @param root outlives the pod, as its volume claim does
     * @param hosts replaces the cluster's DNS
     */
    Pod(Release release, JsonNode manifest, Path root, String address, Path hosts)
            throws IOException, InterruptedException {
        this.release = release;
        this.manifest = manifest;
        this.container = manifest.at("/spec/containers/0");
        this.root = root;
        this.address = address;
        this.hadData = Files.exists(root);
        updateVolumes();

        Map<String, String> variables = variables();
        variables.put("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=" + hosts);
        variables.put(
                RosterProcess.SERVER_JAR,
                ChartVersion.jarOf(container.path("image").asText()));
        this.server = RosterProcess.run(
                variables,
                container
                        .path("args")
                        .valueStream()
                        .map(each -> expand(each.asText(), variables))
                        .toArray(String[]::new));
    }

    RosterProcess server() {
        return server;
    }

    /** Whether an earlier pod has used its volume. */
    boolean hadData() {
        return hadData;
    }

    /** Calls a method such as {@code Config/Get}. */
    JsonNode call(String method, String request) throws IOException, InterruptedException {
        return api().call("POST", "/roster.v1." + method, request);
    }

    boolean passes(String probe) throws InterruptedException {
        return api().isOk(container.path(probe).at("/httpGet/path").asText());
    }

    /** Writes the present ConfigMaps and Secrets. */
    void updateVolumes() throws IOException, InterruptedException {
        for (JsonNode mount : container.path("volumeMounts")) {
            Path directory = Files.createDirectories(
                    Path.of(root + mount.path("mountPath").asText()));
            JsonNode volume = manifest.at("/spec/volumes")
                    .valueStream()
                    .filter(each -> each.path("name").equals(mount.path("name")))
                    .findAny()
                    .orElseThrow();
            if (volume.has("configMap")) {
                project(release.get("configmaps/" + volume.at("/configMap/name").asText()), directory);
            } else if (volume.has("secret")) {
                project(release.get("secrets/" + volume.at("/secret/secretName").asText()), directory);
            }
        }
    }

    /** Sends SIGTERM and returns at once. */
    void terminate() {
        ProcessHandle.of(server.pid()).ifPresent(ProcessHandle::destroy);
    }

    boolean isRunning() {
        return ProcessHandle.of(server.pid()).isPresent();
    }

    @Override
    public void close() {
        server.close();
        await().atMost(Timeouts.PROCESS).until(() -> !isRunning());
    }

    private Map<String, String> variables() {
        Map<String, String> variables = new HashMap<>();
        for (JsonNode variable : container.path("env")) {
            String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
            String value = switch (field) {
                case "" -> variable.path("value").asText();
                case "status.podIP" -> address;
                default -> manifest.at('/' + field.replace('.', '/')).asText();
            };
            variables.put(variable.path("name").asText(), value);
        }
        return variables;
    }

    private String expand(String argument, Map<String, String> variables) {
        String text = argument.replace("=0.0.0.0", '=' + address)
                .replace("=/", "=" + root + '/')
                .replace("=file:/", "=file:" + root + '/');
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            text = text.replace("$(" + variable.getKey() + ')', variable.getValue());
        }
        return text;
    }

    private JsonApi api() {
        JsonNode probe = container.at("/readinessProbe/httpGet");
        return release.plane().api().at(probe.path("scheme").asText() + "://" + address + ':' + probe.path("port"));
    }

    /** As in Kubernetes, each file is a link through {@code ..data}, and an update replaces only that link. */
    private static void project(JsonNode object, Path directory) throws IOException {
        boolean isSecret = object.path("kind").asText().equals("Secret");
        Path version = Files.createTempDirectory(directory, "..");
        for (Map.Entry<String, JsonNode> file : object.path("data").properties()) {
            String text = file.getValue().asText();
            Files.write(
                    version.resolve(file.getKey()),
                    isSecret ? Base64.getDecoder().decode(text) : text.getBytes(StandardCharsets.UTF_8));
            if (!Files.isSymbolicLink(directory.resolve(file.getKey()))) {
                Files.createSymbolicLink(directory.resolve(file.getKey()), Path.of("..data", file.getKey()));
            }
        }
        Path next = Files.createSymbolicLink(directory.resolve("..next"), version.getFileName());
        Files.move(next, directory.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }
}
