// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import io.roster.server.config.ReadIndex;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The servers of the cluster, and what operators can change about them. Thread: any; does not block. */
public interface Members {

    /** A server without a cluster. */
    Members NONE = new Members() {};

    /** What happens to a member. */
    enum Change {
        ADD,
        REMOVE
    }

    /** The time of day in milliseconds since 1970: that of the other servers, if the clock of this one is far from theirs. */
    default long wallClockMs() {
        return System.currentTimeMillis();
    }

    default OtherSubscribers subscribers() {
        return OtherSubscribers.NONE;
    }

    /** Whether this server's durable data is current. */
    default ReadIndex readIndex() {
        return ReadIndex.ALWAYS_CURRENT;
    }

    /** Whether the cluster is new, and a member that this server reaches is not a voter of the Raft log yet. */
    default boolean isForming() {
        return false;
    }

    default OtherServers others() {
        return OtherServers.NONE;
    }

    /**
     * Completes when this server lists everything that the connected servers list now, or after half a second. A client that comes
     * from another server waits for it, so that its lists do not become older.
     *
     * @return whether this server knows everything that all others list
     */
    default CompletableFuture<Boolean> catchUp() {
        return CompletableFuture.completedFuture(true);
    }

    /** The same wait as {@link #catchUp}, but returns false only if a connected server has not responded in time. */
    default CompletableFuture<Boolean> catchUpWithConnected() {
        return CompletableFuture.completedFuture(true);
    }

    /**
     * Why this server does not know what the whole cluster knows, or what it cannot do therefore; empty if there is no problem, or no
     * cluster.
     */
    default String problem() {
        return "";
    }

    /** All servers, this one first, as they were up to half a second ago; empty without a cluster. */
    default List<MemberView> all() {
        return List.of();
    }

    /** Completes when {@link #all} shows what has become of a member whose connection has just ended or begun. */
    default CompletableFuture<Void> whenSettled() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * A server has ended and will not return: its clients' instances are removed at once, and it does not count for the majority
     * until it connects again. Fails with a RegistryException if it is connected or unknown.
     */
    default CompletableFuture<Void> forget(String member) {
        return noCluster();
    }

    /**
     * Lets a server lead the durable log. Fails with a RegistryException if it does not.
     */
    default CompletableFuture<Void> lead(String member) {
        return noCluster();
    }

    /** Adds a member or removes it. Fails with a RegistryException if the change is rejected. */
    default CompletableFuture<MemberEffect> change(String member, Change change) {
        return noCluster();
    }

    /** A dry run of {@link #change}. */
    default CompletableFuture<MemberEffect> check(String member, Change change) {
        return noCluster();
    }

    /** Whether {@link #change} can work: the members are in the Raft log or in a file. */
    default boolean areChangeable() {
        return false;
    }

    /** Whether this server was removed from its cluster. */
    default boolean isRemoved() {
        return false;
    }

    /** Whether a majority may be running that cannot reach this server. */
    default boolean isIsolated() {
        return false;
    }

    /** What is wrong between this server and the other members. */
    default Stream<Problem> problems() {
        return Stream.empty();
    }

    private static <T> CompletableFuture<T> noCluster() {
        return CompletableFuture.failedFuture(RegistryException.precondition(ErrorText.STANDALONE.of()));
    }
}
