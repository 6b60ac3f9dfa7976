// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.storage.raft.ratis.ConnectedLogs.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.storage.raft.CommandLog;
import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Several servers with one durable log. */
@Tag("storage")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class LogGroupTest {

    @TempDir
    private Path folder;

    private ConnectedLogs logs;
    private Member first;
    private Member second;
    private Member third;

    @BeforeEach
    void start() {
        logs = new ConnectedLogs(folder, 3);
        first = logs.members().get(0);
        second = logs.members().get(1);
        third = logs.members().get(2);
    }

    @AfterEach
    void stop() throws IOException {
        logs.close();
    }

    @Test
    void eachMemberAppliesAllCommandsInTheSameOrder() throws Exception {
        logs.openAll();
        List<CompletableFuture<Void>> written = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            written.add(logs.members().get(i % 3).append("command " + i));
        }
        for (CompletableFuture<Void> each : written) {
            each.get(60, TimeUnit.SECONDS);
        }
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().size() == 300));
        assertThat(second.applied()).isEqualTo(first.applied());
        assertThat(third.applied()).isEqualTo(first.applied());
        // The commands of one member keep their order.
        assertThat(first.applied().stream()
                        .map(command -> Integer.valueOf(command.substring(8)))
                        .filter(number -> number % 3 == 1)
                        .toList())
                .isSorted();
    }

    @Test
    void aLogIsCreatedOnlyWhenAllMembersAreConnected() {
        logs.disconnect(third);
        assertThatThrownBy(first::open)
                .isInstanceOf(CommandLog.UnreachableException.class)
                .hasMessageContaining("server-3:1");
    }

    @Test
    void theMajorityGoesOnWithoutADisconnectedMember() throws Exception {
        logs.openAll();
        append(second, "before");
        eventually(() -> !first.applied().isEmpty());
        logs.disconnect(first);
        append(second, "during");
        assertThatThrownBy(() -> first.append("alone").get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(IOException.class)
                .cause()
                .hasMessageNotContainingAny("Exception", "group-");
        assertThat(first.applied()).containsOnly("before");
        logs.reconnect();
        append(first, "after");
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().contains("after")));
        assertThat(first.applied()).containsSubsequence("before", "during", "after");
        assertThat(first.applied()).isEqualTo(second.applied()).isEqualTo(third.applied());
    }

    @Test
    void anyMemberCanLetAnotherOneLead() throws Exception {
        logs.openAll();
        append(first, "before");
        for (Member next : logs.members()) {
            second.log().transferLead(next.self()).get(60, TimeUnit.SECONDS);
            eventually(() -> logs.members().stream()
                    .allMatch(member -> member.log().view().leader().equals(next.self())));
            append(third, next.self());
        }
        assertThatThrownBy(() -> first.log().transferLead("server-9:1").get(60, TimeUnit.SECONDS))
                .hasMessageContaining("server-9:1 cannot become the Raft leader (expected: one of [server-1:1");
    }

    @Test
    void aMemberThatHasRestartedCanTakeTheLeadOfAnIdleLog() throws Exception {
        logs.openAll();
        append(first, "before");
        Member follower = logs.members().stream()
                .filter(member -> !member.self().equals(first.log().view().leader()))
                .findFirst()
                .orElseThrow();
        eventually(() -> follower.applied().contains("before"));
        follower.closeLog();
        follower.open();
        eventually(() -> !follower.log().view().leader().isEmpty());

        follower.log().transferLead(follower.self()).get(60, TimeUnit.SECONDS);

        eventually(() -> follower.log().view().leader().equals(follower.self()));
    }

    @Test
    void aTransferOfLeadershipSurvivesALostCall() throws Exception {
        logs.openAll();
        append(first, "before");
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().contains("before")));
        Member leader = logs.leader();
        Member follower = leader == first ? second : first;
        AtomicBoolean isLost = new AtomicBoolean();
        logs.use((from, to, call, deliver) ->
                call.hasElect() && !isLost.getAndSet(true) ? new CompletableFuture<>() : deliver.apply(call));

        // An operator's transfer has 3 s, which a busy machine may need without a lost call.
        CompletableFuture<String> problem = leader.log().group().transferLead(follower.self(), 30_000);

        assertThat(problem.get(60, TimeUnit.SECONDS)).isEmpty();
        assertThat(isLost).isTrue();
        eventually(() -> follower.log().view().leader().equals(follower.self()));
    }

    /** Otherwise the thread that writes, perhaps an event loop, would call it without end. */
    @Test
    void aLeaderThatCannotBeReachedIsNotCalledAgainAtOnce() throws Exception {
        logs.openAll();
        append(first, "before");
        String leader = first.log().view().leader();
        Member writer = leader.equals(first.self()) ? second : first;
        int before = logs.failedCalls();
        logs.members().stream().filter(member -> member.self().equals(leader)).forEach(logs::disconnect);
        append(writer, "during");
        assertThat(logs.failedCalls() - before).isLessThan(2_000);
    }

    @Test
    void aMembersCommandsKeepTheirOrderWhileLeadersChange() throws Exception {
        logs.openAll();
        append(first, "0");
        List<String> acknowledged = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            String leader = first.log().view().leader();
            Member writer = leader.equals(first.self()) ? second : first;
            List<CompletableFuture<Void>> written = new ArrayList<>();
            for (int i = 1; i <= 400; i++) {
                written.add(writer.append(Integer.toString(round * 400 + i)));
                if (i == 200) {
                    logs.members().stream()
                            .filter(member -> member.self().equals(leader))
                            .forEach(logs::disconnect);
                }
                TimeUnit.MILLISECONDS.sleep(1);
            }
            for (int i = 0; i < written.size(); i++) {
                try {
                    written.get(i).get(60, TimeUnit.SECONDS);
                    acknowledged.add(Integer.toString(round * 400 + i + 1));
                } catch (ExecutionException noLeader) {
                    assertThat(noLeader.getCause()).isInstanceOf(IOException.class);
                }
            }
            logs.reconnect();
        }
        append(third, "9999");
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().contains("9999")));
        assertThat(first.applied()).containsAll(acknowledged).doesNotHaveDuplicates();
        assertThat(first.applied().stream().map(Integer::valueOf).toList()).isSorted();
        assertThat(acknowledged)
                .as("most fail only if there is no leader for long")
                .hasSizeGreaterThan(100);
    }

    @Test
    void aServerAloneBringsItsLogIntoACluster() throws Exception {
        second.openAlone();
        append(second, "alone");
        second.closeLog();
        logs.openAll();
        append(third, "together");
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().equals(List.of("alone", "together"))));
        second.closeLog();
        append(first, "without the founder");
    }

    @Test
    void aServerThatHasLeftTheClusterIsNotNeededForAMajority() throws Exception {
        logs.openAll();
        append(first, "three");
        logs.retire(third);
        third.closeLog();
        append(second, "two");
        eventually(() -> first.log().view().servers().equals(List.of(first.self(), second.self())));
    }

    @Test
    void aServerThatWasRemovedCanComeBackWithItsOldFiles() throws Exception {
        logs.openAll();
        append(first, "three");
        logs.retire(third);
        append(second, "two");
        eventually(() -> first.log().view().servers().equals(List.of(first.self(), second.self())));
        third.closeLog();
        append(first, "without the third");
        logs.addAgain(third);
        third.open();
        append(third, "three again");
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().contains("three again")));
        assertThat(third.applied()).isEqualTo(first.applied());
        assertThat(first.log().view().servers()).hasSize(3);
    }
}
