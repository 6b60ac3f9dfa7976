// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.roster.client.AcknowledgingConfigListener;
import io.roster.client.Config;
import io.roster.client.ConfigName;
import io.roster.client.Configs;
import io.roster.client.InstanceList;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.client.ServerStatus;
import io.roster.client.ServiceEvent;
import io.roster.client.ServiceName;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.server.RosterServer;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that start while their server is down. */
@Tag("server")
class LocalCacheIT {
    private static final ConfigName NAME = ConfigName.of("app.txt");

    private final int port = RosterProcess.freePorts();
    private final List<RosterClient> clients = new ArrayList<>();

    @TempDir
    private Path folder;

    private @Nullable RosterServer server;

    private void start(Map<Setting, Object> settings) throws IOException {
        RosterServer.Builder builder = RosterServer.builder()
                .port(port)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, Files.createTempDirectory(folder, "data"));
        settings.forEach(builder::set);
        server = builder.start();
    }

    @AfterEach
    void stop() {
        Collections.reverse(clients);
        clients.forEach(RosterClient::close);
        clients.clear();
        if (server != null) {
            server.close();
            server = null;
        }
    }

    private RosterClientBuilder client() {
        return RosterClient.builder()
                .servers("127.0.0.1:" + port)
                .timeout(Timeouts.EVENT)
                .localCache(folder.resolve("cache"));
    }

    private RosterClient open(RosterClientBuilder builder) {
        RosterClient client = builder.build();
        clients.add(client);
        return client;
    }

    private RosterClient impatient(RosterClientBuilder builder) {
        return open(builder.timeout(Duration.ofMillis(30)));
    }

    private static void fill(RosterClient client) {
        client.configs().publish(NAME, "good");
        client.registerInstance("orders", "127.0.0.1", 80);
        assertThat(client.configs().get(NAME)).isPresent();
        assertThat(client.getAllInstances("orders").cacheAge()).isEmpty();
        assertThat(client.getServices("")).hasSize(1);
    }

    private void assertNothingCached(RosterClientBuilder builder) {
        RosterClient client = impatient(builder);
        assertThatThrownBy(() -> client.configs().get(NAME)).hasMessageStartingWith("TIMEOUT");
        assertThatThrownBy(() -> client.getAllInstances("orders")).hasMessageStartingWith("TIMEOUT");
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(folder.resolve("cache"))) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private static <T> T next(BlockingQueue<T> events) throws InterruptedException {
        return Objects.requireNonNull(events.poll(Timeouts.EVENT.toMillis(), TimeUnit.MILLISECONDS));
    }

    @Test
    void savedValuesAreStaleUntilAServerReplacesThem() throws Exception {
        start(Map.of());
        RosterClient first = open(client());
        fill(first);
        first.registerInstance("stock", "127.0.0.1", 81);
        BlockingQueue<ServiceEvent> firstLists = new LinkedBlockingQueue<>();
        first.subscribe("stock", firstLists::add);
        next(firstLists);
        stop();
        for (Path file : files()) {
            Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofHours(3))));
        }

        RosterClient second = impatient(client());
        BlockingQueue<Optional<Config>> contents = new LinkedBlockingQueue<>();
        BlockingQueue<ServiceEvent> lists = new LinkedBlockingQueue<>();
        second.configs().subscribe(NAME, contents::add);
        second.subscribe("stock", lists::add);

        assertThat(next(contents).map(Config::content)).contains("good");
        assertThat(second.configs().cacheAge(NAME).map(Duration::toHours)).contains(3L);
        assertThat(second.getServices("")).extracting(ServiceName::name).containsExactly("orders");
        for (InstanceList list : List.of(next(lists).instances(), second.getAllInstances("orders"))) {
            assertThat(list).hasSize(1);
            assertThat(list.isStale()).isTrue();
            assertThat(list.cacheAge().map(Duration::toHours)).contains(3L);
        }

        // An empty server may be waiting for its restore, so it removes only what was deleted there.
        start(Map.of());
        Configs operator = open(client().localCache(folder.resolve("operator"))).configs();
        operator.publish(NAME, "new");
        assertThat(next(contents).map(Config::content)).contains("new");
        operator.delete(NAME);
        assertThat(next(contents)).isEmpty();
        assertThat(second.configs().cacheAge(NAME)).isEmpty();
        await().atMost(Timeouts.EVENT)
                .until(() -> !second.getAllInstances("stock").isStale());
        assertThat(second.getAllInstances("stock").cacheAge()).isEmpty();
        stop();

        RosterClient third = impatient(client());
        assertThat(third.configs().get(NAME)).isEmpty();
        assertThat(third.getAllInstances("stock")).isEmpty();
    }

    @Test
    void aClientThatStartsOfflineUsesTheCacheAtOnceAndConnectsLater() throws Exception {
        start(Map.of());
        fill(open(client()));
        stop();

        RosterClient client = open(client().timeout(Duration.ofDays(1)).startOffline());
        assertThat(client.isOffline()).isTrue();
        assertThat(client.getAllInstancesAsync("orders"))
                .succeedsWithin(Timeouts.EVENT)
                .matches(InstanceList::isStale);

        start(Map.of());
        await().atMost(Timeouts.EVENT).until(() -> !client.isOffline());
    }

    @Test
    void canariesAndRejectedContentsAreNotSaved() throws Exception {
        start(Map.of());
        Configs operator = open(client()).configs();
        operator.publish(NAME, "good");
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        AcknowledgingConfigListener listener = (config, acknowledgement) -> {
            String content = config.orElseThrow().content();
            if (content.equals("bad")) {
                acknowledgement.rejected("bad");
            } else {
                acknowledgement.applied();
            }
            seen.add(content);
        };
        Configs watching = open(client().app("watching")).configs();
        watching.subscribe(NAME, listener);
        assertThat(next(seen)).isEqualTo("good");
        try (RosterClient earlier = client().app("reading").build()) {
            earlier.configs().get(NAME);
        }

        operator.publish(NAME, "bad");
        assertThat(next(seen)).isEqualTo("bad");
        watching.get(NAME);
        Configs reading = open(client().app("reading")).configs();
        reading.get(NAME);
        reading.subscribe(NAME, listener);
        assertThat(next(seen)).isEqualTo("bad");
        publishCanary();
        assertThat(List.of(next(seen), next(seen))).containsOnly("canary");
        stop();

        for (String app : List.of("watching", "reading")) {
            assertThat(impatient(client().app(app)).configs().get(NAME).map(Config::content))
                    .as(app)
                    .contains("good");
        }
    }

    @Test
    void aReadDuringAnOutageAgreesWithTheSubscription() throws Exception {
        start(Map.of());
        fill(open(client()));
        stop();
        Configs configs = impatient(client()).configs();
        BlockingQueue<Optional<Config>> seen = new LinkedBlockingQueue<>();
        configs.subscribe(NAME, seen::add);
        start(Map.of());
        publishCanary();
        await().atMost(Timeouts.EVENT)
                .until(() -> seen.stream()
                        .flatMap(Optional::stream)
                        .anyMatch(each -> each.content().equals("canary")));

        Objects.requireNonNull(server).close();

        await().atMost(Timeouts.EVENT)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(configs.get(NAME).map(Config::content)).contains("canary"));
    }

    @Test
    void aTokenThatIsRevokedDuringASessionDeletesAllItsValues() throws Exception {
        String users = """
    {"tokens": [{"name": "%s", "sha256": "%s", "grants": [{"role": "write", "namespace": "public"}]}]}
    """;
        ApiToken token = ApiToken.random();
        Path file = Files.writeString(folder.resolve("users.json"), users.formatted("old", token.sha256()));
        start(Map.of(Setting.USERS, file));
        RosterClient client = open(client().token(token.secret()));
        fill(client);
        client.deregisterInstance("orders", "127.0.0.1", 80);

        Files.writeString(file, users.formatted("newer", ApiToken.random().sha256()));

        // The server ends the session, although the client subscribes to nothing.
        await().atMost(Timeouts.EVENT).until(() -> client.serverStatus().state() != ServerStatus.State.CONNECTED);
        client.close();
        stop();
        assertNothingCached(client().token(token.secret()));
    }

    private void publishCanary() {
        ManagedChannel channel = Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create())
                .build();
        try {
            var unused = ConfigGrpc.newBlockingStub(channel)
                    .publish(PublishConfigRequest.newBuilder()
                            .setKey(ConfigKey.newBuilder().setDataId(NAME.dataId()))
                            .setContent("canary")
                            .setGray("trial")
                            .setRule(GrayRule.newBuilder().setPercent(100))
                            .build());
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void theCacheIsPrivateAndItsFailuresAreHarmless() throws Exception {
        start(Map.of());
        fill(open(client().localCache(Files.createFile(folder.resolve("no directory")))));
        fill(open(client()));
        stop();

        assertNothingCached(client().token("other"));
        assertNothingCached(client().credentials("ann", "secret"));
        assertNothingCached(client().namespace("other"));
        assertNothingCached(client().app("other"));
        assertNothingCached(client().servers("127.0.0.2:" + port));
        assertThat(files()).hasSize(3);
        for (Path file : files()) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file.getParent())))
                    .isEqualTo("rwx------");
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length - 1] ^= 1;
            Files.write(file, bytes);
        }
        assertNothingCached(client());
    }

    @Test
    void nothingIsUsedAfterAServerHasDeniedAccess() throws Exception {
        ApiToken limited = ApiToken.random();
        List<RosterClientBuilder> subscribers = List.of(
                client().token("revoked"), client().credentials("removed", "secret"), client().token(limited.secret()));
        RosterClientBuilder reader = client().token(limited.secret()).namespace("read");
        start(Map.of());
        subscribers.forEach(each -> fill(open(each)));
        fill(open(reader));
        stop();
        BlockingQueue<ServiceEvent> lists = new LinkedBlockingQueue<>();
        for (RosterClientBuilder each : subscribers) {
            RosterClient client = impatient(each);
            client.configs().subscribe(NAME, config -> {});
            client.subscribe("orders", lists::add);
            assertThat(next(lists).instances()).hasSize(1);
        }

        start(Map.of(Setting.USERS, Files.writeString(folder.resolve("users.json"), """
            {"tokens": [{"name": "limited", "sha256": "%s", "grants": [{"role": "read", "namespace": "elsewhere"}]}]}
            """.formatted(limited.sha256()))));
        RosterClient denied = open(reader);
        assertThatThrownBy(() -> denied.configs().get(NAME)).hasMessageStartingWith("PERMISSION_DENIED");
        assertThatThrownBy(() -> denied.getAllInstances("orders")).hasMessageStartingWith("PERMISSION_DENIED");
        assertThat(List.of(next(lists), next(lists), next(lists)))
                .allMatch(event -> event.instances().isEmpty());
        // Only the two lists of services stay, which were not requested again.
        await().atMost(Timeouts.EVENT).ignoreExceptions().until(() -> files().size() == 2);
        stop();

        subscribers.forEach(this::assertNothingCached);
        assertNothingCached(reader);
    }
}
