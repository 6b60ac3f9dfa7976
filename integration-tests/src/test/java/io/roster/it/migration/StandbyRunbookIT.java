// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.Config;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Runbook;
import io.roster.it.fixture.nacos.NacosCallerProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.Passwords;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the page on multi-datacenter failover with two secured clusters, while the SDK and a Nacos client call a
 * service. The server's {@code StandbyTest} has the faults that need a shifted clock, such as a long cut of the link.
 */
@Tag("migration")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class StandbyRunbookIT {
    private static final String PAGE = "multi-datacenter.md";
    private static final String PLAIN = "password=hunter2";

    private final ApiToken token = ApiToken.random();
    private final String key = SecretKeys.newKey();
    private final Map<String, Datacenter> sites = new HashMap<>();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Path folder;
    private String instance = "";

    /** The changes of one consumer's results, each as "call TIME RESULT". */
    private record Consumer(String name, Supplier<List<String>> lines) {
        List<String> results() {
            return calls().stream().map(words -> words[2]).toList();
        }

        List<String[]> calls() {
            return lines.get().stream()
                    .filter(line -> line.startsWith("call "))
                    .map(line -> line.split(" ", -1))
                    .toList();
        }

        /** Waits until a site responds, and returns the time of its first response. */
        long awaitSite(String site) {
            await(name)
                    .atMost(Timeouts.PROCESS)
                    .untilAsserted(() -> assertThat(results()).endsWith(site));
            List<String[]> calls = calls();
            return Long.parseLong(calls.get(calls.size() - 1)[1]);
        }
    }

    StandbyRunbookIT(@TempDir Path folder) throws IOException {
        this.folder = folder;
        Files.writeString(folder.resolve("token"), token.secret());
        Files.writeString(folder.resolve("secret.keys"), key);
        Files.writeString(
                folder.resolve("users.json"), """
                {"tokens": [{"name": "operator", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}],
                 "users": [{"name": "orders", "password": "%s", "grants": [
                   {"role": "write", "namespace": "public", "secrets": true}, {"role": "read", "namespace": "pr"}]}]}
                """.formatted(token.sha256(), Passwords.hash(Secured.PASSWORD)));
    }

    @AfterEach
    void stop() throws Exception {
        stopConsumers();
        for (Datacenter site : sites.values()) {
            site.close();
        }
    }

    @Test
    void aSiteIsPairedTestedLostAndBuiltAgain() throws Exception {
        Datacenter a = start("A");
        Datacenter b = start("B");
        instance = a.instance();
        assertThat(b.instance()).isNotEqualTo(instance);
        fill(a);

        follow("Set up");
        awaitEqual();
        checkData(b);
        follow("Monitor");
        List<Consumer> consumers = consume(a);
        consumers.forEach(each -> each.awaitSite("A"));

        List<String> test = Runbook.steps(PAGE, "Test a failover");
        run(test.get(0));
        consumers.forEach(each -> each.awaitSite("B"));
        run(test.get(1));
        consumers.forEach(each -> each.awaitSite("A"));
        consumers.forEach(each -> assertThat(each.results()).as(each.name()).containsExactly("A", "B", "A"));

        long crashedMs = System.currentTimeMillis();
        a.killInstance();
        for (Consumer each : consumers) {
            System.out.println("from the crash of the last local instance to the first call at the other site, "
                    + each.name() + ": " + (each.awaitSite("B") - crashedMs) + " ms");
        }

        stopConsumers();
        Objects.requireNonNull(sites.remove("A")).close();
        consume(b).forEach(each -> each.awaitSite("B"));
        await().atMost(Timeouts.PROCESS.plusMinutes(1))
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(b.roster("status --check"))
                        .startsWith("3 ")
                        .contains("lost contact with the other site"));
        checkData(b);
        follow("Lose a site");
        assertThat(b.roster("status --check")).startsWith("0 ");

        Datacenter rebuilt = start("A");
        follow("Come back");
        awaitEqual();
        checkData(rebuilt);
        follow("Monitor");
        consume(rebuilt).forEach(each -> each.awaitSite("A"));
    }

    private Datacenter start(String name) throws IOException {
        Datacenter site = new Datacenter(name, folder);
        sites.put(name, site);
        return site;
    }

    private Datacenter site(String name) {
        return Objects.requireNonNull(sites.get(name));
    }

    private void fill(Datacenter site) throws Exception {
        String sealed = SecretKeys.parse(key)
                .seal("hunter2", new SecretScope("public", "", true))
                .text();
        for (String line : List.of(
                "namespace create pr --parent public",
                "config put db " + file("password=" + sealed),
                "config put limits " + file("stable"),
                "config put features " + file("stable"),
                "rollout start limits " + file("canary") + " --steps 50%:1h,100%:1h --detach",
                "register orders-db 127.0.0.20:5432 --metadata roster.check=none",
                "register reports 127.0.0.21:80 --metadata roster.check=none",
                "drain reports 127.0.0.21:80 --force")) {
            assertThat(site.roster(line)).as(line).startsWith("0 ");
        }
        HttpRequest gray = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + site.port() + "/roster.v1.Config/Publish"))
                .header("Authorization", "Bearer " + token.secret())
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("""
                        {"key": {"dataId": "features"}, "content": "gray", "gray": "beta", "rule": {"label": "tier=beta"}}
                        """))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(gray, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private Path file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "content", ""), content);
    }

    /** What an application of the namespace {@code pr} needs. It inherits all of it. */
    private static void checkData(Datacenter site) {
        try (RosterClient client =
                site.client().namespace("pr").label("tier", "beta").build()) {
            assertThat(List.of("db", "limits", "features"))
                    .extracting(name ->
                            client.configs().get(name).map(Config::content).orElse("missing"))
                    .containsExactly(PLAIN, "stable", "gray");
            assertThat(client.getAllInstances("reports")).as("drained").isEmpty();
        }
    }

    private void awaitEqual() {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() ->
                        assertThat(site("A").roster("migrate status --json")).contains("equalMs"));
    }

    private List<Consumer> consume(Datacenter site) {
        ExternalProgram nacos = ExternalProgram.java(
                "test-classes",
                NacosVersion.V2_5_1.jars(),
                NacosCallerProgram.class.getName(),
                site.addresses(),
                "pr",
                Datacenter.USER,
                Secured.PASSWORD);
        opened.push(nacos);
        RosterClient client = site.client().namespace("pr").build();
        opened.push(client);
        List<String> lines = new CopyOnWriteArrayList<>();
        ScheduledExecutorService caller = Executors.newSingleThreadScheduledExecutor();
        opened.push(caller::shutdownNow);
        var unused = caller.scheduleWithFixedDelay(
                () -> {
                    String result = call(client);
                    if (lines.isEmpty() || !lines.get(lines.size() - 1).endsWith(' ' + result)) {
                        lines.add("call " + System.currentTimeMillis() + ' ' + result);
                    }
                },
                0,
                20,
                TimeUnit.MILLISECONDS);
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(nacos.output()).contains("config " + PLAIN));
        return List.of(new Consumer("SDK", () -> List.copyOf(lines)), new Consumer("Nacos", nacos::output));
    }

    private static String call(RosterClient client) {
        try {
            Instance chosen = client.selectOneHealthyInstance("orders").orElseThrow();
            try (InputStream body = URI.create("http://" + chosen.ip() + ':' + chosen.port() + '/')
                    .toURL()
                    .openStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException | RuntimeException failure) {
            return "failed";
        }
    }

    private void stopConsumers() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private void follow(String heading) throws Exception {
        for (String block : Runbook.steps(PAGE, heading)) {
            run(block);
        }
    }

    /** The first line of a block names the sites. Each command must succeed. */
    private void run(String block) throws Exception {
        List<String> lines = block.lines().toList();
        List<String> named = switch (lines.get(0)) {
            case "# At site A" -> List.of("A");
            case "# At site B" -> List.of("B");
            case "# At each site" -> List.of("A", "B");
            default -> throw new AssertionError("a comment that names no site: " + lines.get(0));
        };
        for (String line : lines.subList(1, lines.size())) {
            for (String name : named) {
                Runbook.runWith(
                        ServerProgram.JAR,
                        folder,
                        line,
                        Map.of(
                                "ROSTER_SERVER", site(name).addresses(),
                                "ROSTER_TOKEN", token.secret(),
                                "ROSTER_SOURCE_PASSWORD", token.secret(),
                                "SITE_B", site("B").addresses(),
                                "INSTANCE", instance,
                                "XDG_CONFIG_HOME", folder.toString()));
            }
        }
    }
}
