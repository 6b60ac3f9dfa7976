// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.manual.DocumentedProxy;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.reference.Wait;
import io.roster.server.security.authentication.ApiToken;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The secured cluster of clusters.md, prepared for a proxy as proxies.md says. Only addresses, the places of files and
 * the users differ. The members are numbered from 0. Used by one thread.
 */
final class SecuredCluster implements Closeable {

    /** Replaces the manual's name of the proxy. */
    static final String PROXY_NAME = "localhost";

    /** The user of applications, with {@link Secured#PASSWORD}. */
    static final String USER = "billing";

    final ApiToken applicationToken = ApiToken.random();

    private final ApiToken operatorToken = ApiToken.random();
    private final Path folder;
    private final Map<Integer, Process> processes = new HashMap<>();

    /** Creates the files, but starts no member. */
    SecuredCluster(Path folder) throws Exception {
        this.folder = folder;
        String script = example("openssl req") + example("openssl rand");
        Commands.outputOf(new ProcessBuilder("sh", "-ec", script).directory(folder.toFile()));
        Files.copy(ca(), folder.resolve("roster-ca.pem"));
        Files.writeString(operatorTokenFile(), operatorToken.secret());
        String users = """
                {"users": [{"name": "%s", "password": "%s", "grants": [{"role": "write", "namespace": "public"}]}],
                 "tokens": [{"name": "orders", "sha256": "%s", "grants": [{"role": "write", "namespace": "public"}]},
                            {"name": "admin", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}]}
                """.formatted(USER, Secured.passwordHash(), applicationToken.sha256(), operatorToken.sha256());
        for (int member : Members.ALL) {
            install(ip(member), users);
        }
    }

    static String ip(int member) {
        return Firewall.NETWORK + (member + 1);
    }

    Path ca() {
        return folder.resolve("ca.pem");
    }

    Path operatorTokenFile() {
        return folder.resolve("admin.token");
    }

    DocumentedProxy startProxy(String program, UnaryOperator<String> edit) throws Exception {
        return new DocumentedProxy(
                program, folder, Firewall.on(Firewall.PROXY, List.of()), text -> onLoopback(edit.apply(text)));
    }

    Workstation at(int member) {
        return new Workstation("https://" + ip(member) + ":8848", ca(), operatorToken.secret());
    }

    Workstation atHttpsPort(DocumentedProxy proxy) {
        return new Workstation(
                "https://" + PROXY_NAME + ':' + proxy.port() + "/registry",
                proxy.certificate(),
                operatorToken.secret());
    }

    Workstation atTcpPort(DocumentedProxy proxy) {
        return new Workstation("https://" + PROXY_NAME + ':' + proxy.tcpPort(), ca(), operatorToken.secret());
    }

    /** Returns when these members are ready. */
    void start(List<Integer> members) throws IOException {
        for (int member : members) {
            ProcessBuilder server = ServerProgram.with("server", "--config", "roster.conf");
            Path log = folder.resolve("member-" + member + ".log");
            server.command(Firewall.on(member + 1, server.command()))
                    .directory(folder.resolve(ip(member)).toFile())
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            processes.put(member, server.start());
        }
        for (int member : members) {
            Wait.untilAsserted(
                    "the readiness of member " + member, () -> at(member).get("/health/ready"));
        }
    }

    /** Sends SIGTERM. The future completes when the process has ended. */
    CompletableFuture<Process> stop(int member) {
        Process process = Objects.requireNonNull(processes.get(member));
        process.destroy();
        return process.onExit();
    }

    void kill(int member) throws InterruptedException {
        Objects.requireNonNull(processes.get(member)).destroyForcibly().waitFor();
    }

    /** The IP addresses of the instances whose clients are connected to a member. */
    List<String> providersAt(int member) throws IOException {
        List<String> ips = new ArrayList<>();
        for (JsonNode client : at(member).call("Operator/ListClients", "{}").path("clients")) {
            boolean isShortLived = client.toString().contains(Arrivals.NAME);
            if (!isShortLived && client.path("registrations").asInt() > 0 && !client.has("disconnectedForMs")) {
                String request = "{'clientId': %s}".formatted(client.path("clientId"));
                ips.addAll(at(member).call("Operator/GetClient", request).findValuesAsText("ip"));
            }
        }
        return ips;
    }

    /** The IP addresses of the healthy instances in a member's own list. */
    List<String> listAt(int member) throws IOException {
        return at(member)
                .call("Registry/ListInstances", "{'service': {'name': '%s'}}".formatted(Provider.SERVICE))
                .path("instances")
                .valueStream()
                .filter(each -> each.path("healthy").asBoolean())
                .map(each -> each.path("ip").asText())
                .toList();
    }

    @Override
    public void close() {
        processes.values().forEach(each -> each.destroyForcibly().onExit().join());
    }

    private void install(String ip, String users) throws IOException {
        Path home = folder.resolve(ip);
        Path data = Files.createDirectories(home.resolve("data"));
        Files.copy(ca(), home.resolve("ca.pem"));
        Files.copy(folder.resolve("token.key"), home.resolve("token.key"));
        Files.copy(folder.resolve(ip + ".pem"), home.resolve("server.pem"));
        Files.copy(folder.resolve(ip + ".key"), home.resolve("server.key"));
        Files.writeString(data.resolve("users.json"), users);
        String settings = example("bind=")
                .replace("bind=" + ip(0), "bind=" + ip)
                .replace("/etc/roster", home.toString())
                .replace("/var/lib/roster", data.toString());
        Files.writeString(
                home.resolve("roster.conf"), settings + "trusted-proxies=" + Firewall.NETWORK + Firewall.PROXY);
    }

    private static String example(String beginning) {
        return Document.read(Document.MANUAL.resolve("clusters.md")).blocks().stream()
                .map(block -> onLoopback(block.text()))
                .filter(text -> text.startsWith(beginning))
                .findFirst()
                .orElseThrow();
    }

    private static String onLoopback(String example) {
        return example.replace("10.0.0.", Firewall.NETWORK).replace("roster.example.com", PROXY_NAME);
    }
}
