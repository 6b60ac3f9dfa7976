// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.outcome.RegistryException;
import java.util.concurrent.atomic.LongAdder;

/**
 * Whether clients are still expected to reconnect, after a start of this server or the end of another one. Clients that have not
 * tried yet keep their instances for this time, and so do clients whose reconnect has failed. Thread: any.
 */
public final class Reconnects {
    /** A reconnect has succeeded when it has lasted for this time. The server needs up to 25 s to notice a silent client. */
    public static final long STEADY_MS = 30_000;

    private final LongAdder failures = new LongAdder();
    private volatile boolean afterStart = true;
    private volatile boolean inCluster;
    private volatile boolean isInMinority;
    private volatile boolean isIsolated;
    private volatile boolean isMemberSilent;

    public boolean areExpected() {
        return afterStart || inCluster;
    }

    /** Whether the clients of this server's earlier run still have time. */
    public boolean areExpectedAfterStart() {
        return afterStart;
    }

    /** The clients of this server's earlier run have had their time. */
    public void endAfterStart() {
        afterStart = false;
    }

    /** Sets whether the clients of another server that is lost or has restarted still have time. */
    public void expectInCluster(boolean areExpected) {
        inCluster = areExpected;
    }

    /**
     * Whether a client may have moved to a member that this server cannot reach. It then removes nothing for silence
     * or a lost stream.
     */
    public boolean isInMinority() {
        return isInMinority;
    }

    /** Whether a majority may be running that cannot reach this server, and will remove its clients' instances. */
    public boolean isIsolated() {
        return isIsolated;
    }

    /**
     * Whether heartbeats may be going to a member that is frozen or partitioned. HTTP clients wait there for longer
     * than their leases. So a lease stays while its instance accepts connections.
     */
    public boolean isMemberSilent() {
        return isMemberSilent;
    }

    public void memberSilent(boolean isNow) {
        isMemberSilent = isNow;
    }

    public void inMinority(boolean isNow) {
        isInMinority = isNow;
    }

    public void isolated(boolean isNow) {
        isIsolated = isNow;
    }

    /**
     * Makes a client send its heartbeats to another member while this one is isolated. Called after the heartbeat has
     * taken effect, and only for clients that go on if no other member responds.
     *
     * @throws RegistryException UNAVAILABLE
     */
    public void redirectHeartbeat() {
        if (isIsolated) {
            throw RegistryException.unavailable(
                    "the heartbeat was recorded, but most members cannot reach this server; send it to another one");
        }
    }

    void onFailure() {
        failures.increment();
    }

    /** How many have failed since the start. Their clients will try again. */
    public long failureCount() {
        return failures.sum();
    }
}
