// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.proto.storage.v1.StoredConfigBatch;
import io.roster.proto.storage.v1.StoredConfigCommand;
import io.roster.server.config.ConfigCommand;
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
import io.roster.server.core.command.DurableCommand.ReplaceOverrides;
import io.roster.server.core.command.DurableCommand.SetHealth;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.security.authentication.Account;
import io.roster.server.security.authentication.AccountCommand;
import io.roster.server.security.authentication.Revocation;
import io.roster.server.security.authentication.UserRole;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.format.FormatVersions;
import io.roster.server.storage.format.NewerVersionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every durable command is the same after it was written and read. */
class CommandMapperTest {

    private static final ContentStore CONTENTS = new ContentStore(Path.of("unused"));

    private static final ServiceName SERVICE = new ServiceName("dev", "billing", "orders");
    private static final InstanceKey KEY = new InstanceKey("10.0.0.1", 80, "blue");

    private static final List<DurableCommand<?>> COMMANDS = List.of(
            new RegisterPersistentInstances(
                    SERVICE,
                    List.of(new Instance(KEY, 0.5, false, false, Map.of("a", "ü")).asPersistent()),
                    InstanceMatch.ADDRESS),
            new DeregisterPersistentInstances(SERVICE, List.of(KEY), InstanceMatch.KEY),
            new SetHealth(SERVICE, KEY, false),
            new SetOverride(
                    SERVICE,
                    KEY,
                    new InstanceOverride(false, null, Map.of()),
                    SetOverride.Condition.INSTANCE_REGISTERED),
            new RemoveOverride(SERVICE, KEY),
            new ReplaceOverrides(
                    SERVICE,
                    Map.of(KEY, new InstanceOverride(null, 2.0, null)),
                    Set.of(new InstanceKey("10.0.0.2", 1, ""))),
            new EditMetadata(SERVICE, Set.of(KEY), EditMetadata.Edit.REMOVE, Map.of("a", "")),
            new ConfigureService(SERVICE, null, false, Map.of(), Map.of("type", "label"), 0L),
            new ConfigureCluster(
                    SERVICE, "blue", new ClusterSettings(1, false, Map.of("type", "NONE"), Map.of("a", "b"))),
            new DeclareService(
                    SERVICE, Map.of("a", "b"), Map.of("type", "label"), 0.3, DeclareService.Condition.EXISTING, 7L),
            new RemoveService(SERVICE, null));

    private static final DurableCommand<?> SWAP =
            new DurableCommand.SwapOverride(SERVICE, KEY, AttributedOverride.NONE, AttributedOverride.NONE);

    @AfterAll
    static void closeContents() {
        CONTENTS.close();
    }

    @Test
    void aSwapOfAnOverrideNeedsVersion5() {
        assertThat(FormatVersions.KNOWN.of(CommandMapper.stored(SWAP))).isEqualTo(5);
    }

    @Test
    void everyCommandIsReadAsItWasWritten() throws IOException {
        for (DurableCommand<?> command : COMMANDS) {
            StoredCommand stored =
                    CommandBytes.parse(CommandMapper.stored(command).build().toByteArray());
            assertThat(CommandMapper.command(stored)).isEqualTo(command);
        }
    }

    @Test
    void noKindOfCommandIsMissingHere() {
        assertThat(Stream.concat(COMMANDS.stream(), Stream.of(SWAP))
                        .map(Object::getClass)
                        .collect(Collectors.toSet()))
                .containsExactlyInAnyOrderElementsOf(Arrays.asList(DurableCommand.class.getPermittedSubclasses()));
    }

    private static void apply(StoredCommand.Builder command, DurableState to) throws IOException {
        assertThat(to.apply(CommandBytes.parse(command.build().toByteArray()), 7)
                        .outcome()
                        .refusal())
                .isNull();
    }

    @Test
    void commandsAboutNamespacesAreReadAsTheyWereWritten() throws IOException {
        DurableState state = new DurableState(CONTENTS);
        Namespace namespace = new Namespace("dev", "Dev", "for tests");
        apply(CommandMapper.stored(new NamespaceCommand.Put(namespace, DeclareService.Condition.NEW)), state);
        assertThat(state.namespaces()).containsExactly(namespace);
        apply(CommandMapper.stored(new NamespaceCommand.Remove("dev")), state);
        assertThat(state.namespaces()).isEmpty();
    }

    @Test
    void accountsAreReadAsTheyWereWrittenAndSaved() throws IOException {
        List<Grant> grants = List.of(new Grant(Role.WRITE, "dev", "ord"));
        DurableState state = new DurableState(CONTENTS);
        apply(CommandMapper.stored(new AccountCommand.PutRole(new UserRole("writers", grants, 0))), state);
        for (PrincipalView.Kind kind : List.of(PrincipalView.Kind.USER, PrincipalView.Kind.TOKEN)) {
            Account account = new Account(kind.name(), kind, "secret", grants, List.of("writers"), 0);
            apply(CommandMapper.stored(new AccountCommand.PutAccount(account)), state);
            Account expected = new Account(kind.name(), kind, "secret", grants, List.of("writers"), 7);
            assertThat(state.accounts().find(kind.name())).isEqualTo(expected);
            DurableState restored = new DurableState(CONTENTS);
            state.records().forEachRemaining(restored::restore);
            assertThat(restored.accounts().find(kind.name())).isEqualTo(expected);
            assertThat(restored.accounts().role("writers")).isEqualTo(new UserRole("writers", grants, 7));
            apply(CommandMapper.stored(new AccountCommand.RemoveAccount(kind.name())), state);
        }
        apply(CommandMapper.stored(new AccountCommand.RemoveRole("writers")), state);
        assertThat(state.accounts().all()).isEmpty();
        assertThat(state.accounts().roles()).isEmpty();
    }

    @Test
    void onlyARevokedTokenNeedsFormatNineAndItCountsInSnapshotsAndDigests(@TempDir Path folder) throws IOException {
        DurableState state = new DurableState(CONTENTS);
        long emptyDigest = state.digest();
        assertThat(state.records()).toIterable().allMatch(record -> FormatVersions.KNOWN.of(record) < 9);
        StoredCommand.Builder revocation = CommandMapper.stored(new AccountCommand.RevokeToken("job", List.of("a1")));

        apply(revocation, state);

        assertThat(FormatVersions.KNOWN.of(revocation)).isEqualTo(9);
        assertThat(state.records()).toIterable().anyMatch(record -> FormatVersions.KNOWN.of(record) == 9);
        DurableState restored = new DurableState(CONTENTS);
        state.snapshot().writeTo(folder.resolve("snapshot"));
        restored.load(folder.resolve("snapshot"));
        assertThat(restored.accounts().revokedTokens().all()).containsExactly("a1");
        assertThat(restored.digest()).isEqualTo(state.digest()).isNotEqualTo(emptyDigest);
    }

    @Test
    void aSnapshotKeepsAnyNumberOfRevocations(@TempDir Path folder) throws IOException {
        DurableState state = new DurableState(CONTENTS);
        List<String> digests =
                IntStream.range(0, 25_000).mapToObj("%064x"::formatted).toList();
        Revocation ofAnn = new Revocation("ann", 1, 1);
        StoredCommand.Builder beyondLimit = CommandMapper.stored(new AccountCommand.RevokeLoginsBeyondLimit(ofAnn));

        apply(CommandMapper.stored(new AccountCommand.RevokeToken("job", digests)), state);
        apply(beyondLimit, state);

        assertThat(FormatVersions.KNOWN.of(beyondLimit)).isEqualTo(9);
        assertThat(state.records()).toIterable().allMatch(record -> record.getSerializedSize() < 700_000);
        DurableState restored = new DurableState(CONTENTS);
        state.snapshot().writeTo(folder.resolve("snapshot"));
        restored.load(folder.resolve("snapshot"));
        assertThat(List.copyOf(restored.accounts().revokedTokens().all())).isEqualTo(digests);
        assertThat(restored.accounts().revocations().all()).containsExactly(ofAnn);
    }

    @Test
    void onlyCommandsThatCanBeAppliedAreWritten() throws IOException {
        for (DurableCommand<?> command : COMMANDS) {
            byte[] entry = CommandBytes.entry(CommandMapper.stored(command).setOrigin(1));
            CommandBytes.check(entry);
            assertThat(CommandBytes.version(entry)).isEqualTo(1);
        }
        assertIsRefused(new byte[] {1, 2, 3}, "cannot be read");
        assertIsRefused(new byte[0], "without a kind");
        assertIsRefused(
                StoredCommand.newBuilder()
                        .setConfig(StoredConfigCommand.getDefaultInstance())
                        .build()
                        .toByteArray(),
                "without a kind");
        assertIsRefused(
                StoredCommand.newBuilder()
                        .setRestore(Record.getDefaultInstance())
                        .build()
                        .toByteArray(),
                "a record of a backup");
    }

    private static void assertIsRefused(byte[] command, String problem) {
        assertThatThrownBy(() -> CommandBytes.check(command))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(problem);
    }

    private static void assertIsOfANewerServer(StoredCommand.Builder command) {
        assertThatThrownBy(() -> CommandBytes.parse(command.build().toByteArray()))
                .isInstanceOf(NewerVersionException.class)
                .hasMessageContaining("version 10 (expected: at most 9): a newer release of Roster wrote it");
    }

    @Test
    void aCommandOfANewerServerIsNeverSkipped() {
        UnknownFieldSet unknown = UnknownFieldSet.newBuilder()
                .addField(
                        99,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(ByteString.EMPTY)
                                .build())
                .build();
        assertIsOfANewerServer(
                CommandMapper.stored(new RemoveService(SERVICE, null)).setVersion(10));
        assertIsOfANewerServer(StoredCommand.newBuilder().setUnknownFields(unknown));
        StoredConfigCommand kind =
                StoredConfigCommand.newBuilder().setUnknownFields(unknown).build();
        assertIsOfANewerServer(StoredCommand.newBuilder().setConfig(kind));
        assertIsOfANewerServer(StoredCommand.newBuilder()
                .setConfig(StoredConfigCommand.newBuilder()
                        .setBatch(StoredConfigBatch.newBuilder().addCommands(kind))));
    }

    @Test
    void changesOfOverridesThatNeedNoPersistentInstanceHaveVersion2() throws IOException {
        InstanceOverride disabled = new InstanceOverride(false, null, null);
        for (DurableCommand<?> command : List.of(
                new SetOverride(SERVICE, KEY, disabled, SetOverride.Condition.ALWAYS),
                new SetOverride(SERVICE, KEY, disabled, SetOverride.Condition.LASTING),
                new RemoveOverride(SERVICE, KEY, 0L),
                new EditMetadata(SERVICE, Set.of(KEY), EditMetadata.Edit.PUT, Map.of("a", "b"), true))) {
            StoredCommand stored = CommandBytes.parse(CommandBytes.entry(CommandMapper.stored(command)));
            assertThat(stored.getVersion()).isEqualTo(2);
            assertThat(CommandMapper.command(stored)).isEqualTo(command);
        }
    }

    @Test
    void theFirstReleasedServerAppliesAllOtherCommands() throws IOException {
        for (DurableCommand<?> command : COMMANDS) {
            assertThat(CommandBytes.parse(CommandBytes.entry(CommandMapper.stored(command)))
                            .getVersion())
                    .isEqualTo(1);
        }
        StoredCommand quota = CommandBytes.parse(CommandBytes.entry(CommandMapper.stored(
                new ConfigCommand.SetQuota(new ConfigQuota("dev", "", 1, 0)), HistoryLimits.DEFAULT)));
        assertThat(quota.getVersion()).isEqualTo(1);
    }
}
