// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import com.google.common.collect.ImmutableSortedMap;
import java.util.List;
import java.util.Map;

/**
 * The version of a configuration that a listener has, and what it has reported about that version.
 *
 * @param revision 0 if it has none, or an unknown one
 * @param error why it has rejected the version; else empty
 * @param restartProperties with {@link State#NEEDS_RESTART}, names of properties that it does not use yet; else empty
 * @param isRestartInherited whether an earlier version has caused the need for that restart
 * @param overridden changed properties that another source overrides, sorted, each with the name of that source
 */
public record Delivery(
        long revision,
        State state,
        String error,
        List<String> restartProperties,
        boolean isRestartInherited,
        Map<String, String> overridden) {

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
        overridden = ImmutableSortedMap.copyOf(overridden);
    }

    public Delivery(long revision, State state, String error) {
        this(revision, state, error, List.of(), false, Map.of());
    }

    /** For a client that does not report. */
    public static Delivery unreported(long revision) {
        return new Delivery(revision, State.DELIVERED, "");
    }

    /** A client's report; without an error, it has applied the version. */
    public static Delivery reported(long revision, String error) {
        return new Delivery(revision, error.isEmpty() ? State.APPLIED : State.REJECTED, error);
    }

    /** The report of a client that has accepted the version, but may not use all of its values. */
    public static Delivery accepted(
            long revision, List<String> restartProperties, boolean isRestartInherited, Map<String, String> overridden) {
        return restartProperties.isEmpty()
                ? new Delivery(revision, State.APPLIED, "", List.of(), false, overridden)
                : new Delivery(revision, State.NEEDS_RESTART, "", restartProperties, isRestartInherited, overridden);
    }

    /** What this version itself has caused, which is all that its rollout judges. */
    public Delivery withoutInheritedRestart() {
        return isRestartInherited ? accepted(revision, List.of(), false, overridden) : this;
    }
}
