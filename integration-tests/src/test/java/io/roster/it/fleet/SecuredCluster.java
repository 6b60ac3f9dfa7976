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
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The secured cluster of clusters.md, prepared for a proxy as proxies.md says. Only addresses, the places of files and
 * the users differ. Each member runs in a {@link Pod}, and the others know it by name. They are numbered from 0. Used by one thread.
 */
final class SecuredCluster implements Closeable {

    /** Replaces the manual's name of the proxy. */
    static final String PROXY_NAME = "localhost";

    /** The user of applications, with {@link Secured#PASSWORD}. */
    static final String USER = "billing";

    final ApiToken applicationToken = ApiToken.random();

    private final ApiToken operatorToken = ApiToken.random();
    private final Path folder;
    private final Firewall firewall;
    private final Map<Integer, Process> processes = new HashMap<>();

    /** The pods and their addresses. A member whose address has vanished has neither. */
    private final Map<Integer, Pod> pods = new HashMap<>();

    private final Map<Integer, String> ips = new HashMap<>();
    private int lastAddress = 10;

    /** Creates the files, but starts no member. */
    SecuredCluster(Path folder, Firewall firewall) throws Exception {
        this.folder = folder;
        this.firewall = firewall;
        String names = "DNS:member-%s,DNS:" + PROXY_NAME + "\\n' \"$host\" \"${host##*.}\"";
        String script =
                example("openssl req").replace("DNS:" + PROXY_NAME + "\\n' \"$host\"", names) + example("openssl rand");
        Commands.outputOf(new ProcessBuilder("sh", "-ec", script).directory(folder.toFile()));
        Files.copy(ca(), folder.resolve("roster-ca.pem"));
        Files.writeString(operatorTokenFile(), operatorToken.secret());
        String users = """
                {"users": [{"name": "%s", "password": "%s", "grants": [{"role": "write", "namespace": "public"}]}],
                 "tokens": [{"name": "orders", "sha256": "%s", "grants": [{"role": "write", "namespace": "public"}]},
                            {"name": "admin", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}]}
                """.formatted(USER, Secured.passwordHash(), applicationToken.sha256(), operatorToken.sha256());
        for (int member : Members.ALL) {
            install(serviceIp(member), users);
        }
    }

    /** The address at which the proxies and the workstation reach a member, wherever it runs. */
    static String serviceIp(int member) {
        return Firewall.NETWORK + (member + 1);
    }

    /** The present address of a member. */
    String ip(int member) {
        return Objects.requireNonNull(ips.get(member));
    }

    Path ca() {
        return folder.resolve("ca.pem");
    }

    Path operatorTokenFile() {
        return folder.resolve("admin.token");
    }

    DocumentedProxy startProxy(String program, UnaryOperator<String> edit) throws Exception {
        return new DocumentedProxy(
                program, folder, Firewall.on(Firewall.PROXY, List.of()), text -> inTestNetwork(edit.apply(text)));
    }

    Workstation at(int member) {
        return new Workstation("https://" + serviceIp(member) + ":8848", ca(), operatorToken.secret());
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

    /** Returns when these members are ready. A member whose address has vanished gets a new one. */
    void start(List<Integer> members) throws IOException {
        start(members, Map.of());
    }

    /** The same with further environment variables. */
    void start(List<Integer> members, Map<String, String> variables) throws IOException {
        for (int member : members) {
            if (!pods.containsKey(member)) {
                addPod(member);
            }
        }
        for (int member : members) {
            ProcessBuilder server = ServerProgram.with("server", "--config", "roster.conf", "--bind", ip(member));
            server.command().add(1, "-Djdk.net.hosts.file=" + hostsFile());
            server.command().addAll(0, Objects.requireNonNull(pods.get(member)).launcher());
            server.environment().put("ROSTER_CHECKED_NETWORKS", Firewall.ALL);
            server.environment().putAll(variables);
            Path log = folder.resolve("member-" + member + ".log");
            server.directory(folder.resolve(serviceIp(member)).toFile())
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            processes.put(member, server.start());
        }
        for (int member : members) {
            Wait.untilAsserted(
                    "the readiness of member " + member, () -> at(member).get("/health/ready"));
        }
    }

    void restartIfEnded(int member) throws IOException {
        if (!Objects.requireNonNull(processes.get(member)).isAlive()) {
            start(List.of(member));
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

    /** Runs a command in a member's pod, and returns its output. It must succeed. */
    String runAt(int member, List<String> command) throws IOException {
        List<String> all =
                new ArrayList<>(Objects.requireNonNull(pods.get(member)).launcher());
        all.addAll(command);
        return Commands.outputOf(new ProcessBuilder(all));
    }

    /** Takes a member's address away, and its name, whether or not its process still runs. */
    void removePod(int member) throws IOException {
        Objects.requireNonNull(pods.remove(member)).close();
        ips.remove(member);
        firewall.unfollow(serviceIp(member));
        writeHosts();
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
    public void close() throws IOException {
        processes.values().forEach(each -> each.destroyForcibly().onExit().join());
        for (Pod pod : pods.values()) {
            pod.close();
        }
    }

    private void addPod(int member) throws IOException {
        String ip = Firewall.NETWORK + ++lastAddress;
        pods.put(member, new Pod(ip));
        ips.put(member, ip);
        firewall.follow(serviceIp(member), ip);
        writeHosts();
    }

    /** It stands for the DNS of the members. The JVM reads it for each lookup. */
    private Path hostsFile() {
        return folder.resolve("members.hosts");
    }

    private void writeHosts() throws IOException {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        ips.forEach((member, ip) -> hosts.append("%s member-%d\n".formatted(ip, member + 1)));
        Path next = Files.writeString(folder.resolve("next.hosts"), hosts);
        Files.move(next, hostsFile(), StandardCopyOption.ATOMIC_MOVE);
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
                .replace("bind=" + serviceIp(0), "cluster-advertise=" + ip)
                .replaceAll(Pattern.quote(Firewall.NETWORK) + "(\\d):7848", "member-$1:7848")
                .replace("/etc/roster", home.toString())
                .replace("/var/lib/roster", data.toString());
        Files.writeString(home.resolve("roster.conf"), settings + "trusted-proxies=" + Firewall.GATEWAY);
    }

    private static String example(String beginning) {
        return Document.read(Document.MANUAL.resolve("clusters.md")).blocks().stream()
                .map(block -> inTestNetwork(block.text()))
                .filter(text -> text.startsWith(beginning))
                .findFirst()
                .orElseThrow();
    }

    private static String inTestNetwork(String example) {
        return example.replace("10.0.0.", Firewall.NETWORK).replace("roster.example.com", PROXY_NAME);
    }
}
