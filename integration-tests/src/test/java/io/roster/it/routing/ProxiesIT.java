// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.DocumentedProxy;
import io.roster.it.fixture.nacos.NacosConfigProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.server.RosterServer;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.settings.Setting;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The console, streams and applications behind the manual's proxies. {@code ProxiedCommandsIT} runs all commands. */
@Tag("routing")
class ProxiesIT {

    private static final ApiToken TOKEN = ApiToken.random();

    @TempDir
    private static Path folder;

    private static RosterServer server;
    private static RosterClient application;

    private final List<DocumentedProxy> proxies = new ArrayList<>();

    @BeforeAll
    static void startServer() throws Exception {
        Files.writeString(folder.resolve("token"), TOKEN.secret());
        Path users =
                Files.writeString(folder.resolve("users.json"), """
                {"users": [{"name": "operator", "password": "%s", "grants": [{"role": "operate", "namespace": "*"}]}],
                 "tokens": [{"name": "script", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}]}
                """.formatted(Secured.passwordHash(), TOKEN.sha256()));
        server = RosterServer.builder()
                .port(0)
                .set(Setting.USERS, users)
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .set(Setting.DURABLE, true)
                .set(Setting.TRUSTED_PROXIES, "127.0.0.1")
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .start();
        application = RosterClient.builder()
                .servers("127.0.0.1:" + server.port())
                .token(TOKEN.secret())
                .timeout(Timeouts.EVENT)
                .build();
        application.configs().publish("greeting", "hello");
    }

    @AfterEach
    void stopProxies() {
        proxies.forEach(DocumentedProxy::close);
    }

    @AfterAll
    static void stopServer() {
        application.close();
        server.close();
    }

    @Test
    void theConsoleWorksAtEachAddress() throws Exception {
        String[] arguments = {
            DebianProgram.find("chromium"),
            "http://127.0.0.1:" + server.port(),
            url("nginx", "/registry"),
            url("haproxy", "/registry"),
            url("nginx", ""),
            url("haproxy", ""),
            "http://registry.test:" + leftFromNacos() + "/nacos"
        };
        try (ExternalProgram browser = ExternalProgram.node(Path.of("src/test/js/proxied-console.mjs"), arguments)) {
            assertThat(browser.awaitEnd(Timeouts.PROCESS.multipliedBy(3)))
                    .as("%s", browser)
                    .isTrue();
            assertThat(browser.exitCode()).as("%s", browser.output()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"nginx,/registry", "haproxy,/registry", "nginx,''", "haproxy,''"})
    void streamingCommandsPrintChanges(String program, String path) throws Exception {
        String url = url(program, path);
        String name = program + path.length();
        application.configs().publish(name, "first\n");
        // Above nginx's default limit, and too large for an event, so the follower reads it with another call.
        Path large = Files.writeString(folder.resolve(name), "x".repeat(2 << 20) + "\nsecond\n");

        try (ExternalProgram watch = start(arguments(url, "watch " + name));
                ExternalProgram follower = start(arguments(url, "config get --follow " + name))) {
            awaitLine(watch, "0 instances");
            application.registerInstance(name, "127.0.0.7", 80);
            awaitLine(watch, "127.0.0.7:80");
            awaitLine(follower, "first");
            run(0, url, "config put " + name + ' ' + large);
            awaitLine(follower, "second");
        }
    }

    @Test
    void aSavedLoginBelongsToItsSubPath() throws Exception {
        String url = url("haproxy", "/registry");

        assertThat(withSavedLogin(
                        "login",
                        "--user=operator",
                        "--server=" + url + "/ui/#/services",
                        "--ca=" + folder.resolve("proxy.pem")))
                .doesNotContain("roster:");

        assertThat(withSavedLogin("config", "get", "greeting")).startsWith("hello");
        // A second slash is another sub-path that reaches the same server.
        assertThat(withSavedLogin("status", "--server=" + url + "//nacos")).contains("unauthenticated");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nginx", "haproxy"})
    void nacosClientsUseTheTcpPorts(String program) throws Exception {
        try (ExternalProgram client = ExternalProgram.java(
                List.of("-Droster.user=operator", "-Droster.password=" + Secured.PASSWORD),
                "test-classes",
                NacosVersion.V2_5_1.jars(),
                NacosConfigProgram.class.getName(),
                proxy(program, text -> text).tcpAddress())) {
            assertThat(client.ask("get greeting", "got greeting=")).isEqualTo("hello");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {" GET /health/ready", ""})
    void haproxyFindsTheServerHealthy(String request) throws Exception {
        DocumentedProxy proxy = proxy(
                "haproxy",
                text -> text.replace(" GET /health/ready", request)
                        .replace("defaults\n", "defaults\noption log-health-checks\ndefault-server inter 200\n"));

        await().atMost(Timeouts.EVENT)
                .untilAsserted(() ->
                        assertThat(String.join("\n", proxy.log())).contains("quorum/a succeeded", "ready/a succeeded"));
    }

    @Test
    void commandsNeedOnlyThePathOfNacosUnlessTheyStream() throws Exception {
        String url = "http://127.0.0.1:" + leftFromNacos() + "/nacos";

        assertThat(run(0, url + "/index.html#/login", "config get greeting")).startsWith("hello");
        run(0, url, "download-backup " + folder.resolve("backup"));
        for (String line : List.of("watch orders", "config get greeting --follow")) {
            assertThat(run(1, url, line))
                    .contains("this command needs gRPC")
                    .doesNotContain("--tls", "Hex")
                    .hasLineCount(1);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "' http2', '', watch orders, this command needs gRPC",
        "^application/grpc, never, watch orders, this command needs gRPC",
        "'rewrite ', #, watch orders, remove /registry",
        "client_max_body_size 32m, client_max_body_size 1, config get greeting, HTTP status 413",
        "client_max_body_size 32m, return 403, status, 'GET /registry/health/live: HTTP status 403'",
        "client_max_body_size 32m, return 404, status, 'GET /registry/health/live: HTTP status 404'",
        "client_max_body_size 32m, return 502, status, HTTP status 502",
        "client_max_body_size 32m, return 302 /sign-in, status, /sign-in"
    })
    void errorsNameWhatTheProxyDid(String right, String wrong, String line, String cause) throws Exception {
        int port = proxy("nginx", text -> text.replace(right, wrong)).port();

        assertThat(run(1, "https://127.0.0.1:" + port + "/registry", line))
                .contains(cause)
                .doesNotContain("--tls", "<html>")
                .hasLineCount(1);
    }

    @Test
    void anUntrustedCertificateIsNamedAsTheCause() throws Exception {
        String address = url("nginx", "/registry").replace("https://", "");

        assertThat(run(1, address, "status --tls")).contains("certificate is not accepted", "--ca");
    }

    @Test
    void aHostWithoutItsPortIsRejectedWithTheFix() throws Exception {
        String origin = "http://127.0.0.1:"
                + proxy("nginx", text -> text.replace(" ssl http2", "").replace("$http_host", "$host"))
                        .port();

        try (ExternalProgram curl = ExternalProgram.start(List.of(
                DebianProgram.find("curl"),
                "-s",
                "--noproxy",
                "*",
                "-d",
                "",
                "-H",
                "Origin: " + origin,
                origin + "/registry/ui/login"))) {
            awaitLine(curl, "a proxy must forward Host with its port");
        }
    }

    @Test
    void aCommandSkipsAnAddressThatRespondsWithAnError() throws Exception {
        String url = url("haproxy", "/registry");

        assertThat(run(0, url + "-typo," + url, "config get greeting")).startsWith("hello");
    }

    private DocumentedProxy proxy(String program, UnaryOperator<String> edit) throws Exception {
        DocumentedProxy proxy = new DocumentedProxy(program, folder, server.port(), edit);
        proxies.add(proxy);
        return proxy;
    }

    private String url(String program, String path) throws Exception {
        return "https://127.0.0.1:"
                + proxy(program, text -> text.replace("/registry", path)).port() + path;
    }

    /** The port of an nginx with plain HTTP/1.1 that forwards only {@code /nacos/}, unchanged. */
    private int leftFromNacos() throws Exception {
        return proxy(
                        "nginx",
                        text -> text.replace(" ssl http2", "")
                                .replace("/registry", "/nacos")
                                .replace("//roster/", "//roster"))
                .port();
    }

    private static List<String> arguments(String url, String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(List.of("--server=" + url, "--token-file=" + folder.resolve("token")));
        if (url.startsWith("https")) {
            words.add("--ca=" + folder.resolve("proxy.pem"));
        }
        return words;
    }

    private static String run(int exitCode, String url, String line) {
        List<String> words = arguments(url, line);
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int actual = ClientCommands.run(String.valueOf(ClientCommands.nameIn(words)), words, out, out);
        assertThat(actual).as("%s: %s", line, text).isEqualTo(exitCode);
        return text.toString();
    }

    private static String withSavedLogin(String... arguments) throws Exception {
        Path output = folder.resolve("output");
        ProcessBuilder command = ServerProgram.with(arguments).redirectOutput(output.toFile());
        command.environment().put("XDG_CONFIG_HOME", folder.toString());
        command.environment().put("ROSTER_PASSWORD", Secured.PASSWORD);
        command.start().waitFor();
        return Files.readString(output);
    }

    private static ExternalProgram start(List<String> arguments) {
        return ExternalProgram.start(
                ServerProgram.with(arguments.toArray(String[]::new)).command());
    }

    private static void awaitLine(ExternalProgram command, String text) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(command.output()).anyMatch(line -> line.contains(text)));
    }
}
