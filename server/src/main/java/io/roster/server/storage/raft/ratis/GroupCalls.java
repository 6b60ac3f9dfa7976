// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import com.google.protobuf.UnsafeByteOperations;
import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.storage.format.FormatVersions;
import io.roster.server.storage.raft.LogPeers;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** Answers the calls of the other servers of the group. Thread: any. */
final class GroupCalls implements LogPeers.Handler {

    private final RaftServer server;
    private final LogGroup group;
    private final Reconfiguration reconfiguration;
    private final LogMachine machine;
    private final LogIdentity identity;
    private final Promotion promotion;
    private final LogHealth health;
    private final OtherCopies copies;
    private final Writes writes;
    private final CrashElection election;
    private final LeaderTransfers transfers;
    private final Withdrawal withdrawal;
    private final DiskWatch disk;
    private final VoteGuard vote;
    private final SnapshotReceiver snapshots;
    private final Executor threads;

    /** Taken while a call of a leader is being written. */
    private final Semaphore writing = new Semaphore(1);

    /**
     * @param threads for calls that may wait for the disk
     */
    GroupCalls(
            RaftServer server,
            LogGroup group,
            Reconfiguration reconfiguration,
            LogMachine machine,
            LogIdentity identity,
            Promotion promotion,
            LogHealth health,
            OtherCopies copies,
            Writes writes,
            CrashElection election,
            LeaderTransfers transfers,
            Withdrawal withdrawal,
            DiskWatch disk,
            VoteGuard vote,
            SnapshotReceiver snapshots,
            Executor threads) {
        this.server = server;
        this.group = group;
        this.reconfiguration = reconfiguration;
        this.machine = machine;
        this.identity = identity;
        this.promotion = promotion;
        this.health = health;
        this.copies = copies;
        this.writes = writes;
        this.election = election;
        this.transfers = transfers;
        this.withdrawal = withdrawal;
        this.disk = disk;
        this.vote = vote;
        this.snapshots = snapshots;
        this.threads = threads;
    }

    /** Answers that this server has no log yet. */
    static CompletableFuture<LogAnswer> answerWithoutLog(LogCall call) {
        return call.hasStatus()
                ? CompletableFuture.completedFuture(LogAnswer.newBuilder()
                        .setStatus(LogStatus.newBuilder()
                                .setCommitted(-1)
                                .setLogId("")
                                .setVersion(FormatVersions.KNOWN.newest()))
                        .build())
                : CompletableFuture.failedFuture(new IOException("the Raft log is being opened"));
    }

    @Override
    public void onRefused(String member) {
        election.onRefused(member);
    }

    @Override
    public CompletableFuture<LogAnswer> answer(LogCall call) {
        try {
            if (call.hasJoin()) {
                identity.check(
                        call, group.hasCopy(RaftPeerId.valueOf(call.getJoin().getId())));
            } else if (!call.hasStatus()) {
                identity.check(call, true);
            }
        } catch (IOException otherLog) {
            return CompletableFuture.failedFuture(otherLog);
        }
        return switch (call.getBodyCase()) {
            case STATUS ->
                CompletableFuture.completedFuture(LogAnswer.newBuilder()
                        .setStatus(election.addTo(group.status(machine.digests()).toBuilder())
                                .setCommonVersion(copies.commonVersion())
                                .setDiskCapacity(machine.diskCapacity().usable())
                                .setRecentDiskCapacity(machine.diskCapacity().size())
                                .setCannotLead(!withdrawal.reason().isEmpty())
                                .setSnapshotFailed(machine.hasSnapshotFailed())
                                .setAppending(writing.availablePermits() == 0)
                                .addAllSilent(
                                        call.getStatus().getWithSilent() ? health.silent(any -> true) : List.of()))
                        .build());
            case JOIN ->
                // On this thread, gRPC would cancel the leader's own calls to the voters when this call ends.
                CompletableFuture.completedFuture(call.getJoin())
                        .thenAcceptAsync(reconfiguration::add, threads)
                        .thenApply(asked -> LogAnswer.getDefaultInstance());
            case WRITE ->
                writes.writeFor(call.getWrite())
                        .thenApply(result ->
                                LogAnswer.newBuilder().setWrite(result).build());
            case LEAD ->
                transfers
                        .handOverTo(call.getLead())
                        .thenApply(problem ->
                                LogAnswer.newBuilder().setLead(problem).build());
            case VOTE ->
                raft(() -> {
                    RequestVoteRequestProto request = RequestVoteRequestProto.parseFrom(bytes(call.getVote()));
                    checkHeader(call, request.getServerRequest());
                    vote.checkRoom();
                    return CompletableFuture.completedFuture(server.requestVote(request));
                });
            case APPEND ->
                raft(() -> {
                    AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(bytes(call.getAppend()));
                    checkHeader(call, request.getServerRequest());
                    machine.check(request.getEntriesList());
                    AppendEntriesRequestProto receivable = promotion.receivable(request);
                    return write(request.getLeaderTerm(), () -> {
                        snapshots.onAppend(request.getLeaderTerm());
                        return server.appendEntriesAsync(receivable);
                    });
                });
            case SNAPSHOT ->
                raft(() -> {
                    InstallSnapshotRequestProto request =
                            InstallSnapshotRequestProto.parseFrom(bytes(call.getSnapshot()));
                    checkHeader(call, request.getServerRequest());
                    return write(
                            request.getLeaderTerm(),
                            () -> CompletableFuture.completedFuture(snapshots.receive(request)));
                });
            case ELECT ->
                raft(() -> {
                    StartLeaderElectionRequestProto request =
                            StartLeaderElectionRequestProto.parseFrom(bytes(call.getElect()));
                    checkHeader(call, request.getServerRequest());
                    vote.checkRoom();
                    return CompletableFuture.completedFuture(server.startLeaderElection(request));
                });
            case BODY_NOT_SET -> CompletableFuture.failedFuture(new IOException("the call has no body"));
        };
    }

    /**
     * Refuses a request for another copy of the log. Ratis does not check this: a server that has lost its copy would vote
     * in the name of the lost one, and could let a server lead that lacks acknowledged commands.
     */
    private void checkHeader(LogCall call, RaftRpcRequestProto header) throws IOException {
        RaftPeerId receiver = RaftPeerId.valueOf(header.getReplyId());
        if (!receiver.equals(server.getId())) {
            throw new IOException(
                    "this server has no replica " + receiver + " of the Raft log (expected: " + server.getId() + ")");
        }
        identity.check(call, !group.hasLog() || group.hasCopy(RaftPeerId.valueOf(header.getRequestorId())));
    }

    /** A request of Ratis. */
    @FunctionalInterface
    private interface RaftCall<T extends MessageLite> {

        CompletableFuture<T> run() throws IOException;
    }

    /**
     * Runs a call of a leader, or refuses it while another one runs. A leader makes one call at a time, but the network
     * can deliver late ones together with it, and Ratis cannot write two at once.
     */
    private <T extends MessageLite> CompletableFuture<T> write(long leaderTerm, RaftCall<T> call) throws IOException {
        vote.beforeCallOfLeader(server.getDivision(RatisLog.GROUP), leaderTerm);
        health.onLeader();
        if (!writing.tryAcquire()) {
            throw new IOException("an earlier call is still being written");
        }
        CompletableFuture<T> answer;
        try {
            answer = call.run();
        } catch (IOException | RuntimeException | Error refused) {
            answer = CompletableFuture.failedFuture(refused);
        }
        return answer.whenComplete((unused, failure) -> writing.release());
    }

    private <T extends MessageLite> CompletableFuture<LogAnswer> raft(RaftCall<T> request) {
        if (disk.isHung()) {
            // The calls would pile up behind the one that waits for the disk.
            return CompletableFuture.failedFuture(new IOException(disk.problem()));
        }
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(
                        call -> {
                            try {
                                // A log of an earlier release has no copy of its vote yet.
                                vote.confirm(server.getDivision(RatisLog.GROUP));
                                CompletableFuture<T> answer = call.run();
                                // Ratis has already changed its term and vote, also if its answer comes later.
                                vote.confirm(server.getDivision(RatisLog.GROUP));
                                return answer;
                            } catch (IOException refused) {
                                return CompletableFuture.<T>failedFuture(refused);
                            }
                        },
                        threads)
                .thenApply(answer -> LogAnswer.newBuilder()
                        .setRaft(UnsafeByteOperations.unsafeWrap(answer.toByteArray()))
                        .build());
    }

    /** Ratis has its own copy of protobuf, so its messages cross as bytes. */
    private static ByteString bytes(com.google.protobuf.ByteString message) {
        return org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations.unsafeWrap(
                message.asReadOnlyByteBuffer());
    }
}
