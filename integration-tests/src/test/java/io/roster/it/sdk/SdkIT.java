// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.ServiceEvent;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.StallingProxy;
import io.roster.it.fixture.sdk.SdkProgram;
import io.roster.it.fixture.security.Access;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.TestServer;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The SDK against a real server, while clients and servers are killed. {@code RestartClientsIT} has the restarts. */
@Tag("server")
class SdkIT {

    /** The server counts whole milliseconds. */
    private static final long CLOCK_STEP_MS = 2;

    @Tag("gate")
    @Test
    void aSubscriberReceivesARegistration() {
        try (TestServer server = TestServer.start();
                RosterClient provider = connect(server);
                RosterClient consumer = connect(server)) {
            List<ServiceEvent> events = new CopyOnWriteArrayList<>();
            consumer.subscribe("orders", events::add);
            provider.registerInstance("warm", "10.0.0.1", 1);
            provider.registerInstance("orders", "10.0.0.1", 8080);
            await().atMost(Timeouts.EVENT).until(() -> has(events, "10.0.0.1"));
        }
    }

    @Tag("gate")
    @Test
    void aKilledProgramStaysListedForItsGracePeriodAndNoLonger() throws Exception {
        long graceMs = 5_000;
        try (TestServer server = TestServer.start();
                RosterClient consumer = connect(server)) {
            String address = "127.0.0.1:" + server.grpcPort();
            Process withoutGrace = SdkProgram.start(address, "orders", "10.0.0.7", 8080, 0);
            Process withGrace = SdkProgram.start(address, "orders", "10.0.0.8", 8080, graceMs);
            List<ServiceEvent> events = new CopyOnWriteArrayList<>();
            consumer.subscribe("orders", events::add);
            await().atMost(Timeouts.EVENT).until(() -> has(events, "10.0.0.7") && has(events, "10.0.0.8"));
            withoutGrace.destroyForcibly();
            await().atMost(Timeouts.EVENT).until(() -> !has(events, "10.0.0.7"));
            assertThat(has(events, "10.0.0.8")).isTrue();
            long killedNs = System.nanoTime();
            withGrace.destroyForcibly();
            await().atMost(Timeouts.EVENT).until(() -> !has(events, "10.0.0.8"));
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedNs))
                    .isGreaterThanOrEqualTo(graceMs - CLOCK_STEP_MS);
        }
    }

    @Tag("gate")
    @Test
    void aReconnectWithinTheGracePeriodCausesNoPush() throws Exception {
        try (RosterProcess server = RosterProcess.start();
                StallingProxy proxy = new StallingProxy(server.grpcPort());
                RosterClient provider = RosterClient.builder()
                        .servers("127.0.0.1:" + proxy.port())
                        .gracePeriod(Timeouts.EVENT)
                        .timeout(Timeouts.EVENT)
                        .build();
                RosterClient consumer = connect(server)) {
            provider.registerInstance("orders", "10.0.0.7", 8080);
            List<ServiceEvent> events = new CopyOnWriteArrayList<>();
            consumer.subscribe("orders", events::add);
            await().atMost(Timeouts.EVENT).until(() -> has(events, "10.0.0.7"));
            int before = events.size();
            for (int cut = 1; cut <= 5; cut++) {
                proxy.cut();
                int resumed = cut;
                await().atMost(Timeouts.EVENT).until(() -> resumptions(server) == resumed);
                // An answered call: the server has sent what it had to send to this subscriber before.
                assertThat(consumer.getServices("")).isNotEmpty();
            }
            provider.registerInstance("orders", "10.0.0.8", 8080);
            await().atMost(Timeouts.EVENT).until(() -> has(events, "10.0.0.8"));
            assertThat(events).hasSize(before + 1);
            assertThat(revision(server, "orders")).isEqualTo(2);
        }
    }

    private static long revision(RosterProcess server, String service) {
        ManagedChannel channel = Access.open().channel(server.grpcPort()).build();
        try {
            return RegistryGrpc.newBlockingStub(channel)
                    .listInstances(ListInstancesRequest.newBuilder()
                            .setService(ServiceRef.newBuilder().setName(service))
                            .build())
                    .getRevision();
        } finally {
            channel.shutdownNow();
        }
    }

    private static long resumptions(RosterProcess server) {
        return server.output().stream()
                .filter(line -> line.contains(" reconnected from "))
                .count();
    }

    @Tag("gate")
    @Test
    void aClientWithTwoServersSwitchesToTheOther() throws Exception {
        try (RosterProcess one = RosterProcess.start();
                RosterProcess other = RosterProcess.start();
                RosterClient client = RosterClient.builder()
                        .timeout(Timeouts.EVENT)
                        .servers("127.0.0.1:" + one.grpcPort(), "127.0.0.1:" + other.grpcPort())
                        .build()) {
            client.registerInstance("orders", "10.0.0.7", 8080);
            try (RosterClient atOne = connect(one)) {
                (atOne.getAllInstances("orders").isEmpty() ? other : one).kill();
            }
            await().atMost(Timeouts.EVENT)
                    .ignoreExceptions()
                    .until(() -> client.getAllInstances("orders").size() == 1);
        }
    }

    @Tag("gate")
    @Test
    void aRegistrationThatTimedOutAtAPausedServerStaysUntilItIsDeregistered() throws Exception {
        try (RosterProcess server = RosterProcess.start();
                RosterClient consumer = connect(server);
                RosterClient provider =
                        server.client().timeout(Duration.ofSeconds(1)).build()) {
            List<ServiceEvent> events = new CopyOnWriteArrayList<>();
            consumer.subscribe("orders", events::add);
            registerRepeatedly(provider, "10.0.0.6");
            signal(server, "-STOP");
            assertThatThrownBy(() -> provider.registerInstance("orders", "10.0.0.7", 8080))
                    .hasMessageStartingWith("TIMEOUT");
            signal(server, "-CONT");
            // The server handles this registration after the one that has timed out.
            registerRepeatedly(provider, "10.0.0.8");
            await().atMost(Timeouts.EVENT).until(() -> has(events, "10.0.0.8") && has(events, "10.0.0.7"));
            await().atMost(Timeouts.EVENT)
                    .ignoreExceptions()
                    .untilAsserted(() -> provider.deregisterInstance("orders", "10.0.0.7", 8080));
            await().atMost(Timeouts.EVENT).until(() -> has(events, "10.0.0.8") && !has(events, "10.0.0.7"));
            assertThat(has(events, "10.0.0.6")).isTrue();
        }
    }

    private static void registerRepeatedly(RosterClient provider, String ip) {
        await().atMost(Timeouts.EVENT).ignoreExceptions().until(() -> {
            provider.registerInstance("orders", ip, 8080);
            return true;
        });
    }

    private static void signal(RosterProcess server, String signal) throws Exception {
        assertThat(new ProcessBuilder("kill", signal, Long.toString(server.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }

    private static RosterClient connect(TestServer server) {
        return server.client().build();
    }

    private static ServiceEvent last(List<ServiceEvent> events) {
        return events.get(events.size() - 1);
    }

    private static boolean has(List<ServiceEvent> events, String ip) {
        return !events.isEmpty()
                && last(events).instances().stream().map(Instance::ip).anyMatch(ip::equals);
    }
}
