// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The servers that keep the same durable log. Thread: any. */
public interface LogPeers {

    /** A server that is not part of a cluster. */
    LogPeers NONE = new LogPeers() {

        @Override
        public String self() {
            return "localhost:0";
        }

        @Override
        public List<String> others() {
            return List.of();
        }

        @Override
        public int size() {
            return 1;
        }

        @Override
        public boolean canGrow() {
            return false;
        }

        @Override
        public CompletableFuture<LogAnswer> call(String member, LogCall call, long timeoutMs) {
            throw new IllegalArgumentException("there is no member " + member);
        }

        @Override
        public void answerWith(@Nullable Handler handler) {}
    };

    /** Answers the calls of other members. */
    @FunctionalInterface
    interface Handler {

        /** The answer; fails if there is none. Must not block. */
        CompletableFuture<LogAnswer> answer(LogCall call);

        /** The port of a member has refused a connection, so its process has probably ended. Must not block. */
        default void onRefused(String member) {}
    }

    /** The name of this server. */
    String self();

    /** The names of all other members. */
    List<String> others();

    /** How many servers belong to the cluster: more than are known while the addresses of some are missing. */
    int size();

    /** Whether the leader lets a server keep its copy of the log. */
    default boolean keepsCopy(String server) {
        return server.equals(self()) || others().contains(server);
    }

    /** Whether the log holds the members. A majority of them has joined it then, and added ones need not have. */
    default boolean areInLog() {
        return false;
    }

    /** This server's log has this id from now on; empty if it has none yet. */
    default void onLogId(String id) {}

    /** Whether most members have not been able to connect to this server for some seconds. */
    default boolean isUnreachable() {
        return false;
    }

    /** Whether this server is stopping, so that it should not wait for the others. */
    default boolean isStopping() {
        return false;
    }

    /** Whether other servers can join, now or later. */
    default boolean canGrow() {
        return true;
    }

    /** Calls another server, which may be a former member. Fails if it cannot be reached or does not answer in time. */
    CompletableFuture<LogAnswer> call(String member, LogCall call, long timeoutMs);

    /** Answers calls from now on; null if the log is closed. A call that comes while it is closed asks to open it. */
    void answerWith(@Nullable Handler handler);
}
