// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.fasterxml.jackson.databind.JsonNode;
import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.LoginRequest;
import io.roster.server.RosterServer;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A server in this JVM, applications that log in as one user with the secrets grant, and a consumer of them. */
final class LoggedInFleet {

    private static final int MARKER_PORT = 9_999;
    private static final ApiToken OPERATOR = ApiToken.random();

    /** What the listeners of each application have got. */
    final List<Map<String, String>> seen = new ArrayList<>();

    final String address;

    private final String key = SecretKeys.newKey();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** The size of each list that the consumer has got. */
    private final List<Integer> lists = new CopyOnWriteArrayList<>();

    private final RosterClient consumer;
    private final TextClient admin;

    LoggedInFleet(Path folder, long tokenLifetimeMs) throws Exception {
        RosterServer server = RosterServer.builder()
                .port(0)
                .set(Setting.GRPC_PORT, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .set(Setting.USERS, writeUsers(folder))
                .set(Setting.SECRET_KEYS, Files.writeString(folder.resolve("keys"), key))
                .set(Setting.TOKEN_LIFETIME, tokenLifetimeMs)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .start();
        opened.push(server);
        address = "127.0.0.1:" + server.port();
        admin = connect(server.port());
        opened.push(admin);
        publish("plain", "old");
        publish("secret", seal("old secret"));
        consumer = RosterClient.builder()
                .servers(address)
                .token(OPERATOR.secret())
                .timeout(Timeouts.EVENT)
                .build();
        opened.push(consumer);
        consumer.subscribe("orders", event -> lists.add(event.instances().size()));
    }

    static Path writeUsers(Path folder) throws IOException {
        return Files.writeString(folder.resolve("users.json"), """
                {"tokens": [{"name": "operator", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]}],
                 "users": [{"name": "orders", "password": "%s",
                            "grants": [{"role": "write", "namespace": "public", "secrets": true}]}]}
                """.formatted(
                        OPERATOR.sha256(), BCrypt.withDefaults().hashToString(4, "first".toCharArray())));
    }

    static TextClient connect(int port) {
        TextClient client = new TextClient(
                port,
                port,
                List.of(
                        LoginRequest.getDescriptor().getFile(),
                        GetServerRequest.getDescriptor().getFile(),
                        GetConfigRequest.getDescriptor().getFile()));
        client.useToken(OPERATOR.secret());
        return client;
    }

    Method program(ReleasedState state) throws Exception {
        ReleasedClasses classes = new ReleasedClasses(state.client());
        opened.push(classes);
        return startOf(classes.reload(LoggedInProgram.class));
    }

    static Method today() throws NoSuchMethodException {
        return startOf(LoggedInProgram.class);
    }

    private static Method startOf(Class<?> program) throws NoSuchMethodException {
        return program.getMethod("start", String.class, String.class, int.class, Map.class);
    }

    AutoCloseable start(Method program) throws ReflectiveOperationException {
        Map<String, String> contents = new ConcurrentHashMap<>();
        seen.add(contents);
        AutoCloseable started = (AutoCloseable) program.invoke(null, address, "first", seen.size(), contents);
        opened.push(started);
        return started;
    }

    /** Starts the only application of the fleet, and waits until it has its configurations. */
    ExternalProgram startNacos(NacosVersion version) {
        ExternalProgram program =
                ExternalProgram.java("test-classes", version.jars(), LoggedInNacosProgram.class.getName(), address);
        opened.push(program);
        await().atMost(Timeouts.PROCESS)
                .until(() -> program.hasPrinted("plain: old") && program.hasPrinted("secret: old secret"));
        seen.add(Map.of("plain", "old", "secret", "old secret"));
        return program;
    }

    /** The listeners of a configuration that do not have its newest version. */
    int behind(String name) throws Exception {
        return listeners(name).path("behind").asInt();
    }

    JsonNode listeners(String name) throws Exception {
        return call("Config/ListListeners {'key':{'dataId':'" + name + "'}}");
    }

    void awaitFleet() {
        await().atMost(Timeouts.PROCESS).untilAsserted(() -> {
            assertThat(lists).endsWith(seen.size());
            assertThat(seen).allMatch(each -> each.size() == 2);
        });
        lists.clear();
    }

    /** Lists arrive in order, so the one with a marker shows that none came before it. */
    void assertNoListHasChanged() {
        register("orders");
        await().atMost(Timeouts.EVENT).until(() -> lists.contains(seen.size() + 1));
        assertThat(lists).containsExactly(seen.size() + 1);
    }

    void register(String service) {
        consumer.registerInstance(service, "127.0.0.1", MARKER_PORT);
    }

    void awaitSecret(String plain) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() ->
                        assertThat(seen).allSatisfy(each -> assertThat(each).containsEntry("secret", plain)));
    }

    String seal(String plain) {
        return SecretKeys.parse(key)
                .seal(plain, new SecretScope("public", "", true))
                .text();
    }

    void publish(String name, String content) throws Exception {
        call("Config/Publish {'key':{'dataId':'" + name + "'},'content':'" + content + "'}");
    }

    JsonNode call(String request) throws Exception {
        return admin.require("roster.v1." + request.replace('\'', '"'));
    }

    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }
}
