// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.TestServer;
import io.roster.it.reference.Api;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What closing and deregistering wait for, against a server. */
@Tag("server")
class SdkShutdownIT {
    private static final String IP = "127.0.0.7";

    private final TestServer server = TestServer.start("--startup-grace=0");
    private final List<RosterClient> clients = new ArrayList<>();
    private final RosterClient provider = open(server.client());
    private final RosterClient consumer = open(server.client());

    @AfterEach
    void stop() {
        clients.forEach(RosterClient::close);
        server.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closeReturnsWhenASlowListenerHasTheList(boolean isInterrupted) {
        provider.configs().subscribe("a.yaml", config -> {});
        provider.registerInstance("orders", IP, 1);
        AtomicInteger listed = listenSlowly(consumer, "orders");

        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        provider.close();

        assertThat(Thread.interrupted()).isEqualTo(isInterrupted);
        assertThat(listed).hasValue(0);
    }

    @Test
    void aDeregistrationAlsoWaitsForTheListenersOfItsOwnClient() {
        provider.registerInstance("orders", IP, 1);
        AtomicInteger listed = listenSlowly(provider, "orders");

        provider.deregisterInstance("orders", IP, 1);

        assertThat(listed).hasValue(0);
    }

    @Test
    void leasesAndPersistentInstancesStay() {
        RosterClient leasing = open(server.client().heartbeats());
        leasing.registerInstance("orders", IP, 1);
        provider.registerInstance(
                "orders", Instance.builder(IP, 2).ephemeral(false).build());
        provider.registerInstance("orders", IP, 3);

        leasing.close();
        provider.close();

        assertThat(consumer.getAllInstances("orders")).map(Instance::port).containsExactly(1, 2);
    }

    @ParameterizedTest
    @CsvSource({"close,false", "close,true", "deregister,false", "deregister,true", "join,true", "close another,false"})
    void noListenerWaitsForItself(String action, boolean hasOneThread) {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        RosterClient own = hasOneThread ? open(server.client().listenerExecutor(thread)) : provider;
        own.registerInstance("orders", IP, 1);
        own.subscribe("orders", event -> {});
        CompletableFuture<Void> returned = new CompletableFuture<>();

        var unused = (action.equals("close another") ? consumer : own).subscribeAsync("orders", event -> {
            switch (action) {
                case "deregister" -> own.deregisterInstance("orders", IP, 1);
                case "join" -> own.deregisterInstanceAsync("orders", IP, 1).join();
                default -> own.close();
            }
            returned.complete(null);
        });

        assertThat(returned).succeedsWithin(Timeouts.EVENT);
        thread.shutdown();
        assertThat(deregistrations()).isEqualTo("1 confirmed, 0 unconfirmed");
    }

    @Test
    void aBlockedListenerHoldsUpOnlyItsOwnService() {
        CountDownLatch release = new CountDownLatch(1);
        for (String service : List.of("blocked", "orders", "drained")) {
            provider.registerInstance(service, IP, 1);
        }
        consumer.subscribe("blocked", event -> Uninterruptibles.awaitUninterruptibly(release));
        AtomicInteger orders = listenSlowly(consumer, "orders");
        AtomicInteger drained = listenSlowly(consumer, "drained");
        try {
            provider.deregisterInstance("blocked", IP, 1);
            provider.deregisterInstance("orders", IP, 1);
            assertThat(orders).hasValue(0);
            assertThat(deregistrations()).isEqualTo("1 confirmed, 1 unconfirmed");

            assertThat(new Api(server.port())
                            .call(
                                    "Operator/Drain",
                                    "{service: {name: 'drained'}, instance: {ip: '" + IP + "', port: 1}}")
                            .findPath("complete")
                            .asBoolean())
                    .isTrue();
            assertThat(drained).hasValue(0);
        } finally {
            release.countDown();
        }
    }

    @Test
    void aListenerThatDeregistersAnotherServiceIsStillAwaited() {
        provider.registerInstance("orders", IP, 1);
        consumer.registerInstance("shop", IP, 2);
        AtomicInteger listed = listenSlowly(consumer, "orders", () -> consumer.deregisterInstance("shop", IP, 2));

        provider.close();

        assertThat(listed).hasValue(0);
    }

    @Test
    void aClientThatIsClosingStillLearnsOfItsPeers() {
        provider.registerInstance("orders", IP, 1);
        AtomicInteger listed = listenSlowly(consumer, "orders");
        consumer.registerInstance("orders", IP, 2);
        consumer.registerInstance("blocked", IP, 2);
        CountDownLatch release = new CountDownLatch(1);
        RosterClient other = open(server.client());
        other.subscribe("blocked", event -> Uninterruptibles.awaitUninterruptibly(release));
        try {
            new Thread(consumer::close).start();
            await().atMost(Timeouts.EVENT)
                    .until(() -> other.getAllInstances("blocked").isEmpty());

            provider.close();

            assertThat(listed).hasValue(0);
        } finally {
            release.countDown();
        }
    }

    @Test
    void aBlockingCallOnADirectExecutorFailsInsteadOfHanging() {
        RosterClient direct = open(server.client().listenerExecutor(Runnable::run));
        CompletableFuture<Throwable> failure = new CompletableFuture<>();

        direct.subscribe("orders", event -> failure.complete(catchThrowable(() -> direct.getServices(""))));

        assertThat(failure).succeedsWithin(Timeouts.EVENT).asString().contains("listener executor");
    }

    private String deregistrations() {
        var summary = new Api(server.port()).call("Operator/GetServer", "{}");
        return summary.findPath("confirmedDeregistrations").asInt() + " confirmed, "
                + summary.findPath("unconfirmedDeregistrations").asInt() + " unconfirmed";
    }

    /** Returns the number of instances that the listener has, once that is 1. */
    private static AtomicInteger listenSlowly(RosterClient client, String service) {
        return listenSlowly(client, service, () -> {});
    }

    private static AtomicInteger listenSlowly(RosterClient client, String service, Runnable first) {
        AtomicInteger listed = new AtomicInteger();
        client.subscribe(service, event -> {
            first.run();
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(300));
            listed.set(event.instances().size());
        });
        await().atMost(Timeouts.EVENT).until(() -> listed.get() == 1);
        return listed;
    }

    private RosterClient open(RosterClientBuilder builder) {
        RosterClient client = builder.build();
        clients.add(client);
        return client;
    }
}
