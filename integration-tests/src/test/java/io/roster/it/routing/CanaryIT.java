// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.View;
import io.roster.client.grpc.RosterNameResolverProvider;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.HealthServer;
import io.roster.it.fixture.server.TestServer;
import io.roster.server.cli.command.ClientCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two versions of a gRPC service, and consumers that choose between them by metadata. */
@Tag("routing")
class CanaryIT {

    private static final Map<String, String> V1 = Map.of("version", "v1");
    private static final Map<String, String> V2 = Map.of("version", "v2");

    private final TestServer registry = TestServer.start();
    private final RosterClient consumer =
            registry.client().timeout(Timeouts.EVENT).build();
    private final RosterClient provider =
            registry.client().timeout(Timeouts.EVENT).build();
    private final RosterNameResolverProvider resolver = RosterNameResolverProvider.register(consumer);

    @AutoClose
    private final HealthServer stable = new HealthServer();

    @AutoClose
    private final HealthServer canary = new HealthServer();

    CanaryIT() throws IOException {}

    @AfterEach
    void stop() {
        NameResolverRegistry.getDefaultRegistry().deregister(resolver);
        consumer.close();
        provider.close();
        registry.close();
    }

    /** Calls a target without a pause, until it is closed. */
    private static final class SteadyCalls implements AutoCloseable {

        private final ManagedChannel channel;
        private final AtomicLong count = new AtomicLong();
        private final CompletableFuture<Void> calling;
        private volatile boolean isClosed;

        SteadyCalls(String target) {
            channel = HealthServer.channel(target);
            calling = CompletableFuture.runAsync(this::call, task -> new Thread(task).start());
        }

        private void call() {
            while (!isClosed) {
                HealthServer.call(channel);
                count.incrementAndGet();
            }
        }

        /** Waits for more calls, or throws the failure of one. */
        void awaitMore(int calls) {
            long wanted = count.get() + calls;
            await().atMost(Timeouts.EVENT).until(() -> count.get() >= wanted || calling.isDone());
            assertThat(calling).isNotDone();
        }

        @Override
        public void close() {
            isClosed = true;
            try {
                calling.join();
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void aPreferredCanaryStartsAndStopsWithoutAFailedCall() throws Exception {
        Instance next = canary.instance().metadata(V2).build();
        provider.registerInstance("orders", stable.instance().metadata(V1).build());
        try (SteadyCalls calls = new SteadyCalls("roster:///orders?prefer-metadata.version=v2")) {
            assertGetsNone(canary, calls);

            provider.registerInstance("orders", next);
            awaitCall(canary);
            assertGetsNone(stable, calls);

            roster("drain", next);
            awaitCall(stable);
            assertGetsNone(canary, calls);

            roster("undrain", next);
            awaitCall(canary);
            assertGetsNone(stable, calls);

            provider.deregisterInstance("orders", next);
            canary.stop();
            calls.awaitMore(100);
        }
    }

    @Test
    void aConsumerOfOneVersionNeverCallsTheOther() {
        Instance next = canary.instance().metadata(V2).build();
        provider.registerInstance("orders", stable.instance().metadata(V1).build());
        try (SteadyCalls calls = new SteadyCalls("roster:///orders?metadata.version=v1")) {
            provider.registerInstance("orders", next);
            calls.awaitMore(100);
            roster("drain", next);
            provider.deregisterInstance("orders", next);
            calls.awaitMore(100);
        }
        assertThat(canary.calls()).isZero();
    }

    @Test
    void lookupsAndChoicesUseTheView() {
        Instance old = stable.instance().metadata(V1).build();
        Instance next = canary.instance().metadata(V2).build();
        provider.registerInstance("orders", old);
        assertThat(consumer.selectOneHealthyInstance("orders", View.metadata(V2)))
                .isEmpty();
        assertThat(consumer.selectInstances("orders", View.preferMetadata(V2), true))
                .containsExactly(old);

        provider.registerInstance("orders", next);

        assertThat(consumer.selectInstances("orders", View.preferMetadata(V2), true))
                .containsExactly(next);
        for (int i = 0; i < 20; i++) {
            assertThat(consumer.selectOneHealthyInstance("orders", View.metadata(V2)))
                    .contains(next);
        }
        View large = View.metadata(Map.of("version", "x".repeat(1_024)));
        assertThatThrownBy(() -> consumer.selectInstances("orders", large, true))
                .hasMessageContaining("view.metadata");
    }

    @Test
    void anIncompleteListDoesNotKeepAnAddressThatHasReturnedAsAnotherVersion() {
        Instance late = Instance.builder("127.0.0.1", 1).metadata(V1).build();
        Instance replaced = Instance.builder("127.0.0.1", 2).metadata(V1).build();
        View old = View.metadata(V1);
        int port = TestServer.freePorts();
        TestServer first = TestServer.startOn(port);
        try (RosterClient caller = first.client().timeout(Timeouts.EVENT).build()) {
            try (first;
                    RosterClient before = first.client().timeout(Timeouts.EVENT).build()) {
                before.registerInstances("orders", List.of(late, replaced));
                assertThat(caller.selectInstances("orders", old, true)).hasSize(2);
            }
            try (TestServer next = TestServer.startOn(port, "--startup-grace=1h", "--warm-start=false");
                    RosterClient after = next.client().timeout(Timeouts.EVENT).build()) {
                after.registerInstance(
                        "orders", replaced.toBuilder().metadata(V2).build());

                await().atMost(Timeouts.EVENT)
                        .untilAsserted(() -> assertThat(caller.selectInstances("orders", old, true))
                                .containsExactly(late));
            }
        }
    }

    private static void awaitCall(HealthServer server) {
        long before = server.calls();
        await().atMost(Timeouts.EVENT).until(() -> server.calls() > before);
    }

    private static void assertGetsNone(HealthServer server, SteadyCalls calls) {
        long before = server.calls();
        calls.awaitMore(100);
        assertThat(server.calls()).isEqualTo(before);
    }

    private void roster(String command, Instance instance) {
        List<String> words =
                List.of(command, "orders", "127.0.0.1:" + instance.port(), "--server=127.0.0.1:" + registry.port());
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        assertThat(ClientCommands.run(command, words, out, out))
                .as("%s", printed)
                .isZero();
    }
}
