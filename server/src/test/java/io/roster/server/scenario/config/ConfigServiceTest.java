// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigHistoryRequest;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigQuota;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.ExistingConfigs;
import io.roster.proto.v1.ExportConfigsRequest;
import io.roster.proto.v1.ExportConfigsResponse;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.ImportConfigsResponse;
import io.roster.proto.v1.ImportedConfig;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.proto.v1.ListConfigListenersResponse;
import io.roster.proto.v1.ListConfigQuotasRequest;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.proto.v1.ListConfigsResponse;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.PublishConfigResponse;
import io.roster.proto.v1.RollbackConfigRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.RosterServer;
import io.roster.server.scenario.storage.DurableDataTest;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Configurations over the native protocol, also after a restart. {@code ConfigStateTest} has the rules themselves. */
@Tag("server")
@Tag("gate")
class ConfigServiceTest {

    private static final ConfigKey KEY =
            ConfigKey.newBuilder().setDataId("orders.yaml").build();

    @TempDir
    private Path folder;

    private RosterServer server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        server = DurableDataTest.start(folder);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .maxInboundMessageSize(16 << 20)
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
    }

    private void restart() throws IOException {
        stop();
        start();
    }

    private ConfigGrpc.ConfigBlockingStub configs() {
        return ConfigGrpc.newBlockingStub(channel);
    }

    private static PublishConfigRequest.Builder publishing(String content) {
        return PublishConfigRequest.newBuilder().setKey(KEY).setContent(content);
    }

    private long publish(String content) {
        return configs().publish(publishing(content).build()).getRevision();
    }

    private Configuration get() {
        return configs().get(GetConfigRequest.newBuilder().setKey(KEY).build());
    }

    private static Status.Code refusal(Runnable call) {
        return assertThrows(StatusRuntimeException.class, call::run).getStatus().getCode();
    }

    @Test
    void aPublishedContentIsReadAtOnceAndAfterARestart() throws IOException {
        assertThat(refusal(this::get)).isEqualTo(Status.Code.NOT_FOUND);
        long revision = publish("n: 1");
        assertThat(get().getContent()).isEqualTo("n: 1");
        assertThat(get().getRevision()).isEqualTo(revision);
        restart();
        assertThat(get().getContent()).isEqualTo("n: 1");
        assertThat(publish("n: 2")).isEqualTo(revision + 1);
    }

    @Test
    void aRepeatedRequestHasNoSecondEffectAlsoAfterARestart() throws IOException {
        PublishConfigRequest creation =
                publishing("first").setExpectedRevision(0).setRequestKey(1).build();
        DeleteConfigRequest deletion =
                DeleteConfigRequest.newBuilder().setKey(KEY).setRequestKey(2).build();
        long created = configs().publish(creation).getRevision();
        configs().delete(deletion);
        publish("newer");
        restart();

        assertThat(configs().publish(creation).getRevision()).isEqualTo(created);
        configs().delete(deletion);

        assertThat(get().getContent()).isEqualTo("newer");
        assertThat(configs()
                        .publish(creation.toBuilder()
                                .setKey(KEY.toBuilder().setDataId("other"))
                                .build())
                        .getRevision())
                .as("the same key for another configuration")
                .isGreaterThan(get().getRevision());
    }

    @Test
    void twoEditorsCannotLoseEachOthersChanges() {
        long read = publish("a: 1");
        configs().publish(publishing("a: 2").setExpectedRevision(read).build());
        assertThat(refusal(() -> configs()
                        .publish(publishing("a: 3").setExpectedRevision(read).build())))
                .isEqualTo(Status.Code.ABORTED);
        assertThat(refusal(() -> configs()
                        .publish(publishing("a: 3").setExpectedRevision(0).build())))
                .isEqualTo(Status.Code.ABORTED);
        assertThat(get().getContent()).isEqualTo("a: 2");
    }

    @Test
    void anEarlierVersionCanBePublishedAgain() throws IOException {
        long first = configs()
                .publish(publishing("a: 1")
                        .setType("yaml")
                        .setDescription("limits")
                        .setMessage("first")
                        .build())
                .getRevision();
        publish("a: 2");
        configs().delete(DeleteConfigRequest.newBuilder().setKey(KEY).build());
        assertThat(refusal(this::get)).isEqualTo(Status.Code.NOT_FOUND);
        restart();
        configs()
                .rollback(RollbackConfigRequest.newBuilder()
                        .setKey(KEY)
                        .setToRevision(first)
                        .setMessage("back")
                        .build());
        Configuration back = get();
        assertThat(back.getContent()).isEqualTo("a: 1");
        assertThat(back.getType()).isEqualTo("yaml");
        assertThat(back.getDescription()).isEqualTo("limits");
        assertThat(configs()
                        .history(ConfigHistoryRequest.newBuilder().setKey(KEY).build())
                        .getVersionsList())
                .extracting(Configuration::getMessage, Configuration::getRemoved)
                .containsExactly(
                        org.assertj.core.api.Assertions.tuple("back", false),
                        org.assertj.core.api.Assertions.tuple("", true),
                        org.assertj.core.api.Assertions.tuple("", false),
                        org.assertj.core.api.Assertions.tuple("first", false));
    }

    @Test
    void eachKindOfRuleChoosesAGrayVersion() {
        publish("all");
        GetConfigRequest ofZone =
                GetConfigRequest.newBuilder().setKey(KEY).putLabels("zone", "a").build();
        for (GrayRule.Builder rule : List.of(
                GrayRule.newBuilder().setLabel("zone=a"),
                GrayRule.newBuilder().setAddresses("10.0.0.1,127.0.0.1"),
                GrayRule.newBuilder().setPercent(100))) {
            configs().publish(publishing("some").setGray("test").setRule(rule).build());
            assertThat(configs().get(ofZone))
                    .extracting(Configuration::getGray, Configuration::getContent)
                    .containsExactly("test", "some");

            configs()
                    .delete(DeleteConfigRequest.newBuilder()
                            .setKey(KEY)
                            .setGray("test")
                            .build());
            assertThat(configs().get(ofZone).getContent()).isEqualTo("all");
        }
    }

    @Test
    void aWatchSendsEachChangeAndResumesAfterItsLastRevision() throws IOException {
        publish("a: 1");
        WatchConfigsRequest all = WatchConfigsRequest.newBuilder()
                .addSelectors(ConfigSelector.newBuilder().setDataId("or").setPrefix(true))
                .build();
        Iterator<ConfigEvent> events = configs().watch(all);
        assertThat(events.next().getConfig().getContent()).isEqualTo("a: 1");
        publish("a: 2");
        ConfigEvent second = events.next();
        assertThat(second.getConfig().getContent()).isEqualTo("a: 2");
        configs()
                .publish(publishing("b: 1")
                        .setKey(ConfigKey.newBuilder().setDataId("bills.yaml"))
                        .build());
        configs().delete(DeleteConfigRequest.newBuilder().setKey(KEY).build());
        assertThat(events.next().getConfig().getRemoved()).isTrue();

        restart();

        Iterator<ConfigEvent> resumed = configs()
                .watch(all.toBuilder().setAfterRevision(second.getRevision()).build());
        assertThat(resumed.next().getConfig().getRemoved()).isTrue();
        publish("x".repeat(70_000));
        ConfigEvent large = resumed.next();
        assertThat(large.getConfig().hasContent()).isFalse();
        assertThat(large.getConfig().getLength()).isEqualTo(70_000);
    }

    /** Each watch ends after its first revision, while further configurations are published. */
    @Test
    void aWatchThatIsResumedMissesNoChange() throws Exception {
        Set<String> published = new HashSet<>();
        Set<String> seen = new HashSet<>();
        long after = 0;
        long last = 0;
        for (int round = 0; round < 100; round++) {
            List<Future<PublishConfigResponse>> answers = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                String id = "c" + round + '-' + i;
                published.add(id);
                answers.add(ConfigGrpc.newFutureStub(channel)
                        .publish(publishing("x")
                                .setKey(ConfigKey.newBuilder().setDataId(id))
                                .build()));
            }
            after = watchUntilRevision(after, seen);
            for (Future<PublishConfigResponse> answer : answers) {
                last = Math.max(last, answer.get(1, TimeUnit.MINUTES).getRevision());
            }
        }
        while (after < last) {
            after = watchUntilRevision(after, seen);
        }
        assertThat(seen).isEqualTo(published);
    }

    private long watchUntilRevision(long after, Set<String> seen) {
        Context.CancellableContext context = Context.current().withCancellation();
        Context former = context.attach();
        try {
            Iterator<ConfigEvent> events = configs()
                    .watch(WatchConfigsRequest.newBuilder()
                            .addSelectors(ConfigSelector.newBuilder().setPrefix(true))
                            .setAfterRevision(after)
                            .build());
            while (true) {
                ConfigEvent event = events.next();
                if (event.hasConfig()) {
                    seen.add(event.getConfig().getKey().getDataId());
                }
                if (event.getRevision() > after) {
                    return event.getRevision();
                }
            }
        } finally {
            context.detach(former);
            context.cancel(null);
        }
    }

    @Test
    void listsHavePages() {
        for (int i = 0; i < 5; i++) {
            configs()
                    .publish(publishing("x")
                            .setKey(ConfigKey.newBuilder().setDataId("c" + i))
                            .build());
        }
        List<String> ids = new ArrayList<>();
        String token = "";
        do {
            ListConfigsResponse page = configs()
                    .list(ListConfigsRequest.newBuilder()
                            .setPageSize(2)
                            .setPageToken(token)
                            .build());
            page.getConfigsList().forEach(config -> ids.add(config.getKey().getDataId()));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        assertThat(ids).containsExactly("c0", "c1", "c2", "c3", "c4");
    }

    @Test
    void contentsOfTenMebibytesAreStoredAndLongerOnesRefused() throws IOException {
        String longest = "x".repeat(10 << 20);
        publish(longest);
        restart();
        assertThat(get().getContent()).isEqualTo(longest);
        assertThat(refusal(() -> publish(longest + "x"))).isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void wrongValuesAreRefused() {
        for (PublishConfigRequest.Builder wrong : List.of(
                publishing(" "),
                publishing("x").setKey(ConfigKey.newBuilder().setDataId("a b")),
                publishing("x").setKey(ConfigKey.newBuilder().setDataId("a".repeat(257))),
                publishing("x").setGray("g"),
                publishing("x").setRule(GrayRule.newBuilder().setPercent(1)),
                publishing("x").setGray("g").setRule(GrayRule.newBuilder().setPercent(101)),
                publishing("x").setMessage("x".repeat(1_025)))) {
            assertThat(refusal(() -> configs().publish(wrong.build())))
                    .as(wrong.toString())
                    .isEqualTo(Status.Code.INVALID_ARGUMENT);
        }
        assertThat(refusal(this::get)).isEqualTo(Status.Code.NOT_FOUND);
    }

    @Test
    void aServerWithoutDurableDataHasNoConfigurations() throws IOException {
        try (RosterServer without =
                RosterServer.builder().port(0).set(Setting.SHUTDOWN_GRACE, 0).start()) {
            ManagedChannel other = NettyChannelBuilder.forAddress("127.0.0.1", without.grpcPort())
                    .usePlaintext()
                    .build();
            assertThat(refusal(() -> ConfigGrpc.newBlockingStub(other)
                            .publish(publishing("x").build())))
                    .isEqualTo(Status.Code.FAILED_PRECONDITION);
            other.shutdownNow();
        }
    }

    @Test
    void aContentWithWrongSyntaxIsRefusedUnlessForced() {
        PublishConfigRequest wrong = publishing("a: 1\n  b: 2").setType("yaml").build();
        StatusRuntimeException refusal =
                assertThrows(StatusRuntimeException.class, () -> configs().publish(wrong));
        assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(refusal.getStatus().getDescription()).contains("line 2, column 4");
        assertThat(refusal(this::get)).isEqualTo(Status.Code.NOT_FOUND);

        configs().publish(wrong.toBuilder().setForce(true).build());
        assertThat(get().getContent()).isEqualTo("a: 1\n  b: 2");

        // The type of the configuration counts if the request has none.
        assertThat(refusal(() -> publish("["))).isEqualTo(Status.Code.INVALID_ARGUMENT);
        configs().publish(publishing("a: 2").setCheckOnly(true).build());
        assertThat(get().getContent()).isEqualTo("a: 1\n  b: 2");
    }

    @Test
    void operatorsSeeWhichProgramsHaveTheLatestContent() {
        long revision = publish("a: 1");
        Iterator<ConfigEvent> events = configs()
                .watch(WatchConfigsRequest.newBuilder()
                        .addSelectors(ConfigSelector.newBuilder().setDataId(KEY.getDataId()))
                        .build());
        events.next();
        ListConfigListenersRequest request =
                ListConfigListenersRequest.newBuilder().setKey(KEY).build();
        ListConfigListenersResponse all = configs().listListeners(request);
        assertThat(all.getBehind()).isZero();
        assertThat(all.getListenersList()).singleElement().satisfies(listener -> {
            assertThat(listener.getAddress()).isEqualTo("127.0.0.1");
            assertThat(listener.getRevision()).isEqualTo(revision);
        });
    }

    @Test
    void anArchiveIsImportedAsAWhole() {
        publish("a: 1");
        configs()
                .publish(publishing("b: 1")
                        .setKey(ConfigKey.newBuilder().setDataId("bills.yaml"))
                        .setType("yaml")
                        .build());
        ExportConfigsResponse exported =
                configs().export(ExportConfigsRequest.newBuilder().build());
        assertThat(exported.getConfigs()).isEqualTo(2);
        publish("a: 2");
        configs()
                .delete(DeleteConfigRequest.newBuilder()
                        .setKey(ConfigKey.newBuilder().setDataId("bills.yaml"))
                        .build());
        ImportConfigsRequest request = ImportConfigsRequest.newBuilder()
                .setArchive(exported.getArchive())
                .build();

        ImportConfigsResponse refused = configs().import_(request);
        assertThat(refused.getRefused()).isTrue();
        assertThat(configs().list(ListConfigsRequest.getDefaultInstance()).getConfigsCount())
                .isEqualTo(1);

        ImportConfigsRequest replacing = request.toBuilder()
                .setExisting(ExistingConfigs.EXISTING_CONFIGS_REPLACE)
                .build();
        assertThat(configs()
                        .import_(replacing.toBuilder().setCheckOnly(true).build())
                        .getConfigsList())
                .extracting(each -> each.getKey().getDataId(), ImportedConfig::getEffect)
                .containsExactly(
                        org.assertj.core.api.Assertions.tuple("bills.yaml", ImportedConfig.Effect.EFFECT_ADDED),
                        org.assertj.core.api.Assertions.tuple("orders.yaml", ImportedConfig.Effect.EFFECT_REPLACED));
        assertThat(get().getContent()).isEqualTo("a: 2");
        configs().import_(replacing);
        assertThat(get().getContent()).isEqualTo("a: 1");
        assertThat(configs().import_(replacing).getConfigsList())
                .allMatch(each -> each.getEffect() == ImportedConfig.Effect.EFFECT_UNCHANGED);
    }

    @Test
    void aQuotaIsInForceAfterARestart() throws IOException {
        publish("a: 1");
        ConfigQuota quota = ConfigQuota.newBuilder()
                .setNamespace("public")
                .setConfigs(1)
                .setContentBytes(10)
                .build();
        configs().setQuota(quota);
        restart();

        assertThat(refusal(() -> publish("longer: than ten"))).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(configs()
                        .listQuotas(ListConfigQuotasRequest.getDefaultInstance())
                        .getQuotasList())
                .containsExactly(quota.toBuilder().setUsed(1).build());
        assertThat(refusal(() ->
                        configs().setQuota(quota.toBuilder().setConfigs(-1).build())))
                .isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void manyCanPublishAtOnce() {
        List<CompletableFuture<Long>> published = IntStream.range(0, 200)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> publish("a: " + i), task -> new Thread(task, "publisher").start()))
                .toList();
        assertThat(published.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
    }

    @Test
    void anArchiveWithAMistakeIsImportedOnlyByForce() {
        configs().publish(publishing("a: [").setType("yaml").setForce(true).build());
        ImportConfigsRequest request = ImportConfigsRequest.newBuilder()
                .setArchive(configs()
                        .export(ExportConfigsRequest.newBuilder().build())
                        .getArchive())
                .setExisting(ExistingConfigs.EXISTING_CONFIGS_REPLACE)
                .build();
        publish("a: 1");
        assertThat(configs()
                        .import_(request.toBuilder().setCheckOnly(true).build())
                        .getConfigs(0)
                        .getProblem())
                .contains("line");
        assertThatThrownBy(() -> configs().import_(request))
                .hasMessageContaining("orders.yaml is not valid YAML: line");
        assertThat(get().getContent()).isEqualTo("a: 1");
        ImportConfigsResponse forced =
                configs().import_(request.toBuilder().setForce(true).build());
        assertThat(get().getContent()).isEqualTo("a: [");
        assertThat(forced.getRevision()).isEqualTo(get().getRevision());
    }
}
