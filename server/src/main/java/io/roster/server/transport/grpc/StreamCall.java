// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.Attributes;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.roster.server.client.CloseReason;
import io.roster.server.client.PrincipalUsage;
import io.roster.server.core.model.Budget;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Fanout;
import io.roster.server.security.authentication.OpenCalls;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life cycle of one gRPC stream, the same for every API. The stream is admitted or refused. Its messages are
 * handled one at a time on one loop. It ends once, for the first of several reasons. A subclass handles the messages.
 *
 * <pre>
 *   open --refused--> ended
 *    |
 *    '--admitted--> handle, onWritable ... --end, break, slow consumer, revoked--> onEnd --call over--> not counted
 * </pre>
 *
 * <p>Thread: gRPC may call from any thread; everything is posted to the loop of the stream's {@link Fanout}, which on
 * real connections is the loop that reads them.
 *
 * @param <Q> the messages of the client
 */
public abstract class StreamCall<Q> extends ServerCall.Listener<Q> {

    private static final Logger log = LoggerFactory.getLogger(StreamCall.class);

    /** The rate of requests is checked once per this number: reading the clock for each would cost too much. */
    private static final int CHECKED_REQUESTS = 1_024;

    /** The heap of a stream without its connection, by estimate; see {@link GrpcConnection#BYTES}. */
    static final int BYTES = 4_608;

    private final Fanout fanout;
    private final EventLoop loop;
    private final StreamLimits limits;
    private final PeerAddress peer;
    private final GrpcOutboundStream out;
    private final Attributes attributes;
    private final Budget.Reservation memory;
    private OpenCalls.Entry revocable = OpenCalls.Entry.NONE;
    private boolean isCounted;
    private boolean hasEnded;

    /** Requests since {@link #countedSinceMs}. */
    private int requests;

    private long countedSinceMs;

    protected StreamCall(ServerCall<?, Object> call, Fanout fanout, StreamLimits limits) {
        this.fanout = fanout;
        this.loop = fanout.loop();
        this.limits = limits;
        this.attributes = call.getAttributes();
        this.peer = PeerAddress.of(call.getAttributes());
        this.memory = fanout.registry().budgets().heap().reservation(CallerAttributes.account(attributes));
        this.countedSinceMs = loop.nowMs();
        this.out =
                new GrpcOutboundStream(call, reason -> end(CloseReason.LOST, reason), () -> loop.execute(this::onRoom));
    }

    /** Opens the stream, or ends it if there are too many. */
    public final StreamCall<Q> open() {
        onLoop(() -> {
            try {
                limits.enter(peer, CallerAttributes.account(attributes));
                isCounted = true;
                reserveMemory();
                out.open();
                onOpen();
                revocable = CallerAttributes.endWhenRevoked(attributes, revoked -> onLoop(() -> refuse(revoked)));
            } catch (RegistryException refusal) {
                log.debug("stream from {} rejected: {}", peer.address(), refusal.getMessage());
                refuse(refusal);
            }
        });
        return this;
    }

    /** A stream without credentials leaves its connection replaceable, so that such streams cannot keep others out. */
    private void reserveMemory() {
        GrpcConnection connection = GrpcConnection.of(attributes);
        try {
            if (connection.isUsed()) {
                connection.charge().admit(CallerAttributes.account(attributes));
            }
            memory.add(BYTES);
        } catch (RegistryException full) {
            throw limits.refused(peer, full);
        }
    }

    /** The stream was admitted. */
    protected void onOpen() {}

    /** The client has sent a message. The next one comes after {@link GrpcOutboundStream#handled}. */
    protected abstract void handle(Q message);

    /** The stream can take messages again. */
    protected abstract void onWritable();

    /** The client has closed its side: it will send nothing more. */
    protected abstract void onHalfClosed();

    /** The stream has ended; called once. */
    protected abstract void onEnd(CloseReason reason, String message);

    protected final Fanout fanout() {
        return fanout;
    }

    protected final EventLoop loop() {
        return loop;
    }

    /** What the stream counts toward the budget of the heap, until its call is over. */
    protected final Budget.Reservation memory() {
        return memory;
    }

    protected final PeerAddress peer() {
        return peer;
    }

    protected final GrpcOutboundStream out() {
        return out;
    }

    /** Whether {@link #onEnd} was called. */
    public final boolean hasEnded() {
        return hasEnded;
    }

    /** Ends the stream with a refusal. */
    protected final void refuse(RegistryException refusal) {
        out.close(refusal);
        end(CloseReason.LOST, refusal.text());
    }

    /** Closes the stream with a status. */
    protected final void close(Status status, CloseReason reason, String message) {
        out.close(status);
        end(reason, message);
    }

    /**
     * The stream has ended for its API. It stays counted until the call is over: until then unread messages use memory.
     */
    protected final void end(CloseReason reason, String message) {
        if (!hasEnded) {
            hasEnded = true;
            fanout.slowConsumers().remove(out);
            onEnd(reason, message);
        }
    }

    private void onCallOver(String message) {
        out.releaseUnread();
        memory.end();
        revocable.remove();
        if (isCounted) {
            isCounted = false;
            limits.leave(peer);
        }
        end(CloseReason.LOST, message);
    }

    /** Runs a task on the stream's loop. Any thread. */
    protected final void onLoop(Runnable task) {
        loop.run(task);
    }

    /** The same for a step that may throw a refusal, which ends the stream. It does not run on a closed stream. */
    protected final void whileOpen(Runnable step) {
        onLoop(() -> {
            try {
                if (!out.isClosed()) {
                    step.run();
                }
            } catch (RegistryException refusal) {
                refuse(refusal);
            }
        });
    }

    @Override
    public final void onMessage(Q message) {
        onLoop(() -> {
            if (!out.isClosed()) {
                handle(message);
                if (++requests == CHECKED_REQUESTS) {
                    checkRate();
                }
            }
        });
    }

    /** What the clients of the caller's principal use, or null if it is not known. */
    protected @Nullable PrincipalUsage usage() {
        return null;
    }

    /** A client that sends too many requests must wait: the server reads no more for a while. */
    private void checkRate() {
        long nowMs = loop.nowMs();
        long leastMs = CHECKED_REQUESTS * 1_000L / limits.requestsPerSecond();
        PrincipalUsage usage = usage();
        long delayMs = usage == null
                ? 0
                : TimeUnit.NANOSECONDS.toMillis(
                        usage.requestDelayNanos(requests, TimeUnit.MILLISECONDS.toNanos(nowMs)));
        long waitMs = Math.max(delayMs, countedSinceMs + leastMs - nowMs);
        requests = 0;
        countedSinceMs = nowMs;
        if (waitMs > 0) {
            countedSinceMs += waitMs;
            out.pause();
            loop.after(waitMs, out::resume);
        }
    }

    private void onRoom() {
        out.onRoom();
        onReady();
        out.passRoomOn();
    }

    @Override
    public final void onReady() {
        onLoop(() -> {
            out.onProgress();
            fanout.slowConsumers().remove(out);
            if (!hasEnded) {
                onWritable();
            }
            out.requestMore();
        });
    }

    @Override
    public final void onHalfClose() {
        onLoop(() -> {
            if (!hasEnded) {
                onHalfClosed();
            }
        });
    }

    @Override
    public final void onCancel() {
        onLoop(() -> {
            out.broken();
            onCallOver("its stream broke");
        });
    }

    @Override
    public final void onComplete() {
        onLoop(() -> onCallOver("its stream ended"));
    }
}
