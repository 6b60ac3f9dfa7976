// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.registration;

import io.roster.client.Instance;
import io.roster.client.ServiceName;
import io.roster.client.internal.session.InstanceKey;
import org.jspecify.annotations.Nullable;

/** One instance of one service: what the program wants, and what the server is known to hold. Loop only. */
final class Registration {
    /** Whether the server holds the instance for this client, according to its replies. */
    enum ServerState {
        ABSENT,
        REGISTERED,
        /**
         * The server may hold the instance, perhaps with other values than the desired ones: a connection broke before a reply, or
         * a call has registered the instance after it was cancelled.
         */
        UNKNOWN
    }

    /** Identifies a registration. */
    record Id(ServiceName service, InstanceKey key) {}

    private final Id id;

    /** What the program wants to be registered: the last instance that was acknowledged or has timed out; null if it wants none. */
    @Nullable
    Instance desired;

    /** The last desired instance that a server has accepted, or null. It is desired again if a server refuses a later one. */
    @Nullable
    Instance confirmed;

    /** The number of the program's call that decided {@link #desired}; an earlier call must not change it any more. */
    long decidedBy;

    ServerState server = ServerState.ABSENT;

    /** Calls of the program about this registration that wait for an answer. They send their requests themselves. */
    int pendingCalls;

    /** Requests about this registration that are sent on the session in use and not answered. */
    int unanswered;

    /** Whether the server has refused a request of the reconciliation; the next one waits for the retry timer. */
    boolean isDeferred;

    Registration(Id id) {
        this.id = id;
    }

    Id id() {
        return id;
    }

    /** The server may hold other values than the desired ones. */
    void onUndesired() {
        server = ServerState.UNKNOWN;
    }

    /** Whether no server has accepted the desired instance yet. */
    boolean isUnconfirmed() {
        return desired != null && !desired.equals(confirmed);
    }

    /** Whether the server must be asked to register the desired instance. */
    boolean isMissing() {
        return desired != null
                && server != ServerState.REGISTERED
                && unanswered == 0
                && !isDeferred
                && !mayBeReplaced();
    }

    /**
     * Whether the server may already hold what a pending call registers in place of the desired instance. The desired instance
     * would then replace the newer one in every subscriber's list until the call has sent its request again.
     */
    private boolean mayBeReplaced() {
        return server == ServerState.UNKNOWN && pendingCalls > 0;
    }

    /** Whether the server must be asked to deregister an instance that the program does not want. */
    boolean isLeftOver() {
        return desired == null && server != ServerState.ABSENT && unanswered == 0 && pendingCalls == 0 && !isDeferred;
    }

    /** Whether a server may hold the instance. */
    boolean mayBeHeld() {
        return server != ServerState.ABSENT || unanswered > 0;
    }

    /** Whether there is nothing left to remember. */
    boolean isIdle() {
        return desired == null && server == ServerState.ABSENT && unanswered == 0 && pendingCalls == 0;
    }

    /**
     * A new session has begun.
     *
     * @param mayHold whether the server may still hold what was registered on an earlier session
     */
    void onNewSession(boolean mayHold) {

        server = mayHold && mayBeHeld() ? ServerState.UNKNOWN : ServerState.ABSENT;
        unanswered = 0;
        isDeferred = false;
    }
}
