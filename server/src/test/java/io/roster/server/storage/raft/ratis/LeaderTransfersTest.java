// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.storage.raft.ratis.ConnectedLogs.append;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("storage")
class LeaderTransfersTest {

    @TempDir
    private Path folder;

    private ConnectedLogs logs;
    private Member leader;
    private Member follower;

    @BeforeEach
    void start() throws InterruptedException {
        logs = new ConnectedLogs(folder, 3);
        logs.openAll();
        Member first = logs.members().get(0);
        append(first, "before");
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().contains("before")));
        String name = first.log().view().leader();
        leader = logs.members().stream()
                .filter(member -> member.self().equals(name))
                .findAny()
                .orElseThrow();
        follower = logs.members().stream()
                .filter(member -> !member.self().equals(name))
                .findAny()
                .orElseThrow();
    }

    @AfterEach
    void stop() throws IOException {
        logs.close();
    }

    @Test
    void noTransferBeginsToAMemberThatIsDown() {
        logs.disconnect(follower);

        assertThatThrownBy(() -> leader.log().transferLead(follower.self()).get(60, TimeUnit.SECONDS))
                .hasMessageContaining("the leader cannot reach " + follower.self());
    }

    @Test
    void aLeaderThatIsNotReadyIsAskedAgain() throws Exception {
        AtomicBoolean wasAsked = new AtomicBoolean();
        LogAnswer notReady = LogAnswer.newBuilder().setLead("not ready").build();
        logs.use((from, to, call, deliver) -> call.hasLead() && !wasAsked.getAndSet(true)
                ? CompletableFuture.completedFuture(notReady)
                : deliver.apply(call));

        follower.log().transferLead(follower.self()).get(60, TimeUnit.SECONDS);

        eventually(() -> follower.log().view().leader().equals(follower.self()));
    }
}
