// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.storage.raft.ratis.ConnectedLogs.append;

import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Four servers: three count for the majority, the fourth one only has a copy. */
@Tag("storage")
@Tag("gate")
class LogVotersTest {

    private ConnectedLogs logs;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        logs = new ConnectedLogs(folder, 4);
        logs.openAll();
        eventually(() -> voters(logs.members().get(0)).size() == 3
                && logs.members().get(0).log().view().servers().size() == 4);
    }

    @AfterEach
    void stop() throws IOException {
        logs.close();
    }

    private static List<String> voters(Member member) {
        return member.log().view().voters();
    }

    private Member listener() {
        List<String> voters = voters(logs.members().get(0));
        return logs.members().stream()
                .filter(member -> !voters.contains(member.self()))
                .findAny()
                .orElseThrow();
    }

    @Test
    void theFourthServerHasACopyAndCanBeUsed() throws Exception {
        Member listener = listener();
        append(listener, "a");
        append(logs.members().get(0), "b");
        eventually(() -> listener.applied().equals(List.of("a", "b")));
    }

    /** A server that leads the log, or one that does not. */
    private Member voter(boolean isLeader) {
        return logs.members().stream()
                .filter(Member::isOpen)
                .filter(member -> voters(member).contains(member.self())
                        && isLeader == member.log().view().leader().equals(member.self()))
                .findFirst()
                .orElseThrow();
    }

    private void leave(Member leaving) throws IOException {
        leaving.closeLog();
        logs.retire(leaving);
    }

    /** Waits until a copy is a voter in place of another one. The log is opened again when a server would do so. */
    private static void awaitVote(Member listener, Member left) throws Exception {
        eventually(() -> {
            if (!listener.log().isUsable()) {
                listener.reopen();
            }
            return voters(listener).contains(listener.self())
                    && !voters(listener).contains(left.self());
        });
    }

    /** Two of the three voters are left, so they need the new one to elect a leader. */
    private void checkVote(Member listener) throws Exception {
        // The group is still changing when the first one is written, but not when the second one is.
        append(listener, "b");
        append(listener, "c");
        logs.disconnect(voter(true));
        append(listener, "d");
        eventually(() -> listener.applied().equals(List.of("a", "b", "c", "d")));
    }

    @Test
    void itCountsForTheMajorityWhenAnotherServerHasLeft() throws Exception {
        Member listener = listener();
        append(listener, "a");
        Member leaving = voter(true);
        leave(leaving);
        awaitVote(listener, leaving);
        checkVote(listener);
    }

    /** The leader that has given it a copy also makes it a voter. */
    @Test
    void itCountsForTheMajorityWhenAServerHasLeftThatDidNotLead() throws Exception {
        Member listener = listener();
        append(listener, "a");
        Member leaving = voter(false);
        leave(leaving);
        awaitVote(listener, leaving);
        checkVote(listener);
    }

    /** It was started as a server that does not vote, and receives the whole change at once. */
    @Test
    void itCountsForTheMajorityIfItWasRestartedAndMissedTheChange() throws Exception {
        Member listener = listener();
        append(listener, "a");
        listener.reopen();
        Member leaving = voter(true);
        logs.use((from, to, call, deliver) -> to == listener && makesVoter(call, listener)
                ? CompletableFuture.failedFuture(new IOException("lost"))
                : deliver.apply(call));
        leave(leaving);
        eventually(() -> logs.members().stream()
                .filter(member -> member != listener && member.isOpen())
                .allMatch(member -> voters(member).contains(listener.self())
                        && !voters(member).contains(leaving.self())));
        logs.reconnect();
        awaitVote(listener, leaving);
        checkVote(listener);
    }

    private static boolean makesVoter(LogCall call, Member member) {
        try {
            return AppendEntriesRequestProto.parseFrom(call.getAppend().toByteArray()).getEntriesList().stream()
                    .flatMap(entry -> entry.getConfigurationEntry().getPeersList().stream())
                    .anyMatch(peer -> peer.getAddress().equals(member.self()));
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }
}
