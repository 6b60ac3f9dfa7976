// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import com.google.common.collect.Streams;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.outcome.Problem;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.text.Shell;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.jspecify.annotations.Nullable;

/** Finds the copies of the log that are missing or wrong, from what the members say of theirs. Thread: any. */
record ReplicaProblems(LogPeers peers, LogGroup group, LogHealth health, OtherCopies copies, DivisionInfo info) {

    Stream<Problem> all() {
        return Streams.concat(isQuorumLost() ? lostQuorum() : misplaced(), differing(), voters());
    }

    /** Whether all members respond, and the voters among them that still have their copies are no quorum. */
    boolean isQuorumLost() {
        Map<String, LogStatus> others = copies.statuses();
        // A member whose log is closed has not said which copy it has.
        boolean isAllKnown = others.size() + 1 >= peers.size()
                && others.values().stream()
                        .noneMatch(each -> each.getCommitted() >= 0 || (each.getHasLog() && each.getTerm() == 0));
        if (!isAllKnown || !group.hasLog() || health.problem().isEmpty()) {
            return false;
        }
        List<RaftPeer> voters = group.present().voters();
        return voters.stream()
                        .filter(voter -> hasItsCopy(voter, others.get(voter.getAddress())))
                        .count()
                <= voters.size() / 2;
    }

    private boolean hasItsCopy(RaftPeer voter, @Nullable LogStatus status) {
        if (status == null) {
            return voter.getAddress().equals(peers.self()) && group.isMember();
        }
        return status.getHasLog() && status.getReplica().equals(voter.getId().toString());
    }

    private Stream<Problem> lostQuorum() {
        Map<String, Long> applied = new TreeMap<>(Map.of(peers.self(), info.getLastAppliedIndex()));
        copies.statuses()
                .forEach((member, status) -> applied.put(member, Math.max(status.getApplied(), status.getDigestAt())));
        String newest = Collections.max(applied.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        return Problem.Kind.QUORUM_LOST.because(
                "all members respond, but too many voters have lost their data or changed their addresses",
                "stop all servers, and run roster recover on " + newest + ", which has the newest data. Move the"
                        + " directory durable of the others aside, and start them after that one");
    }

    private Stream<Problem> misplaced() {
        String owner = group.knownAddress();
        return Problem.Kind.REPLICA.because(
                peers.others().contains(owner) ? "its data directory belongs to the member " + owner : "",
                "if that server has moved here, run roster members remove " + Shell.quoted(owner)
                        + ". If the directory is a copy"
                        + " and that server still has the original, start this one with an empty directory");
    }

    private Stream<Problem> differing() {
        String others = String.join(", ", copies.differing());
        return Problem.Kind.REPLICA.because(
                others.isEmpty() ? "" : "its durable data differs from that of " + others,
                "stop the server that differs from most others, move its directory durable aside, and start it again");
    }

    private Stream<Problem> voters() {
        if (!info.isLeaderReady() || group.isNew()) {
            return Stream.empty();
        }
        List<String> voters =
                group.present().voters().stream().map(RaftPeer::getAddress).toList();
        List<String> silent = health.silent(voters::contains);
        int wanted = LogReplicas.wantedVoters(peers.size());
        return Stream.concat(
                Problem.Kind.VOTERS.because(
                        voters.size() < wanted
                                ? "the Raft log has only " + voters.size() + " of " + wanted + " voters"
                                : ""),
                Problem.Kind.VOTERS.because(
                        silent.isEmpty() ? "" : "these do not replicate the Raft log: " + String.join(", ", silent)));
    }
}
