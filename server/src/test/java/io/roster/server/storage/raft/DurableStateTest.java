// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.server.config.ConfigAttribute;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigQuota;
import io.roster.server.config.ContentStore;
import io.roster.server.config.HistoryLimits;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.DurableCommand.ConfigureCluster;
import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.DurableCommand.DeregisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.EditMetadata;
import io.roster.server.core.command.DurableCommand.RegisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.command.DurableCommand.RemoveService;
import io.roster.server.core.command.DurableCommand.SetHealth;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.NetworkMap;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.Zones;
import io.roster.server.outcome.RegistryException;
import io.roster.server.property.Generator;
import io.roster.server.property.Property;
import io.roster.server.security.authentication.Account;
import io.roster.server.security.authentication.AccountCommand;
import io.roster.server.security.authentication.UserRole;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.storage.format.StoredMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** A restart at any moment leads to the same data, with or without a snapshot. */
class DurableStateTest {

    private static final int COMMANDS = 120;
    private static final ContentStore CONTENTS = new ContentStore(Path.of("unused"));

    private static final ContentStore STORED_CONTENTS =
            new ContentStore(Path.of("target", "test-configs", UUID.randomUUID().toString()));

    private static DurableCommand<?> command(Generator random) {
        ServiceName service = new ServiceName("public", "DEFAULT_GROUP", "s" + random.nextInt(3));
        InstanceKey key = new InstanceKey("10.0.0." + random.nextInt(4), 80, random.nextBoolean() ? "a" : "b");
        InstanceMatch match = random.nextBoolean() ? InstanceMatch.KEY : InstanceMatch.ADDRESS;
        Map<String, String> metadata = Map.of("k" + random.nextInt(3), "v" + random.nextInt(3));
        return switch (random.nextInt(11)) {
            case 0, 1, 2 ->
                new RegisterPersistentInstances(
                        service,
                        List.of(new Instance(key, random.nextInt(5), true, random.nextBoolean(), metadata)
                                .asPersistent()),
                        match);
            case 3 -> new DeregisterPersistentInstances(service, List.of(key), match);
            case 4 -> new SetHealth(service, key, random.nextBoolean());
            case 5 ->
                new SetOverride(
                        service,
                        key,
                        new InstanceOverride(random.nextBoolean(), null, metadata),
                        SetOverride.Condition.INSTANCE_REGISTERED);
            case 6 -> new RemoveOverride(service, key);
            case 7 -> new EditMetadata(service, null, EditMetadata.Edit.PUT, metadata);
            case 8 -> new ConfigureService(service, random.nextInt(3) / 2.0, null);
            case 9 ->
                random.nextBoolean()
                        ? new DeclareService(service, metadata, Map.of(), 0.5, DeclareService.Condition.ALWAYS, null)
                        : new ConfigureCluster(service, "a", ClusterSettings.DEFAULT);
            default -> new RemoveService(service, null);
        };
    }

    private static List<Record> content(DurableState state) {
        List<Record> records = new ArrayList<>();
        state.records().forEachRemaining(records::add);
        records.replaceAll(DurableStateTest::sorted);
        records.sort(Comparator.comparing(record -> record.getService().getName()));
        return records;
    }

    /** The order of instances and overrides has no meaning. */
    private static Record sorted(Record record) {
        var service = record.getService().toBuilder();
        var claims = new ArrayList<>(service.getClaimsList());
        claims.sort(Comparator.comparing(claim -> StoredMapper.key(claim.getKey())));
        var overrides = new ArrayList<>(service.getOverridesList());
        overrides.sort(Comparator.comparing(override -> StoredMapper.key(override.getKey())));
        return Record.newBuilder()
                .setService(service.clearClaims()
                        .addAllClaims(claims)
                        .clearOverrides()
                        .addAllOverrides(overrides))
                .build();
    }

    @AfterAll
    static void closeContents() {
        CONTENTS.close();
        STORED_CONTENTS.discard();
    }

    @Test
    void aRestartLeadsToTheSameData() {
        Property.check(20, random -> {
            DurableState live = new DurableState(CONTENTS);
            DurableState replayed = new DurableState(CONTENTS);
            DurableState fromSnapshot = new DurableState(CONTENTS);
            int snapshotAt = random.nextInt(COMMANDS);
            for (int index = 1; index <= COMMANDS; index++) {
                DurableCommand<?> command = command(random);
                try {
                    live.services().apply(command, index);
                } catch (RegistryException refusal) {
                    // The other state has not seen the command yet.
                    assertThat(content(live))
                            .as("after the refusal of %s", command)
                            .isEqualTo(content(replayed));
                }
                StoredCommand stored =
                        CommandBytes.parse(CommandMapper.stored(command).build().toByteArray());
                replayed.apply(stored, index);
                if (index == snapshotAt) {
                    live.records().forEachRemaining(fromSnapshot::restore);
                } else if (index > snapshotAt) {
                    fromSnapshot.apply(stored, index);
                }
            }
            assertThat(content(replayed)).isEqualTo(content(live));
            assertThat(replayed.digest()).isEqualTo(live.digest());
            if (snapshotAt > 0) {
                assertThat(fromSnapshot.digest()).isEqualTo(live.digest());
                assertThat(content(fromSnapshot)).isEqualTo(content(live));
            }
            for (ServiceName service : live.services().names()) {
                ServiceChange none = live.services().changeSince(replayed.services(), service);
                assertThat(none.registered).isEmpty();
                assertThat(none.deregistered).isEmpty();
                assertThat(none.settings).isNull();
            }
        });
    }

    private static void apply(DurableState state, StoredCommand.Builder command, long index) throws IOException {
        state.apply(CommandBytes.parse(CommandBytes.entry(command)), index);
    }

    @Test
    void eachKindOfDataHasAnEffectOnTheDigest() throws IOException {
        ConfigKey config = new ConfigKey("dev", "g", "a.yml");
        ConfigChange change = new ConfigChange("auditor", "10.0.0.1", "", 1_000);
        Instance instance = Instance.of("10.0.0.1", 80).asPersistent();
        ServiceName service = new ServiceName("dev", "g", "db");
        List<StoredCommand.Builder> commands = List.of(
                CommandMapper.stored(new RegisterPersistentInstances(service, List.of(instance), InstanceMatch.KEY)),
                CommandMapper.stored(new SetOverride(
                        service,
                        instance.key(),
                        new InstanceOverride(false, null, null),
                        SetOverride.Condition.INSTANCE_REGISTERED)),
                CommandMapper.stored(new ConfigureService(service, 0.5, null)),
                CommandMapper.stored(
                        new NamespaceCommand.Put(new Namespace("dev", "Dev", ""), DeclareService.Condition.NEW)),
                CommandMapper.stored(new AccountCommand.PutRole(new UserRole("writers", List.of(), 0))),
                CommandMapper.stored(new AccountCommand.PutAccount(
                        new Account("auditor", PrincipalView.Kind.USER, "secret", List.of(), List.of(), 0))),
                CommandMapper.stored(
                        new ConfigCommand.SetQuota(new ConfigQuota("dev", "", 5, 0)), HistoryLimits.DEFAULT),
                CommandMapper.stored(
                        new ConfigCommand.Publish(
                                config,
                                "",
                                null,
                                new byte[] {1},
                                ConfigAttributes.Patch.NONE.with(ConfigAttribute.TYPE, "yaml"),
                                ConfigCommand.Condition.NONE,
                                change),
                        HistoryLimits.DEFAULT));
        DurableState state = new DurableState(STORED_CONTENTS);
        Set<Long> digests = new HashSet<>(Set.of(state.digest()));
        for (StoredCommand.Builder command : commands) {
            apply(state, command, digests.size());
            assertThat(digests.add(state.digest()))
                    .as("%s has changed the digest", command.getBodyCase())
                    .isTrue();
        }
        DurableState restored = new DurableState(STORED_CONTENTS);
        state.records().forEachRemaining(restored::restore);
        assertThat(restored.digest()).isEqualTo(state.digest());

        apply(
                state,
                CommandMapper.stored(
                        new ConfigCommand.Remove(config, "", ConfigCommand.Condition.NONE, change),
                        HistoryLimits.DEFAULT),
                100);
        assertThat(digests).as("the digest without the configuration").contains(state.digest());
    }

    @Test
    void eachRecordFitsIntoOneCommand() {
        ServiceName service = new ServiceName("public", "DEFAULT_GROUP", "large");
        Map<String, String> metadata = Map.of("text", "x".repeat(4_000));
        DurableState state = new DurableState(CONTENTS);
        for (int port = 1; port <= 500; port++) {
            InstanceKey key = new InstanceKey("10.0.0.1", port, "a");
            Instance instance = new Instance(key, 1, true, true, metadata).asPersistent();
            state.services()
                    .apply(new RegisterPersistentInstances(service, List.of(instance), InstanceMatch.KEY), port);
            state.services()
                    .apply(
                            new SetOverride(
                                    service,
                                    key,
                                    new InstanceOverride(null, null, metadata),
                                    SetOverride.Condition.INSTANCE_REGISTERED),
                            port);
        }

        List<Record> records = new ArrayList<>();
        state.records().forEachRemaining(records::add);
        assertThat(records)
                .hasSizeGreaterThan(4)
                .allSatisfy(record -> assertThat(record.getSerializedSize()).isLessThan(CommandLog.MAX_COMMAND_BYTES));
        DurableState restored = new DurableState(CONTENTS);
        records.forEach(restored::restore);
        assertThat(restored.services().changeSince(state.services(), service).registered)
                .isEmpty();
        assertThat(restored.services().changeSince(state.services(), service).removedOverrides)
                .isEmpty();
        assertThat(state.services().changeSince(restored.services(), service).removedOverrides)
                .isEmpty();
    }

    /** Another member, or this one after a kill, reads both entries from the log. */
    @Test
    void anEntryWithTheKeyOfAnEarlierOneHasNoEffect() {
        ServiceName service = new ServiceName("public", "DEFAULT_GROUP", "db");
        Instance instance = Instance.of("127.0.0.1", 80).asPersistent();
        var registration =
                CommandMapper.stored(new RegisterPersistentInstances(service, List.of(instance), InstanceMatch.KEY));
        var removal = CommandMapper.stored(
                new DeregisterPersistentInstances(service, List.of(instance.key()), InstanceMatch.KEY));
        DurableState state = new DurableState(CONTENTS);

        state.apply(registration.setRequestKey(1).build(), 1);
        state.apply(removal.setRequestKey(2).build(), 2);
        state.apply(registration.build(), 3);
        assertThat(state.services().instanceCount()).isZero();

        LongStream.range(0, AppliedRequests.MAX_KEYS)
                .forEach(i -> state.requests().add(10 + i, 0));
        state.apply(registration.build(), 4);
        assertThat(state.services().instanceCount())
                .as("after the key was dropped")
                .isOne();
    }

    @Test
    @SuppressWarnings("NullAway") // No valid command is known that fails.
    void aCommandThatFailsIsRefusedAndChangesNothing() {
        DurableState state = new DurableState(CONTENTS);
        ConfigCommand failing = new ConfigCommand.Publish(
                new ConfigKey("public", "g", "a"),
                "",
                null,
                null,
                ConfigAttributes.Patch.NONE,
                ConfigCommand.Condition.NONE,
                new ConfigChange("", "", "", 1));

        assertThatThrownBy(() -> state.apply(failing, HistoryLimits.DEFAULT)).isInstanceOf(RegistryException.class);

        assertThat(state.configs().revision()).isZero();
    }

    @Test
    void aLogThatIsReadWithoutAServerHasTheRunningSlowStarts() throws IOException {
        ServiceName service = new ServiceName("public", "DEFAULT_GROUP", "orders");
        Instance instance = Instance.of("10.0.0.1", 1)
                .withMetadata(Map.of("roster.slow-start", "1s"))
                .asPersistent();
        DurableState state = new DurableState(CONTENTS);

        apply(
                state,
                CommandMapper.stored(new RegisterPersistentInstances(service, List.of(instance), InstanceMatch.KEY))
                        .setAtMs(5_000),
                1);

        assertThat(state.records().next().getService().getTrafficList())
                .extracting(each -> each.getInTrafficSinceMs())
                .containsExactly(5_000L);
    }

    @Test
    void aSnapshotHasTheRunningSlowStarts() {
        ServiceName service = new ServiceName("public", "DEFAULT_GROUP", "orders");
        DurableServices services = new DurableServices(new Zones(NetworkMap.EMPTY));
        for (int port = 1; port <= 2; port++) {
            Instance instance = Instance.of("10.0.0.1", port)
                    .withMetadata(Map.of("roster.slow-start", "1s"))
                    .asPersistent();
            services.beforeCommand(port * 5_000L);
            services.apply(new RegisterPersistentInstances(service, List.of(instance), InstanceMatch.KEY), port);
        }

        DurableServices loaded = new DurableServices(new Zones(NetworkMap.EMPTY));
        services.records().forEach(part -> part.forEach(record -> loaded.restore(record.getService())));

        assertThat(loaded.changeSince(new DurableServices(new Zones(NetworkMap.EMPTY)), service).inTrafficSinceMs)
                .isEqualTo(Map.of(Instance.of("10.0.0.1", 2).key(), 10_000L));
    }
}
