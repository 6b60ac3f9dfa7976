// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.cluster.v1.PendingChange;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import io.roster.server.storage.raft.TestDurableData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which commands count as changes that the source lacks: after a crash, and on the other servers of a cluster. */
class ChangeJournalTest {
    private static final ServiceName SERVICE = new ServiceName("public", "DEFAULT_GROUP", "db");
    private static final Instance INSTANCE = Instance.of("127.0.0.9", 1).asPersistent();
    private static final StoredCommand REGISTER = register(INSTANCE);
    private static final StoredCommand DEREGISTER = TestDurableData.stored(
            new DurableCommand.DeregisterPersistentInstances(SERVICE, List.of(INSTANCE.key()), InstanceMatch.KEY));

    @TempDir
    Path folder;

    /** One run of a server that follows a migration. */
    private final class Run {
        final TestDurableData state = new TestDurableData(folder);
        final Budget heap = Budget.unlimited();
        final ChangeJournal journal;
        long index;

        Run(String server, StoredCommand... log) {
            journal = new ChangeJournal(folder.resolve(server), state.data(), heap);
            journal.load(true);
            journal.onOpening(state.data());
            apply(log);
            journal.onOpened();
            journal.follow("plan", List.of("public"));
        }

        void apply(StoredCommand... commands) {
            for (StoredCommand command : commands) {
                journal.apply(++index, command, () -> {
                    state.apply(command, index);
                    return index;
                });
            }
        }

        Collection<PendingChange> pending() {
            return journal.view(ChangeSubjects.of(SERVICE)).changes().values();
        }

        void deliver() {
            journal.ensureSaved();
            pending().forEach(journal::settle);
        }

        void learnFrom(Run other) {
            journal.learn(List.of(other.journal.report()));
        }
    }

    @Test
    void pendingChangesCountForTheirNamespaceUntilTheyAreDeliveredOrTheMigrationEnds() {
        Run run = new Run("a");
        run.journal.offerAll();
        run.apply(REGISTER);
        assertThat(run.heap.used(Budget.namespace("public"))).isPositive();
        run.deliver();
        assertThat(run.heap.used()).isZero();

        run.apply(register(INSTANCE.withWeight(2)));
        assertThat(run.heap.used()).isPositive();
        run.journal.end();
        assertThat(run.heap.used()).isZero();
    }

    private static StoredCommand register(Instance instance) {
        return TestDurableData.stored(
                new DurableCommand.RegisterPersistentInstances(SERVICE, List.of(instance), InstanceMatch.KEY));
    }

    @Test
    void aRemovalIsNotSentAgainWhenTheLogLosesTheRegistrationAfterIt() {
        Run first = new Run("a", REGISTER);
        first.apply(DEREGISTER);
        first.deliver();
        first.apply(REGISTER);
        first.deliver();

        assertThat(new Run("a", REGISTER, DEREGISTER).pending()).isEmpty();
    }

    @Test
    void anotherLogThatHasGrownPastTheCheckpointHasNoChanges() {
        Run first = new Run("a", REGISTER);
        first.journal.save();

        assertThat(new Run("a", REGISTER, DEREGISTER).pending()).isNotEmpty();
        assertThat(new Run("a", register(INSTANCE.withWeight(2)), DEREGISTER).pending())
                .isEmpty();
    }

    @Test
    void aCopyFromTheSourceIsNoChangeAfterACrash() {
        Run first = new Run("a", REGISTER);
        first.journal.save();
        long key = first.journal.newCopyKey();

        assertThat(new Run(
                                "a",
                                REGISTER,
                                DEREGISTER.toBuilder().setRequestKey(key).build())
                        .pending())
                .isEmpty();
    }

    @Test
    void aChangeStaysOnAllServersUntilOneThatHasSeenItSettlesIt() {
        Run one = new Run("a", REGISTER);
        Run lagging = new Run("b", REGISTER);
        Run joined = new Run("c", REGISTER, DEREGISTER);
        one.apply(DEREGISTER);
        one.learnFrom(lagging);
        one.learnFrom(joined);
        joined.learnFrom(one);
        lagging.learnFrom(one);
        assertThat(joined.pending()).isNotEmpty().containsExactlyInAnyOrderElementsOf(one.pending());
        assertThatThrownBy(lagging::pending).hasMessageContaining("has not applied the whole Raft log");

        joined.deliver();
        joined.learnFrom(one);
        one.learnFrom(joined);
        assertThat(joined.pending()).isEmpty();
        assertThat(one.pending()).isEmpty();
    }

    @Test
    void aChangeDuringAComparisonStaysPending() {
        Run run = new Run("a", REGISTER);
        run.apply(register(INSTANCE.withWeight(2)));
        Collection<PendingChange> compared = run.pending();
        run.apply(register(INSTANCE.withWeight(3)));
        compared.forEach(run.journal::settle);

        assertThat(run.pending()).hasSize(1);
    }

    @Test
    void aChangeThatCannotBeSavedIsNotSent() throws IOException {
        Run run = new Run("a", REGISTER);
        Files.createDirectories(folder.resolve("a.new/occupied"));
        run.apply(DEREGISTER);

        assertThatThrownBy(run::deliver).hasMessageContaining("move.changes cannot be saved");
    }
}
