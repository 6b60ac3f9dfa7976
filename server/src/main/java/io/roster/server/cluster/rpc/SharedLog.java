// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.replication.Membership;
import io.roster.server.config.ReadIndex;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.storage.raft.LocalLog;
import io.roster.server.storage.raft.LogStatuses;
import io.roster.server.text.ErrorText;
import io.roster.server.text.SentenceException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects this server's Raft log with that of the other members. Thread: any. */
public final class SharedLog implements AutoCloseable {

    private static final long SEARCH_MS = 200;

    /** Members need about a second to connect to each other. */
    private static final long KNOWN_TIMEOUT_MS = 10_000;

    private static final long KNOWN_CHECK_MS = 20;
    private static final String JOINING = "joining the cluster";

    private final Membership membership;
    private final LogMembers logMembers;
    private final LogProgress progress;
    private final EventLoop loop;

    /** Both are null if this server keeps no durable data. */
    private final @Nullable DurableStore durable;

    private final @Nullable ClusterReadIndex readIndex;
    private volatile boolean isClosed;

    /** Once false, it stays so: a member that joins later must not take the others out of a load balancer. */
    private volatile boolean isForming;

    public SharedLog(
            Membership membership,
            LogMembers logMembers,
            LogProgress progress,
            @Nullable DurableStore durable,
            EventLoop loop) {
        this.membership = membership;
        this.logMembers = logMembers;
        this.progress = progress;
        this.durable = durable;
        this.loop = loop;
        this.readIndex = durable == null
                ? null
                : new ClusterReadIndex(
                        loop, () -> confirmCurrent(durable), () -> durable.log().state() == LocalLog.State.OPENING);
    }

    /** Starts to confirm that this member is current. Called before the cluster port opens. */
    public void start() {
        if (durable == null || readIndex == null) {
            return;
        }
        isForming = !durable.log().exists();
        durable.log().explainWith(() -> whyNotWritable(durable));
        readIndex.start();
    }

    public ReadIndex readIndex() {
        return Objects.<ReadIndex>requireNonNullElse(readIndex, ReadIndex.ALWAYS_CURRENT);
    }

    /** See {@link io.roster.server.cluster.member.Members#isForming}. */
    public boolean isForming() {
        return isForming && logMembers.size() > 1;
    }

    private void updateForming(DurableStore store) {
        if (isForming) {
            List<String> voters = store.view().voters();
            if (voters.contains(logMembers.self())
                    && voters.containsAll(membership.view().connected())) {
                isForming = false;
            }
        }
    }

    /** A member without a log is current if a quorum has none either: then no change was ever acknowledged. */
    private CompletableFuture<Void> confirmCurrent(DurableStore store) {
        if (store.log().isOpen()
                || store.log().exists()
                || store.log().isCopying()
                || membership.view().isLogElsewhere()) {
            return store.confirmCurrent();
        }
        return LogStatuses.ask(logMembers, logMembers.others(), this::isQuorum).thenCompose(others -> {
            if (!isQuorum(others)) {
                return CompletableFuture.failedFuture(new SentenceException(ErrorText.NO_QUORUM.of()));
            }
            return others.values().stream().anyMatch(LogStatus::getHasLog)
                    ? store.confirmCurrent()
                    : CompletableFuture.completedFuture(null);
        });
    }

    private boolean isQuorum(Map<String, LogStatus> others) {
        return others.size() + 1 > logMembers.size() / 2;
    }

    /** Why this member may lack acknowledged changes; empty if it is current. */
    public String whyStale() {
        return readIndex == null ? "" : readIndex.whyStale();
    }

    private String whyNotWritable(DurableStore store) {
        String stale = whyStale();
        List<String> missing = membership.view().disconnected();
        if (!stale.isEmpty() || store.log().isOpen() || missing.isEmpty()) {
            return stale;
        }
        return "creating the Raft log needs all members of the cluster, but these are not connected: "
                + String.join(", ", missing);
    }

    /**
     * Asks the others about their logs whenever this server has no open one. A member may get its log at any time, for
     * example from a backup. Completes after their first answers.
     */
    public CompletableFuture<Void> find(DurableStore store) {
        CompletableFuture<Void> asked = store.log().isOpen()
                ? CompletableFuture.completedFuture(null)
                : logMembers.statuses().thenAccept(others -> {
                    store.log().onOthers(others, logMembers.size());
                    if (isFirstMeeting(store, others)) {
                        store.log().openForOthers();
                    }
                });
        return asked.whenComplete((done, failure) -> {
            if (!isClosed) {
                loop.after(SEARCH_MS, () -> {
                    updateForming(store);
                    var unused = find(store);
                });
            }
        });
    }

    /** A member that has lost its data may await a restore. */
    private boolean isFirstMeeting(DurableStore store, Map<String, LogStatus> others) {
        long serving = membership.view().members().stream()
                .filter(each -> each.info().phase() == MemberInfo.Phase.SERVING)
                .count();
        return !others.isEmpty()
                && others.size() + 1 >= logMembers.size()
                && !store.log().hasLostData()
                && !store.log().hasFailed()
                && serving > others.size()
                && others.values().stream().noneMatch(LogStatus::getHadData);
    }

    /**
     * Waits until this server has all acknowledged changes of durable data, and until the other members wait for this server
     * before they acknowledge a change. Needed if all members must have a change before it is acknowledged.
     *
     * @return false if this takes longer than {@link #KNOWN_TIMEOUT_MS}
     */
    public boolean awaitAcknowledgedChanges() throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(KNOWN_TIMEOUT_MS);
        while (!Threads.await(membership.isKnownToOthers(), JOINING)) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            Threads.sleep(KNOWN_CHECK_MS, JOINING);
        }
        return awaitCommitted(KNOWN_TIMEOUT_MS);
    }

    /**
     * Waits until this server has applied what the leader has committed by now. Does not wait for an election.
     *
     * @return false if the time has passed
     */
    public boolean awaitCommitted(long timeoutMs) throws IOException {
        return Threads.await(
                logMembers
                        .committed()
                        .thenCompose(index -> progress.whenApplied(Math.max(index, progress.committed()), timeoutMs)),
                JOINING);
    }

    /** Lets a member lead the log. */
    public CompletableFuture<Void> lead(String member) {
        if (durable == null) {
            return CompletableFuture.failedFuture(RegistryException.precondition(ErrorText.NOT_DURABLE.of()));
        }
        return durable.transferLead(member);
    }

    @Override
    public void close() {
        isClosed = true;
        if (readIndex != null) {
            readIndex.close();
        }
    }
}
