// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredClient;
import io.roster.proto.storage.v1.StoredService;
import io.roster.server.client.Client;
import io.roster.server.client.CloseReason;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.OverrideLimits;
import io.roster.server.core.report.OverrideView;
import io.roster.server.outcome.RegistryException;
import io.roster.server.property.Generator;
import io.roster.server.property.Property;
import io.roster.server.storage.format.StoredMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * What a server restores from its saved state. How clients return after a restart is in {@code transcripts/warm-start}.
 */
class WarmStartTest {

    private static final Instance A = Instance.of("10.0.0.1", 80);
    private static final Instance B = Instance.of("10.0.0.2", 80);

    private final RestartableServer before = new RestartableServer();

    @Test
    void settingsStayAfterARestartAndOverridesAsLongAsTheirInstance() {
        before.registers(before.stream("p/1"), "orders", B);
        InstanceKey key = B.key();
        before.execute(new SetOverride(
                RestartableServer.service("orders"),
                key,
                new InstanceOverride(false, 2.0, Map.of("a", "b")),
                SetOverride.Condition.ALWAYS));
        before.execute(new ConfigureService(RestartableServer.service("orders"), 0.5, false));
        before.execute(new DeclareService(
                RestartableServer.service("empty"),
                Map.of("owner", "me"),
                Map.of(),
                0,
                DeclareService.Condition.ALWAYS,
                null));
        RestartableServer restarted = before.restart();
        assertThat(restarted.savedState()).isEqualTo(before.savedState()).hasSize(2);
        restarted.loop.advance(3_600_000);
        assertThat(restarted.registry.overrides().join()).isEmpty();
        assertThat(restarted.savedState()).as("settings").hasSize(2);
    }

    @Test
    void anOverrideThatWaitsForItsInstanceStillDoesAfterARestart() {
        before.execute(new SetOverride(
                RestartableServer.service("orders"),
                A.key(),
                new InstanceOverride(false, null, null),
                SetOverride.Condition.LASTING));
        before.execute(new SetOverride(
                RestartableServer.service("orders"),
                B.key(),
                new InstanceOverride(false, null, null),
                SetOverride.Condition.ALWAYS));
        RestartableServer restarted = before.restart();
        restarted.loop.advance(3_600_000);
        assertThat(restarted.registry.overrides().join())
                .extracting(OverrideView::key)
                .containsExactly(A.key());
    }

    @Test
    void aNewClientCannotHaveTheIdOfARestoredOne() {
        before.registers(before.stream("p/1"), "orders", A);
        RestartableServer restarted = before.restart();
        Client restored = restarted.clients.find("p/1");
        assertThat(restarted.clients.open(new ConnectionBasedClient("p/1", RestartableServer.info("p"), 0)))
                .isFalse();
        assertThat(restarted.clients.find("p/1")).isSameAs(restored);
    }

    /** A member of a cluster must not end them earlier than the other members would have done without it. */
    @Test
    void clientsCanReturnAfterStartupGraceIfTheyHaveMoreTime() {
        before.registers(before.stream("p/1"), "orders", A);
        long minReturnMs = 3 * RestartableServer.RETURN_MS;
        RestartableServer restarted = new RestartableServer(Limits.DEFAULT, before.records(), minReturnMs, 10_000);
        restarted.loop.advance(minReturnMs - 1);
        assertThat(restarted.clients.find("p/1")).isNotNull();
        restarted.loop.advance(1);
        assertThat(restarted.clients.find("p/1")).isNull();
    }

    /** The lists of clients begin after the empty id, so such a client would never end. */
    @Test
    void aClientWithoutAnIdIsNotRestored() {
        assertThat(clientsOf(client(0, StoredClient.Kind.KIND_CONNECTION, ""))).isEmpty();
    }

    /** Otherwise it would stand in the way of the client that really has this id. */
    @Test
    void aClientWithTheIdOfAnotherKindIsNotRestored() {
        assertThat(clientsOf(
                        client(0, StoredClient.Kind.KIND_CONNECTION, "p/1"),
                        client(1, StoredClient.Kind.KIND_IP_PORT, "p/1"),
                        client(2, StoredClient.Kind.KIND_IP_PORT, "10.0.0.1:80#true"),
                        client(3, StoredClient.Kind.KIND_CONNECTION, "10.0.0.1:80#true"),
                        client(4, StoredClient.Kind.KIND_CONNECTION, "10.0.0.2:80#true"),
                        client(5, StoredClient.Kind.KIND_CONNECTION, "10.0.0.3:80#false"),
                        client(6, StoredClient.Kind.KIND_IP_PORT, "10.0.0.4:80#false")))
                .containsExactly("10.0.0.1:80#true IpPortBasedClient", "p/1 ConnectionBasedClient");
    }

    private static Record client(int index, StoredClient.Kind kind, String id) {
        return Record.newBuilder()
                .setClient(
                        StoredClient.newBuilder().setIndex(index).setKind(kind).setClientId(id))
                .build();
    }

    /** The clients that a server restores: each registers an instance, because it would end without one. */
    private static List<String> clientsOf(Record... clients) {
        List<Record> records = new ArrayList<>(List.of(clients));
        for (Record client : clients) {
            int index = client.getClient().getIndex();
            records.add(Record.newBuilder()
                    .setService(StoredService.newBuilder()
                            .setNamespace("public")
                            .setGroup("DEFAULT_GROUP")
                            .setName("orders")
                            .addClaims(StoredMapper.claim(Instance.of("10.0.1." + index, 80), index, 0)))
                    .build());
        }
        return new RestartableServer(Limits.DEFAULT, records.iterator())
                .clients.after("").stream()
                        .map(client -> client + " " + client.getClass().getSimpleName())
                        .toList();
    }

    /** A lower limit, or a new one in a later version, must not remove instances. */
    @Test
    void whatExceedsThePresentLimitsIsRestored() {
        ConnectionBasedClient provider = before.stream("p/1");
        Instance named = new Instance(new InstanceKey("10.0.0.3", 80, "east"), 1, true, true, Map.of("zone", "a"));
        before.registers(provider, "orders", A);
        before.registers(provider, "orders", B);
        before.registers(provider, "bills", named);
        before.registers("bills", A);
        before.execute(new SetOverride(
                RestartableServer.service("bills"),
                named.key(),
                new InstanceOverride(true, 2.0, Map.of("owner", "me")),
                SetOverride.Condition.ALWAYS));
        before.execute(new DeclareService(
                RestartableServer.service("empty"),
                Map.of("owner", "me"),
                Map.of(),
                0,
                DeclareService.Condition.ALWAYS,
                null));
        Limits low = new Limits(
                2,
                2,
                2,
                2,
                2,
                1,
                1,
                1,
                1,
                new OverrideLimits(0, 60_000),
                new MemoryLimits(1, 1),
                Limits.DEFAULT.selfPreservation(),
                HeartbeatLimits.DEFAULT,
                CheckedNetworks.REMOTE);
        RestartableServer restarted = new RestartableServer(low, before.records(), 0, 0);
        assertThat(restarted.savedState()).isEqualTo(before.savedState()).hasSize(3);

        restarted.registers(restarted.client("p/1"), "orders", A);
        restarted.registry.apply(
                new RegisterInstances(
                        RestartableServer.service("orders"),
                        List.of(new RegistrationRequest(restarted.client("p/1"), Instance.of("10.0.0.9", 80), null))),
                outcome -> assertThat(outcome.isRefusedWith(RegistryException.Code.RESOURCE_EXHAUSTED))
                        .isTrue());
    }

    /** Versions that had other rules have accepted them. */
    @Test
    void instancesWithAnyHeartbeatTimesAreRestored() {
        for (String time : List.of("0", "1", "3000", "5s", "9223372036854775807")) {
            before.registers(
                    "orders",
                    Instance.of("10.0.0." + before.list("orders").size(), 80)
                            .withMetadata(
                                    Map.of("preserved.heart.beat.timeout", time, "preserved.ip.delete.timeout", time)));
        }
        assertThat(before.restart().list("orders")).hasSize(5).isEqualTo(before.list("orders"));
    }

    @Test
    void aServiceThatNeedsSeveralRecordsIsRestoredCompletely() {
        ConnectionBasedClient provider = before.stream("p/1");
        for (int i = 0; i < 2 * RecordWriter.CLAIMS_PER_RECORD + 1; i++) {
            before.registers(provider, "orders", Instance.of("10.0." + i / 250 + '.' + i % 250, 80));
        }
        before.execute(new ConfigureService(RestartableServer.service("orders"), 0.5, null));
        RestartableServer restarted = before.restart();
        assertThat(restarted.savedState()).isEqualTo(before.savedState());
    }

    @Test
    void anyStateIsRestoredCompletely() {
        Property.check(50, random -> {
            RestartableServer first = new RestartableServer();
            List<ConnectionBasedClient> streams =
                    List.of(first.stream("p/1"), first.stream("p/2"), first.stream("p/3"));
            for (int i = 0; i < 40; i++) {
                act(first, streams, random);
            }
            RestartableServer second = first.restart();
            assertThat(second.savedState()).isEqualTo(first.savedState());
            assertThat(second.restart().savedState()).isEqualTo(first.savedState());
            streams.forEach(stream -> first.clients.close(stream, CloseReason.GRACEFUL, "the test ends"));
        });
    }

    private static void act(RestartableServer server, List<ConnectionBasedClient> streams, Generator random) {
        String service = "s" + random.nextInt(4);
        ConnectionBasedClient stream = streams.get(random.nextInt(streams.size()));
        Instance instance = new Instance(
                new InstanceKey("10.0.0." + random.nextInt(4), 80, random.nextBoolean() ? "DEFAULT" : "east"),
                random.nextInt(3),
                random.nextInt(5) > 0,
                random.nextInt(5) > 0,
                random.nextBoolean() ? Map.of() : Map.of("zone", "z\u00fcri" + random.nextInt(3)));
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> server.registers(stream, service, instance);
            case 3 -> server.registers(service, instance);
            case 4 ->
                server.execute(new ReplaceInstances(RestartableServer.service(service), stream, List.of(instance)));
            case 5 ->
                server.execute(new SetOverride(
                        RestartableServer.service(service),
                        instance.key(),
                        new InstanceOverride(
                                random.nextBoolean() ? null : (Boolean) random.nextBoolean(),
                                random.nextBoolean() ? null : (Double) 3.5,
                                random.nextBoolean() ? null : Map.of("k", "v")),
                        SetOverride.Condition.ALWAYS));
            case 6 ->
                server.execute(new ConfigureService(RestartableServer.service(service), 0.25, random.nextBoolean()));
            default ->
                server.execute(new DeclareService(
                        RestartableServer.service(service),
                        Map.of("owner", service),
                        Map.of(),
                        0,
                        DeclareService.Condition.ALWAYS,
                        null));
        }
    }
}
