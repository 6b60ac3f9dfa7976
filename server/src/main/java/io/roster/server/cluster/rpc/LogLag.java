// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.client.ClientManager;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.storage.raft.LogStatuses;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this member cannot apply the Raft log while another one can: it is stale although there is a leader,
 * and a member with a working disk has applied more. Two members are never behind each other, so clients do not move in
 * circles.
 *
 * <p>Thread: one loop calls {@link #onSecond}. One check runs at a time, and owns the count.
 */
public final class LogLag {

    private static final Logger log = LoggerFactory.getLogger(LogLag.class);

    /** After an election or a process pause, a healthy member is stale and behind for a moment. */
    private static final int CHECKS = 3;

    private final LogPeers peers;
    private final BooleanSupplier isStale;
    private final LongSupplier applied;
    private final ClientManager clients;

    private CompletableFuture<?> check = CompletableFuture.completedFuture(null);

    /** How many checks in a row have found this member behind. */
    private int behindChecks;

    /**
     * @param applied the last entry that this member has applied
     * @param clients gets the result, as a part of its situation
     */
    public LogLag(LogPeers peers, BooleanSupplier isStale, LongSupplier applied, ClientManager clients) {
        this.peers = peers;
        this.isStale = isStale;
        this.applied = applied;
        this.clients = clients;
    }

    public void onSecond() {
        if (!check.isDone()) {
            return;
        }
        if (isStale.getAsBoolean()) {
            check = LogStatuses.ask(peers, peers.others(), this::isAnyAhead)
                    .thenAccept(others -> onChecked(isAnyAhead(others)));
        } else {
            onChecked(false);
        }
    }

    private boolean isAnyAhead(Map<String, LogStatus> others) {
        long own = applied.getAsLong();
        boolean hasLeader = others.values().stream().anyMatch(other -> other.getCommitted() > 0);
        return hasLeader
                && others.values().stream().anyMatch(other -> other.getApplied() > own && !other.getCannotLead());
    }

    private void onChecked(boolean isBehind) {
        behindChecks = isBehind ? behindChecks + 1 : 0;
        if (behindChecks == CHECKS) {
            log.warn("this server is behind the Raft log of the others: clients are asked to try another member");
        }
        clients.changeSituation(former -> former.behindLog(behindChecks >= CHECKS));
    }
}
