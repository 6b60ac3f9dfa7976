// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.core.model.SelfPreservationLimits;
import io.roster.server.core.model.ServiceName;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the server itself has lost its network: most instances that have answered before, of several services, do not
 * answer any more. Their health must not change then. After the window of self-preservation the results count again.
 * Thread: any; guarded by its monitor.
 */
final class NetworkLossDetector {

    private static final Logger log = LoggerFactory.getLogger(NetworkLossDetector.class);

    private final SelfPreservationLimits limits;
    private int answering;
    private int silent;

    /** How many instances of each service do not answer. */
    private final Map<ServiceName, Integer> silentServices = new HashMap<>();

    private boolean isLikely;
    private long sinceMs;

    NetworkLossDetector(SelfPreservationLimits limits) {
        this.limits = limits;
    }

    /**
     * The contact to an instance has changed.
     *
     * @param now NONE if it is not checked any more
     */
    synchronized void onChange(ServiceName service, Contact before, Contact now, long nowMs) {
        count(service, before, -1);
        count(service, now, 1);
        update(nowMs);
    }

    private void count(ServiceName service, Contact contact, int more) {
        if (contact == Contact.ANSWERING) {
            answering += more;
        } else if (contact == Contact.SILENT) {
            silent += more;
            silentServices.merge(service, more, (count, added) -> count + added == 0 ? null : count + added);
        }
    }

    private void update(long nowMs) {
        boolean wasLikely = isLikely;
        isLikely = !limits.isOff()
                && silentServices.size() > 1
                && silent >= limits.minInstances()
                && silent > limits.share() * (answering + silent);
        if (isLikely && !wasLikely) {
            sinceMs = nowMs;
            log.warn(
                    "{} of {} checked instances have stopped responding, so this server's network may be down. They stay healthy for at most {} ms",
                    silent,
                    answering + silent,
                    limits.windowMs());
        } else if (wasLikely && !isLikely) {
            log.warn(
                    "{} of {} checked instances are responding, so health check timeouts count again",
                    answering,
                    answering + silent);
        }
    }

    /** Whether instances that do not answer must keep their health. */
    synchronized boolean isHolding(long nowMs) {
        return isLikely && nowMs - sinceMs < limits.windowMs();
    }

    /** Whether an instance answers. */
    enum Contact {
        /** It has never answered. */
        NONE,
        ANSWERING,
        /** It has answered before, but not the last time. */
        SILENT
    }
}
