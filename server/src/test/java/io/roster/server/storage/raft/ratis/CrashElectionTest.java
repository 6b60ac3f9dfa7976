// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An election without a pre-vote was forced. A busy machine may cause ordinary ones, which are not counted. */
@Tag("storage")
class CrashElectionTest {

    private static final List<String> FIVE = List.of("a", "b", "c", "d", "e");

    private final AtomicInteger forcedVotes = new AtomicInteger();
    private final AtomicInteger statusCalls = new AtomicInteger();

    private final Set<String> preVotes = ConcurrentHashMap.newKeySet();
    private volatile boolean dropsPreVotes;

    @TempDir
    private Path folder;

    @Test
    void theCandidateHasTheNewestLogAmongAMajorityOfVoters() {
        assertThat(CrashElection.candidate(Map.of("a", 7L, "b", 9L, "c", -1L), FIVE))
                .isEqualTo("b");
        assertThat(CrashElection.candidate(Map.of("a", 9L, "b", 9L, "c", 9L), FIVE))
                .isEqualTo("c");
        assertThat(CrashElection.candidate(Map.of("a", 9L, "b", 9L, "learner", 9L), FIVE))
                .isNull();
        assertThat(CrashElection.candidate(Map.of("a", 9L), List.of("a", "b"))).isNull();
    }

    @Test
    void followersThatFindTheLeadersPortClosedElectAnotherOne() throws Exception {
        try (ConnectedLogs logs = start()) {
            Member leader = logs.leader();
            List<Member> followers = followers(logs, leader);

            dropsPreVotes = true;
            logs.disconnect(leader);
            // The links connect again and again, too.
            eventually(() -> {
                followers.forEach(each -> each.isRefusedBy(leader));
                return forcedVotes.get() > 0;
            });

            dropsPreVotes = false;
            ConnectedLogs.append(followers.get(0), "after");
            eventually(() -> followers.stream().allMatch(each -> each.applied().contains("after")));
        }
    }

    @Test
    void oneLinkThatRejectsConnectionsCausesNoElection() throws Exception {
        try (ConnectedLogs logs = start()) {
            Member leader = logs.leader();

            for (Member follower : followers(logs, leader)) {
                // Heartbeats come between the turns, so the first refusal no longer counts at the second.
                int before = statusCalls.get();
                eventually(() -> {
                    follower.isRefusedBy(leader);
                    return statusCalls.get() > before + 100;
                });
                String command = "after " + follower.self();
                ConnectedLogs.append(leader, command);
                eventually(() -> follower.applied().contains(command));
            }

            assertThat(forcedVotes).hasValue(0);
        }
    }

    private ConnectedLogs start() throws InterruptedException {
        ConnectedLogs logs = new ConnectedLogs(folder, 3);
        logs.openAll();
        ConnectedLogs.append(logs.members().get(0), "before");
        eventually(() -> logs.members().stream()
                .allMatch(each -> each.applied().contains("before")
                        && each.log().view().voters().size() == 3));
        logs.use((from, to, call, deliver) -> {
            if (call.hasVote()) {
                RequestVoteRequestProto vote = parse(call.getVote().toByteArray());
                if (vote.getPreVote() && dropsPreVotes) {
                    return CompletableFuture.failedFuture(new IOException("dropped"));
                } else if (vote.getPreVote()) {
                    preVotes.add(from.self() + " for " + (vote.getCandidateTerm() + 1));
                } else if (!preVotes.contains(from.self() + " for " + vote.getCandidateTerm())) {
                    forcedVotes.incrementAndGet();
                }
            } else if (call.hasStatus()) {
                statusCalls.incrementAndGet();
            }
            return deliver.apply(call);
        });
        return logs;
    }

    private static RequestVoteRequestProto parse(byte[] request) {
        try {
            return RequestVoteRequestProto.parseFrom(request);
        } catch (InvalidProtocolBufferException malformed) {
            throw new AssertionError(malformed);
        }
    }

    private static List<Member> followers(ConnectedLogs logs, Member leader) {
        return logs.members().stream().filter(each -> !each.equals(leader)).toList();
    }
}
