// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.client.Config;
import io.roster.client.ConfigName;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.View;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.StallingProxy;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.TestServer;
import io.roster.it.reference.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Choices from implicit subscriptions, and listeners on a full executor, against a server. */
@Tag("server")
class SdkChoiceIT {

    private static final String IP = "127.0.0.7";
    private static final View EAST = View.clusters(Set.of("east"));

    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() throws Exception {
        Collections.reverse(opened);
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T open(T closeable) {
        opened.add(closeable);
        return closeable;
    }

    private TestServer start(String... options) {
        return open(TestServer.start(Stream.concat(Stream.of("--startup-grace=0"), Stream.of(options))
                .toArray(String[]::new)));
    }

    private static Instance in(String cluster, int port) {
        return Instance.builder(IP, port).cluster(cluster).build();
    }

    private static void awaitSubscriptions(TestServer server, int count) {
        await().atMost(Timeouts.EVENT).until(() -> new Api(server.port()).metric("roster_subscriptions") == count);
    }

    @Test
    void aDeregistrationReturnsWhenNoChoiceHasTheInstance() throws IOException {
        TestServer server = start();
        StallingProxy network = open(new StallingProxy(server.grpcPort()));
        RosterClient provider = open(server.client().build());
        RosterClient consumer = open(through(network));
        provider.registerInstances("orders", List.of(in("east", 1), in("east", 2)));
        consumer.selectOneHealthyInstance("orders");
        awaitSubscriptions(server, 1);
        network.delay(200);

        provider.deregisterInstance("orders", in("east", 1));

        for (int i = 0; i < 4; i++) {
            assertThat(consumer.selectOneHealthyInstance("orders")).contains(in("east", 2));
        }
    }

    private static RosterClient through(StallingProxy network) {
        return RosterClient.builder()
                .servers("127.0.0.1:" + network.port())
                .timeout(Timeouts.EVENT)
                .build();
    }

    @Test
    void aJobThatHasExitedHoldsUpNoShutdownAndNoDrain() throws IOException {
        TestServer server = start();
        RosterClient provider = open(server.client().build());
        provider.registerInstances("orders", List.of(in("east", 1), in("west", 2), in("west", 3)));
        try (StallingProxy network = new StallingProxy(server.grpcPort())) {
            assertThat(open(through(network)).selectOneHealthyInstance("orders", EAST))
                    .contains(in("east", 1));
            awaitSubscriptions(server, 1);
        }
        awaitSubscriptions(server, 0);

        Api api = new Api(server.port());
        String drain =
                "{service: {name: 'orders'}, instance: {ip: '" + IP + "', port: 1, cluster: 'east'}, timeoutMs: 500}";
        assertThat(api.call("Operator/Drain", drain).findPath("complete").asBoolean())
                .isTrue();
        provider.deregisterInstance("orders", in("west", 2));
        assertThat(api.call("Operator/GetServer", "{}")
                        .findPath("unconfirmedDeregistrations")
                        .asInt())
                .isZero();
    }

    @Test
    void bothSelectMethodsTakeAView() {
        RosterClient client = open(start().client().build());
        Instance sick = in("east", 3).toBuilder().healthy(false).build();
        client.registerInstances("orders", List.of(in("east", 1), in("west", 2), sick));

        for (int i = 0; i < 50; i++) {
            assertThat(client.selectOneHealthyInstance("orders", EAST)).contains(in("east", 1));
        }
        assertThat(client.selectInstances("orders", EAST, true)).containsExactly(in("east", 1));
        assertThat(client.selectInstances("orders", EAST, false)).containsExactly(sick);
        assertThat(client.selectInstances("orders", View.healthy(), true)).hasSize(2);
    }

    @Test
    void explicitSubscriptionsKeepTheirWholeQuota() {
        TestServer server = start("--subscriptions-per-client=2");
        RosterClient client = open(server.client().build());
        List<String> services = List.of("a", "b", "c");
        services.forEach(service -> client.registerInstance(service, IP, 1));
        services.forEach(
                service -> assertThat(client.selectOneHealthyInstance(service)).isPresent());
        awaitSubscriptions(server, 2);

        client.subscribe("x", event -> {});
        client.subscribe("y", event -> {});

        assertThatThrownBy(() -> client.subscribe("z", event -> {})).hasMessageContaining("subscriptions-per-client");
        services.forEach(
                service -> assertThat(client.selectOneHealthyInstance(service)).isPresent());
    }

    @Test
    void afterARevocationAChoiceFailsAndTheConnectionStays() throws Exception {
        Path users = Secured.writeUsers(folder);
        TestServer server = start("--users=" + users, "--data-dir=" + folder.resolve("data"));
        RosterClient provider =
                open(server.client().credentials("deployer", Secured.PASSWORD).build());
        RosterClient consumer =
                open(server.client().credentials("developer", Secured.PASSWORD).build());
        provider.registerInstance("public-orders", IP, 1);
        await().atMost(Timeouts.EVENT)
                .until(() ->
                        consumer.selectOneHealthyInstanceAsync("public-orders").isDone());

        Files.writeString(users, Files.readString(users).replace("public-", "other-"));

        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThatThrownBy(() -> consumer.selectOneHealthyInstance("public-orders"))
                        .hasMessageStartingWith("PERMISSION_DENIED"));
        assertThat(consumer.serverStatus().lastError()).isNull();
    }

    @Test
    void everyListenerOnASmallPoolLosesAProviderThatHasClosed() {
        TestServer server = start();
        ThreadPoolExecutor pool = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(5));
        opened.add(pool::shutdownNow);
        RosterClient provider = open(server.client().build());
        RosterClient consumer = open(server.client().listenerExecutor(pool).build());
        Map<String, Integer> sizes = new ConcurrentHashMap<>();
        for (int i = 0; i < 50; i++) {
            String service = "s" + i;
            provider.registerInstance(service, IP, 1);
            consumer.subscribe(service, event -> {
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(5));
                sizes.put(service, event.instances().size());
            });
        }
        await().atMost(Timeouts.EVENT).until(() -> Collections.frequency(sizes.values(), 1) == 50);

        provider.close();

        await().atMost(Timeouts.EVENT).until(() -> Collections.frequency(sizes.values(), 0) == 50);
    }

    @Test
    void concurrentReadsOfALargeConfigurationAllSucceed() {
        RosterClient client = open(start().client().build());
        String content = "x".repeat(100_000);
        long revision = client.configs().publish("large.txt", content);

        List<CompletableFuture<Optional<Config>>> reads = Stream.generate(
                        () -> client.asyncConfigs().getAsync("large.txt"))
                .limit(200)
                .toList();

        assertThat(reads).map(read -> read.join().orElseThrow().revision()).containsOnly(revision);
    }

    @Test
    void theHistoryHasTheMessageOfAPublish() {
        TestServer server = start();
        RosterClient client = open(server.client().build());
        long first = client.configs().publish("a.yaml", "a: 1", "start small");
        client.asyncConfigs()
                .publishAsync(ConfigName.of("a.yaml"), "a: 2", first, "more room")
                .join();

        assertThat(new Api(server.port())
                        .call("Config/History", "{key: {dataId: 'a.yaml'}}")
                        .findValuesAsText("message"))
                .containsExactlyInAnyOrder("start small", "more room");
    }
}
