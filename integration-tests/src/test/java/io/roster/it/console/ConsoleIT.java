// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.roster.client.AcknowledgingConfigListener;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.fixture.server.TestServer;
import io.roster.server.config.secret.SecretKeys;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The web console in a real browser. The scenarios are in {@code src/test/js/console/}. */
@Tag("console")
@Execution(ExecutionMode.CONCURRENT)
class ConsoleIT {

    /** Screenshots are kept here, for people. */
    private static final String PICTURES = "target/console";

    private static final int SERVICES = Integer.getInteger("roster.console.services", 2_000);

    private static final int INSTANCES_PER_CLIENT = 10_000;

    @TempDir
    private Path folder;

    /** Runs a scenario; it must pass. */
    private static void run(String scenario, int port) throws Exception {
        run(scenario, port, Map.of(), line -> {});
    }

    /**
     * Runs a scenario.
     *
     * @param onLine receives each line that it prints
     */
    private static void run(String scenario, int port, Map<String, String> variables, ThrowingConsumer<String> onLine)
            throws IOException, InterruptedException {
        ProcessBuilder node = new ProcessBuilder(
                        "node",
                        "src/test/js/console.mjs",
                        scenario,
                        "http://127.0.0.1:" + port,
                        DebianProgram.find("chromium"),
                        PICTURES)
                .redirectErrorStream(true);
        node.environment()
                .merge("PATH", String.valueOf(ServerProgram.JAR.getParent()), (usual, own) -> own + ':' + usual);
        node.environment().putAll(variables);
        Process browser = node.start();
        List<String> lines = new ArrayList<>();
        try (BufferedReader output = browser.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(line);
                onLine.accept(line);
            }
        } finally {
            browser.destroy();
        }
        assertThat(browser.waitFor()).as("%s: %s", scenario, lines).isZero();
        System.out.println("console, " + scenario + ": " + lines);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "chinese",
                "navigation",
                "commands",
                "configs",
                "live",
                "hostile",
                "held",
                "overview",
                "traffic",
                "start",
                "states"
            })
    void aPersonUsesTheConsole(String scenario) throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0")) {
            run(scenario, server.port());
        }
    }

    @Test
    @Tag("gate")
    void aPersonVisitsEachPage() throws Exception {
        aPersonUsesTheConsole("pages");
    }

    @Test
    void aDrainWaitsForCachedListsAndSaysSo() throws Exception {
        String dnsPort = Integer.toString(TestServer.freePorts());
        try (TestServer server = TestServer.start("--startup-grace", "0", "--dns-port", dnsPort, "--dns-ttl", "1h")) {
            run("polls", server.port(), Map.of("DNS_PORT", dnsPort), line -> {});
        }
    }

    @Test
    void dialogsNameTheOwnerOfAConfiguration() throws Exception {
        aPersonUsesTheConsole("owner");
    }

    @Test
    void theEditorGrowsWithItsContent() throws Exception {
        aPersonUsesTheConsole("editor");
    }

    @Test
    void aServiceFitsOneScreenAndKeepsConcurrentChanges() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                RosterClient consumer = server.client().build()) {
            consumer.subscribe("orders", event -> {});
            run("service", server.port());
        }
    }

    @Test
    void aListenerThatRejectsAContentDoesNotHaveIt() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                RosterClient applying = server.client().build();
                RosterClient rejecting = server.client().build()) {
            applying.configs().publish("shop.yaml", "limit: 0");
            applying.configs().subscribe("shop.yaml", config -> {});
            rejecting.configs().subscribe("shop.yaml", config -> {
                throw new IllegalArgumentException("limit: 0");
            });
            run("listeners", server.port());
        }
    }

    @Test
    void servicesAndConfigurationsLeadToEachOther() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                RosterClient one = server.client().app("orders").build();
                RosterClient billing = server.client().app("billing").build();
                RosterClient job = server.client().app("report").build()) {
            one.configs().publish("shop.yaml", "limit: 5");
            one.configs().publish("orders.yaml", "pool: 5");
            one.registerInstance("orders", "127.0.0.11", 8080);
            one.registerInstance("orders", "127.0.0.12", 8080);
            billing.registerInstance("billing", "127.0.0.13", 8080);
            one.configs().subscribe("orders.yaml", config -> {});
            for (RosterClient each : List.of(one, billing, job)) {
                each.configs().subscribe("shop.yaml", config -> {
                    if (config.isPresent() && config.get().content().contains("900")) {
                        throw new IllegalArgumentException("the limit is too high");
                    }
                });
            }
            run("changes", server.port());
        }
    }

    @Test
    void dialogsWarnBeforeALikelyMistake() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                RosterClient shop = server.client().build()) {
            shop.configs().publish("shop.yaml", "limit: 5");
            shop.configs().subscribe("shop.yaml", config -> {
                if (config.isPresent() && config.get().content().contains("900")) {
                    throw new IllegalArgumentException("the limit is too high");
                }
            });
            run("writes", server.port());
        }
    }

    @Test
    void aRejectedPublicationShowsItsReasonAndCanBeRestored() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                RosterClient one = server.client().build();
                RosterClient two = server.client().build();
                RosterClient heir = server.client().namespace("test").build()) {
            one.configs().publish("shop.yaml", "limit: 5");
            one.configs().publish("other.yaml", "limit: 5");
            for (RosterClient each : List.of(one, two, heir)) {
                each.configs().subscribe("shop.yaml", config -> {
                    if (config.isPresent() && config.get().content().contains("900")) {
                        throw new IllegalArgumentException("the limit is <b>too high</b>");
                    }
                });
            }
            run("delivery", server.port());
        }
    }

    @Test
    void aRolloutRequiresAStartAndExcludesAnApplication() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                RosterClient report = server.client().app("report").build()) {
            report.registerInstance("report", "127.0.0.9", 8080);
            report.configs().publish("shop.yaml", "limit: 5");
            AcknowledgingConfigListener listener =
                    (config, acknowledgement) -> acknowledgement.needsRestart(List.of("limit"));
            report.configs().subscribe("shop.yaml", listener);
            run("rollout", server.port());
        }
    }

    @Test
    void longDialogsKeepTheirButtonsInView() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                RosterClient shop = server.client().app("shop").build()) {
            shop.registerInstance("shop", "127.0.0.9", 8080);
            shop.configs().publish("shop.yaml", "limit: 5");
            shop.configs().subscribe("shop.yaml", config -> {});
            run("dialogs", server.port());
        }
    }

    @Test
    void sortingAndFilteringCoverAllPagesOrSayWhatTheyCover() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                RosterClient shop = server.client().app("shop").build();
                RosterClient bulk = server.client().app("bulk").build()) {
            shop.configs().publish("shop.yaml", "limit: 5");
            shop.configs().subscribe("shop.yaml", config -> {});
            IntStream.rangeClosed(0, 100).forEach(i -> shop.registerInstance("shop", "127.0.0.9", 8000 + i));
            CompletableFuture.allOf(IntStream.rangeClosed(0, 1_000)
                            .mapToObj(i -> bulk.registerInstanceAsync("bulk-" + i, "127.0.0.10", 8080))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            run("sorting", server.port());
        }
    }

    @Test
    void instancesBehindAProxyAreOneLineWithoutACorrection() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0")) {
            run("proxy", server.port());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"config-list", "find", "promote", "looking", "typed"})
    void anOperatorAndADeveloperWorkInSeveralNamespaces(String scenario) throws Exception {
        Path keys = Files.writeString(folder.resolve("keys"), SecretKeys.newKey());
        Path users = Files.writeString(folder.resolve("users.json"), """
                {"users": [
                  {"name": "operator", "password": "HASH", "grants": [{"role": "operate", "namespace": "*"}]},
                  {"name": "developer", "password": "HASH", "grants": [
                    {"role": "write", "namespace": "test"}, {"role": "read", "namespace": "prod"}]}
                ]}
                """.replace("HASH", Secured.passwordHash()));
        try (TestServer server = TestServer.start("--startup-grace=0", "--users=" + users, "--secret-keys=" + keys)) {
            run(scenario, server.port(), Map.of("PASSWORD", Secured.PASSWORD), line -> {});
        }
    }

    @Test
    void aPersonMovesFromAnotherRegistry() throws Exception {
        try (TestServer source = TestServer.start("--startup-grace", "0");
                TestServer server = TestServer.start("--startup-grace", "0")) {
            run("move", server.port(), Map.of("SOURCE", "127.0.0.1:" + source.port()), line -> {});
        }
    }

    @Test
    void aRollbackAndItsOutdatedClientNeedAttention() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                RosterClient client = server.client().app("orders").build()) {
            client.configs().publish("orders.yaml", "path: old");
            client.registerInstance("orders", Instance.of("127.0.0.1", server.port()));
            client.configs().subscribe("orders.yaml", (AcknowledgingConfigListener) (config, report) -> {
                switch (config.orElseThrow().content()) {
                    case "path: old" -> report.needsRestart(List.of("server.servlet.context-path"));
                    case "path: bad" -> report.rejected("no such path");
                    default -> report.applied();
                }
            });
            run("outdated", server.port());
        }
    }

    @Test
    void rejectedClientsAndAnIncompleteLogoutAreShown() throws Exception {
        Path users = Files.writeString(folder.resolve("users.json"), """
                {"users": [{"name": "operator", "password": "HASH", "grants": [{"role": "operate", "namespace": "*"}]}]}
                """.replace("HASH", Secured.passwordHash()));
        try (TestServer server = TestServer.start(
                "--users",
                users.toString(),
                "--data-dir",
                folder.resolve("data").toString(),
                "--durable=false")) {
            run("rejections", server.port());
        }
    }

    @Test
    void eachRoleSeesWhatItMayDo() throws Exception {
        String hash = Secured.passwordHash();
        Path users = Files.writeString(folder.resolve("users.json"), """
                {"users": [
                  {"name": "reader", "password": "HASH", "grants": [{"role": "read", "namespace": "*"}]},
                  {"name": "tester", "password": "HASH", "grants": [
                    {"role": "operate", "namespace": "test"},
                    {"role": "read", "namespace": "staging", "config": "DEFAULT_GROUP/shop"}]},
                  {"name": "configurer", "password": "HASH", "grants": [
                    {"role": "read", "namespace": "staging", "config": "DEFAULT_GROUP/shop"}]},
                  {"name": "operator", "password": "HASH", "grants": [{"role": "operate", "namespace": "*"}]}
                ]}
                """.replace("HASH", hash));
        try (TestServer server = TestServer.start(
                "--users",
                users.toString(),
                "--data-dir",
                folder.resolve("data").toString(),
                "--token-lifetime",
                "200s")) {
            run("roles", server.port());
        }
    }

    @Test
    void pagesNameTheMemberThatDoesNotAnswer() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(2)) {
            try (RosterClient operator = cluster.server(0).client().build()) {
                operator.configs().publish("shop.yaml", "a: 1");
            }
            run("silent", cluster.server(0).port(), Map.of(), line -> {
                if (line.equals("kill the other member")) {
                    cluster.kill(1);
                }
            });
        }
    }

    @Test
    void eachPageSaysHowOldItsDataIsWhileTheServerIsFrozen() throws Exception {
        try (RosterProcess server = RosterProcess.start("--startup-grace=0")) {
            run("frozen", server.port(), Map.of("SERVER_PID", Long.toString(server.pid())), line -> {});
        }
    }

    @Test
    void aServiceWithThousandsOfInstancesIsPagedAndStaysCurrent() throws Exception {
        try (RosterProcess server = RosterProcess.start("--startup-grace=0");
                RosterClient client = server.client().build()) {
            List<Instance> all = IntStream.range(0, INSTANCES_PER_CLIENT)
                    .mapToObj(i -> Instance.builder("127.1." + i / 256 + '.' + i % 256, 8080)
                            .metadata("zone", "z" + i % 20)
                            .build())
                    .toList();
            Lists.partition(all, 1_000)
                    .forEach(part -> CompletableFuture.allOf(part.stream()
                                    .map(each -> client.registerInstanceAsync("orders", each))
                                    .toArray(CompletableFuture<?>[]::new))
                            .join());
            run("large", server.port());
        }
    }

    @Test
    void anOpenPageSurvivesARestartOfTheServer() throws Exception {
        RosterProcess first = RosterProcess.start();
        CompletableFuture<RosterProcess> second = new CompletableFuture<>();
        try {
            run("restart", first.port(), Map.of(), line -> {
                if (line.equals("stop the server")) {
                    first.close();
                } else if (line.equals("start the server")) {
                    second.complete(RosterProcess.startOn(first.port()));
                }
            });
        } finally {
            first.close();
            if (second.isDone()) {
                second.join().close();
            }
        }
    }

    @Test
    void aPersonFollowsDependenciesToAServiceWithThousandsOfSubscribers() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0");
                RosterClient orders = server.client().build();
                RosterClient shop = server.client().build();
                RosterClient report = server.client().app("<b>report</b>").build();
                RosterClient even = server.client().build();
                RosterClient odd = server.client().build();
                RosterClient providers = server.client().build()) {
            Instance inZone =
                    Instance.builder("127.1.0.1", 8080).metadata("zone", "a").build();
            orders.registerInstance("orders", inZone);
            providers.registerInstance("orders", "127.1.0.2", 8080);
            providers.registerInstance("stock", inZone);
            providers.registerInstance("accounts", "127.1.0.3", 8080);
            shop.registerInstance("shop", "127.1.0.4", 8080);
            CompletableFuture.allOf(IntStream.range(0, 2_000)
                            .mapToObj(i -> (i % 2 == 0 ? even : odd)
                                    .registerInstanceAsync(
                                            "providers:com.example.warehouse.api.Service%04d".formatted(i),
                                            "127.1.0.5",
                                            8080))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            List.of("stock", "payments", "accounts").forEach(each -> orders.subscribe(each, event -> {}));
            List.of(shop, report).forEach(each -> each.subscribe("orders", event -> {}));
            List.of(even, odd).forEach(each -> each.subscribe("accounts", event -> {}));
            run("graph", server.port());
        }
    }

    @Test
    void thousandsOfServicesAreSearchedAndPaged() throws Exception {
        List<RosterClient> clients = new ArrayList<>();
        try (RosterProcess server = RosterProcess.start("--max-registry-bytes", "170000000")) {
            CompletableFuture<?>[] group = new CompletableFuture<?>[1_000];
            for (int first = 0; first < SERVICES; first += group.length) {
                if (first % INSTANCES_PER_CLIENT == 0) {
                    clients.add(server.client().build());
                }
                RosterClient client = clients.get(clients.size() - 1);
                for (int i = 0; i < group.length; i++) {
                    group[i] = client.registerInstanceAsync("service-%05d".formatted(first + i), "10.0.0.1", 8080);
                }
                CompletableFuture.allOf(group).join();
            }
            run("many", server.port());
        } finally {
            clients.forEach(RosterClient::close);
        }
    }
}
