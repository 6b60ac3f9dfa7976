// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/** How far a consumer can rely on a list. Each protocol encodes it in its own way. */
public enum ListState {
    /** The consumer can replace its list with this one. */
    COMPLETE,
    /** The list may lack instances of running clients that have not registered again since a restart. */
    INCOMPLETE,
    /** The list may be older than one that the consumer got from another member. */
    STALE
}
