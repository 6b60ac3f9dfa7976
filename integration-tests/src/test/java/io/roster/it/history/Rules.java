// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.history;

import java.util.concurrent.TimeUnit;

/**
 * The bounds that a history is checked against, in nanoseconds.
 *
 * @param departureNs from the end of a client without link faults to the removal of its instances
 * @param silenceNs from the last heartbeat of a client to the removal of its instances
 * @param earliestSilenceNs after the last moment without faults, no instance is removed for missing heartbeats before
 *     this time
 * @param pushDelayNs from an acknowledgement to the receipt by the last subscriber without faults
 * @param aftermathNs how long after a fault its effects may last
 * @param graceSlackNs how much earlier than configured a grace period may end as seen by a client
 * @param isPauseForgiven whether a server that was stopped and continues keeps all clients
 * @param forgivenNs how long after such a pause a client may stay away
 * @param staleNs the greatest age of the stored state at a warm start
 */
public record Rules(
        long departureNs,
        long silenceNs,
        long earliestSilenceNs,
        long pushDelayNs,
        long aftermathNs,
        long graceSlackNs,
        boolean isPauseForgiven,
        long forgivenNs,
        long staleNs) {

    /** The same rules with other bounds for pauses of the server. */
    Rules withPauses(boolean areForgiven, long forgivenMs) {
        return new Rules(
                departureNs,
                silenceNs,
                earliestSilenceNs,
                pushDelayNs,
                aftermathNs,
                graceSlackNs,
                areForgiven,
                ns(forgivenMs),
                staleNs);
    }

    /** The same rules for a server that may start warm. */
    public Rules withWarmStarts(long staleMs) {
        return new Rules(
                departureNs,
                silenceNs,
                earliestSilenceNs,
                pushDelayNs,
                aftermathNs,
                graceSlackNs,
                isPauseForgiven,
                forgivenNs,
                ns(staleMs));
    }

    /** Bounds in milliseconds, for a server that keeps its clients over a pause. */
    public static Rules ofMs(
            long departure, long silence, long earliestSilence, long soon, long aftermath, long slack, long forgiven) {
        return new Rules(
                ns(departure),
                ns(silence),
                ns(earliestSilence),
                ns(soon),
                ns(aftermath),
                ns(slack),
                true,
                ns(forgiven),
                0);
    }

    private static long ns(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms);
    }
}
