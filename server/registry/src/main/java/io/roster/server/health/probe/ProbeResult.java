// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

/**
 * What one connection to an instance has shown. Immutable.
 *
 * @param detail the status or the error, for people; nothing that the instance has sent
 * @param tookMs the time until the result
 * @param isDropped whether the connection was accepted and closed without any data, as by a proxy without its application
 */
public record ProbeResult(Outcome outcome, String detail, long tookMs, boolean isDropped) {

    public ProbeResult(Outcome outcome, String detail, long tookMs) {
        this(outcome, detail, tookMs, false);
    }

    /** The kind of a result. */
    public enum Outcome {
        PASSED,
        /** The instance has answered, but not as expected. */
        FAILED,
        /** The address refuses connections: no program listens there. */
        REFUSED,
        /** There was no answer in time, or the network cannot reach the address. */
        NO_ANSWER,
        /** The server could not or must not connect. This says nothing about the instance. */
        NOT_RUN
    }

    /** A result for an instance to which the server did not connect. */
    public static ProbeResult notRun(String reason) {
        return new ProbeResult(Outcome.NOT_RUN, reason, 0);
    }

    /** Whether a program has accepted the connection. */
    public boolean isAnswered() {
        return outcome == Outcome.PASSED || outcome == Outcome.FAILED;
    }
}
