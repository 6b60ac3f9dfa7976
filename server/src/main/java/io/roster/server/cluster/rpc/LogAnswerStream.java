// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.storage.raft.LogPeers;

/** Answers the calls that another member makes on its {@link LogCallStream}. Thread: any. */
final class LogAnswerStream implements StreamObserver<LogCall> {

    /** The calls that are answered at once; more than a member makes. */
    private static final int WINDOW = 8;

    private final ServerCallStreamObserver<LogAnswer> answers;
    private final LogPeers.Handler handler;

    /** Guarded by this. */
    private boolean hasEnded;

    private LogAnswerStream(ServerCallStreamObserver<LogAnswer> answers, LogPeers.Handler handler) {
        this.answers = answers;
        this.handler = handler;
    }

    static LogAnswerStream accept(ServerCallStreamObserver<LogAnswer> answers, LogPeers.Handler handler) {
        // Without a handler, an answer to a member that has gone would throw.
        answers.setOnCancelHandler(() -> {});
        answers.disableAutoRequest();
        answers.request(WINDOW);
        answers.onNext(LogAnswer.getDefaultInstance());
        return new LogAnswerStream(answers, handler);
    }

    @Override
    public void onNext(LogCall call) {
        long number = call.getNumber();
        var unused = handler.answer(call).whenComplete((answer, failure) -> {
            LogAnswer.Builder body = failure == null
                    ? answer.toBuilder()
                    : LogAnswer.newBuilder().setFailure(String.valueOf(failure.getMessage()));
            send(body.setNumber(number).build());
        });
    }

    private synchronized void send(LogAnswer answer) {
        if (hasEnded) {
            return;
        }
        if (answers.isReady()) {
            answers.onNext(answer);
            answers.request(1);
        } else {
            hasEnded = true;
            answers.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription("the member does not read the responses")
                    .asRuntimeException());
        }
    }

    @Override
    public synchronized void onError(Throwable failure) {
        hasEnded = true;
    }

    @Override
    public synchronized void onCompleted() {
        if (!hasEnded) {
            hasEnded = true;
            answers.onCompleted();
        }
    }
}
