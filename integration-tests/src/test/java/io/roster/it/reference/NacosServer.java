// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.net.HostAndPort;
import io.roster.bench.process.ServerProcess;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A real Nacos server without its console, with its data and logs in a folder of its own. It listens on all
 * addresses. The calls use none of Roster's code, and work on the namespace {@link #NAMESPACE}. Used by one thread.
 */
public final class NacosServer implements AutoCloseable {
    public static final String NAMESPACE = "shop";

    /** The administrator's name and password. */
    public static final String ADMIN = "nacos";

    private static final JsonMapper JSON = new JsonMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port = RosterProcess.freePorts();
    private final Path home;
    private final boolean isVersion3;
    private final NacosDownload download;
    private final String ip;
    private final List<String> options;
    private @Nullable ExternalProgram process;
    private String token = "";

    /**
     * Starts nothing yet.
     *
     * @param options system properties, which replace those of a standalone server with Nacos's default security
     */
    public NacosServer(NacosDownload download, Path home, String ip, List<String> options) throws IOException {
        this.download = download;
        this.ip = ip;
        this.options = options;
        this.home = home;
        Path conf = Files.createDirectories(home.resolve("conf"));
        try (Stream<Path> files = Files.list(download.conf())) {
            for (Path file : files.toList()) {
                Files.copy(file, conf.resolve(file.getFileName()));
            }
        }
        isVersion3 = download.isVersion3();
    }

    /** Sets the addresses of the servers of its cluster. */
    public void setMembers(List<String> addresses) throws IOException {
        Files.write(home.resolve("conf/cluster.conf"), addresses);
    }

    /** Starts the process, with the data of its earlier runs. */
    public void launch() throws IOException {
        Path conf = home.resolve("conf");
        List<String> command = new ArrayList<>(
                List.of(ServerProcess.java(), "-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(ExternalProgram.UNVERIFIED);
        command.addAll(List.of("-Xms512m", "-Xlog:disable"));
        command.add(
                Files.exists(download.cdsArchive())
                        ? "-XX:SharedArchiveFile=" + download.cdsArchive()
                        : "-XX:ArchiveClassesAtExit=" + newArchive());
        for (String opened : List.of("java.lang", "java.lang.reflect", "java.util")) {
            command.add("--add-opens=java.base/" + opened + "=ALL-UNNAMED");
        }
        command.addAll(List.of(
                "-Duser.home=" + home,
                "-Dnacos.home=" + home,
                "-Dserver.tomcat.basedir=" + home,
                "-Dserver.tomcat.accesslog.buffered=false",
                "-Dnacos.standalone=true",
                // On a busy machine, the embedded database needs longer than the default.
                "-Ddb.pool.config.connectionTimeout=120000",
                "-Dnacos.server.ip=" + ip,
                (isVersion3 ? "-Dnacos.server.main.port=" : "-Dserver.port=") + port,
                "-Dnacos.deployment.type=server",
                "-Dnacos.core.auth.caching.enabled=false",
                "-Dnacos.core.auth.server.identity.key=identity",
                "-Dnacos.core.auth.server.identity.value=test",
                "-Dnacos.core.auth.default.token.secret.key=" + Servers.TOKEN_KEY,
                "-Dnacos.core.auth.plugin.nacos.token.secret.key=" + Servers.TOKEN_KEY));
        command.addAll(options);
        command.addAll(download.program());
        command.addAll(List.of(
                "--spring.config.additional-location=" + conf.toUri(),
                "--logging.config=" + conf.resolve("nacos-logback.xml")));
        process = ExternalProgram.start(command);
    }

    public void awaitStart() {
        Wait.until(
                "the start of Nacos",
                () -> process()
                        .hasPrinted(line ->
                                line.contains((isVersion3 ? "Server API" : "Nacos") + " started successfully")));
    }

    /**
     * A member of a new cluster may load its first snapshot from a peer 30 s after its start. It serves clients before
     * that, and the snapshot overwrites their latest registrations.
     */
    public void awaitFirstSnapshot() {
        Wait.until(
                "the first snapshot of Nacos",
                () -> log("protocol-distro").anyMatch(line -> line.contains("load snapshot data success")));
    }

    /** Sends the signal of its shutdown script. */
    public void requestStop() {
        process().stop();
    }

    /** Stops it gracefully, and waits for its end. */
    public void stop() throws IOException, InterruptedException {
        requestStop();
        assertThat(process().awaitEnd(Timeouts.PROCESS))
                .as("the end of %s", process)
                .isTrue();
        close();
        if (Files.exists(newArchive())) {
            Files.move(newArchive(), download.cdsArchive(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Waits for the start, logs in and creates the namespace. */
    public void prepare() throws IOException, InterruptedException {
        awaitStart();
        // Before 2.4 this route is missing, and the password is preset.
        send("POST", authRoute("user") + "/admin?password=" + ADMIN);
        token = JSON.readTree(call("POST", authRoute("user") + "/login?username=" + ADMIN + "&password=" + ADMIN))
                .path("accessToken")
                .asText();
        call(
                "POST",
                (isVersion3 ? "/v3/admin/core/namespace?namespaceId=" : "/v1/console/namespaces?customNamespaceId=")
                        + NAMESPACE + "&namespaceName=Shop&namespaceDesc=Shop");
    }

    int port() {
        return port;
    }

    public String address() {
        return ip + ':' + port;
    }

    boolean hasGrpc() {
        return process().output().stream().noneMatch(line -> line.contains("Nacos 1."));
    }

    /** @param action r or rw */
    void addUser(String name, String action) throws IOException, InterruptedException {
        call("POST", authRoute("user") + "?username=" + name + "&password=" + Servers.PASSWORD);
        call("POST", authRoute("role") + "?role=" + name + "&username=" + name);
        Wait.untilAsserted(
                "the role " + name,
                () -> call(
                        "POST",
                        authRoute("permission") + "?role=" + name + "&resource=" + NAMESPACE + ":*:*&action="
                                + action));
    }

    public void publish(String dataId, String content) throws IOException, InterruptedException {
        call("POST", config(dataId) + "&content=" + URLEncoder.encode(content, StandardCharsets.UTF_8));
    }

    /** Publishes a gray version for the clients at 127.0.0.99. */
    public void publishBeta(String dataId, String content) throws IOException, InterruptedException {
        String route = config(dataId) + "&content=" + URLEncoder.encode(content, StandardCharsets.UTF_8);
        HttpResponse<String> response = send(request("POST", route).header("betaIps", "127.0.0.99"));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    public void delete(String dataId) throws IOException, InterruptedException {
        call("DELETE", config(dataId));
    }

    public Optional<String> content(String dataId) throws IOException, InterruptedException {
        HttpResponse<String> response = send("GET", config(dataId));
        assertThat(response.statusCode()).as(response.body()).isIn(200, 404);
        return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
    }

    /** The instance has the port of Nacos itself, so it passes the health checks of both sides. */
    void registerPersistent(String service, String ip, double weight) {
        Wait.untilAsserted(
                "a Nacos that accepts persistent instances",
                () -> call(
                        "POST",
                        "/v1/ns/instance?ephemeral=false&ip=%s&namespaceId=%s&serviceName=%s&port=%d&weight=%s"
                                .formatted(ip, NAMESPACE, service, port, weight)));
    }

    /**
     * Registers a persistent instance that one server of the cluster lists as ephemeral, as some do after a restart. That
     * server has created the service for an ephemeral instance, which is gone before the others learn of it.
     *
     * @return false if the others have learned of it, so that the cluster has rejected the instance
     */
    public boolean registerMislabeled(String service) throws IOException, InterruptedException {
        String route =
                "/v1/ns/instance?namespaceId=%s&serviceName=%s&port=%d&ip=127.0.3.".formatted(NAMESPACE, service, port);
        call("POST", route + 1);
        call("DELETE", route + 1);
        // The hash of an address selects the server, so consecutive ones reach them all.
        for (int host = 2; host <= 4; host++) {
            if (send("POST", route + host + "&ephemeral=false").statusCode() == 200) {
                return true;
            }
        }
        return false;
    }

    /** The instances of a service as this server lists them. */
    public JsonNode hosts(String service) throws IOException, InterruptedException {
        return JSON.readTree(call("GET", "/v1/ns/instance/list?namespaceId=" + NAMESPACE + "&serviceName=" + service))
                .path("hosts");
    }

    /** Replaces the whole override of an ephemeral instance, as a deployment script does. */
    public void override(
            String service, HostAndPort instance, boolean isEnabled, double weight, Map<String, String> metadata)
            throws IOException, InterruptedException {
        call(
                "PUT",
                "/%s/ns/instance?namespaceId=%s&serviceName=%s&ip=%s&port=%d&enabled=%s&weight=%s&metadata=%s"
                        .formatted(
                                isVersion3 ? "v3/admin" : "v1",
                                NAMESPACE,
                                service,
                                instance.getHost(),
                                instance.getPort(),
                                isEnabled,
                                weight,
                                URLEncoder.encode(JSON.writeValueAsString(metadata), StandardCharsets.UTF_8)));
    }

    /** The weights of a service's instances, by IP address. */
    public Map<String, Double> weights(String service) throws IOException, InterruptedException {
        return hosts(service)
                .valueStream()
                .collect(Collectors.toMap(
                        each -> each.path("ip").asText(),
                        each -> each.path("weight").asDouble(),
                        (first, doubled) -> first));
    }

    /** The requests in the access log that may change something. */
    List<String> writes() throws IOException {
        return log("access_log")
                .filter(line -> !line.matches(".*\"(GET |POST \\S*/(login|listener)).*"))
                .toList();
    }

    /** One log line for each registration of a persistent instance, since Nacos 2. */
    List<String> persistentRegistrations() throws IOException {
        return log("naming-server.log")
                .filter(line -> line.contains("Client change for service") && line.endsWith("#false"))
                .sorted()
                .toList();
    }

    private Stream<String> log(String prefix) throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.walk(home.resolve("logs"))) {
            for (Path file : files.filter(each -> each.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList()) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        return lines.stream();
    }

    @Override
    public void close() throws IOException {
        if (process != null) {
            process.close();
            Files.write(
                    home.resolve("output.log"), process.output(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            process = null;
        }
    }

    private ExternalProgram process() {
        return Objects.requireNonNull(process, "Nacos does not run");
    }

    private Path newArchive() throws IOException {
        return download.cdsArchive().resolveSibling(port + ".jsa");
    }

    private String authRoute(String subject) {
        return isVersion3 ? "/v3/auth/" + subject : "/v1/auth/" + subject + 's';
    }

    private static String config(String dataId) {
        return "/v1/cs/configs?group=DEFAULT_GROUP&tenant=" + NAMESPACE + "&dataId=" + dataId;
    }

    private String call(String method, String route) throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, route);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, route, response.body())
                .isEqualTo(200);
        return response.body();
    }

    private HttpResponse<String> send(String method, String route) throws IOException, InterruptedException {
        return send(request(method, route));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String method, String route) {
        return HttpRequest.newBuilder(URI.create("http://" + address() + "/nacos" + route + "&accessToken=" + token))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Timeouts.EVENT);
    }
}
