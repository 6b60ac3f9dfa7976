// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.roster.proto.cluster.v1.DurableLogGrpc;
import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One stream for the calls of the durable log to one member. A message on it runs through far less code than a call of its
 * own, which matters most while the JVM is new. It ends when a call on it is late, so a silent member holds no memory here.
 * Thread: any.
 */
final class LogCallStream extends ClientCall.Listener<LogAnswer> {

    /** How often late calls are looked for. A timer for each call would cost more than the call. */
    private static final long CHECK_MS = 100;

    private final ClientCall<LogCall, LogAnswer> stream;

    /** The calls without an answer, by their numbers. Guarded by this, like all fields below. */
    private final Map<Long, Waiting> waiting = new HashMap<>();

    private long lastNumber;
    private boolean isAccepted;
    private boolean hasEnded;
    private boolean isCheckPlanned;

    private record Waiting(CompletableFuture<LogAnswer> answer, long deadlineNs) {}

    private LogCallStream(ClientCall<LogCall, LogAnswer> stream) {
        this.stream = stream;
    }

    static LogCallStream open(Channel channel) {
        LogCallStream opened = new LogCallStream(channel.newCall(DurableLogGrpc.getCallsMethod(), CallOptions.DEFAULT));
        opened.stream.start(opened, new Metadata());
        opened.stream.request(1);
        return opened;
    }

    synchronized boolean hasEnded() {
        return hasEnded;
    }

    /** Makes a call. Returns null and sends nothing if the member has not accepted the stream, or if it has ended. */
    synchronized @Nullable CompletableFuture<LogAnswer> call(LogCall call, long timeoutMs) {
        if (!isAccepted || hasEnded) {
            return null;
        }
        CompletableFuture<LogAnswer> answer = new CompletableFuture<>();
        waiting.put(++lastNumber, new Waiting(answer, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs)));
        stream.sendMessage(call.toBuilder().setNumber(lastNumber).build());
        planCheck();
        return answer;
    }

    private synchronized void planCheck() {
        if (!isCheckPlanned && !waiting.isEmpty()) {
            isCheckPlanned = true;
            CompletableFuture.delayedExecutor(CHECK_MS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::check);
        }
    }

    private synchronized void check() {
        isCheckPlanned = false;
        long nowNs = System.nanoTime();
        if (waiting.values().stream().anyMatch(each -> nowNs - each.deadlineNs() > 0)) {
            cancel("the member did not respond in time");
        } else {
            planCheck();
        }
    }

    /** Ends the stream; the calls that wait will fail. */
    synchronized void cancel(String reason) {
        hasEnded = true;
        stream.cancel(reason, null);
    }

    @Override
    public void onMessage(LogAnswer answer) {
        stream.request(1);
        Waiting answered;
        synchronized (this) {
            isAccepted = true;
            answered = waiting.remove(answer.getNumber());
        }
        if (answered == null) {
            return;
        }
        if (answer.hasFailure()) {
            answered.answer()
                    .completeExceptionally(Status.UNAVAILABLE
                            .withDescription(answer.getFailure())
                            .asRuntimeException());
        } else {
            answered.answer().complete(answer);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        List<Waiting> unanswered;
        synchronized (this) {
            hasEnded = true;
            unanswered = List.copyOf(waiting.values());
            waiting.clear();
        }
        Status failure =
                status.isOk() ? Status.UNAVAILABLE.withDescription("the member has closed the stream") : status;
        unanswered.forEach(each -> each.answer().completeExceptionally(failure.asRuntimeException()));
    }
}
