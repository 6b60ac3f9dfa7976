// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.loop.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * A client that lives as long as its stream. If the stream breaks while the client has registered something, it keeps
 * living for its grace period, in which another stream can take it over.
 *
 * <pre>
 *               stream broke
 *   connected ----------------> in its grace period
 *     |   ^                        |          |
 *     |   '---- new stream --------'          | time is up
 *     '--- closing, or no grace ---> closed &lt;-'
 * </pre>
 *
 * <p>Thread: any. The stream and the grace period are guarded by this object's monitor. It serializes the end of a
 * stream, a takeover and the timer of the grace period.
 */
public final class ConnectionBasedClient extends Client {

    private final @Nullable SessionHash session;
    private @Nullable ClientStream stream;
    private @Nullable GracePeriod gracePeriod;
    private long gracePeriodMs;
    private volatile int sessionNumber;

    /** The highest session number that the client is known to have had with any server. */
    private int highestNumber;

    /** Whether the client was restored from the registry snapshot and has not reconnected yet. */
    private boolean isAwaitingReturn;

    /** A stream that breaks before this moment is a failed reconnect; see {@link Reconnects}. */
    private long steadyAtMs = Long.MIN_VALUE;

    /** Creates a client that ends with its stream and cannot be taken over. */
    public ConnectionBasedClient(String id, ClientInfo info, long nowMs) {
        this(id, info, nowMs, null, null, 0);
    }

    /**
     * Creates a client with a stream and a grace period.
     *
     * @param id must not have the form of {@link IpPortBasedClient#idOf}, or heartbeats would find this client
     * @param session the session by which another stream may take the client over, or null if none may
     * @param stream the client's stream
     * @param gracePeriodMs how long the client may be without a stream
     */
    public ConnectionBasedClient(
            String id,
            ClientInfo info,
            long nowMs,
            @Nullable SessionHash session,
            @Nullable ClientStream stream,
            long gracePeriodMs) {
        super(id, info, nowMs);
        if (id.isEmpty() || IpPortBasedClient.isIdOfAddress(id)) {
            throw new IllegalArgumentException(
                    "id of a client with a stream: " + id + " (expected: not that of an address)");
        }
        this.session = session;
        this.stream = stream;
        this.sessionNumber = session == null || stream == null ? 0 : 1;
        this.gracePeriodMs = gracePeriodMs;
    }

    /** Creates a client from the registry snapshot. It has no stream until it reconnects. */
    public static ConnectionBasedClient restored(
            String id, ClientInfo info, long nowMs, @Nullable SessionHash session, long gracePeriodMs) {
        ConnectionBasedClient client = new ConnectionBasedClient(id, info, nowMs, session, null, gracePeriodMs);
        client.isAwaitingReturn = true;
        return client;
    }

    /** The session by which another stream may take the client over, or null if none may. */
    public @Nullable SessionHash session() {
        return session;
    }

    /** How long the client may be without a stream. */
    public synchronized long gracePeriodMs() {
        return gracePeriodMs;
    }

    /** Whether the client was restored from the registry snapshot and has not reconnected yet. */
    public synchronized boolean isAwaitingReturn() {
        return isAwaitingReturn;
    }

    /** The grace period of a client that was restored from a snapshot and has not come back; else null. */
    synchronized @Nullable GracePeriod absence() {
        return isAwaitingReturn ? gracePeriod : null;
    }

    /**
     * Whether the grace period has expired, and the client is kept only because this server is in the minority of a
     * network partition; see {@link Reconnects#isInMinority}.
     */
    public synchronized boolean isOverdue() {
        return gracePeriod != null && gracePeriod.isOverdue;
    }

    /** When the client's stream broke, on the server's monotonic clock, or null while it has one. */
    public synchronized @Nullable Long disconnectedAtMs() {
        return gracePeriod == null ? null : (Long) gracePeriod.startMs();
    }

    /**
     * Gives the client another stream.
     *
     * @param then runs when the earlier stream has ended, or at once if there is none
     * @return false if the client has ended
     */
    boolean takeOver(ClientStream newStream, ClientInfo newInfo, long newGracePeriodMs, long nowMs, Runnable then) {
        ClientStream former;
        synchronized (this) {
            if (isClosed()) {
                return false;
            }
            former = stream;
            stream = newStream;
            gracePeriodMs = newGracePeriodMs;
            if (isAwaitingReturn || isReconnecting(nowMs)) {
                onReconnect(nowMs);
            }
            isAwaitingReturn = false;
            info(newInfo);
            endGracePeriod();
        }
        if (former == null) {
            then.run();
        } else {
            former.handOver(then);
        }
        return true;
    }

    /** Records that the client has reconnected from another member, or after a restart of this server. */
    public synchronized void onReconnect(long nowMs) {
        steadyAtMs = nowMs + Reconnects.STEADY_MS;
    }

    /** Whether no stream of the client has stayed open for {@link Reconnects#STEADY_MS} after {@link #onReconnect}. */
    synchronized boolean isReconnecting(long nowMs) {
        return (gracePeriod == null ? nowMs : gracePeriod.startMs()) < steadyAtMs;
    }

    @Override
    public int sessionNumber() {
        return sessionNumber;
    }

    void sessionNumber(int number) {
        sessionNumber = number;
    }

    synchronized int highestNumber() {
        return Math.max(highestNumber, sessionNumber);
    }

    /**
     * Ends the client's stream, because the client has registered or deregistered an instance at another member. If the
     * client still uses this stream, it reconnects and repeats its registrations.
     *
     * @param number the client's session number at the other member
     */
    public void onSeenElsewhere(int number) {
        ClientStream former;
        synchronized (this) {
            highestNumber = Math.max(highestNumber, number);
            former = stream;
        }
        if (former != null) {
            former.endSoon();
        }
    }

    /**
     * Starts the grace period after a stream has broken. A client without registrations ends at once.
     *
     * @param leastMs the minimum grace period, even if the client has asked for less
     * @return the new grace period, of 0 ms if this call has ended the client; null if the client has another stream,
     *     is already in a grace period or had already ended
     */
    synchronized @Nullable GracePeriod startGracePeriod(@Nullable ClientStream broken, long nowMs, long leastMs) {
        if (isClosed() || stream != broken || gracePeriod != null) {
            return null;
        }
        stream = null;
        GracePeriod begun = new GracePeriod(nowMs, registrationCount() == 0 ? 0 : Math.max(gracePeriodMs, leastMs));
        if (begun.lengthMs() == 0) {
            close();
        } else {
            gracePeriod = begun;
        }
        return begun;
    }

    /** Sets the timer that ends a grace period. */
    synchronized void timer(GracePeriod begun, EventLoop.Timer timer) {
        begun.timer(timer);
    }

    /**
     * Ends the client if it is still in the given grace period.
     *
     * @return whether this call ended it
     */
    synchronized boolean closeAfter(GracePeriod begun) {
        return gracePeriod == begun && close();
    }

    /**
     * Ends the client if the given stream is still its current one.
     *
     * @return whether this call ended it
     */
    synchronized boolean closeWith(ClientStream ended) {
        return stream == ended && close();
    }

    @Override
    synchronized boolean close() {
        endGracePeriod();
        return super.close();
    }

    private void endGracePeriod() {
        if (gracePeriod != null) {
            gracePeriod.end();
            gracePeriod = null;
        }
    }
}
