// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.config.HistoryLimits;
import io.roster.server.core.command.DeclareService;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.command.RegisterPersistentInstances;
import io.roster.server.core.command.SetOverride;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.durable.ratis.RatisLog;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.TestNode;
import io.roster.server.operator.DurableLogView;
import io.roster.server.outcome.Ack;
import io.roster.server.security.AccountCommand;
import io.roster.server.security.UserRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Durable changes in rare orders. The test decides when the log applies an entry, and how often. */
class DurableStoreTest {

    private static final ServiceName SERVICE = InstanceText.service("db");
    private static final String ADDRESS = "127.0.0.1:80";

    private final TestNode node = TestNode.withOneLoop();
    private final ManualLog log = new ManualLog();

    @TempDir
    private Path folder;

    private DurableStore store;

    @BeforeEach
    void open() throws IOException {
        store = new DurableStore(
                folder, node.registry(), node.clients(), HistoryLimits.DEFAULT, Budget.unlimited(), log::open);
        store.share();
        store.onOthers(true);
        store.awaitRestored();
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    @Test
    void aChangeBecomesVisibleAlsoAfterALongPause() throws Exception {
        store.submit(
                new RegisterPersistentInstances(
                        SERVICE, List.of(InstanceText.at(ADDRESS).asPersistent()), InstanceMatch.KEY),
                Ack.ignored());
        log.applyNext();
        node.clients().removeIdleAddresses(node.loops().nowMs() + 60_000);
        node.settle();

        assertThat(node.instances("db")).hasSize(1);
    }

    @Test
    void anEntryThatANewLeaderWritesAgainHasNoSecondEffect() throws Exception {
        store.execute(
                new NamespaceCommand.Put(new Namespace("dev", "Development", ""), DeclareService.Condition.ALWAYS),
                Ack.ignored());
        byte[] first = log.applyNext();
        store.execute(new NamespaceCommand.Remove("dev"), Ack.ignored());
        log.applyNext();

        log.apply(first);

        assertThat(store.all()).isEmpty();
    }

    @Test
    void afterARestoredBackupAnOutdatedChangeOfARoleIsRefused() throws Exception {
        DurableState saved = new DurableState(DurableStore.contentsIn(folder));
        saved.apply(new AccountCommand.PutRole(new UserRole("ops", List.of(), 0)), 20);
        saved.save(folder.resolve("backup"));
        DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
        files.restore(folder.resolve("backup"), folder);
        files.backUp(folder, folder.resolve("restored"));
        DurableState restored = new DurableState(DurableStore.contentsIn(folder));
        restored.load(folder.resolve("restored"));
        AccountCommand change = new AccountCommand.PutRole(
                restored.accounts().roles().iterator().next());

        restored.apply(change, 20);

        assertThatThrownBy(() -> restored.apply(change, 21)).hasMessageContaining("role ops has revision 20");
    }

    @Test
    @Disabled("The end of an override is decided before it is written, not when the log applies it")
    void anOverrideThatIsSetAgainDoesNotEndWithTheFormerOne() throws Exception {
        SharedOverrides overrides = new SharedOverrides(store, node.registry());
        SetOverride disable = new SetOverride(
                SERVICE, InstanceText.key(ADDRESS), new InstanceOverride(false, null), SetOverride.Condition.ALWAYS);
        overrides.set(disable, Ack.ignored());
        node.settle();
        log.applyNext();
        node.advance(120_000);
        overrides.removeEnded(true);
        overrides.set(disable, Ack.ignored());
        overrides.removeEnded(true);
        node.settle();

        log.applyNext();
        log.applyNext();

        assertThat(store.state().overriddenEphemeral()).containsKey(SERVICE);
    }

    private static final class ManualLog implements CommandLog {

        private final BlockingQueue<byte[]> written = new LinkedBlockingQueue<>();
        private final CompletableFuture<Applier> applier = new CompletableFuture<>();
        private long index;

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
