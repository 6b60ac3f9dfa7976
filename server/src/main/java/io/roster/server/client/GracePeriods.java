// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.loop.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the clients whose streams have broken, unless they return in time. Thread: any. */
public final class GracePeriods {

    /** To readers of the log, this is about clients. */
    private static final Logger log = LoggerFactory.getLogger(ClientManager.class);

    /** See {@link #expectMoves}. The limit is longer than a server needs to replace a silent connection to another one. */
    private static final long MAX_EXTENSION_MS = 15_000;

    private static final long EXTENSION_MS = 500;
    private static final long OVERDUE_CHECK_MS = 5_000;

    private final ClientManager clients;
    private final PauseDetector pauses;

    /** Gets each client whose grace period begins, and what ends the client unless it has returned. */
    private volatile BiConsumer<ConnectionBasedClient, Runnable> lost = (client, end) -> {};

    private volatile boolean expectsMoves;

    GracePeriods(ClientManager clients, PauseDetector pauses) {
        this.clients = clients;
        this.pauses = pauses;
    }

    /** Sets whether this server will soon learn of clients that have moved to other ones. Grace periods last a little longer then. */
    public void expectMoves(boolean isExpected) {
        expectsMoves = isExpected;
    }

    /** Whether clients may just have left because this server was paused; see {@link PauseDetector}. */
    public boolean isAfterPause(EventLoop loop) {
        return pauses.graceAfterPauseMs(loop) > 0;
    }

    /**
     * Ends a client whose stream has broken: after its grace period, or at once if it has none. Has no effect if the
     * client has another stream.
     *
     * @param stream the broken stream, or null if the protocol's streams cannot be taken over
     * @param loop the loop whose clock is used
     */
    public void onStreamLost(
            ConnectionBasedClient client, @Nullable ClientStream stream, EventLoop loop, String message) {
        boolean isExpected = isExpected(client, loop);
        long leastMs =
                Math.max(pauses.graceAfterPauseMs(loop), isExpected || mayBeElsewhere(client) ? EXTENSION_MS : 0);
        GracePeriod begun = client.startGracePeriod(stream, loop.nowMs(), leastMs);
        if (begun != null && begun.lengthMs() > 0) {
            if (isExpected) {
                clients.reconnects().onFailure();
            }
            log.info(
                    ClientNetwork.logMarker(client.info().address()),
                    "client {} disconnected, and keeps its instances if it reconnects within {} ms{}: {}",
                    client.id(),
                    begun.lengthMs(),
                    isExpected ? ", or while other clients reconnect" : "",
                    message);
        }
        endAfter(client, begun, loop, message);
        if (begun != null && begun.lengthMs() > 0) {
            detectCrash(client, begun);
        }
    }

    private void detectCrash(ConnectionBasedClient client, GracePeriod begun) {
        lost.accept(client, () -> {
            if (client.closeAfter(begun)) {
                clients.release(
                        client, CloseReason.ENDED, "its stream broke, and its instances do not accept connections");
            }
        });
    }

    /**
     * Lets a listener find out from now on whether lost clients have ended.
     *
     * @param listener gets each client whose grace period begins, and what ends the client unless it has returned. Called on
     *     any thread; must not block.
     */
    public void onStreamLost(BiConsumer<ConnectionBasedClient, Runnable> listener) {
        lost = listener;
    }

    /**
     * The stream of a client has ended because the server asked the client to connect again. Its registrations stay for a
     * time, in which its new stream registers them again.
     */
    public void onStreamReplaced(ConnectionBasedClient client, EventLoop loop, long graceMs, String message) {
        endAfter(client, client.startGracePeriod(null, loop.nowMs(), graceMs), loop, message);
    }

    /**
     * The stream of a client without a session has ended. If the client is reconnecting, its registrations stay as after
     * {@link #onStreamReplaced}. Otherwise it ends for the given reason.
     *
     * @param isReconnect asked only if the client has registrations; they stay until the answer
     */
    public void onStreamEnded(
            ConnectionBasedClient client,
            CloseReason reason,
            EventLoop loop,
            long graceMs,
            Supplier<CompletableFuture<Boolean>> isReconnect,
            String message) {
        GracePeriod begun = client.startGracePeriod(null, loop.nowMs(), graceMs);
        if (begun == null) {
            return;
        }
        if (begun.lengthMs() == 0) {
            clients.release(client, reason, message);
            return;
        }
        var unused = isReconnect.get().whenComplete((mayReturn, failure) -> {
            if (failure != null) {
                log.warn("it is not known whether client {} is reconnecting", client.id(), failure);
            }
            if (failure != null || mayReturn || (reason == CloseReason.LOST && mayBeElsewhere(client))) {
                endIn(graceMs, client, begun, loop, message + " during a reconnect");
                detectCrash(client, begun);
            } else if (client.closeAfter(begun)) {
                clients.release(client, reason, message);
            }
        });
    }

    /** Whether a client has just reconnected while others still do. If that fails, it has as much time as one that has not tried yet. */
    public boolean isExpected(ConnectionBasedClient client, EventLoop loop) {
        return clients.reconnects().areExpected() && client.isReconnecting(loop.nowMs());
    }

    private void endAfter(ConnectionBasedClient client, @Nullable GracePeriod begun, EventLoop loop, String message) {
        if (begun == null) {
            return;
        }
        if (begun.lengthMs() == 0) {
            clients.release(client, CloseReason.LOST, message);
            return;
        }
        endIn(begun.lengthMs(), client, begun, loop, message);
    }

    private void endIn(long delayMs, ConnectionBasedClient client, GracePeriod begun, EventLoop loop, String message) {
        client.timer(begun, loop.after(delayMs, () -> {
            boolean mayHaveMoved = expectsMoves && loop.nowMs() - begun.startMs() - begun.lengthMs() < MAX_EXTENSION_MS;
            if (!mayBeElsewhere(client) && (mayHaveMoved || isExpected(client, loop))) {
                endIn(EXTENSION_MS, client, begun, loop, message);
            } else {
                end(client, begun, loop, message);
            }
        }));
    }

    /** The time of a client is over. In the minority, it stays until it is found to have crashed. */
    void end(ConnectionBasedClient client, GracePeriod begun, EventLoop loop, String message) {
        if (mayBeElsewhere(client)) {
            begun.isOverdue = true;
            detectCrash(client, begun);
            endIn(OVERDUE_CHECK_MS, client, begun, loop, message);
        } else if (client.closeAfter(begun)) {
            clients.release(client, CloseReason.LOST, message);
        }
    }

    private boolean mayBeElsewhere(ConnectionBasedClient client) {
        return clients.reconnects().isInMinority()
                && !client.registrations().stream().allMatch(ClientRegistration::wasReplaced);
    }
}
