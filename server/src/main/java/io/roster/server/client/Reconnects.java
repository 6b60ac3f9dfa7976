// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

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

    Reconnects() {}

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

    void onFailure() {
        failures.increment();
    }

    /** How many have failed since the start. Their clients will try again. */
    public long failureCount() {
        return failures.sum();
    }
}
