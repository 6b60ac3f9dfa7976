// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.storage.v1.StoredCommand;
import io.roster.server.client.PrincipalQuota;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigQuota;
import io.roster.server.config.HistoryLimits;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.DurableCommand.EditMetadata;
import io.roster.server.core.command.DurableCommand.RegisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.command.Requester;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TrafficPolicy;
import io.roster.server.core.report.OverrideView;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.TestNode;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.authentication.AccountCommand;
import io.roster.server.security.authentication.Revocation;
import io.roster.server.security.authentication.UserRole;
import io.roster.server.storage.format.FormatVersions;
import io.roster.server.storage.raft.ratis.RatisLog;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Durable changes in rare orders. The test decides when the log applies an entry, and how often. */
class DurableStoreTest {

    private static final ServiceName SERVICE = InstanceText.service("db");
    private static final String ADDRESS = "127.0.0.1:80";

    private final TestNode node = TestNode.withOneLoop();
    private final ManualLog log = new ManualLog();

    @TempDir
    private Path folder;

    private DurableStore store;
    private DurableCommands commands;

    @BeforeEach
    void open() throws IOException {
        store = new DurableStore(
                folder,
                node.registry(),
                node.clients(),
                HistoryLimits.DEFAULT,
                Budget.unlimited(),
                log::open,
                RatisLog::read,
                new Workers());
        store.log().share();
        store.log().openForOthers();
        store.log().awaitRestored();
        commands = new DurableCommands(store, node.registry(), PrincipalQuota.NONE);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    @Test
    void aChangeBecomesVisibleAlsoAfterALongPause() throws Exception {
        var unused = store.submit(
                new RegisterPersistentInstances(
                        SERVICE, List.of(InstanceText.at(ADDRESS).asPersistent()), InstanceMatch.KEY),
                0);
        log.applyNext();
        node.clients().removeIdleAddresses(node.loops().nowMs() + 60_000);
        node.settle();

        assertThat(node.instances("db")).hasSize(1);
    }

    @Test
    void theSubmittingServerAppliesWhatTheLogHas() throws Exception {
        // UTF-8 has no form for half of a surrogate pair.
        var unusedPut = store.execute(
                new NamespaceCommand.Put(new Namespace("dev", "Dev\ud83d", ""), DeclareService.Condition.ALWAYS));

        DurableState restarted = new DurableState(store.configs().contents());
        restarted.apply(CommandBytes.parse(log.applyNext()), 1);

        assertThat(store.all()).hasSize(1).isEqualTo(restarted.namespaces());
    }

    @Test
    void aCommandThatCannotBeDecodedIsNotWritten() throws Exception {
        CompletableFuture<Long> nested = store.execute(
                new ConfigCommand.Batch(List.of(new ConfigCommand.SetQuota(new ConfigQuota("dev", "", 1, 0)))));
        var unusedRemove = store.execute(new NamespaceCommand.Remove("dev"));

        assertThat(CommandBytes.parse(log.applyNext()).hasRemoveNamespace()).isTrue();
        assertThat(nested.handle((revision, failure) -> Futures.cause(failure)).join())
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        rejection -> assertThat(rejection.code()).isEqualTo(RegistryException.Code.INTERNAL));
    }

    @Test
    void aSnapshotReplacesTheChargesOfTheFormerState() throws Exception {
        var unused = commands.drains().execute(drain("a", false, null), Requester.SERVER);
        log.applyNext();
        node.settle();
        DurableState saved = new DurableState(store.configs().contents());
        saved.services().apply(override(new InstanceOverride(null, 7.0, null)), 1);
        saved.save(folder.resolve("snapshot"));
        assertThat(store.budgets().drained().used()).isEqualTo(1);
        assertThat(store.budgets().overrides().used()).isZero();

        FutureTask<Boolean> loading = new FutureTask<>(() -> {
            log.applier.join().load(folder.resolve("snapshot"));
            return true;
        });
        Threads.oneEach("log").execute(loading);
        while (!loading.isDone()) {
            node.settle();
        }

        assertThat(loading.get()).isTrue();
        assertThat(store.budgets().drained().used()).isZero();
        assertThat(store.budgets().overrides().used()).isEqualTo(1);
        assertThat(node.registry().budgets().heap().used(Budget.namespace(SERVICE.namespace())))
                .isEqualTo(saved.services().usage().bytes());
    }

    @Test
    void aMemberShowsTheRecordsOfARestoredLogAsTheyArrive() throws Exception {
        DurableState saved = new DurableState(store.configs().contents());
        saved.services()
                .apply(
                        new RegisterPersistentInstances(
                                SERVICE,
                                List.of(
                                        InstanceText.at(ADDRESS).asPersistent(),
                                        InstanceText.at("127.0.0.1:81").asPersistent()),
                                InstanceMatch.KEY),
                        1);
        saved.services().apply(override(new InstanceOverride(null, 7.0, null)), 2);
        saved.services().apply(drain("a", false, null));

        for (var records = saved.records(); records.hasNext(); ) {
            log.apply(CommandBytes.entry(StoredCommand.newBuilder().setRestore(records.next())));
        }
        node.settle();

        assertThat(store.state().digest()).isEqualTo(saved.digest());
        assertThat(commands.drains().revision()).isCompletedWithValue(1L);
        assertThat(overrides()).containsExactly(new InstanceOverride(null, 7.0, null));
        assertThat(node.registry().snapshot(SERVICE).all().instances())
                .extracting(Instance::key)
                .containsExactly(InstanceText.key("127.0.0.1:81"));
    }

    @Test
    void anEntryThatANewLeaderWritesAgainHasNoSecondEffect() throws Exception {
        var unusedPut = store.execute(
                new NamespaceCommand.Put(new Namespace("dev", "Development", ""), DeclareService.Condition.ALWAYS));
        byte[] first = log.applyNext();
        var unusedRemove = store.execute(new NamespaceCommand.Remove("dev"));
        log.applyNext();

        log.apply(first);

        assertThat(store.all()).isEmpty();
    }

    @Test
    void afterARestoredBackupAnOutdatedChangeOfARoleIsRefused() throws Exception {
        DurableState saved = new DurableState(store.configs().contents());
        saved.apply(new AccountCommand.PutRole(new UserRole("ops", List.of(), 0)), 20);
        saved.save(folder.resolve("backup"));
        DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
        files.restore(folder.resolve("backup"), folder);
        files.backUp(folder, folder.resolve("restored"));
        DurableState restored = new DurableState(store.configs().contents());
        restored.load(folder.resolve("restored"));
        AccountCommand change = new AccountCommand.PutRole(
                restored.accounts().roles().iterator().next());

        restored.apply(change, 20);

        assertThatThrownBy(() -> restored.apply(change, 21)).hasMessageContaining("role ops has revision 20");
    }

    @Test
    void anOverrideThatIsSetAgainDoesNotEndWithTheFormerOne() throws Exception {
        commands.expireOverrides(60_000, () -> true);
        commands.write(override(new InstanceOverride(false, null, null)), Ack.ignored());
        log.applyNext();
        commands.write(override(new InstanceOverride(false, null, null)), Ack.ignored());
        node.advance(60_000);
        log.applyNext();
        assertThat(CommandBytes.parse(log.applyNext()).hasEndOverride()).isTrue();
        assertThat(overrides()).containsExactly(new InstanceOverride(false, null, null));

        node.advance(60_000);
        log.applyNext();
        assertThat(overrides()).isEmpty();
    }

    @Test
    void changesOfOneOverrideThatAreWrittenAtTheSameTimeAreAllKept() throws Exception {
        node.provider("a").registers("db", ADDRESS);
        node.settle();
        commands.write(override(new InstanceOverride(false, null, null)), Ack.ignored());
        commands.write(override(new InstanceOverride(null, 7.0, null)), Ack.ignored());
        commands.write(new EditMetadata(SERVICE, null, EditMetadata.Edit.PUT, Map.of("a", "1")), Ack.ignored());
        commands.write(new EditMetadata(SERVICE, null, EditMetadata.Edit.PUT, Map.of("b", "2")), Ack.ignored());
        node.settle();
        for (int i = 0; i < 4; i++) {
            log.applyNext();
        }
        assertThat(overrides()).containsExactly(new InstanceOverride(false, 7.0, Map.of("a", "1", "b", "2")));
    }

    @Test
    void aLastingOverrideWaitsForThirtyDaysAlsoAfterAChange() throws Exception {
        InstanceOverride disabled = new InstanceOverride(false, null, null);
        commands.write(
                new SetOverride(SERVICE, InstanceText.key(ADDRESS), disabled, SetOverride.Condition.LASTING),
                Ack.ignored());
        commands.write(override(disabled), Ack.ignored());
        log.applyNext();
        log.applyNext();
        OverrideExpiry expiry =
                new OverrideExpiry(node.registry(), node.registry().shardOf(SERVICE), store);
        for (long ms : List.of(TimeUnit.DAYS.toMillis(30) - 1, 1L)) {
            // An end would be in the log before this change.
            commands.write(new ConfigureService(SERVICE, 0.5, null), Ack.ignored());
            log.applyNext();
            assertThat(overrides()).containsExactly(disabled);
            node.loops().get(0).execute(() -> expiry.pass(ms));
            node.settle();
        }
        log.applyNext();
        assertThat(overrides()).isEmpty();
    }

    @Test
    void theCallerDoesNotWaitForTheLog() throws Exception {
        commands.write(override(new InstanceOverride(false, null, null)), Ack.ignored());
        log.applyNext();
        assertThat(log.writer).isEqualTo("roster-durable-write");
    }

    @Test
    void aDrainThatWasCheckedBeforeAnotherIsRejected() throws Exception {
        CompletableFuture<?> first = commands.drains().execute(drain("a", false, 0L), Requester.SERVER);
        CompletableFuture<?> second = commands.drains().execute(drain("b", false, 0L), Requester.SERVER);
        log.applyNext();
        log.applyNext();
        assertThat(commands.drains().revision())
                .as("before the registry shows the first")
                .isNotDone();
        node.settle();

        assertThat(first).isCompleted();
        assertThatThrownBy(second::join).hasMessageContaining("another drain came first");
        assertThat(commands.drains().revision()).isCompletedWithValue(1L);
        assertThat(drains()).containsExactly("zone a");
    }

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void aJumpOfTheClockDoesNotChangeWhenAnOverrideExpires(long days) throws Exception {
        commands.write(override(new InstanceOverride(null, null, Map.of("note", "x"))), Ack.ignored());
        log.applyNext();
        commands.expireOverrides(30_000, () -> true);

        node.loops().setWallClock(TimeUnit.DAYS.toMillis(days));
        node.advance(30_000);
        // The log keeps the order, so an end of the override would come first.
        Futures.acknowledge(store.submit(drain("a", true, null)), Ack.ignored());
        log.applyNext();
        assertThat(store.services().overrides(SERVICE).overrides).hasSize(1);

        node.advance(30_000);
        log.applyNext();
        assertThat(store.services().overrides(SERVICE).overrides).isEmpty();
    }

    @Test
    void aDrainExpiresUnlessItIsHeldOrStartedAgain() throws Exception {
        commands.expireOverrides(60_000, () -> true);
        Futures.acknowledge(store.submit(drain("a", false, null)), Ack.ignored());
        log.applyNext();
        Futures.acknowledge(store.submit(drain("b", true, null)), Ack.ignored());
        node.advance(60_000);
        log.applyNext();
        log.applyNext();
        assertThat(drains()).containsExactly("zone a", "zone b");

        node.advance(60_000);
        log.applyNext();
        assertThat(drains()).containsExactly("zone b");
    }

    @Test
    void drainsAndRulesInTheReleasedFormAreKeptUntilTheirNextChange() throws Exception {
        InstanceOverride marked = MetadataView.override(
                new InstanceOverride(null, null, Map.of("note", "x")),
                List.of(drain("a", false, null).drain()));
        log.apply(CommandBytes.entry(CommandMapper.stored(
                new DurableCommand.ReplaceOverrides(SERVICE, Map.of(InstanceText.key(ADDRESS), marked), Set.of()))));
        log.apply(CommandBytes.entry(CommandMapper.stored(new ConfigureService(
                SERVICE, null, null, Map.of(TrafficPolicy.Rule.SAME_ZONE.key(), "2"), Map.of(), null))));
        node.settle();
        assertThat(store.state().records()).toIterable().allMatch(each -> FormatVersions.KNOWN.of(each) <= 2);
        assertThat(drains()).containsExactly("zone a");
        assertThat(node.registry().settings(SERVICE).declared()).isNull();

        commands.write(
                new DeclareService(SERVICE, Map.of(), Map.of(), 0.3, DeclareService.Condition.EXISTING, null),
                Ack.ignored());
        log.applyNext();
        commands.write(override(new InstanceOverride(false, null, null)), Ack.ignored());
        log.applyNext();
        node.settle();
        log.applyNext();
        assertThat(drains()).containsExactly("zone a");
        assertThat(overrides()).containsExactly(new InstanceOverride(false, null, Map.of("note", "x")));
        assertThat(node.registry().settings(SERVICE).policy().sameZone()).isEqualTo(2);

        DurableState restored = new DurableState(store.configs().contents());
        store.state().records().forEachRemaining(restored::restore);
        assertThat(restored.digest()).isEqualTo(store.state().digest());
    }

    @Test
    void aCommandThatAMemberCannotApplyIsNotWrittenInAnotherForm() throws Exception {
        log.version = 3;

        CompletableFuture<Void> revoked = store.execute(new AccountCommand.RevokeLogins(new Revocation("ann", 1, 1)));

        assertThatThrownBy(revoked::get)
                .cause()
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        rejection ->
                                assertThat(rejection.code()).isEqualTo(RegistryException.Code.FAILED_PRECONDITION));
        assertThat(log.attempts).hasValue(1);
    }

    private static DrainCommand drain(String zone, boolean isHeld, @Nullable Long revision) {
        return new DrainCommand(
                DrainCommand.Action.START,
                new Drain(new Drain.Selector(Drain.By.ZONE, zone), Drain.Scope.ALL, "ann", "", 1, isHeld, false),
                Map.of(SERVICE, Set.of(InstanceText.key(ADDRESS))),
                revision);
    }

    private List<String> drains() {
        return commands.drains().entry(SERVICE, InstanceText.key(ADDRESS)).drains().stream()
                .map(Drain::toString)
                .toList();
    }

    private static SetOverride override(InstanceOverride patch) {
        return new SetOverride(SERVICE, InstanceText.key(ADDRESS), patch, SetOverride.Condition.ALWAYS);
    }

    private List<InstanceOverride> overrides() {
        var all = node.registry().overrides();
        node.settle();
        return all.join().stream().map(OverrideView::override).toList();
    }

    private static final class ManualLog implements CommandLog {

        private final BlockingQueue<byte[]> written = new LinkedBlockingQueue<>();
        private final CompletableFuture<Applier> applier = new CompletableFuture<>();
        private final AtomicInteger attempts = new AtomicInteger();
        private long index;

        /** The newest version that all servers can apply. */
        private volatile int version = Integer.MAX_VALUE;

        /** The thread that has written the last entry. */
        private volatile String writer = "";

        CommandLog open(Path unused, Applier receiver) {
            applier.complete(receiver);
            return this;
        }

        byte[] applyNext() throws IOException, InterruptedException {
            byte[] next = written.take();
            apply(next);
            return next;
        }

        void apply(byte[] entry) throws IOException {
            var unused = applier.join().apply(++index, entry);
        }

        @Override
        public CompletableFuture<Void> append(byte[] command) {
            attempts.incrementAndGet();
            if (CommandBytes.version(command) > version) {
                return CompletableFuture.failedFuture(new NotUpdatedException("update the other server"));
            }
            writer = Thread.currentThread().getName();
            written.add(command);
            return new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<Void> transferLead(String server) {
            throw new UnsupportedOperationException();
        }

        @Override
        public DurableLogView view() {
            return DurableLogView.CLOSED;
        }

        @Override
        public boolean isUsable() {
            return true;
        }

        @Override
        public void close() {}
    }
}
