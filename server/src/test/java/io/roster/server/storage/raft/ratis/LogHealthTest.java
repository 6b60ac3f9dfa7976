// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.storage.raft.ratis.ConnectedLogs.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.outcome.Problem;
import io.roster.server.storage.raft.CommandLog;
import io.roster.server.storage.raft.DiskCapacity;
import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see when a copy of the durable log does not work. */
@Tag("storage")
class LogHealthTest {

    @Test
    void aServerThatCannotBeReachedAndItsLeaderBothSayIt(@TempDir Path folder) throws Exception {
        try (ConnectedLogs logs = new ConnectedLogs(folder, 3)) {
            logs.openAll();
            append(logs.members().get(0), "a");
            Member lost = logs.members().stream()
                    .filter(member -> !member.self().equals(member.log().view().leader()))
                    .findFirst()
                    .orElseThrow();
            logs.disconnect(lost);
            assertThatThrownBy(lost.log().confirmCurrent()::join).hasCauseInstanceOf(IOException.class);
            eventually(() -> lost.log().view().problem().startsWith("this server has not heard from a Raft leader"));
            eventually(() -> logs.members().stream()
                    .anyMatch(member ->
                            member.log().view().trouble().endsWith("do not replicate the Raft log: " + lost.self())));
            logs.reconnect();
            eventually(() -> logs.members().stream()
                    .allMatch(member -> member.log().view().trouble().isEmpty()));
        }
    }

    @Test
    void aMemberKnowsTheDisksOfTheOthersEvenWhileTheyAreDown(@TempDir Path folder) throws Exception {
        try (ConnectedLogs logs = new ConnectedLogs(folder, 3)) {
            logs.openAll();
            Member member = logs.members().get(0);
            List<DiskCapacity> sizes =
                    List.of(member.commands().diskCapacity(), member.commands().diskCapacity());
            eventually(() -> member.log().otherDiskCapacities().equals(sizes));

            logs.disconnect(member);
            eventually(() -> member.log().view().problem().contains("has not heard"));

            assertThat(member.log().otherDiskCapacities()).isEqualTo(sizes);
        }
    }

    @Test
    void aLeaderThatLosesItsQuorumReportsOnlyThisOutage(@TempDir Path folder) throws Exception {
        try (ConnectedLogs logs = new ConnectedLogs(folder, 3)) {
            logs.openAll();
            append(logs.members().get(0), "a");
            eventually(() ->
                    logs.members().stream().allMatch(each -> each.applied().contains("a")));
            // It leads later. An earlier outage as a follower leaves a reason of its own.
            Member leader = logs.members().stream()
                    .filter(member -> !member.self().equals(member.log().view().leader()))
                    .findFirst()
                    .orElseThrow();
            logs.disconnect(leader);
            CompletableFuture<Void> delayed = leader.append("b");
            logs.reconnect();
            eventually(delayed::isDone);
            append(leader, "c");
            eventually(() ->
                    logs.members().stream().allMatch(each -> each.applied().contains("c")));
            leader.log().transferLead(leader.self()).get(60, TimeUnit.SECONDS);
            long electedNs = System.nanoTime();
            eventually(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - electedNs) > LogHealth.SILENCE_MS);

            long lostNs = System.nanoTime();
            logs.disconnect(leader);
            eventually(() -> leader.log().view().leader().isEmpty());

            assertThatThrownBy(() -> leader.append("d").join()).hasMessageContaining("no quorum");
            long reportedSeconds = Long.parseLong(leader.log().view().problem().replaceAll("\\D", ""));
            assertThat(reportedSeconds).isLessThan(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - lostNs) + 4);
        }
    }

    @Test
    void aMemberThatHangsSaysSoAndIsNotCurrent(@TempDir Path folder) throws Exception {
        try (ConnectedLogs logs = new ConnectedLogs(folder, 3)) {
            logs.openAll();
            append(logs.members().get(0), "a");
            List<Member> followers = logs.members().stream()
                    .filter(member -> !member.self().equals(member.log().view().leader()))
                    .toList();
            Member hanging = followers.get(0);

            // Applying a command needs this monitor.
            synchronized (hanging.commands()) {
                append(followers.get(1), "b");
                assertThatThrownBy(hanging.log().confirmCurrent()::join).hasCauseInstanceOf(IOException.class);
                eventually(() -> hanging.log()
                        .problems()
                        .anyMatch(each -> each.kind() == Problem.Kind.LOG_NOT_APPLIED
                                && each.reason().contains("has waited")));
            }

            eventually(() -> hanging.log().problems().findAny().isEmpty());
            eventually(() -> hanging.log()
                    .confirmCurrent()
                    .handle((current, failure) -> failure == null)
                    .join());
            assertThat(hanging.applied()).contains("b");
        }
    }

    @Test
    void anEntryThatCannotBeReadIsNamed(@TempDir Path folder) throws Exception {
        CommandLog.Applier ofOlderServer = new CommandLog.Applier() {
            @Override
            public CompletableFuture<?> apply(long index, byte[] command) throws IOException {
                throw new IOException("entry " + index + " has an unknown command");
            }

            @Override
            public void check(byte[] command) {}

            @Override
            public void checkWritten(byte[] command) {}

            @Override
            public int version(byte[] command) {
                return 1;
            }

            @Override
            public long digest() {
                return 0;
            }

            @Override
            public CommandLog.Snapshot snapshot() {
                return file -> {};
            }

            @Override
            public void load(Path file) {}
        };
        try (RatisLog log = RatisLog.open(folder.resolve("log"), ofOlderServer)) {
            assertThat(log.view().trouble()).isEmpty();
            assertThatThrownBy(() -> log.append(new byte[] {1}).join()).hasMessageContaining("unknown command");
            assertThat(log.view().trouble()).endsWith("has an unknown command");
        }
    }
}
