// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static io.roster.it.reference.NacosServer.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import io.roster.it.fixture.server.RosterProcess;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A migration from a real Nacos to the reference deployment and back, with Roster restored from an older backup midway. The
 * restore affects all namespaces, so each Nacos gets a deployment of its own.
 */
@Tag("migration")
@Tag("pre-release")
@Isolated("as ReferenceDeploymentIT")
@EnabledIfSystemProperty(
        named = "roster.nacos",
        matches = ".+",
        disabledReason = "no Nacos server is given (expected: -Droster.nacos=DIR,...)")
@ParameterizedClass
@MethodSource("io.roster.it.reference.NacosDownload#given")
class NacosMigrationIT {
    private final NacosDownload download;
    private final Deque<AutoCloseable> started = new ArrayDeque<>();

    /** What users have set on either side: contents by data ID, and the weights of the persistent instances by IP address. */
    private final Map<String, String> contents = new TreeMap<>();

    private final Map<String, Double> weights = new TreeMap<>();

    private Path folder;
    private NacosServer nacos;
    private ReferenceDeployment site;

    NacosMigrationIT(NacosDownload download) {
        this.download = download;
    }

    @BeforeEach
    void startBothSides() throws Exception {
        folder = ReferenceDeployment.newFolder();
        nacos = new NacosServer(
                download, folder.resolve("nacos"), "127.0.0.9", List.of("-Dnacos.core.auth.enabled=true"));
        started.push(nacos);
        nacos.launch();
        nacos.prepare();
        nacos.addUser("reader", "r");
        nacos.addUser(NAMESPACE, "rw");
        for (String dataId :
                List.of(ApplicationProgram.CONFIG, "edited-here", "edited-there", "deleted-here", "deleted-there")) {
            publishThere(dataId, "name=" + dataId + "\r\ncity=杭州");
        }
        registerThere("127.3.2.1", 1);
        site = ReferenceDeployment.start(folder, "--nacos-tokens=true");
        started.push(site::close);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    @Test
    void nothingIsLostInNacos() throws Exception {
        followReadOnly();
        synchronizeBothWays();
        // Nacos 1.4 cannot redirect clients.
        List<Application> applications = nacos.hasGrpc() ? List.of(startApplication()) : List.of();
        applications.forEach(each -> redirect(each, true));

        Path backup = folder.resolve("older.backup");
        site.roster("download-backup", backup.toString());
        changeBothSides();
        site.assertProdUnchanged();

        List<String> writes = durableWrites();
        site.servers().restore(backup);
        awaitData();
        awaitEqual();
        assertThat(durableWrites()).as("writes to Nacos after the restore").isEqualTo(writes);

        applications.forEach(each -> redirect(each, true));
        publishHere("after-restore", "sent again");
        awaitData();
        applications.forEach(each -> redirect(each, false));
        publishThere(ApplicationProgram.CONFIG, "home=again");
        for (Application each : applications) {
            Wait.untilAsserted(
                    "the last change in " + each,
                    () -> assertThat(each.configs()).endsWith("home=again"));
        }
        awaitData();
        // The clients of prod and test stay at Roster.
        site.roster("migrate", "finish", "--force");
        assertNacosHasAll();
        assertThat(nacos.content("deleted-here")).isEmpty();
        assertThat(nacos.content("deleted-there")).isEmpty();
    }

    private void followReadOnly() throws Exception {
        List<String> writes = nacos.writes();
        assertThat(writes).isNotEmpty();
        withPassword(
                Servers.PASSWORD,
                "migrate",
                "check",
                "nacos://" + nacos.address(),
                "--only=" + NAMESPACE,
                "--source-user=reader",
                "--read-only");
        site.roster("migrate", "start", "--read-only");
        awaitData();
        assertThat(nacos.writes()).isEqualTo(writes);
    }

    private void synchronizeBothWays() throws Exception {
        withPassword(NacosServer.ADMIN, "migrate", "enable-writes", "--source-user=" + NacosServer.ADMIN);
        awaitEqual();
    }

    private void withPassword(String password, String... arguments) throws InterruptedException {
        try (RosterProcess command = site.startRoster(Map.of("ROSTER_SOURCE_PASSWORD", password), arguments)) {
            assertThat(command.exitCode()).as("%s", command.output()).isZero();
        }
    }

    /** It knows both sides and may begin on either, so it is sent to Nacos first. */
    private Application startApplication() throws Exception {
        Application application = new Application(
                new Application.Spec("orders", "orders", Zone.A, Library.NACOS_JAVA),
                NAMESPACE,
                "127.3.1.1",
                nacos.address() + ',' + site.loadBalancer().address(Zone.A),
                folder.resolve("application"));
        application.launch();
        started.push(application::kill);
        application.awaitStart();
        redirect(application, false);
        return application;
    }

    private void redirect(Application application, boolean isToRoster) {
        Wait.until(
                "the registration of " + application,
                () -> instances("instancesHere") + instances("instancesThere") == 1);
        awaitEqual();
        site.api()
                .call(
                        "Move/SendClients",
                        isToRoster ? "{to: '%s'}".formatted(site.loadBalancer().address(Zone.A)) : "{back: true}");
        Wait.until(
                "the end of the redirection",
                () -> !site.api()
                        .call("Move/GetMove", "{}")
                        .at("/sending/running")
                        .asBoolean());
        assertThat(site.api().call("Move/GetMove", "{}").at("/sending/problem").asText())
                .isEmpty();
        Wait.until(
                "the arrival of " + application, () -> instances(isToRoster ? "instancesHere" : "instancesThere") == 1);
    }

    private int instances(String side) {
        return site.api().call("Move/GetMove", "{}").at("/namespaces/0/" + side).asInt();
    }

    /** Everything that the backup lacks. */
    private void changeBothSides() throws Exception {
        publishHere("edited-here", "second");
        publishHere("added-here", "new");
        site.api().call("Config/Delete", "{key: %s}".formatted(key("deleted-here")));
        publishThere("edited-there", "second");
        publishThere("added-there", "new");
        nacos.delete("deleted-there");
        contents.keySet().removeIf(dataId -> dataId.startsWith("deleted"));
        registerThere("127.3.2.1", 5);
        registerThere("127.3.2.2", 1);
        site.roster("register", "db", "127.3.2.3:" + nacos.port(), "-n", NAMESPACE);
        weights.put("127.3.2.3", 1.0);
        awaitData();
        Wait.until("the deletion in Nacos", () -> nacos.content("deleted-here").isEmpty());
        awaitEqual();
    }

    private void publishThere(String dataId, String content) throws Exception {
        nacos.publish(dataId, content);
        contents.put(dataId, content);
    }

    private void publishHere(String dataId, String content) {
        site.api().call("Config/Publish", "{key: %s, content: %s}".formatted(key(dataId), new TextNode(content)));
        contents.put(dataId, content);
    }

    private void registerThere(String ip, double weight) {
        nacos.registerPersistent("db", ip, weight);
        weights.put(ip, weight);
    }

    /** All but those for the replicas of the application. */
    private List<String> durableWrites() throws Exception {
        if (!nacos.hasGrpc()) {
            return nacos.writes();
        }
        // The access log lacks the form of a registration or heartbeat, and thus its service.
        List<String> registrations = nacos.persistentRegistrations();
        assertThat(registrations).isNotEmpty();
        return Stream.concat(
                        nacos.writes().stream()
                                .filter(line -> !line.matches(".*(orders|POST \\S*/ns/instance |/instance/beat).*")),
                        registrations.stream())
                .toList();
    }

    private void awaitEqual() {
        Wait.untilAsserted(
                "equal sides",
                () -> assertThat(site.api().call("Move/GetMove", "{}").toString())
                        .contains("equalMs"));
    }

    private void awaitData() {
        Wait.untilAsserted("all data in Roster", this::assertRosterHasAll);
        Wait.untilAsserted("all data in Nacos", this::assertNacosHasAll);
    }

    private void assertNacosHasAll() throws Exception {
        for (Map.Entry<String, String> each : contents.entrySet()) {
            assertThat(nacos.content(each.getKey())).as(each.getKey()).contains(each.getValue());
        }
        assertThat(nacos.weights("db")).isEqualTo(weights);
    }

    private void assertRosterHasAll() {
        contents.forEach((dataId, content) -> assertThat(site.api()
                        .call("Config/Get", "{key: %s}".formatted(key(dataId)))
                        .findPath("content")
                        .asText())
                .as(dataId)
                .isEqualTo(content));
        assertThat(site
                        .api()
                        .list(
                                "Registry/ListInstances",
                                "{service: {namespace: '%s', name: 'db'}}".formatted(NAMESPACE),
                                "instances")
                        .stream()
                        .collect(Collectors.toMap(
                                each -> each.path("ip").asText(),
                                each -> each.path("weight").asDouble(1))))
                .isEqualTo(weights);
    }

    private static String key(String dataId) {
        return "{namespace: '%s', dataId: '%s'}".formatted(NAMESPACE, dataId);
    }
}
