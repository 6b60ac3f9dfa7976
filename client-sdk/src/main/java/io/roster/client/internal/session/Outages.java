// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.roster.client.ServerStatus;
import io.roster.client.internal.loop.EventLoop;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the lost connections of a client, and logs those that last. Loop only, except for {@link #disconnects}. */
public final class Outages implements ConnectionObserver {
    private static final Logger log = LoggerFactory.getLogger(Outages.class);

    /** A restart of a server or a move to another one takes less, and needs no attention. */
    public static final long WARNING_MS = 10_000;

    private final EventLoop loop;

    /** Null before the client starts to connect. */
    private @Nullable ServerStatus last;

    private EventLoop.@Nullable Timer warning;
    private boolean hasWarned;
    private volatile long disconnects;

    public Outages(EventLoop loop) {
        this.loop = loop;
    }

    /** How often the client has lost its connection. Any thread. */
    public long disconnects() {
        return disconnects;
    }

    @Override
    public void onStatus(ServerStatus status) {
        ServerStatus before = last;
        last = status;
        if (before != null && before.state() == status.state()) {
            return;
        }
        if (status.state() == ServerStatus.State.CONNECTING) {
            begin(before != null);
        } else {
            end(status);
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the loop writes.
    private void begin(boolean wasConnected) {
        if (wasConnected) {
            disconnects++;
        }
        warning = loop.schedule(WARNING_MS, this::warn);
    }

    private void warn() {
        hasWarned = true;
        log.warn(
                "no connection to a Roster server for {} s, so instance lists and configurations may be out of date."
                        + " The client keeps trying. Last error: {}",
                WARNING_MS / 1_000,
                Objects.requireNonNullElse(Objects.requireNonNull(last).lastError(), "none"));
    }

    private void end(ServerStatus status) {
        if (warning != null) {
            warning.cancel();
        }
        if (hasWarned && status.state() == ServerStatus.State.CONNECTED) {
            // A log that shows the warning must show its end, too.
            log.warn("the outage is over: connected to the Roster server {}", status.address());
        }
        hasWarned = false;
    }
}
