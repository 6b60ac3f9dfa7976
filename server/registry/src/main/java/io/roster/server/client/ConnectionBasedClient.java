// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.client.EvictionRule.Cause;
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
 * stream, a takeover and an eviction.
 */
public final class ConnectionBasedClient extends Client {

    private final @Nullable SessionHash session;
    private @Nullable ClientStream stream;
    private volatile ClientConnection connection = ClientConnection.UNKNOWN;
    private long gracePeriodMs;
    private volatile int sessionNumber;

    /** The highest session number that the client is known to have had with any server. */
    private int highestNumber;

    /** A stream that breaks before this moment is a failed reconnect. */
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
        client.absence(new Absence(Cause.RESTORED, nowMs));
        return client;
    }

    /** The session by which another stream may take the client over, or null if none may. */
    public @Nullable SessionHash session() {
        return session;
    }

    /** The connection of the client's stream. */
    public ClientConnection connection() {
        return connection;
    }

    public void connection(ClientConnection present) {
        connection = present;
    }

    /** How long the client may be without a stream. */
    public synchronized long gracePeriodMs() {
        return gracePeriodMs;
    }

    /** Whether the client was restored from the registry snapshot and has not reconnected yet. */
    public synchronized boolean isAwaitingReturn() {
        Absence absence = absence();
        return absence != null && absence.cause() == Cause.RESTORED;
    }

    /** When the client's stream broke, on the server's monotonic clock, or null while it has one. */
    public synchronized @Nullable Long disconnectedAtMs() {
        Absence absence = absence();
        return absence == null || isClosed() ? null : (Long) absence.sinceMs();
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
            if (isAwaitingReturn() || isReconnecting(nowMs)) {
                onReconnect(nowMs);
            }
            info(newInfo);
            absence(null);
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
        steadyAtMs = nowMs + EvictionRule.STEADY_MS;
    }

    /** Whether no stream of the client has stayed open for {@link EvictionRule#STEADY_MS} after {@link #onReconnect}. */
    public synchronized boolean isReconnecting(long nowMs) {
        Absence absence = absence();
        return (absence == null ? nowMs : absence.sinceMs()) < steadyAtMs;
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
     * Begins an absence after a stream has broken. A client without registrations ends at once.
     *
     * @return null if the client has another stream, is missing already or had ended
     */
    synchronized @Nullable Absence loseStream(@Nullable ClientStream broken, long nowMs) {
        if (isClosed() || stream != broken || absence() != null) {
            return null;
        }
        stream = null;
        absence(new Absence(Cause.STREAM_BROKE, nowMs, nowMs - connection.silentMs()));
        connection = ClientConnection.UNKNOWN;
        if (registrationCount() == 0) {
            close();
        }
        return absence();
    }

    /**
     * Ends the client if the given stream is still its current one.
     *
     * @return whether this call ended it
     */
    synchronized boolean closeWith(ClientStream ended) {
        return stream == ended && close();
    }
}
