// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.reference.Api;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.Passwords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Follows "Turn on authentication without downtime" in the manual, while the {@link Oracle} judges all consumers. */
@Tag("fleet")
@Isolated("clients must fail over within their grace periods, which an overloaded machine does not allow")
class AuthenticationFleetIT {

    /** These log in again only when their token expires. */
    private static final List<String> OLD_VERSIONS = List.of("1.4.1", "2.2.0");

    private static final ApiToken ADMIN = ApiToken.random();
    private static final Map<String, String> CURRENT = Map.of(RosterProcess.SERVER_JAR, ServerProgram.JAR.toString());
    private static final String HASH = Passwords.hash("secret");
    private static final Duration WAIT = Duration.ofSeconds(150);

    /** Longer than the pause between two requests of any HTTP client. */
    private static final long QUIET_MS = 12_000;

    private static final String ANONYMOUS = """
            "anonymous": {"grants": [
              {"role": "write", "namespace": "public", "service": "*"},
              {"role": "read", "namespace": "public", "config": "*"}]},
            """;

    private final Oracle oracle = new Oracle();
    private final Map<String, ClientHost> hosts = new HashMap<>();
    private final Path users;
    private List<Integer> ports = List.of();
    private List<Api> apis = List.of();
    private long content;

    private record Application(String version, Client client, Oracle.View view, Provider provider) {}

    AuthenticationFleetIT(@TempDir Path folder) {
        users = folder.resolve("users.json");
    }

    @Test
    void aClusterGoesFromOpenToSecured() throws Exception {
        Path previous = ProgramHome.PROGRAMS
                .resolve("released-servers/" + ServerProgram.PREVIOUS_RELEASE + ".jar")
                .toAbsolutePath();
        TestTools.assumeFile(previous);
        try (ClusterProcesses cluster = new ClusterProcesses(
                Members.SIZE,
                false,
                Map.of(RosterProcess.SERVER_JAR, previous.toString()),
                "--startup-grace=10s",
                "--self-preservation-share=1")) {
            use(cluster.ports());
            List<Application> withoutPassword =
                    start(List.of("1.1.4", "1.4.1", "2.2.0", "2.5.1"), "without a password");
            startWithPassword("with a token of the previous release");
            judge("open");

            restartOneByOne(cluster);
            startWithPassword("with a short token");
            judge("upgraded");

            writeUsers(ANONYMOUS);
            restartOneByOne(cluster, "--users=" + users);
            judge("anonymous grants");
            awaitPlaceholderFlags(false);

            startWithPassword("redeployed");
            withoutPassword.forEach(this::stop);

            judge("passwords");
            awaitPlaceholderFlags();

            writeUsers("");
            await().atMost(WAIT).until(() -> !status().has("anonymousGrants"));
            assertThat(apis).noneMatch(api -> api.serves("/nacos/v1/ns/instance/list?serviceName=fleet"));
            startWithPassword("started last");
            outlastALease();
            judge("no anonymous grants");
        }
    }

    @Test
    void clientsWithAPasswordNeedNoAnonymousGrants() throws Exception {
        use(List.of(RosterProcess.freePorts()));
        try (RosterProcess open = RosterProcess.startOn(ports.get(0))) {
            startWithPassword("with a short token");
            judge("open");
            open.stop();
        }
        writeUsers("");
        RosterProcess secured = RosterProcess.startOn(ports.get(0), "--users=" + users, "--startup-grace=30s");
        try (secured) {
            startWithPassword("started last");
            outlastALease();
            judge("secured");
            assertThat(status().path("healthyInstances").asInt()).isEqualTo(4);
        }
    }

    @AfterEach
    void close() throws IOException {
        hosts.values().forEach(ClientHost::close);
        oracle.closeProviders();
    }

    private void use(List<Integer> mainPorts) {
        ports = mainPorts;
        apis = ports.stream().map(port -> new Api(port).as(ADMIN.secret())).toList();
    }

    private void writeUsers(String anonymous) throws IOException {
        Files.writeString(users, """
                {%s "tokenKey": "%s",
                 "users": [{"name": "app", "password": "%s", "grants": [{"role": "write", "namespace": "public"}]}],
                 "tokens": [{"name": "admin", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}]}
                """.formatted(anonymous, "A".repeat(44), HASH, ADMIN.sha256()));
    }

    private void restartOneByOne(ClusterProcesses cluster, String... options) throws InterruptedException {
        for (int member : Members.ALL) {
            cluster.server(member).stop();
            cluster.restart(member, CURRENT, options);
            await().atMost(WAIT).until(apis.get(member)::isReady);
        }
    }

    private List<Application> startWithPassword(String role) throws IOException {
        OLD_VERSIONS.forEach(version -> host(version).useLogin("app", "secret"));
        return start(OLD_VERSIONS, role);
    }

    private List<Application> start(List<String> versions, String role) throws IOException {
        List<Application> started = new ArrayList<>();
        for (String version : versions) {
            String name = version + ' ' + role;
            Provider provider = oracle.newProvider(name);
            Oracle.View view = oracle.newView(name, version.startsWith("1.") ? ClientKind.NACOS_1 : ClientKind.NACOS_2);
            started.add(new Application(
                    version, host(version).start(new Client.Task(ports, false, provider, "", view)), view, provider));
        }
        return started;
    }

    private ClientHost host(String version) {
        String jars = version.equals("2.5.1") ? NacosVersion.V2_5_1.jars() : "nacos-" + version + "-program/libs";
        TestTools.assumeFile(ProgramHome.PROGRAMS.resolve(jars));
        return hosts.computeIfAbsent(version, first -> new ClientHost(Clients.nacosWith(jars)));
    }

    private void stop(Application application) {
        application.view().end();
        application.provider().state = Provider.State.LEAVING;
        application.client().deregister();
        if (OLD_VERSIONS.contains(application.version())) {
            application.client().close();
        } else {
            // It is alone in its process, and version 1.1.4 cannot be shut down.
            host(application.version()).close();
        }
    }

    /** All consumers get the present list and a new content, and none has had a wrong one. */
    private void judge(String phase) {
        await(phase)
                .atMost(WAIT)
                .untilAsserted(() -> assertThat(oracle.pendingLists()).isEmpty());
        long awaited = content + 1;
        // A listener that starts with the content in its local snapshot is not called, so the writes go on.
        await(phase)
                .atMost(WAIT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> {
                    apis.get(0)
                            .call(
                                    "Config/Publish",
                                    "{key: {dataId: '%s'}, content: '%d'}".formatted(Client.CONFIG, ++content));
                    assertThat(oracle.listenersBehind(awaited)).isEmpty();
                });
        oracle.settle();
        assertThat(oracle.takeViolations()).as(phase).isEmpty();
    }

    /** All clients have one address, so the entries that are still in use differ only in this flag. */
    private void awaitPlaceholderFlags(Boolean... expected) {
        await().atMost(WAIT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(status().path("anonymousHosts").valueStream())
                        .filteredOn(each -> each.path("idleMs").asLong() < QUIET_MS)
                        .map(each -> each.path("placeholderToken").asBoolean())
                        .containsExactlyInAnyOrder(expected));
    }

    private JsonNode status() {
        return apis.get(0).call("Operator/GetServer", "{allServers: true}");
    }

    /** An instance whose heartbeats are rejected becomes unhealthy after 15 s, at the next check. */
    private static void outlastALease() throws InterruptedException {
        TimeUnit.SECONDS.sleep(20);
    }
}
