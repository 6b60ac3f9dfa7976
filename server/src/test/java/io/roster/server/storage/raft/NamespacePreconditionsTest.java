// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.config.HistoryLimits;
import io.roster.server.core.command.DurableCommand.DeclareService.Condition;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Namespace;
import io.roster.server.fixture.TestNode;
import io.roster.server.storage.raft.ratis.RatisLog;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The expected state of a namespace is checked in a cluster of 0.10, and in one that still has a member of 0.9. */
class NamespacePreconditionsTest {

    private static final Namespace FIRST = new Namespace("dev", "Development", "first");
    private static final Namespace SECOND = new Namespace("dev", "Development", "second");

    @ParameterizedTest
    @ValueSource(ints = {8, 9})
    void aChangeOfAnOutdatedStateIsRejected(int clusterVersion, @TempDir Path folder) throws IOException {
        TestNode node = TestNode.withOneLoop();
        try (Workers workers = new Workers();
                DurableStore store = new DurableStore(
                        folder,
                        node.registry(),
                        node.clients(),
                        HistoryLimits.DEFAULT,
                        Budget.unlimited(),
                        (unused, applier) -> new VersionedLog(new MemoryLog(applier), clusterVersion),
                        RatisLog::read,
                        workers)) {
            store.log().share();
            store.log().openForOthers();
            store.log().awaitRestored();
            store.execute(new NamespaceCommand.Put(FIRST, Condition.NEW)).join();

            store.execute(basedOnFirst(SECOND)).join();

            assertThatThrownBy(store.execute(basedOnFirst(new Namespace("dev", "Renamed", "first")))::join)
                    .hasMessageContaining("namespace dev was changed or deleted after it was read");
            assertThat(store.all()).containsExactly(SECOND);
        }
    }

    private static NamespaceCommand basedOnFirst(Namespace next) {
        return new NamespaceCommand.Put(next, Condition.ALWAYS, false, FIRST);
    }

    /** Rejects the entries that its oldest member could not apply. */
    private record VersionedLog(MemoryLog entries, int clusterVersion) implements CommandLog {

        @Override
        public CompletableFuture<Void> append(byte[] command) {
            return CommandBytes.version(command) > clusterVersion
                    ? CompletableFuture.failedFuture(new NotUpdatedException("update the other server"))
                    : entries.append(command);
        }

        @Override
        public CompletableFuture<Void> transferLead(String server) {
            return entries.transferLead(server);
        }

        @Override
        public DurableLogView view() {
            return entries.view();
        }

        @Override
        public boolean isUsable() {
            return true;
        }

        @Override
        public void close() {}
    }
}
