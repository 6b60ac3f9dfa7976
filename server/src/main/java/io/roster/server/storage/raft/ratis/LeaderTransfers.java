// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.storage.raft.LogStatuses;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The transfers of leadership that operators request. Thread: any. */
record LeaderTransfers(LogPeers peers, LogGroup group) {

    /** An election or another transfer is over by then. */
    private static final long PATIENCE_MS = 2_000;

    private static final long PAUSE_MS = 200;

    /** Has the present leader hand over to a member. Fails with an IOException that says why it has not. */
    CompletableFuture<Void> request(String next) {
        boolean isMember = next.equals(peers.self()) || peers.others().contains(next);
        return attempt(next, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(isMember ? PATIENCE_MS : 0));
    }

    private CompletableFuture<Void> attempt(String next, long deadlineNs) {
        return askLeader(next).thenCompose(problem -> {
            if (problem.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            if (System.nanoTime() - deadlineNs >= 0) {
                return CompletableFuture.failedFuture(new IOException(problem));
            }
            Executor later = CompletableFuture.delayedExecutor(PAUSE_MS, TimeUnit.MILLISECONDS, Runnable::run);
            return CompletableFuture.completedFuture(next).thenComposeAsync(same -> attempt(same, deadlineNs), later);
        });
    }

    private CompletableFuture<String> askLeader(String next) {
        String leader = group.leader();
        if (leader == null) {
            return CompletableFuture.completedFuture("there is no Raft leader at the moment");
        }
        if (leader.equals(peers.self())) {
            return handOverTo(next);
        }
        return peers.call(leader, LogCall.newBuilder().setLead(next).build(), 2 * RatisLog.TRANSFER_TIMEOUT_MS)
                .thenApply(LogAnswer::getLead);
    }

    /**
     * Runs on the leader. Ratis rejects all writes until a transfer has ended, so none begins unless the member responds.
     *
     * @return see {@link LogGroup#transferLead}
     */
    CompletableFuture<String> handOverTo(String next) {
        if (!peers.others().contains(next)) {
            return group.transferLead(next, RatisLog.TRANSFER_TIMEOUT_MS);
        }
        return LogStatuses.ask(peers, List.of(next), answers -> true)
                .thenCompose(answers -> answers.isEmpty()
                        ? CompletableFuture.completedFuture(
                                "the leader cannot reach " + next + ", and stays the leader")
                        : group.transferLead(next, RatisLog.TRANSFER_TIMEOUT_MS));
    }
}
