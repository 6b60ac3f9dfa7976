// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/**
 * The servers that have a copy of the log. Only some of them count for the majority, because a change must reach more than half of
 * those: the others, the listeners, only receive the log. Immutable.
 */
record LogReplicas(List<RaftPeer> voters, List<RaftPeer> listeners) {

    /** With so many servers or more, there are as many voters, so that two may fail. Otherwise one may. */
    private static final int MOST_VOTERS = 5;

    private static final int USUAL_VOTERS = 3;

    static LogReplicas of(RaftConfiguration present) {
        return new LogReplicas(
                List.copyOf(present.getAllPeers(RaftPeerRole.FOLLOWER)),
                List.copyOf(present.getAllPeers(RaftPeerRole.LISTENER)));
    }

    int size() {
        return voters.size() + listeners.size();
    }

    /** Whether a server is among the first ones of a cluster, which are the voters of a new log. */
    static boolean isPreferred(String member, Collection<String> others) {
        long before =
                others.stream().filter(other -> other.compareTo(member) < 0).count();
        return before < wantedVoters(others.size() + 1);
    }

    /**
     * The same with another server.
     *
     * @param isVoter whether it counts for the majority if there are too few voters
     * @param members how many servers the cluster has
     */
    LogReplicas with(RaftPeer added, boolean isVoter, int members) {
        return isVoter && voters.size() < wantedVoters(members)
                ? new LogReplicas(and(voters, added), listeners)
                : new LogReplicas(voters, and(listeners, added));
    }

    private static List<RaftPeer> and(List<RaftPeer> servers, RaftPeer added) {
        return Stream.concat(servers.stream(), Stream.of(added)).toList();
    }

    /** Those that fulfil a condition. */
    LogReplicas only(Predicate<RaftPeer> condition) {
        return new LogReplicas(
                voters.stream().filter(condition).toList(),
                listeners.stream().filter(condition).toList());
    }

    static int wantedVoters(int members) {
        return members >= MOST_VOTERS ? MOST_VOTERS : Math.min(members, USUAL_VOTERS);
    }

    /**
     * Whether so many servers count that a change is on the disks of a majority.
     *
     * @param members how many servers the cluster has
     */
    boolean hasMajority(int members) {
        return voters.size() > wantedVoters(members) / 2;
    }

    /** The same with a listener as a voter, if there are too few. One at a time: a change must not replace a majority. */
    LogReplicas withVoter(RaftPeer listener, int members) {
        return voters.size() >= wantedVoters(members)
                ? this
                : only(peer -> !peer.equals(listener)).with(listener, true, members);
    }

    /** The voters and the listeners. */
    Collection<RaftPeer> all() {
        return Stream.concat(voters.stream(), listeners.stream()).toList();
    }
}
