// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import com.google.protobuf.UnsafeByteOperations;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogWrite;
import io.roster.proto.cluster.v1.LogWriteResult;
import io.roster.proto.cluster.v1.LogWriteResult.Outcome;
import io.roster.server.storage.raft.CommandLog;
import io.roster.server.storage.raft.LogPeers;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import io.roster.server.text.SentenceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Has commands written by the server that leads the group, in their order. Commands that come while others are on their way
 * form one entry of the log. An entry whose outcome is unknown is sent again and takes effect once. One entry at a time
 * is on its way: more would only be smaller, and each costs a round. Thread: any.
 */
final class Writes {

    /** Longer than the election of a new leader. */
    private static final long TIMEOUT_MS = 5_000;

    /** A leader on another server that has not answered by then is asked again. */
    private static final long CALL_TIMEOUT_MS = 2_000;

    private static final long RETRY_MS = 50;

    private static final LogWriteResult TIMED_OUT =
            result(Outcome.OUTCOME_FAILED, "the disks did not confirm it in time").toBuilder()
                    .setUncertain(true)
                    .build();

    private final DiskWatch disk;
    private final RaftServer server;

    /** The log itself: the server would hand each request to another thread and wait for that. */
    private final RaftClientAsynchronousProtocol log;

    private final LogGroup group;
    private final LogPeers peers;
    private final OtherCopies copies;
    private final CommandLog.Applier applier;

    /** Its first half stands for this server, for {@link #isFrom}. The second one is new at each opening of the log. */
    private final ClientId client;

    /** How often {@link #send} was called since it was last idle: an answer that comes at once must not recurse. */
    private final AtomicInteger senders = new AtomicInteger();

    /** Guarded by this, like all fields below. */
    private final Deque<Write> waiting = new ArrayDeque<>();

    /** The entry without an answer. */
    private @Nullable Batch underWay;

    /** The entry that must be sent again. */
    private @Nullable Batch refused;

    private long lastNumber;

    /** Whether {@link #retry} will run soon; nothing is sent until then. */
    private boolean isRetrying;

    /** Why the present writes wait. It is reset when they end, so that it never explains a later failure. */
    private Sentence reason = ErrorText.NO_QUORUM.of();

    private @Nullable IOException failure;

    /** One command. */
    private static final class Write {

        private final byte[] command;
        private final CompletableFuture<Void> result = new CompletableFuture<>();
        private final long deadline = newDeadline();

        Write(byte[] command) {
            this.command = command;
        }
    }

    /** The commands of one entry. */
    private static final class Batch {

        private final long number;
        private final List<Write> writes;
        private final byte[] entry;
        private final long deadline;

        /** Whether a server may have written it. Guarded by the {@link Writes}. */
        private boolean isUncertain;

        Batch(long number, List<Write> writes) {
            this.number = number;
            this.writes = writes;
            this.entry =
                    LogEntries.entry(writes.stream().map(write -> write.command).toList());
            // The entry travels to the leader, and from there to the others.
            this.deadline = newDeadline() + TimeUnit.MILLISECONDS.toNanos(2 * LogSettings.transferMs(entry.length));
        }
    }

    /**
     * @param applier checks what other servers want to write
     */
    Writes(
            DiskWatch disk,
            RaftServer server,
            LogGroup group,
            LogPeers peers,
            OtherCopies copies,
            CommandLog.Applier applier)
            throws IOException {
        this.disk = disk;
        this.server = server;
        this.client = ClientId.valueOf(
                new UUID(origin(server.getId()), UUID.randomUUID().getLeastSignificantBits()));
        this.log = (RaftClientAsynchronousProtocol) server.getDivision(RatisLog.GROUP);
        this.group = group;
        this.peers = peers;
        this.copies = copies;
        this.applier = applier;
    }

    /** Whether an entry came through this server. Only a hint. */
    static boolean isFrom(RaftPeerId server, LogEntryProto entry) {
        ByteBuffer client = entry.getStateMachineLogEntry().getClientId().asReadOnlyByteBuffer();
        return client.remaining() >= Long.BYTES && client.getLong() == origin(server);
    }

    private static long origin(RaftPeerId server) {
        return server.toString().hashCode();
    }

    private static long newDeadline() {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    }

    private static boolean isOver(long deadline) {
        return System.nanoTime() - deadline > 0;
    }

    /** Writes a command; see {@link CommandLog#append}. */
    CompletableFuture<Void> add(byte[] command) {
        String obstacle = copies.obstacle(applier.version(command));
        if (obstacle != null) {
            return CompletableFuture.failedFuture(new CommandLog.NotUpdatedException(obstacle));
        }
        Write write = new Write(command);
        synchronized (this) {
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            waiting.add(write);
        }
        send();
        return write.result;
    }

    /** See {@link CommandLog#tryAppend}. The answer to the entry that is under way sends the next one. */
    @Nullable
    CompletableFuture<Void> addToNext(byte[] command) {
        if (copies.obstacle(applier.version(command)) != null) {
            return null;
        }
        synchronized (this) {
            if (underWay == null) {
                return null;
            }
            Write write = new Write(command);
            waiting.add(write);
            return write.result;
        }
    }

    /** Ends all writes, because this server can write nothing any more: they may be on the disk or not. */
    void fail(IOException cause) {
        List<Write> open;
        synchronized (this) {
            failure = cause;
            open = new ArrayList<>(waiting);
            waiting.clear();
            Batch unfinished = underWay == null ? refused : underWay;
            if (unfinished != null) {
                open.addAll(unfinished.writes);
            }
            underWay = null;
            refused = null;
        }
        refuse(open, new CommandLog.UnknownOutcomeException(String.valueOf(cause.getMessage())));
    }

    private static void refuse(List<Write> writes, IOException refusal) {
        writes.forEach(write -> write.result.completeExceptionally(refusal));
    }

    /** Sends what can be sent now. Not while holding the monitor: Ratis may wait, or answer at once. */
    private void send() {
        if (senders.getAndIncrement() != 0) {
            return;
        }
        int seen = 1;
        do {
            String leader = group.leader();
            for (Batch next = next(leader); next != null; next = next(leader)) {
                start(next, String.valueOf(leader));
            }
            seen = senders.addAndGet(-seen);
        } while (seen != 0);
    }

    private void start(Batch next, String leader) {
        CompletableFuture<LogWriteResult> result;
        try {
            disk.check(next.entry.length);
            result = leader.equals(peers.self())
                    ? writeOwn(next)
                    : peers.call(leader, forwarded(next), CALL_TIMEOUT_MS + LogSettings.transferMs(next.entry.length))
                            .thenApply(answer -> answer.getWrite());
        } catch (IOException full) {
            result = CompletableFuture.completedFuture(
                    result(Outcome.OUTCOME_FAILED, String.valueOf(full.getMessage())));
        } catch (RuntimeException | Error unexpected) {
            result = CompletableFuture.failedFuture(unexpected);
        }
        var unused = result.whenComplete((answer, noAnswer) -> finish(
                next,
                noAnswer == null
                        ? answer
                        : result(Outcome.OUTCOME_NOT_LEADER, leader + " did not respond").toBuilder()
                                .setUncertain(true)
                                .build()));
    }

    /**
     * An entry that times out is not sent again, because a standalone server would apply it twice. So it gets more time
     * than a forwarded one.
     */
    private CompletableFuture<LogWriteResult> writeOwn(Batch batch) {
        return writeHere(client, batch.number, batch.entry)
                .completeOnTimeout(
                        TIMED_OUT,
                        2 * (TIMEOUT_MS + LogSettings.transferMs(batch.entry.length)),
                        TimeUnit.MILLISECONDS);
    }

    /** The next entry to send, or null if it must wait. */
    private synchronized @Nullable Batch next(@Nullable String leader) {
        if (isRetrying || (refused == null && waiting.isEmpty())) {
            // A call to a server that has ended fails at once: without the pause, the caller would repeat it endlessly.
            return null;
        }
        if (leader == null) {
            retryLater();
            return null;
        }
        if (underWay != null) {
            return null;
        }
        underWay = refused == null ? newBatch() : refused;
        refused = null;
        return underWay;
    }

    private synchronized Batch newBatch() {
        List<Write> writes = new ArrayList<>();
        int room = CommandLog.MAX_CHANGE_BYTES;
        do {
            Write write = waiting.remove();
            writes.add(write);
            room -= write.command.length + LogEntries.BYTES_PER_COMMAND;
        } while (!waiting.isEmpty() && waiting.element().command.length + LogEntries.BYTES_PER_COMMAND <= room);
        return new Batch(++lastNumber, writes);
    }

    private synchronized void retryLater() {
        if (!isRetrying) {
            isRetrying = true;
            CompletableFuture.delayedExecutor(RETRY_MS, TimeUnit.MILLISECONDS).execute(this::retry);
        }
    }

    private void retry() {
        List<Write> late = new ArrayList<>();
        List<Write> uncertain = new ArrayList<>();
        Sentence cause;
        synchronized (this) {
            isRetrying = false;
            cause = reason;
            if (refused != null && isOver(refused.deadline)) {
                (refused.isUncertain ? uncertain : late).addAll(refused.writes);
                refused = null;
            }
            while (!waiting.isEmpty() && isOver(waiting.element().deadline)) {
                late.add(waiting.remove());
            }
            if (refused == null && waiting.isEmpty()) {
                reason = ErrorText.NO_QUORUM.of();
            }
        }
        refuse(late, new SentenceException(cause));
        refuse(uncertain, new CommandLog.UnknownOutcomeException(cause));
        send();
    }

    private LogCall forwarded(Batch batch) {
        return LogCall.newBuilder()
                .setWrite(LogWrite.newBuilder()
                        .setClient(client.getUuid().toString())
                        .setNumber(batch.number)
                        .setEntry(UnsafeByteOperations.unsafeWrap(batch.entry)))
                .build();
    }

    private void finish(Batch batch, LogWriteResult result) {
        boolean isWritten = result.getOutcome() == Outcome.OUTCOME_WRITTEN;
        boolean isUncertain;
        synchronized (this) {
            if (underWay == null) {
                return;
            }
            underWay = null;
            batch.isUncertain |= result.getUncertain();
            isUncertain = batch.isUncertain;
            if (result.getOutcome() == Outcome.OUTCOME_NOT_LEADER) {
                reason = Sentence.of(result.getReason());
                refused = batch;
                retryLater();
                return;
            }
            reason = ErrorText.NO_QUORUM.of();
        }
        send();
        if (isWritten) {
            batch.writes.forEach(write -> write.result.complete(null));
        } else {
            refuse(
                    batch.writes,
                    isUncertain
                            ? new CommandLog.UnknownOutcomeException(result.getReason())
                            : new IOException(result.getReason()));
        }
    }

    /** Writes an entry that another server has received, unless it could not be applied: it would stop all servers. */
    CompletableFuture<LogWriteResult> writeFor(LogWrite write) {
        byte[] entry = write.getEntry().toByteArray();
        try {
            String obstacle = copies.obstacle(LogEntries.check(applier, entry));
            if (obstacle != null) {
                // The caller may know of an update that this server does not know of yet. It tries again.
                copies.ask();
                return CompletableFuture.completedFuture(result(Outcome.OUTCOME_NOT_LEADER, obstacle));
            }
            return writeHere(ClientId.valueOf(UUID.fromString(write.getClient())), write.getNumber(), entry);
        } catch (IOException | IllegalArgumentException unusable) {
            return CompletableFuture.completedFuture(
                    result(Outcome.OUTCOME_FAILED, String.valueOf(unusable.getMessage())));
        }
    }

    private CompletableFuture<LogWriteResult> writeHere(ClientId owner, long number, byte[] entry) {
        String shortage = disk.isHung() ? disk.problem() : group.shortage();
        if (shortage != null) {
            return CompletableFuture.completedFuture(result(Outcome.OUTCOME_NOT_LEADER, shortage));
        }
        try {
            return log.submitClientRequestAsync(RaftClientRequest.newBuilder()
                            .setClientId(owner)
                            .setServerId(server.getId())
                            .setGroupId(RatisLog.GROUP)
                            .setCallId(number)
                            .setMessage(Message.valueOf(
                                    org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations.unsafeWrap(
                                            entry)))
                            .setType(RaftClientRequest.writeRequestType())
                            .build())
                    .thenApply(Writes::result);
        } catch (IOException | RuntimeException notWritten) {
            return CompletableFuture.completedFuture(result(Outcome.OUTCOME_NOT_LEADER, Refusals.text(notWritten)));
        }
    }

    private static LogWriteResult result(RaftClientReply reply) {
        if (reply.isSuccess()) {
            return result(Outcome.OUTCOME_WRITTEN, "");
        }
        boolean isOtherLeader = reply.getNotLeaderException() != null
                || reply.getLeaderNotReadyException() != null
                || reply.getLeaderSteppingDownException() != null;
        // A former leader may have written the command to its log, and the next one may commit it.
        return LogWriteResult.newBuilder()
                .setOutcome(isOtherLeader ? Outcome.OUTCOME_NOT_LEADER : Outcome.OUTCOME_FAILED)
                .setReason(Refusals.text(reply.getException()))
                .setUncertain(true)
                .build();
    }

    private static LogWriteResult result(Outcome outcome, String reason) {
        return LogWriteResult.newBuilder().setOutcome(outcome).setReason(reason).build();
    }
}
