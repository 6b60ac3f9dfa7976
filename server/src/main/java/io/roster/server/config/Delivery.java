// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.List;

/**
 * The version of a configuration that a listener has, and what it has reported about that version.
 *
 * @param revision 0 if it has none, or an unknown one
 * @param error why it has rejected the version; else empty
 * @param restartProperties with {@link State#NEEDS_RESTART}, names of properties that it does not use yet; else empty
 */
public record Delivery(long revision, State state, String error, List<String> restartProperties) {

    /** How far the version has come. */
    public enum State {
        /** The client does not report, so nothing more will be known. */
        DELIVERED,
        /** The client reports, but has not yet done so for this version. */
        PENDING,
        APPLIED,
        /** The client has accepted the version, but uses some of its values only after a restart. */
        NEEDS_RESTART,
        REJECTED
    }

    public Delivery {
        restartProperties = List.copyOf(restartProperties);
    }

    public Delivery(long revision, State state, String error) {
        this(revision, state, error, List.of());
    }

    /** For a client that does not report. */
    public static Delivery unreported(long revision) {
        return new Delivery(revision, State.DELIVERED, "");
    }

    /** A client's report; without an error, it has applied the version. */
    public static Delivery reported(long revision, String error) {
        return new Delivery(revision, error.isEmpty() ? State.APPLIED : State.REJECTED, error);
    }

    /** A client's report that may name properties that need a restart. A rejection wins over these. */
    public static Delivery reported(long revision, String error, List<String> restartProperties) {
        return error.isEmpty() && !restartProperties.isEmpty()
                ? new Delivery(revision, State.NEEDS_RESTART, "", restartProperties)
                : reported(revision, error);
    }
}
