// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.hash.Hashing;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.reference.Api;
import io.roster.it.reference.NacosServer;
import io.roster.it.reference.Wait;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Roster servers with their default grace periods, and the command line. Used by one thread. */
final class RosterSide implements Side {

    private static final String USERS = """
            {
              "anonymous": {"grants": [{"role": "write", "namespace": "%s"}]},
              "tokens": [{"name": "fixture", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}]
            }
            """;

    private final Path folder;
    private final List<Integer> ports;
    private final List<Integer> clusterPorts;
    private final Api api;
    private final Map<Integer, RosterProcess> running = new HashMap<>();

    /** Self-preservation would hide wrong removals. */
    private final List<String> options = new ArrayList<>(List.of("--self-preservation-share=1"));

    /** Starts nothing yet. */
    RosterSide(Path folder, int size) {
        this.folder = folder;
        ports = TestCluster.freePorts(size);
        clusterPorts = TestCluster.freePorts(size);
        api = new Api(ports.get(0));
    }

    /** The default of Nacos 3: operators need credentials, and clients do not. */
    void protectOperations() throws IOException {
        String users = USERS.formatted(
                NacosServer.NAMESPACE, Hashing.sha256().hashString(api.token(), StandardCharsets.UTF_8));
        options.add("--users=" + Files.writeString(folder.resolve("users.json"), users));
        options.add("--token-key=" + Files.writeString(folder.resolve("token.key"), "B".repeat(44)));
    }

    void startAll() {
        IntStream.range(0, ports.size()).forEach(this::launch);
        IntStream.range(0, ports.size()).forEach(this::awaitReady);
    }

    /** Starts the program with the words of a command line. */
    RosterProcess command(String line) {
        return RosterProcess.run(
                Map.of("ROSTER_TOKEN", api.token(), "ROSTER_SOURCE_PASSWORD", NacosServer.ADMIN),
                (line + " --server=" + addresses().get(0)).split(" ", -1));
    }

    JsonNode migration() {
        return api.call("Move/GetMove", "{}");
    }

    void drain(Provider provider) {
        api.call("Drains/Drain", "{selector: {ip: '%s'}, timeoutMs: 1}".formatted(provider.ip));
    }

    void undrain(Provider provider) {
        api.call("Drains/Undrain", "{selector: {ip: '%s'}}".formatted(provider.ip));
    }

    @Override
    public List<String> addresses() {
        return ports.stream().map(port -> "127.0.0.1:" + port).toList();
    }

    @Override
    public void stop(int server) throws Exception {
        Objects.requireNonNull(running.get(server)).stop();
        end(server);
    }

    @Override
    public void start(int server) {
        launch(server);
        awaitReady(server);
    }

    @Override
    public void publish(long content) {
        publish(Client.CONFIG, Long.toString(content));
    }

    void publish(String dataId, String content) {
        api.call(
                "Config/Publish",
                "{key: {namespace: '%s', dataId: '%s'}, content: '%s'}"
                        .formatted(NacosServer.NAMESPACE, dataId, content));
    }

    /** Publishes a gray version as {@link NacosServer#publishBeta} does. */
    void publishBeta(String dataId, String content) {
        api.call(
                "Config/Publish",
                "{key: {namespace: '%s', dataId: '%s'}, content: '%s', gray: 'beta', rule: {addresses: '127.0.0.99'}}"
                        .formatted(NacosServer.NAMESPACE, dataId, content));
    }

    String betaOf(String dataId) {
        return api.call(
                        "Config/Get",
                        "{key: {namespace: '%s', dataId: '%s'}, gray: 'beta'}".formatted(NacosServer.NAMESPACE, dataId))
                .toString();
    }

    /** The output of a command for the namespace of the tests. */
    String outputOf(String line) throws InterruptedException {
        try (RosterProcess command = command(line + " -n " + NacosServer.NAMESPACE)) {
            var unused = command.exitCode();
            return String.join("\n", command.output());
        }
    }

    @Override
    public void setEnabled(Provider provider, boolean isEnabled) {
        setOverride(provider, "enabled: " + isEnabled);
    }

    @Override
    public void override(Provider provider, MigrationOracle.Values values) {
        setOverride(provider, "weight: %s, metadata: {lane: '%s'}".formatted(values.weight(), values.lane()));
    }

    @Override
    public void close() throws IOException {
        for (int server : List.copyOf(running.keySet())) {
            end(server);
        }
    }

    @Override
    public String toString() {
        return "Roster";
    }

    private void launch(int server) {
        List<String> all = new ArrayList<>(options);
        all.add("--data-dir=" + folder.resolve("roster-" + server));
        if (ports.size() > 1) {
            all.add("--cluster-port=" + clusterPorts.get(server));
            all.add("--cluster-members=" + TestCluster.addresses(clusterPorts));
            all.add("--cluster-advertise=127.0.0.1");
        }
        running.put(
                server,
                RosterProcess.startOn(
                        ports.get(server),
                        Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseSerialGC"),
                        all.toArray(String[]::new)));
    }

    private void awaitReady(int server) {
        Wait.until("the readiness of Roster", new Api(ports.get(server))::isReady);
    }

    private void end(int server) throws IOException {
        RosterProcess process = Objects.requireNonNull(running.remove(server));
        process.close();
        Files.write(
                folder.resolve("roster-" + server + ".log"),
                process.output(),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private void setOverride(Provider provider, String fields) {
        api.call(
                "Operator/SetOverride",
                "{service: {namespace: '%s', name: '%s'}, instance: {ip: '%s', port: %d}, %s}"
                        .formatted(NacosServer.NAMESPACE, Provider.SERVICE, provider.ip, provider.port, fields));
    }
}
