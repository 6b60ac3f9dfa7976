// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * How a copy of the log begins to count for the majority. The leader writes two entries for this: the first one has the former and
 * the next group, the second one only the next group. Ratis 3.3.0 goes wrong here in two ways:
 *
 * <ul>
 *   <li>A server that was started as a listener changes its role when it receives the second entry. It then waits for its election
 *       timer while it holds the lock that the timer may be waiting for ({@code ServerState.updateConfiguration}). So it must not
 *       receive that entry before it was started again: then it is no listener any more.
 *   <li>The leader never stops marking a listener that has joined under it as initializing ({@code
 *       LeaderStateImpl.checkStaging} only looks at voters). Such a server never votes, and the others cannot elect a leader if they
 *       need it.
 * </ul>
 *
 * <p>Thread: any.
 */
record Promotion(RaftServer.Division division, RaftPeerId self) {

    private boolean isVoter() {
        return division.getRaftConf().getPeer(self, RaftPeerRole.FOLLOWER) != null;
    }

    /** Whether this copy counts for the majority, but was started as a listener. The log must be opened again then. */
    boolean needsRestart() {
        return division.getInfo().isListener() && isVoter();
    }

    /**
     * The part of a request that Ratis may receive now. The leader sends the rest again.
     *
     * @throws IOException if it may receive nothing before the log is opened again
     */
    AppendEntriesRequestProto receivable(AppendEntriesRequestProto request) throws IOException {
        if (needsRestart()) {
            throw new IOException("reopening the Raft log, because this member is now a voter");
        }
        List<LogEntryProto> entries = request.getEntriesList();
        int promotion = IntStream.range(0, entries.size())
                .filter(i -> makesVoter(entries.get(i)))
                .findFirst()
                .orElse(-1);
        if (promotion >= 0 && division.getInfo().isListener()) {
            return request.toBuilder()
                    .clearEntries()
                    .addAllEntries(entries.subList(0, promotion + 1))
                    .build();
        }
        return request.getInitializing() && (promotion >= 0 || isVoter())
                ? request.toBuilder().setInitializing(false).build()
                : request;
    }

    private boolean makesVoter(LogEntryProto entry) {
        return entry.hasConfigurationEntry()
                && entry.getConfigurationEntry().getPeersList().stream()
                        .anyMatch(peer -> RaftPeerId.valueOf(peer.getId()).equals(self));
    }
}
