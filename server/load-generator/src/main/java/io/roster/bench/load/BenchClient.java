// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.load;

import io.roster.bench.wire.ClientTransport;
import io.roster.bench.wire.TransportListener;
import io.roster.bench.wire.WireProtocol;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client that sends requests and passes each reply to its listener. Confined to the loop of its transport, except
 * where a method says otherwise.
 */
public final class BenchClient implements TransportListener {

    private static final long RETRY_MS = 500;

    private final int number;
    private final ClientTransport transport;
    private final Consumer<String> onFailure;
    private final @Nullable ReplyListener[] listeners = new @Nullable ReplyListener[WireProtocol.MAX_SLOTS + 1];
    private final long[] timedFromNs = new long[WireProtocol.MAX_SLOTS + 1];
    private final byte[] free = new byte[WireProtocol.MAX_SLOTS];
    private int freeCount;

    /**
     * Requests that wait for a free slot. Workloads queue only a few requests for one client, so the queue has no
     * limit.
     */
    private final Queue<Runnable> backlog = new ArrayDeque<>();

    private volatile PushListener pushes = PushListener.NONE;
    private volatile boolean isClosing;

    /**
     * @param number identifies the client among those of the same server
     * @param depth the maximum number of outstanding requests
     * @param onFailure receives the reason if the transport ends unexpectedly
     */
    BenchClient(
            int number, int depth, Function<TransportListener, ClientTransport> connect, Consumer<String> onFailure) {
        this.number = number;
        this.onFailure = onFailure;
        for (int slot = depth; slot >= 1; slot--) {
            free[freeCount++] = (byte) slot;
        }
        this.transport = connect.apply(this);
    }

    /** Any thread. */
    public int number() {
        return number;
    }

    /** Runs a task on the client's loop. Any thread. */
    public void execute(Runnable task) {
        transport.loop().execute(task);
    }

    /** Any thread. */
    public ClientTransport transport() {
        return transport;
    }

    /** Replaces the listener for pushes. Any thread. */
    public void setPushListener(PushListener listener) {
        pushes = listener;
    }

    /** Whether the client can send another request now. */
    boolean hasFreeSlot() {
        return freeCount > 0;
    }

    /**
     * Sends a request.
     *
     * @param dueNs the time from which the latency is measured, on {@link System#nanoTime()}'s clock
     * @return false if the maximum number of requests is outstanding; nothing was sent
     */
    public boolean request(byte[] request, long dueNs, ReplyListener listener) {
        if (freeCount == 0) {
            return false;
        }
        int slot = free[--freeCount];
        listeners[slot] = listener;
        timedFromNs[slot] = dueNs;
        transport.send(request, slot);
        return true;
    }

    /** Sends a request as soon as a slot is free. */
    public void requestOrQueue(byte[] request, long dueNs, ReplyListener listener) {
        if (!request(request, dueNs, listener)) {
            backlog.add(() -> request(request, dueNs, listener));
        }
    }

    /** Repeats a request until its reply is the expected one, as the client of a server that is starting does. */
    public void requestUntil(byte[] request, Predicate<byte[]> isExpected, Runnable done) {
        requestOrQueue(request, System.nanoTime(), (requester, sentNs, reply) -> {
            if (isExpected.test(reply)) {
                done.run();
            } else if (!isClosing) {
                var unused = transport
                        .loop()
                        .schedule(() -> requestUntil(request, isExpected, done), RETRY_MS, TimeUnit.MILLISECONDS);
            }
        });
    }

    @Override
    public void onReply(int slot, byte[] message) {
        ReplyListener listener = listeners[slot];
        if (listener == null) {
            onFailure.accept("client " + number + ": a reply without a request in slot " + slot);
            return;
        }
        listeners[slot] = null;
        free[freeCount++] = (byte) slot;
        listener.onReply(this, timedFromNs[slot], message);
        while (freeCount > 0 && !backlog.isEmpty()) {
            backlog.remove().run();
        }
    }

    @Override
    public void onPush(byte[] message) {
        pushes.onPush(this, message);
    }

    @Override
    public void onEnd(String reason) {
        if (!isClosing) {
            onFailure.accept("client " + number + ": " + reason);
        }
    }

    /** Closes the connection normally. Any thread. */
    public void close() {
        isClosing = true;
        transport.close();
    }

    /** Closes the connection with a TCP reset. Any thread. */
    public void reset() {
        isClosing = true;
        transport.reset();
    }

    /** Stops reading and answering but leaves the connection open. Any thread. */
    public void freeze() {
        isClosing = true;
        transport.freeze();
    }
}
