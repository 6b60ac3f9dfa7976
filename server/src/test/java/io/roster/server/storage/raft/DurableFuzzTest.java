// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.proto.storage.v1.Record;
import io.roster.server.client.ClientHosts;
import io.roster.server.config.ConfigAttribute;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigQuota;
import io.roster.server.config.ContentStore;
import io.roster.server.config.GrayRule;
import io.roster.server.config.HistoryLimits;
import io.roster.server.config.Ownership;
import io.roster.server.config.Rollout;
import io.roster.server.config.Steps;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.DurableCommand.RegisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.ReplaceOverrides;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.Mutations;
import io.roster.server.fixture.TestNode;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.property.Property;
import io.roster.server.security.authentication.Account;
import io.roster.server.security.authentication.AccountCommand;
import io.roster.server.security.authentication.UserRole;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.format.ConfigMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Restores records of snapshots and commands of the log with random errors: each has an effect that readers see, or a clear error. */
class DurableFuzzTest {

    private static final ContentStore CONTENTS =
            new ContentStore(Path.of("target", "test-configs", UUID.randomUUID().toString()));

    private static final ServiceName SERVICE = new ServiceName("dev", "billing", "orders");
    private static final InstanceKey KEY = new InstanceKey("10.0.0.1", 80, "blue");
    private static final ConfigKey CONFIG = new ConfigKey("dev", "billing", "app.yml");
    private static final ConfigChange CHANGE = new ConfigChange("auditor", "10.0.0.1", "why", 1_000);
    private static final GrayRule SOME = new GrayRule(GrayRule.Kind.PERCENT, "20", 5);

    private static final List<byte[]> COMMANDS = Stream.of(
                    CommandMapper.stored(new RegisterPersistentInstances(
                            SERVICE,
                            List.of(new Instance(KEY, 0.5, true, true, Map.of("a", "b")).asPersistent()),
                            InstanceMatch.ADDRESS)),
                    CommandMapper.stored(new ReplaceOverrides(
                            SERVICE, Map.of(KEY, new InstanceOverride(null, 2.0, Map.of("a", "c"))), Set.of())),
                    CommandMapper.stored(new DeclareService(
                            SERVICE,
                            Map.of("a", "b"),
                            Map.of("type", "label"),
                            0.3,
                            DeclareService.Condition.ALWAYS,
                            null)),
                    CommandMapper.stored(new NamespaceCommand.Put(
                            new Namespace("dev", "Dev", "for tests"), DeclareService.Condition.NEW)),
                    CommandMapper.stored(new AccountCommand.PutRole(role())),
                    CommandMapper.stored(new AccountCommand.PutAccount(
                            new Account("auditor", PrincipalView.Kind.USER, "secret", role().grants(), List.of(), 0))),
                    CommandMapper.stored(new AccountCommand.RevokeToken("script", List.of("ab"))),
                    CommandMapper.stored(publish("", null), HistoryLimits.DEFAULT),
                    CommandMapper.stored(
                            new ConfigCommand.Batch(List.of(publish("some", SOME), publish("", null))),
                            HistoryLimits.DEFAULT),
                    CommandMapper.stored(
                            new ConfigCommand.Own(CONFIG, new Ownership("files", "ab"), ConfigCommand.Condition.NONE),
                            HistoryLimits.DEFAULT),
                    CommandMapper.stored(
                            new ConfigCommand.StartRollout(
                                    CONFIG,
                                    new byte[] {'a'},
                                    ConfigAttributes.Patch.NONE,
                                    Steps.of(""),
                                    new Rollout.Criteria("up == 0", 1, true),
                                    Rollout.Progress.NONE.withPause(CHANGE),
                                    ConfigCommand.Condition.NONE,
                                    CHANGE),
                            HistoryLimits.DEFAULT))
            .map(command -> command.build().toByteArray())
            .toList();

    private static final List<byte[]> RECORDS = records();

    private static UserRole role() {
        return new UserRole("writers", List.of(new Grant(Role.WRITE, "dev", "ord")), 0);
    }

    private static ConfigCommand publish(String gray, @Nullable GrayRule rule) {
        return new ConfigCommand.Publish(
                CONFIG,
                gray,
                rule,
                "a: 1".getBytes(StandardCharsets.UTF_8),
                ConfigAttributes.Patch.NONE.with(ConfigAttribute.TYPE, "yaml"),
                ConfigCommand.Condition.NONE,
                CHANGE);
    }

    private static List<byte[]> records() {
        DurableState state = new DurableState(CONTENTS);
        for (int index = 0; index < COMMANDS.size(); index++) {
            replay(state, COMMANDS.get(index), index + 1);
        }
        List<byte[]> records = new ArrayList<>();
        state.records().forEachRemaining(record -> records.add(record.toByteArray()));
        records.add(Record.newBuilder()
                .setConfigQuota(ConfigMapper.stored(new ConfigQuota("dev", "billing", 5, 1_000)))
                .build()
                .toByteArray());
        return records;
    }

    private static boolean replay(DurableState state, byte[] command, long index) {
        try {
            state.apply(CommandBytes.parse(command), index);
            return true;
        } catch (IOException | IllegalArgumentException refusal) {
            assertThat(refusal.getMessage()).isNotBlank();
            return false;
        }
    }

    private static boolean isWritable(byte[] command) {
        try {
            CommandBytes.check(command);
            return true;
        } catch (IOException refusal) {
            assertThat(refusal.getMessage()).isNotBlank();
            return false;
        }
    }

    private static boolean restore(DurableState state, byte[] record) {
        try {
            state.restore(Record.parseFrom(record));
            return true;
        } catch (InvalidProtocolBufferException | IllegalArgumentException | RegistryException refusal) {
            assertThat(refusal.getMessage()).isNotBlank();
            return false;
        }
    }

    @AfterAll
    static void closeContents() {
        CONTENTS.discard();
    }

    @Test
    void mutatedRecordsAreRestoredOrRefused() {
        Property.check(1_000, values -> {
            DurableState state = new DurableState(CONTENTS);
            values.count("restored", restore(state, Mutations.of(values, RECORDS)), 10);
            assertIsVisible(state);
        });
    }

    @Test
    void mutatedCommandsAreAppliedOrRefused() {
        Property.check(1_000, values -> {
            DurableState state = new DurableState(CONTENTS);
            byte[] command = Mutations.of(values, COMMANDS);
            boolean isApplied = replay(state, command, 1);
            assertThat(isApplied || !isWritable(command))
                    .as("an entry that was written can be applied")
                    .isTrue();
            values.count("applied", isApplied, 10);
            replay(state, values.pick(COMMANDS), 2);
            assertIsVisible(state);
        });
    }

    private static void assertIsVisible(DurableState state) {
        TestNode node = TestNode.withOneLoop();
        RegistryUpdater registry = new RegistryUpdater(node.registry(), node.clients());
        for (ServiceName service : state.services().names()) {
            List<Outcome<?>> outcomes = new ArrayList<>();
            registry.update(
                    service,
                    state.services().changeSince(new DurableState(CONTENTS).services(), service),
                    outcomes::add);
            node.settle();
            assertThat(outcomes).singleElement().extracting(Outcome::refusal).isNull();
        }
        assertThat(node.registry().stats().claims()).isEqualTo(state.services().instanceCount());
        ConfigClient client = new ConfigClient("", "", ClientHosts.of("10.0.0.1"), "", Map.of());
        state.configs().all().forEach(config -> state.configs().resolve(config.key(), client));
    }
}
