// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.call;

import io.grpc.stub.StreamObserver;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.grpc.GrpcErrors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers unary calls. Thread: any. */
public final class UnaryReplies {

    private static final Logger log = LoggerFactory.getLogger(UnaryReplies.class);

    private UnaryReplies() {}

    public static <M> void answer(StreamObserver<M> call, M message) {
        call.onNext(message);
        call.onCompleted();
    }

    /** An acknowledgement that answers a call with the outcome of a command, or with its refusal. */
    public static <T extends @Nullable Object, M> Ack<T> answering(
            StreamObserver<? super M> call, Function<Outcome<T>, M> message) {
        return outcome -> guard(call, () -> {
            RegistryException refusal = outcome.refusal();
            if (refusal != null) {
                throw refusal;
            }
            answer(call, message.apply(outcome));
        });
    }

    /** Answers a call when a future has completed. */
    public static <T, M> void answerWhen(StreamObserver<M> call, CompletableFuture<T> future, Function<T, M> message) {
        CompletableFuture<?> unused = future.whenComplete((value, failure) -> guard(call, () -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof RegistryException refusal) {
                throw refusal;
            }
            if (failure != null) {
                throw new CompletionException(failure);
            }
            answer(call, message.apply(value));
        }));
    }

    /** Runs the body of a call. An exception ends the call with the status that describes it. */
    public static void guard(StreamObserver<?> call, Runnable body) {
        try {
            body.run();
        } catch (RegistryException refusal) {
            call.onError(GrpcErrors.status(refusal));
        } catch (RuntimeException | Error failure) {
            // A future would keep an error to itself, and the caller would get no answer.
            log.error("a call failed", failure);
            call.onError(GrpcErrors.status(
                    RegistryException.of(RegistryException.Code.INTERNAL, "the server failed; see its log")));
        }
    }

    /** Decodes a part of a request; a refusal names its field as seen from the whole request. */
    public static <T> T within(String path, Supplier<T> part) {
        try {
            return part.get();
        } catch (RegistryException refusal) {
            throw refusal.within(path);
        }
    }
}
