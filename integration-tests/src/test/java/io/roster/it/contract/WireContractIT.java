// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What every protocol guarantees, and that all protocols work on the same registry. */
@Tag("server")
@Tag("gate")
class WireContractIT {

    private static final AtomicInteger SERIAL = new AtomicInteger();

    private static RosterServer server;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        server = RosterServer.builder()
                .port(0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, data)
                .set(Setting.HEARTBEAT_INTERVAL, 500)
                .set(Setting.HEARTBEAT_TIMEOUT, 3_000)
                .set(Setting.DELETE_TIMEOUT, 5_000)
                .set(Setting.HEALTH_CHECK_PERIOD, 250)
                .start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @EnumSource(Wire.class)
    void anAcknowledgedRegistrationIsListed(Wire wire) {
        String service = service();
        try (WireClient provider = wire.connect(server);
                WireClient consumer = wire.connect(server)) {
            assertThat(consumer.list(service)).isEmpty();
            provider.register(service, "10.0.0.1", 80, Map.of("zone", "a", "city", "Zürich"));
            assertThat(consumer.list(service)).containsExactly("10.0.0.1:80");
            assertThat(consumer.metadata(service, "10.0.0.1", 80))
                    .containsEntry("zone", "a")
                    .containsEntry("city", "Zürich");
        }
    }

    @ParameterizedTest
    @EnumSource(Wire.class)
    void aSecondRegistrationReplacesTheFirst(Wire wire) {
        String service = service();
        try (WireClient provider = wire.connect(server)) {
            provider.register(service, "10.0.0.1", 80, Map.of());
            provider.register(service, "10.0.0.1", 80, Map.of("v", "2"));
            assertThat(provider.list(service)).containsExactly("10.0.0.1:80");
            assertThat(provider.metadata(service, "10.0.0.1", 80)).containsEntry("v", "2");
        }
    }

    @ParameterizedTest
    @EnumSource(Wire.class)
    void anAcknowledgedDeregistrationIsNotListed(Wire wire) {
        String service = service();
        try (WireClient provider = wire.connect(server)) {
            provider.register(service, "10.0.0.1", 80, Map.of());
            provider.deregister(service, "10.0.0.1", 80);
            assertThat(provider.list(service)).isEmpty();
        }
    }

    /** Each protocol can remove what another one has registered. */
    @ParameterizedTest
    @MethodSource("pairs")
    void aPersistentInstanceBelongsToNoClient(Wire one, Wire other) {
        String service = service();
        try (WireClient provider = one.connect(server)) {
            provider.registerPersistent(service, "10.0.0.1", 80);
        }
        try (WireClient consumer = other.connect(server)) {
            assertThat(consumer.list(service)).containsExactly("10.0.0.1:80");
            consumer.deregisterPersistent(service, "10.0.0.1", 80);
            assertThat(consumer.list(service)).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NACOS_GRPC", "HTTP_V1"})
    void aServiceOfNacosClientsHasOneKindOfInstances(Wire wire) {
        String service = service();
        try (WireClient provider = wire.connect(server)) {
            provider.registerPersistent(service, "10.0.0.1", 80);
            assertThatThrownBy(() -> provider.register(service, "10.0.0.2", 80, Map.of()))
                    .isInstanceOf(WireClient.RejectedException.class)
                    .hasMessageContaining("is persistent service, can't register ephemeral instance");
            assertThat(provider.list(service)).containsExactly("10.0.0.1:80");
            provider.deregisterPersistent(service, "10.0.0.1", 80);
        }
    }

    @ParameterizedTest
    @EnumSource(Wire.class)
    void anInvalidPortIsRejectedAndChangesNothing(Wire wire) {
        String service = service();
        try (WireClient provider = wire.connect(server)) {
            assertThatThrownBy(() -> provider.register(service, "10.0.0.1", 70_000, Map.of()))
                    .isInstanceOf(WireClient.RejectedException.class)
                    .hasMessageContaining("65535");
            assertThat(provider.list(service)).isEmpty();
            provider.register(service, "10.0.0.1", 80, Map.of());
            assertThat(provider.list(service)).containsExactly("10.0.0.1:80");
        }
    }

    static Stream<Arguments> pairs() {
        return Arrays.stream(Wire.values())
                .flatMap(from -> Arrays.stream(Wire.values()).map(to -> Arguments.of(from, to)));
    }

    @ParameterizedTest(name = "from {0} to {1}")
    @MethodSource("pairs")
    void aChangeOverOneProtocolIsReceivedOverTheOther(Wire from, Wire to) {
        String service = service();
        try (WireClient provider = from.connect(server);
                WireClient other = from.connect(server);
                WireClient consumer = to.connect(server)) {
            WireClient.WatchedList list = consumer.watch(service);
            provider.register(service, "10.0.0.1", 80, Map.of());
            awaitList(list, "10.0.0.1:80");
            other.register(service, "10.0.0.2", 80, Map.of());
            awaitList(list, "10.0.0.1:80", "10.0.0.2:80");
            provider.deregister(service, "10.0.0.1", 80);
            awaitList(list, "10.0.0.2:80");
        }
    }

    @ParameterizedTest
    @EnumSource(Wire.class)
    void theInstancesOfAKilledClientAreRemoved(Wire wire) {
        String service = service();
        try (WireClient provider = wire.connect(server);
                WireClient survivor = wire.connect(server);
                WireClient consumer = Wire.NATIVE_STREAM.connect(server)) {
            WireClient.WatchedList list = consumer.watch(service);
            provider.register(service, "10.0.0.1", 80, Map.of());
            survivor.register(service, "10.0.0.2", 80, Map.of());
            awaitList(list, "10.0.0.1:80", "10.0.0.2:80");
            provider.kill();
            awaitList(list, "10.0.0.2:80");
        }
    }

    private static void awaitList(WireClient.WatchedList list, String... expected) {
        await().atMost(Timeouts.EVENT)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() -> assertThat(list.current()).isEqualTo(Set.of(expected)));
    }

    private static String service() {
        return "contract-" + SERIAL.incrementAndGet();
    }
}
