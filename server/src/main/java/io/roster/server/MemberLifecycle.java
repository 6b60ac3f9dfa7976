// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.cluster.Cluster;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.replication.Membership;
import io.roster.server.cluster.rpc.LogLag;
import io.roster.server.cluster.rpc.LogMembers;
import io.roster.server.cluster.rpc.MemberAgreement;
import io.roster.server.cluster.rpc.OperatorQuestions;
import io.roster.server.cluster.rpc.SharedFailures;
import io.roster.server.cluster.rpc.SharedLog;
import io.roster.server.loop.Threads;
import io.roster.server.node.RegistryNode;
import io.roster.server.protocol.Protocol;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableStore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a member through its phases, as {@link ServerGroup} describes them: it joins, serves and leaves. Joining and leaving
 * block the thread that starts or stops the server. In between, one loop runs the periodic checks.
 */
final class MemberLifecycle {

    private static final Logger log = LoggerFactory.getLogger(MemberLifecycle.class);

    /** A server that cannot copy the registrations of the other members within this time starts without them. */
    private static final long JOIN_TIMEOUT_MS = 60_000;

    /** The others reject a new server until their files have it. Kubernetes needs up to 90 s to update a mounted file. */
    private static final long FILE_JOIN_TIMEOUT_MS = 300_000;

    /** How long the startup waits for a quorum, so that the first reads of a healthy member are not marked as stale. */
    private static final long FIRST_READ_TIMEOUT_MS = 1_000;

    private static final long BALANCE_MS = 1_000;
    private static final long REMOVED_CHECK_MS = 200;
    private static final long LEFT_CHECK_MS = 20;

    private final ServerBase base;
    private final Cluster cluster;
    private final Membership membership;
    private final MemberAgreement agreement;
    private final LogMembers logMembers;
    private final SharedLog sharedLog;
    private final boolean hasMembersFile;
    private final SharedFailures failures;
    private final Dismissal dismissal;
    private final LogLag lag;
    private volatile boolean isLeaving;

    /** Whether this server has the persistent instances, and knows which of them fail their checks. */
    private volatile boolean hasFailures;

    MemberLifecycle(
            ServerBase base,
            Cluster cluster,
            Membership membership,
            MemberAgreement agreement,
            LogMembers logMembers,
            SharedLog sharedLog,
            OperatorQuestions questions,
            boolean hasMembersFile) {
        this.base = base;
        this.cluster = cluster;
        this.membership = membership;
        this.agreement = agreement;
        this.logMembers = logMembers;
        this.sharedLog = sharedLog;
        this.hasMembersFile = hasMembersFile;
        RegistryNode node = base.node();
        this.failures = new SharedFailures(questions, node.registry(), node.activeChecks(), () -> hasFailures);
        this.dismissal = new Dismissal(cluster, membership, base.durable());
        this.lag = new LogLag(
                logMembers,
                sharedLog.readIndex()::mayBeStale,
                () -> base.logView().applied(),
                node.clients());
    }

    void join() throws IOException {
        DurableStore durable = base.durable();
        // A server that was removed and returns has an old Raft log, and no leader until the others accept it.
        boolean mayHaveOldLog = hasMembersFile
                && durable != null
                && durable.log().exists()
                && durable.log().mayLag();
        awaitCopies();
        if (cluster.isRemoved()) {
            log.warn("{}", cluster.problem());
            while (cluster.isRemoved()) {
                Threads.sleep(REMOVED_CHECK_MS, "waiting to be added to the cluster");
            }
            awaitCopies();
        }
        membership.beginClock().join();
        boolean hasData = hasData();
        failures.fetch().join();
        hasFailures = hasData;
        if (mayHaveOldLog && !sharedLog.awaitCommitted(JOIN_TIMEOUT_MS)) {
            log.warn("the durable data may be stale: this server is still behind the Raft leader");
        }
        if (base.config().cluster().isAcknowledgedByAll() && !sharedLog.awaitAcknowledgedChanges()) {
            log.warn("this server may return older configurations for a moment: other members do not respond");
        }
        try {
            Threads.await(sharedLog.readIndex().whenCurrent(), FIRST_READ_TIMEOUT_MS, "asking for a quorum");
        } catch (IOException unconfirmed) {
            log.debug("the first reads may be stale: {}", unconfirmed.getMessage());
        }
    }

    void serve(List<Protocol> protocols) {
        base.every(BALANCE_MS, () -> {
            if (!hasFailures && hasData()) {
                var unused =
                        failures.fetchLate(base.node().activeChecks().isOn()).thenRun(() -> hasFailures = true);
            } else if (!isLeaving) {
                dismissal.onSecond();
            }
            lag.onSecond();
            if (dismissal.isActive()) {
                protocols.forEach(Protocol::dismiss);
            } else {
                balanceClients(protocols);
            }
        });
        membership.phase(MemberInfo.Phase.SERVING);
    }

    void leave(List<Protocol> protocols) {
        isLeaving = true;
        logMembers.onStopping();
        membership.phase(MemberInfo.Phase.LEAVING);
        try {
            if (cluster.all().stream()
                    .anyMatch(member -> member.state() != MemberView.State.SELF && member.isUsable())) {
                sendAway(protocols);
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitCopies() {
        long timeoutMs = hasMembersFile ? FILE_JOIN_TIMEOUT_MS : JOIN_TIMEOUT_MS;
        try {
            Threads.await(
                    agreement.whenConnecting().thenCompose(known -> membership.copiedFromAll()), timeoutMs, "copying");
        } catch (IOException incomplete) {
            log.warn(
                    "the instance lists may be incomplete: other members did not send all their registrations"
                            + " within {} ms",
                    timeoutMs);
        }
    }

    private boolean hasData() {
        DurableStore durable = base.durable();
        return durable != null && durable.log().isOpen() && !durable.log().isUnused();
    }

    /** Sends the clients the addresses of new servers, and asks some clients to leave if other servers have fewer. */
    private void balanceClients(List<Protocol> protocols) {
        int leaving = membership.view().leavingClients();
        protocols.forEach(each -> each.balance(leaving));
    }

    private void sendAway(List<Protocol> protocols) throws InterruptedException {
        long graceMs = base.config().millis(Setting.LEAVE_GRACE);
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(graceMs);
        // The clients that are asked last need the rest of the time to move.
        long withinMs = Math.min(graceMs * 2 / 3, base.streams().count());
        for (Protocol protocol : protocols) {
            protocol.sendAway(withinMs);
        }
        while (protocols.stream().anyMatch(Protocol::awaitsLeavingClients) && System.nanoTime() - endNs < 0) {
            TimeUnit.MILLISECONDS.sleep(LEFT_CHECK_MS);
        }
    }
}
