// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

/** An operator's decision on removals that self-preservation holds back. */
public enum HeldRemovalsDecision {
    /** The instances are gone: remove them now, and let further removals of this service pass for one window. */
    REMOVE,
    /** The instances are alive: keep them until their clients return or an operator decides again. */
    KEEP
}
