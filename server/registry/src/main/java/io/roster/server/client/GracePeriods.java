// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.loop.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Receives the ends of streams from the protocols, and reports the clients that may return as missing. Thread: any. */
public final class GracePeriods {

    /** To readers of the log, this is about clients. */
    private static final Logger log = LoggerFactory.getLogger(ClientManager.class);

    private final ClientManager clients;
    private final PauseDetector pauses;
    private final Listener listener;
    private final LongAdder failedReconnects = new LongAdder();

    /** Watches missing clients until they return or are evicted. Called on any thread; must not block. */
    @FunctionalInterface
    public interface Listener {

        /** A client's stream has broken, here or at the member that has replicated it. */
        void onMissing(Client client, Absence absence, long graceMs, String message);
    }

    GracePeriods(ClientManager clients, PauseDetector pauses, Listener listener) {
        this.clients = clients;
        this.pauses = pauses;
        this.listener = listener;
    }

    /** Whether clients may just have left because this server was paused; see {@link PauseDetector}. */
    public boolean isAfterPause(EventLoop loop) {
        return pauses.graceAfterPauseMs(loop) > 0;
    }

    /** Whether a client has just reconnected while others still do. If that fails, it has as much time as they have. */
    public boolean isExpected(ConnectionBasedClient client, EventLoop loop) {
        return clients.situation().expectsReconnects() && client.isReconnecting(loop.nowMs());
    }

    /** How many streams of {@linkplain #isExpected expected} clients have broken. These clients will try again. */
    public long failedReconnects() {
        return failedReconnects.sum();
    }

    /**
     * A stream has broken. Has no effect if the client has another stream.
     *
     * @param stream the broken stream, or null if the protocol's streams cannot be taken over
     * @param loop the loop whose clock is used
     */
    public void onStreamLost(
            ConnectionBasedClient client, @Nullable ClientStream stream, EventLoop loop, String message) {
        Absence absence = begin(client, stream, loop, CloseReason.LOST, message);
        if (absence == null) {
            return;
        }
        boolean isExpected = isExpected(client, loop);
        failedReconnects.add(isExpected ? 1 : 0);
        long leastMs = Math.max(client.gracePeriodMs(), pauses.graceAfterPauseMs(loop));
        if (leastMs > 0 || isExpected) {
            log.info(
                    ClientNetwork.logMarker(client.info().address()),
                    "client {} disconnected, and keeps its instances if it reconnects within {} ms{}: {}",
                    client.id(),
                    leastMs,
                    isExpected ? ", or while other clients reconnect" : "",
                    message);
        }
        listener.onMissing(client, absence, client.gracePeriodMs(), message);
    }

    /** The server has asked a client without a session to reconnect. Its next stream registers its instances again. */
    public void onStreamReplaced(ConnectionBasedClient client, EventLoop loop, long graceMs, String message) {
        onStreamEnded(client, CloseReason.LOST, loop, graceMs, () -> CompletableFuture.completedFuture(true), message);
    }

    /**
     * The stream of a client without a session has ended.
     *
     * @param graceMs the client's grace period if it is reconnecting
     * @param isReconnect asked only if the client has registrations; they stay until the answer
     */
    public void onStreamEnded(
            ConnectionBasedClient client,
            CloseReason reason,
            EventLoop loop,
            long graceMs,
            Supplier<CompletableFuture<Boolean>> isReconnect,
            String message) {
        Absence absence = begin(client, null, loop, reason, message);
        if (absence == null) {
            return;
        }
        var unused = isReconnect.get().whenComplete((mayReturn, failure) -> {
            if (failure != null) {
                log.warn("it is not known whether client {} is reconnecting", client.id(), failure);
            }
            if (failure != null || mayReturn) {
                listener.onMissing(client, absence, graceMs, message + " during a reconnect");
            } else if (reason == CloseReason.LOST) {
                listener.onMissing(client, absence, 0, message);
            } else {
                clients.close(client, reason, message);
            }
        });
    }

    /** Returns null if the client has another stream or is missing already. Without registrations, it ends at once. */
    private @Nullable Absence begin(
            ConnectionBasedClient client,
            @Nullable ClientStream stream,
            EventLoop loop,
            CloseReason reason,
            String message) {
        Absence absence = client.loseStream(stream, loop.nowMs());
        if (absence != null && client.isClosed()) {
            clients.release(client, reason, message);
            return null;
        }
        return absence;
    }
}
