// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.roster.client.AcknowledgingConfigListener;
import io.roster.client.AsyncConfigs;
import io.roster.client.Config;
import io.roster.client.ConfigListener;
import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import io.roster.client.ServiceListener;
import io.roster.client.ServiceName;
import io.roster.client.Subscription;
import io.roster.it.fixture.Timeouts;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Subscriptions that can be closed, and configurations without waiting, against a server. */
@Tag("server")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SdkWatchesTest {

    private RosterServer server;
    private RosterClient client;
    private ManagedChannel channel;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        server = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .start();
        client = connect();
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
    void eachWatchOfOneListenerEndsByItself() {
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        ServiceListener listener = event -> sizes.add(event.instances().size());
        Subscription first = client.watch("orders", listener);
        Subscription second = client.watchAsync("orders", listener).join();
        await().atMost(Timeouts.PROCESS).until(() -> sizes.equals(List.of(0, 0)));

        first.close();
        first.close();
        client.unsubscribe("orders", listener);
        client.registerInstance("orders", "127.0.0.8", 80);
        await().atMost(Timeouts.PROCESS).until(() -> sizes.contains(1));

        second.close();
        assertThat(client.getSubscribedServices()).extracting(ServiceName::name).doesNotContain("orders");
        assertThat(sizes).containsExactly(0, 0, 1);
    }

    @Test
    void aListenerMayCloseItsOwnSubscription() {
        CompletableFuture<Subscription> own = new CompletableFuture<>();
        own.complete(client.configs()
                .watch("own.yaml", config -> config.ifPresent(any -> own.join().close())));
        await().atMost(Timeouts.PROCESS).until(() -> listeners("own.yaml").size() == 1);

        client.configs().publish("own.yaml", "a: 1");

        await().atMost(Timeouts.PROCESS).until(() -> listeners("own.yaml").isEmpty());
    }

    @Test
    void closingWorksOnAnInterruptedThreadAndAfterTheClient() {
        RosterClient other = connect();
        List<Subscription> interrupted = List.of(
                other.watch("a", event -> {}),
                other.watchAsync("b", event -> {}).join());
        List<Subscription> late = List.of(
                other.configs().watch("late.yaml", config -> {}),
                other.asyncConfigs().watchAsync("late.yaml", config -> {}).join());

        Thread.currentThread().interrupt();
        interrupted.forEach(Subscription::close);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(other.getSubscribedServices()).isEmpty();
        other.close();
        late.forEach(Subscription::close);
    }

    @Test
    void aWatchKeepsTheReportsOfAnAcknowledgingListener() {
        client.configs().publish("pool.yaml", "size: 900");
        // As a plain listener, it would count as applied when it returns.
        CompletableFuture<AcknowledgingConfigListener.Acknowledgement> delivered = new CompletableFuture<>();
        AcknowledgingConfigListener listener = (config, acknowledgement) -> delivered.complete(acknowledgement);

        Subscription subscription = client.configs().watch("pool.yaml", listener);
        delivered.join().rejected("too large");

        await().atMost(Timeouts.PROCESS)
                .until(() -> listeners("pool.yaml").toString().contains("too large"));
        subscription.close();
    }

    @Test
    void configurationsArePublishedReadAndDeletedWithoutWaiting() {
        AsyncConfigs configs = client.asyncConfigs();
        List<Optional<String>> contents = new CopyOnWriteArrayList<>();
        ConfigListener listener = config -> contents.add(config.map(Config::content));
        configs.subscribeAsync("limits.yaml", listener).join();

        long first = configs.publishAsync("limits.yaml", "orders: 7").join();
        long second = configs.publishAsync("limits.yaml", "orders: 8", first).join();

        assertThat(configs.publishAsync("limits.yaml", "orders: 9", first)
                        .handle((revision, failure) -> failure)
                        .join())
                .isInstanceOfSatisfying(
                        RosterException.class,
                        failure -> assertThat(failure.code()).isEqualTo(RosterException.Code.ABORTED));
        assertThat(configs.getAsync("limits.yaml").join().map(Config::revision)).contains(second);
        await().atMost(Timeouts.PROCESS).until(() -> contents.contains(Optional.of("orders: 8")));

        configs.unsubscribeAsync("limits.yaml", listener).join();
        await().atMost(Timeouts.PROCESS).until(() -> listeners("limits.yaml").isEmpty());
        configs.deleteAsync("limits.yaml").join();
        assertThat(configs.getAsync("limits.yaml").join()).isEmpty();
    }

    @Test
    void aDependentStageMayCallTheBlockingOperations() {
        CompletableFuture<Optional<Config>> read = client.asyncConfigs()
                .publishAsync("chain.yaml", "a: 1")
                .thenApply(revision -> {
                    client.configs().publish("chain.yaml", "a: 2", revision);
                    client.configs().delete("chain.yaml");
                    return client.configs().get("chain.yaml");
                });

        assertThat(read).succeedsWithin(Timeouts.PROCESS).isEqualTo(Optional.empty());
    }

    private RosterClient connect() {
        return RosterClient.builder()
                .servers("127.0.0.1:" + server.grpcPort())
                .timeout(Timeouts.PROCESS)
                .build();
    }

    private List<?> listeners(String dataId) {
        return ConfigGrpc.newBlockingStub(channel)
                .listListeners(ListConfigListenersRequest.newBuilder()
                        .setKey(ConfigKey.newBuilder().setDataId(dataId))
                        .build())
                .getListenersList();
    }
}
