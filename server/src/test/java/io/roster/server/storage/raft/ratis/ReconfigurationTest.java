// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.storage.raft.ratis.ConnectedLogs.append;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader changes the voters only if it keeps its quorum. */
@Tag("storage")
class ReconfigurationTest {

    /** Of a follower that asks to join every 3 s: the leader has looked at its members many times in between. */
    private static final int JOINS = 2;

    @TempDir
    private Path folder;

    @Test
    void aVoterThatTheQuorumNeedsStaysUntilAnotherOneIsBack() throws Exception {
        try (ConnectedLogs logs = new ConnectedLogs(folder, 3)) {
            logs.openAll();
            Member leader = lead(logs.members().get(0));
            Member needed = logs.members().get(1);
            Member dead = logs.members().get(2);
            logs.disconnect(dead);

            logs.retire(needed);
            awaitJoins(logs, needed);

            assertThat(leader.log().view().voters()).hasSize(3);
            leader.append("with the quorum").get(60, TimeUnit.SECONDS);
            logs.reconnect();
            eventually(() -> leader.log().view().voters().equals(List.of(leader.self(), dead.self())));
        }
    }

    @Test
    void aListenerThatIsDownGetsNoVote() throws Exception {
        try (ConnectedLogs logs = new ConnectedLogs(folder, 4)) {
            logs.openAll();
            Member leader = lead(logs.members().get(0));
            List<String> voters = leader.log().view().voters();
            List<Member> others = logs.members().subList(1, 4);
            others.stream().filter(each -> !voters.contains(each.self())).forEach(logs::disconnect);
            List<Member> followers =
                    others.stream().filter(each -> voters.contains(each.self())).toList();

            logs.retire(followers.get(0));
            eventually(() -> leader.log().view().servers().size() == 3);
            awaitJoins(logs, followers.get(1));

            assertThat(leader.log().view().voters()).hasSize(2);
            logs.reconnect();
            eventually(() -> leader.log().view().voters().size() == 3);
        }
    }

    /** Ratis alone lets a server vote that is up to 1,000 entries behind. */
    @Test
    void aNewServerVotesOnlyWhenItHasAllEntries() throws Exception {
        try (ConnectedLogs logs = new ConnectedLogs(folder, 3)) {
            Member added = logs.members().get(2);
            logs.retire(added);
            ConnectedLogs.open(logs.members().subList(0, 2));
            Member leader = lead(logs.members().get(0));
            long lastDelivered = leader.log().view().committed();
            append(leader, "late");
            AtomicInteger shortened = new AtomicInteger();
            logs.use((from, to, call, deliver) -> {
                if (to != added || !call.hasAppend()) {
                    return deliver.apply(call);
                }
                shortened.incrementAndGet();
                return CompletableFuture.supplyAsync(
                                () -> until(lastDelivered, call),
                                CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS))
                        .thenCompose(deliver);
            });

            logs.addAgain(added);
            CompletableFuture<Void> opened = CompletableFuture.runAsync(
                    () -> ConnectedLogs.open(List.of(added)), task -> new Thread(task, "opening").start());
            eventually(() -> shortened.get() > 60);

            List<String> votersWhileBehind = leader.log().view().voters();
            logs.reconnect();
            opened.get(60, TimeUnit.SECONDS);
            assertThat(votersWhileBehind).doesNotContain(added.self());
            eventually(() -> leader.log().view().voters().contains(added.self()));
        }
    }

    /** The same call without the entries after an index. */
    private static LogCall until(long index, LogCall call) {
        try {
            var request = AppendEntriesRequestProto.parseFrom(call.getAppend().toByteArray());
            var shorter = request.toBuilder()
                    .clearEntries()
                    .addAllEntries(request.getEntriesList().stream()
                            .filter(entry -> entry.getIndex() <= index)
                            .toList());
            return call.toBuilder()
                    .setAppend(ByteString.copyFrom(shorter.build().toByteArray()))
                    .build();
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private static Member lead(Member member) throws Exception {
        append(member, "first");
        member.log().transferLead(member.self()).get(60, TimeUnit.SECONDS);
        append(member, "second");
        return member;
    }

    private static void awaitJoins(ConnectedLogs logs, Member follower) throws Exception {
        AtomicInteger joins = new AtomicInteger();
        logs.use((from, to, call, deliver) -> {
            joins.addAndGet(from == follower && to == logs.members().get(0) && call.hasJoin() ? 1 : 0);
            return deliver.apply(call);
        });
        eventually(() -> joins.get() >= JOINS);
    }
}
