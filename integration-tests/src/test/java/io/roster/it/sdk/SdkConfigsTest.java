// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.roster.client.BoundConfig;
import io.roster.client.Config;
import io.roster.client.ConfigName;
import io.roster.client.ConfigPrefixListener;
import io.roster.client.Configs;
import io.roster.client.PublishOptions;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.client.RosterException;
import io.roster.client.RosterException.Code;
import io.roster.client.Subscription;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.StallingProxy;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ConfigDelivery;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigDeliveryRequest;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.server.RosterServer;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Bindings, listings, prefix watches and checked publishes, against a server with accounts. */
@Tag("server")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SdkConfigsTest {
    private final ApiToken operator = ApiToken.random();
    private final ApiToken reader = ApiToken.random();

    private Path folder;
    private RosterServer server;
    private RosterClient client;
    private Configs configs;
    private ManagedChannel channel;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        letReaderRead("team.a", "team.b.");
        server = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.USERS, folder.resolve("users.json"))
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .start();
        client = builder(server.port()).build();
        configs = client.configs();
        channel = Grpc.newChannelBuilder("127.0.0.1:" + server.grpcPort(), InsecureChannelCredentials.create())
                .build();
    }

    @AfterAll
    void stop() {
        channel.shutdownNow();
        client.close();
        server.close();
    }

    @Test
    void aBindingKeepsItsValueAfterRejectedContentAndAfterADeletion() {
        configs.publish("markup", "7");
        try (BoundConfig<Integer> markup = configs.bind("markup", Integer::valueOf)) {
            assertThat(markup.get()).isEqualTo(7);

            configs.publish("markup", "ten");
            awaitRejection("markup", "NumberFormatException");
            assertThat(markup.get()).isEqualTo(7);
            assertFails(Code.FAILED_PRECONDITION, () -> configs.bind("markup", Integer::valueOf));

            configs.delete("markup");
            awaitRejection("markup", "keeps its last value");
            assertThat(markup.get()).isEqualTo(7);
            assertFails(Code.NOT_FOUND, () -> configs.bind("markup", Integer::valueOf));

            configs.publish("markup", "8");
            eventually(() -> assertThat(delivery("markup").getApplied()).isOne());
            assertThat(markup.get()).isEqualTo(8);
        }
        eventually(() -> assertThat(delivery("markup").getApplied()).isZero());
    }

    @Test
    void aBindingHasTheLastChangeOfANameThatTheClientFollowsAlready() {
        Subscription watch = configs.watch("followed", config -> {});
        try (watch) {
            for (int i = 0; i < 100; i++) {
                boolean isDeleted = i % 3 == 2;
                if (isDeleted) {
                    configs.delete("followed");
                } else {
                    configs.publish("followed", Integer.toString(i));
                }
                try (BoundConfig<Integer> bound = configs.bind("followed", Integer::valueOf, -1)) {
                    assertThat(bound.get()).isEqualTo(isDeleted ? -1 : i);
                }
            }
        }
    }

    @Test
    void theDefaultStandsForAMissingAndADeletedConfiguration() {
        try (BoundConfig<Integer> limit = configs.bind("optional", Integer::valueOf, 1)) {
            assertThat(limit.get()).isOne();

            configs.publish("optional", "2");
            eventually(() -> assertThat(limit.get()).isEqualTo(2));

            configs.delete("optional");
            eventually(() -> assertThat(limit.get()).isOne());
            assertThat(delivery("optional").getRejected()).isZero();
        }
    }

    @Test
    void withoutAServerABindingStartsWithTheLastAcceptedVersion() throws IOException {
        RosterClientBuilder cached;
        configs.publish("cached", "7");
        try (StallingProxy proxy = new StallingProxy(server.port())) {
            cached = builder(proxy.port()).localCache(folder.resolve("cache"));
            try (RosterClient first = cached.build()) {
                first.configs().bind("cached", Integer::valueOf);
                configs.publish("cached", "ten");
                awaitRejection("cached", "NumberFormatException");
            }

            proxy.stall();
            try (RosterClient second = cached.startOffline().build()) {
                assertThat(second.configs().bind("cached", Integer::valueOf).get())
                        .isEqualTo(7);
                assertThat(second.configs().cacheAge(ConfigName.of("cached"))).isPresent();
            }
        }
    }

    @Test
    void aPrefixWatchFollowsChangesAndReportsOnEachConfiguration() {
        String large = "x".repeat(100_000);
        configs.publish("route.a", "1");
        configs.publish("route.b", large);
        configs.publish("routes", "outside");
        configs.publish(ConfigName.of("other", "route.c"), "outside");
        Map<String, String> routes = new ConcurrentHashMap<>();

        Subscription watch = configs.watchPrefix("route.", into(routes));

        assertThat(routes).isEqualTo(Map.of("route.a", "1", "route.b", large));
        configs.publish("route.a", "invalid");
        configs.delete("route.b");
        configs.publish("route.c", "3");
        eventually(() -> assertThat(routes).isEqualTo(Map.of("route.a", "1", "route.c", "3")));
        awaitRejection("route.a", "invalid");
        eventually(() -> assertThat(delivery("route.c").getApplied()).isOne());
        watch.close();
        eventually(() -> assertThat(delivery("route.c").getApplied()).isZero());
    }

    @Test
    void aPrefixWatchIsCompleteAgainAfterAReconnect() throws IOException {
        List.of("back.kept", "back.changed", "back.deleted").forEach(name -> configs.publish(name, "1"));
        Map<String, String> seen = new ConcurrentHashMap<>();
        try (StallingProxy proxy = new StallingProxy(server.port());
                RosterClient away = builder(proxy.port()).build()) {
            away.configs().watchPrefix("back.", into(seen));

            proxy.delay(Timeouts.PROCESS.toMillis());
            configs.publish("back.changed", "2");
            configs.delete("back.deleted");
            configs.publish("back.added", "3");
            proxy.delay(0);
            proxy.cut();

            eventually(
                    () -> assertThat(seen).isEqualTo(Map.of("back.kept", "1", "back.changed", "2", "back.added", "3")));
        }
    }

    @Test
    void onlyWhatTheAccountMayReadIsListedAndWatched() throws IOException {
        List.of("team.a", "team.b.1", "team.c").forEach(name -> configs.publish(name, "1"));
        Map<String, String> seen = new ConcurrentHashMap<>();
        try (RosterClient limited =
                builder(server.port()).token(reader.secret()).build()) {
            assertThat(limited.configs().list("team."))
                    .extracting(ConfigName::dataId)
                    .containsExactly("team.a", "team.b.1");
            assertFails(Code.PERMISSION_DENIED, () -> limited.configs().watchPrefix("team.c", into(seen)));

            limited.configs().watchPrefix("team.", into(seen));
            configs.publish("team.d", "1");
            configs.publish("team.b.2", "1");
            eventually(() -> assertThat(seen).containsOnlyKeys("team.a", "team.b.1", "team.b.2"));

            letReaderRead("team.a", "team.c");
            eventually(() -> assertThat(seen).containsOnlyKeys("team.a", "team.c"));
        }
    }

    @Test
    void aListingHasAllPagesAndTheInheritedNamesLikeAWatch() {
        OperatorGrpc.newBlockingStub(as(operator))
                .setNamespace(SetNamespaceRequest.newBuilder()
                        .setNamespace(Namespace.newBuilder().setId("child").setParent("public"))
                        .build());
        List<ConfigName> names = IntStream.range(1_000, 2_003)
                .mapToObj(i -> new ConfigName("child", "many", "n" + i))
                .toList();
        ApplyConfigsRequest.Builder inParent = ApplyConfigsRequest.newBuilder().setOwner("test");
        names.subList(1, names.size())
                .forEach(name -> inParent.addFilesBuilder()
                        .setGroup("many")
                        .setDataId(name.dataId())
                        .setContent("parent"));
        ConfigGrpc.newBlockingStub(as(operator)).apply(inParent.build());
        // The last one ends the first page.
        IntStream.of(0, 1, 999).forEach(i -> configs.publish(names.get(i), "child"));
        configs.delete(names.get(1));
        ConfigName prefix = new ConfigName("child", "many", "n");
        Map<String, String> seen = new ConcurrentHashMap<>();

        assertThat(configs.list(prefix)).isEqualTo(names);
        configs.watchPrefix(prefix, into(seen));

        assertThat(seen).hasSameSizeAs(names).containsEntry("n1001", "parent").containsEntry("n1999", "child");
        ConfigKey last = ConfigKey.newBuilder()
                .setNamespace("child")
                .setGroup("many")
                .setDataId("n2002")
                .build();
        eventually(() -> assertThat(delivery(last).getApplied()).isOne());
    }

    @Test
    void furtherReportsAreLimitedAndAuthorized() {
        AcknowledgeConfigRequest.Builder report = AcknowledgeConfigRequest.newBuilder()
                .setWatchId(1)
                .setKey(ConfigKey.newBuilder().setDataId("team.a"))
                .putAlsoApplied("foreign", 1);
        assertThatThrownBy(() -> ConfigGrpc.newBlockingStub(as(reader)).acknowledge(report.build()))
                .hasMessageContainingAll("PERMISSION_DENIED", "foreign");

        IntStream.range(0, 250).forEach(i -> report.putAlsoApplied("n" + i, 1));
        assertThatThrownBy(() -> ConfigGrpc.newBlockingStub(as(operator)).acknowledge(report.build()))
                .hasMessageContainingAll("INVALID_ARGUMENT", "also_applied");
    }

    @Test
    void aCheckedPublishRejectsWrongSyntaxAndStoresTheType() {
        assertFails(Code.INVALID_ARGUMENT, () -> configs.publish("y.yaml", "a: [1", PublishOptions.checked()));
        assertThatThrownBy(() -> PublishOptions.checkedAs("jsn")).hasMessageStartingWith("type: jsn (expected: ");
        assertFails(Code.INVALID_ARGUMENT, () -> configs.publish("typed", "{", PublishOptions.checkedAs("json")));
        assertThat(configs.get("y.yaml")).isEmpty();

        configs.publish("y.yaml", "a: [1]", PublishOptions.checked());
        PublishOptions ifNew =
                PublishOptions.checkedAs("json").withExpectedRevision(0).withMessage("first");
        configs.publish("typed", "{}", ifNew);

        assertThat(configs.get("y.yaml").map(Config::type)).contains("yaml");
        assertThat(ConfigGrpc.newBlockingStub(as(operator))
                        .get(GetConfigRequest.newBuilder()
                                .setKey(ConfigKey.newBuilder().setDataId("typed"))
                                .build()))
                .extracting(Configuration::getType, Configuration::getMessage)
                .containsExactly("json", "first");
        assertFails(Code.ABORTED, () -> configs.publish("typed", "[]", ifNew));
    }

    private RosterClientBuilder builder(int port) {
        return RosterClient.builder()
                .servers("127.0.0.1:" + port)
                .token(operator.secret())
                .timeout(Timeouts.EVENT);
    }

    private Channel as(ApiToken token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token.secret());
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private void letReaderRead(String onePrefix, String otherPrefix) throws IOException {
        String users = """
                {"tokens": [
                  {"name": "operator", "sha256": "%s", "grants": [{"role": "operate", "namespace": "*"}]},
                  {"name": "reader", "sha256": "%s", "grants": [
                    {"role": "read", "namespace": "public", "config": "DEFAULT_GROUP/%s"},
                    {"role": "read", "namespace": "public", "config": "DEFAULT_GROUP/%s"}]}]}
                """.formatted(operator.sha256(), reader.sha256(), onePrefix, otherPrefix);
        Files.move(
                Files.writeString(folder.resolve("draft"), users),
                folder.resolve("users.json"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** Keeps the contents in a map, and rejects the content "invalid". */
    private static ConfigPrefixListener into(Map<String, String> contents) {
        return (name, config) -> {
            if (config.isEmpty()) {
                contents.remove(name.dataId());
            } else if (config.get().content().equals("invalid")) {
                throw new IllegalArgumentException("invalid");
            } else {
                contents.put(name.dataId(), config.get().content());
            }
        };
    }

    private void awaitRejection(String dataId, String reason) {
        eventually(() -> {
            ConfigDelivery delivery = delivery(dataId);
            assertThat(delivery.getRejected()).isOne();
            assertThat(delivery.getRejections(0).getReason()).contains(reason);
        });
    }

    private ConfigDelivery delivery(String dataId) {
        return delivery(ConfigKey.newBuilder().setDataId(dataId).build());
    }

    private ConfigDelivery delivery(ConfigKey key) {
        return ConfigGrpc.newBlockingStub(as(operator))
                .getDelivery(GetConfigDeliveryRequest.newBuilder().setKey(key).build());
    }

    private static void assertFails(Code code, Runnable operation) {
        assertThatThrownBy(operation::run)
                .isInstanceOfSatisfying(
                        RosterException.class,
                        failure -> assertThat(failure.code()).isEqualTo(code));
    }

    private static void eventually(Runnable assertions) {
        await().atMost(Timeouts.EVENT).pollDelay(Duration.ZERO).untilAsserted(assertions::run);
    }
}
