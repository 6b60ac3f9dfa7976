// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.cluster.v1.MoveAnswer;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.cluster.v1.MoveQuestion;
import io.roster.proto.v1.MoveStatus.State;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.config.HistoryLimits;
import io.roster.server.core.model.Budget;
import io.roster.server.fixture.TestNode;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.storage.raft.ratis.RatisLog;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server gets the plan from another member while it is still starting. */
class SharedPlanTest {
    @TempDir
    Path folder;

    private record Started(State state, int losses) {}

    @Test
    void untouchedFilesAreNoDataLoss() throws IOException {
        startAndReceive(State.STATE_CHECKED, State.STATE_RUNNING);

        assertThat(startAndReceive(State.STATE_RUNNING)).isEqualTo(new Started(State.STATE_RUNNING, 0));
    }

    @Test
    void aMissingJournalIsStillNoticed() throws IOException {
        startAndReceive(State.STATE_CHECKED, State.STATE_RUNNING);
        Files.delete(folder.resolve("move.changes"));

        assertThat(startAndReceive(State.STATE_RUNNING).losses()).isOne();
    }

    @Test
    void aFinishedMigrationStaysFinished() throws IOException {
        startAndReceive(State.STATE_RUNNING, State.STATE_FINISHED);

        assertThat(startAndReceive(State.STATE_RUNNING).state()).isEqualTo(State.STATE_FINISHED);
    }

    private Started startAndReceive(State... states) throws IOException {
        TestNode node = TestNode.withOneLoop();
        try (DurableStore store = new DurableStore(
                folder,
                node.registry(),
                node.clients(),
                HistoryLimits.DEFAULT,
                Budget.unlimited(),
                RatisLog::open,
                RatisLog::read,
                new Workers())) {
            ChangeJournal journal = ChangeJournal.open(store, folder, Budget.unlimited());
            SharedPlan shared = new SharedPlan(
                    Members.NONE,
                    journal,
                    SharedPlan.question(OtherServers.NONE, question -> new CompletableFuture<>()),
                    new PlanFile(folder.resolve("move.plan")),
                    question -> MoveAnswer.newBuilder(),
                    () -> {});
            for (State state : states) {
                MovePlan.Builder plan =
                        MovePlan.newBuilder().setId("plan").setState(state).setVersion(state.getNumber());
                shared.answer(MoveQuestion.newBuilder().setPlan(plan).build());
            }
            return new Started(shared.plan().getState(), journal.losses());
        }
    }
}
