// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** Receives the messages of a call to a real server. The test's thread waits for them. */
final class ReceivedStream<T> implements StreamObserver<T> {

    private static final long TIMEOUT_S = 10;

    private final BlockingQueue<T> messages = new LinkedBlockingQueue<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();

    @Override
    public void onNext(T message) {
        messages.add(message);
    }

    @Override
    public void onError(Throwable failure) {
        end.complete(Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
        end.complete(Status.OK);
    }

    /** Waits for the next message. */
    T next() throws InterruptedException {
        T message = messages.poll(TIMEOUT_S, TimeUnit.SECONDS);
        if (message == null) {
            throw new AssertionError(
                    "no message within 10 s; the call " + (end.isDone() ? "ended with " + end.join() : "is open"));
        }
        return message;
    }

    /** Waits for a message that passes a test, and returns all until that one. */
    List<T> until(Predicate<T> isWanted) throws InterruptedException {
        List<T> all = new ArrayList<>();
        do {
            all.add(next());
        } while (!isWanted.test(all.get(all.size() - 1)));
        return all;
    }

    /** The messages that have come and were not taken. */
    List<T> unread() {
        return List.copyOf(messages);
    }

    boolean isOpen() {
        return !end.isDone();
    }

    /** Waits for the end of the call. */
    Status end() throws InterruptedException {
        try {
            return end.get(TIMEOUT_S, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException none) {
            throw new AssertionError("the call goes on after 10 s", none);
        }
    }
}
