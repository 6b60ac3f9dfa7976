// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.client.ClientRegistration;
import io.roster.server.client.RemoteClient;
import io.roster.server.core.state.Registration;
import io.roster.server.loop.EventLoop;

/**
 * A run of a member whose grace period is over. Its clients end, but an instance with a lease stays for its own heartbeat timeout:
 * its client notices the loss only with its next heartbeat. Confined to the link's loop.
 */
final class EndingRun {
    /** Releasing so many clients takes about a millisecond. */
    private static final int CLIENTS_AT_ONCE = 500;

    private final Mirror run;
    private final LinkContext context;
    private final EventLoop loop;
    private long lostMs;

    /** The shortest timeout of the remaining instances. */
    private long nextTimeoutMs;

    private boolean isChecking;
    private boolean isOver;

    EndingRun(Mirror run, long lostMs, LinkContext context) {
        this.run = run;
        this.lostMs = lostMs;
        this.context = context;
        this.loop = context.loop();
    }

    long epoch() {
        return run.epoch();
    }

    /** Whether no instance has time left. */
    boolean isOver() {
        return isOver;
    }

    /** The timeouts start again: heartbeats may have reached a member that this server cannot reach. */
    void keep() {
        lostMs = loop.nowMs();
    }

    /** Removes what is due, in the order of the clients' ids: self-preservation must hold back the same on all servers. */
    void check() {
        long silenceMs = loop.nowMs() - lostMs;
        if (isChecking || (silenceMs < nextTimeoutMs && !run.clients().all().isEmpty())) {
            return;
        }
        isChecking = true;
        nextTimeoutMs = Long.MAX_VALUE;
        loop.forEachInSlices(
                run.clients().all().iterator(), CLIENTS_AT_ONCE, client -> check(client, silenceMs), () -> {
                    isChecking = false;
                    if (nextTimeoutMs == Long.MAX_VALUE) {
                        end();
                    }
                });
    }

    /** Ends all clients now. */
    void end() {
        isOver = true;
        context.clients().elsewhere().end(run.clients(), loop);
    }

    private void check(RemoteClient client, long silenceMs) {
        boolean hasTime = false;
        for (ClientRegistration registration : client.registrations()) {
            long timeoutMs = timeoutMs((Registration) registration);
            if (timeoutMs > silenceMs) {
                hasTime = true;
                nextTimeoutMs = Math.min(nextTimeoutMs, timeoutMs);
            }
        }
        if (hasTime) {
            context.registry().releaseLost(client, claim -> timeoutMs(claim) <= silenceMs);
        } else {
            context.clients().elsewhere().end(client);
        }
    }

    /** Also for an instance whose heartbeats are not checked: without its server, nothing else would remove it. */
    private static long timeoutMs(Registration claim) {
        return claim.isLeased()
                ? Math.min(claim.limits().timeoutMs(), claim.limits().deleteMs())
                : 0;
    }
}
